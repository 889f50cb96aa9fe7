package layout

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/store"
)

func TestRemovedReplicaLoadsBlankAndKeepsItsCommitIndex(t *testing.T) {
	s := new(store.Memory)
	open := func() *Contents {
		t.Helper()
		c, err := Open(s)
		if err != nil {
			t.Fatal(err)
		}
		return c
	}
	apply := func(ops ...store.Op) {
		t.Helper()
		if err := s.Apply(ops, true); err != nil {
			t.Fatal(err)
		}
	}
	apply(open().Layout.Ops(nil, multiraft.Write{
		Group: 7, Hard: true, Term: 1, Commit: 2,
		Install: &multiraft.SnapshotMeta{Index: 1, Term: 1, Voters: []uint64{1}}, Entries: []multiraft.Entry{{Index: 2, Term: 1}},
	})...)
	key := shardKey(tagHard, 0)
	apply(store.Put(key, storeformat.Marshal(key, &durablepb.Hard{Group: 7, Term: 2, Commit: 2, Removed: true})))
	apply(open().Layout.Ops(nil, multiraft.Write{Group: 7, Hard: true, Term: 3})...)
	blank := []multiraft.Stored{{Group: 7, Term: 3}}
	if diff := cmp.Diff(open().Stored, blank); diff != "" {
		t.Errorf("after the removal (-got +want):\n%s", diff)
	}
	if c, err := readShard(s, 0); err != nil || c == nil || !c.removed || c.index != 2 || c.stored.Commit != 2 {
		t.Errorf("got %+v, %v, want a removed replica that has committed entry 2", c, err)
	}
	apply(open().Layout.DropRemoved(nil, 0)...)
	if diff := cmp.Diff(open().Stored, blank); diff != "" || len(open().Layout.Removed()) > 0 {
		t.Errorf("after the deletion, shards %v are removed (-got +want):\n%s", open().Layout.Removed(), diff)
	}
}
