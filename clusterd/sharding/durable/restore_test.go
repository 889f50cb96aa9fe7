package durable

import (
	"testing"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/pando-go/pando/clusterd/internal/storeformat"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
	"github.com/pando-go/pando/clusterd/sharding/internal/groups"
	"github.com/pando-go/pando/clusterd/sharding/store"
)

// TestUncertainBesideAnOpenChange: the log of node 1 ends with a change that takes node 3 out of
// three voters. Unless that is committed, nodes 2 and 3 may have gone on without it.
func TestUncertainBesideAnOpenChange(t *testing.T) {
	remove := marshal(&raftpb.ConfChangeV2{Changes: []*raftpb.ConfChangeSingle{{Type: raftpb.ConfChangeRemoveNode.Enum(), NodeId: new(uint64(3))}}})
	for name, c := range map[string]struct {
		nodes, commit uint64
		want          int
	}{"open": {1, 1, 1}, "committed": {1, 2, 0}, "open, with two copies": {2, 1, 0}} {
		t.Run(name, func(t *testing.T) {
			var copies []store.Store
			for id := range c.nodes {
				s, l := new(store.Memory), layout{map[uint32]snapshotID{}}
				ops := l.ops(nil, groups.Write{
					Group: 1, Install: &groups.SnapshotMeta{Index: 1, Term: 1, Voters: []uint64{1, 2, 3}},
					Hard: true, Term: 2, Commit: c.commit, Entries: []groups.Entry{{Index: 2, Term: 2, Kind: groups.Change, Data: remove}},
				})
				identity := storeformat.Marshal(keyIdentity, &durablepb.Charter{Id: 1, Shards: 1, Open: true})
				if err := s.Apply(append(ops, store.Put(keyNode, nodeID(id+1)), store.Put(keyIdentity, identity)), true); err != nil {
					t.Fatal(err)
				}
				copies = append(copies, s)
			}
			if got, err := Uncertain(copies); err != nil || got != c.want {
				t.Errorf("got %d shards that may lack something, %v; want %d", got, err, c.want)
			}
		})
	}
}
