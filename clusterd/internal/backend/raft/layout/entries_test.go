package layout

import (
	"errors"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/storeformat"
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
