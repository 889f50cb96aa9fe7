package layout

import (
	"errors"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/store"
)

func appendOf(first, last uint64) (w multiraft.Write) {
	for i := first; i <= last; i++ {
		w.Entries = append(w.Entries, multiraft.Entry{Index: i, Term: 1, Data: []byte("command")})
	}
	return w
}

func TestAppendDeletesOnlyWhatItMayReplace(t *testing.T) {
	var s store.Memory
	var l Layout
	for _, c := range []struct {
		name        string
		restart     bool
		first, last uint64
		deletions   int
	}{
		{"first append", true, 1, 5, 1},
		{"continuation", false, 6, 9, 0},
		{"conflict", false, 4, 4, 1},
		{"continuation after a conflict", false, 5, 8, 0},
		{"conflict after a restart", true, 6, 6, 1},
	} {
		if c.restart {
			l = Layout{}
		}
		w := appendOf(c.first, c.last)
		ops := l.Ops(nil, w)
		if got := len(ops) - len(w.Entries); got != c.deletions {
			t.Errorf("%s: got %d deletions, want %d", c.name, got, c.deletions)
		}
		if err := s.Apply(ops, true); err != nil {
			t.Fatal(err)
		}
		if got, err := ReadEntries(&s, 0, 1, 100); err != nil || len(got) != int(c.last) {
			t.Errorf("%s: got %d entries, %v, want %d", c.name, len(got), err, c.last)
		}
	}
}

func TestReadEntriesStopsAtDamage(t *testing.T) {
	var s store.Memory
	ops := new(Layout).Ops(nil, appendOf(1, 5))
	last := ops[len(ops)-1].Value
	last[len(last)-1]++
	if err := s.Apply(ops, true); err != nil {
		t.Fatal(err)
	}
	for upTo, want := range map[uint64]error{4: nil, 5: storeformat.ErrChecksum} {
		if got, err := ReadEntries(&s, 0, 2, upTo); len(got) != 3 || !errors.Is(err, want) {
			t.Errorf("entries 2 to %d: got %d, %v, want 3, %v", upTo, len(got), err, want)
		}
	}
}

func TestReadEntriesIsBoundedInBytes(t *testing.T) {
	var s store.Memory
	w := appendOf(1, 5)
	w.Entries[2].Data = make([]byte, 2*maxReadBytes)
	if err := s.Apply(new(Layout).Ops(nil, w), true); err != nil {
		t.Fatal(err)
	}
	for first, want := range map[uint64]int{1: 2, 3: 1, 4: 2} {
		if got, err := ReadEntries(&s, 0, first, 5); len(got) != want || err != nil {
			t.Errorf("entries from %d: got %d, %v, want %d", first, len(got), err, want)
		}
	}
}

func TestLoadSkipsTheRetainedLog(t *testing.T) {
	var s store.Memory
	l := Layout{Current: map[uint32]SnapshotID{1: {Generation: 1}}}
	ops := []store.Op{store.Put(keyNode, nodeID(1))}
	for shard := range uint32(3) {
		w := appendOf(1, 9)
		if w.Shard = shard; shard == 1 {
			w.Checkpoint = &multiraft.SnapshotMeta{Index: 7, Term: 1, Rows: true, Retained: []byte("summary")}
		}
		ops = l.Ops(ops, w)
	}
	if err := s.Apply(ops, true); err != nil {
		t.Fatal(err)
	}
	c, err := load(&s)
	if err != nil || len(c.Stored) != 3 {
		t.Fatalf("got %+v, %v, want three shards", c, err)
	}
	for _, st := range c.Stored {
		if len(st.Entries) != []int{9, 2, 9}[st.Shard] || st.Shard == 1 && string(st.Snapshot.Retained) != "summary" {
			t.Errorf("shard %d has %d entries and %+v", st.Shard, len(st.Entries), st.Snapshot)
		}
	}
}
