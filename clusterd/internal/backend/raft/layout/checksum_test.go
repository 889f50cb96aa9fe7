package layout

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/clusterd/store"
)

// TestFlippedBitsAreDetected flips each bit that a store has, but for ids and versions, and the terms
// of empty entries. Each time it is either noticed or without effect.
func TestFlippedBitsAreDetected(t *testing.T) {
	var m store.Memory
	st := shardstate.New(0, slots.Count)
	if _, _, ok, err := st.Apply(command(1, 1, "a", "1")); !ok || err != nil {
		t.Fatal(ok, err)
	}
	state := storeformat.Marshal(nil, st.Freeze().Message())
	meta := multiraft.SnapshotMeta{Index: 5, Term: 1, Voters: []uint64{7, 8}, Size: uint64(len(state))}
	if err := writeShard(&m, 3, 77, meta, state); err != nil {
		t.Fatal(err)
	}
	l := Layout{Current: map[uint32]SnapshotID{3: {Index: 5, From: Received}}}
	ops := l.Ops(nil, multiraft.Write{Shard: 3, Group: 77, Entries: []multiraft.Entry{{Index: 6, Term: 1, Data: command(1, 2, "a", "2")}}})
	if err := m.Apply(append(ops, store.Put(keyIdentity, storeformat.Marshal(keyIdentity, &Identity{Id: 9, Nodes: []uint64{7, 8}}))), true); err != nil {
		t.Fatal(err)
	}
	all := func() (string, error) {
		l, err := load(&m)
		if err != nil {
			return "", err
		}
		st := shardstate.New(0, slots.Count)
		if err := LoadState(st, &m, 3, l.Layout.Current[3], l.Stored[0].Snapshot.Size); err != nil {
			return "", err
		}
		return fmt.Sprint(l.Identity, l.Stored, st.Freeze().Message()), nil
	}
	want, err := all()
	if err != nil || !strings.Contains(want, `state:"1"`) {
		t.Fatal(want, err)
	}
	flips := 0
	err = m.Range(nil, nil, func(k, v []byte) error {
		for bit := range 8 * len(v) {
			changed := bytes.Clone(v)
			changed[bit/8] ^= 1 << (bit % 8)
			if err := m.Apply([]store.Op{store.Put(k, changed)}, true); err != nil {
				return err
			}
			if got, err := all(); err == nil && got != want {
				t.Errorf("bit %d of %q: got %s, want %s", bit, k, got, want)
			}
			flips++
		}
		return m.Apply([]store.Op{store.Put(k, slices.Clone(v))}, true)
	})
	if err != nil || flips < 1000 {
		t.Fatal(flips, err)
	}
}

// A node that cannot start for a changed record says what helps.
func TestDamagedRecordErrorNamesRemedy(t *testing.T) {
	var m store.Memory
	record := storeformat.Marshal(keyIdentity, &Identity{Id: 9})
	record[len(record)-1] ^= 1
	if err := m.Apply([]store.Op{store.Put(keyIdentity, record)}, true); err != nil {
		t.Fatal(err)
	}
	if _, err := load(&m); err == nil || !strings.Contains(err.Error(), "empty directory") {
		t.Errorf("got %v, want the advice to start with an empty directory", err)
	}
}
