package layout

import (
	"iter"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/storeformat"
	"github.com/pando-go/pando/clusterd/store"
)

// FrozenShard is the state of a shard at a position of its log.
type FrozenShard struct {
	Shard       uint32
	Term, Index uint64
	State       *shardstate.Frozen
}

// exportNode is the id of the imaginary node that is the only voter of all exported shards.
const exportNode = 1

// Export yields the keys and values of a store that holds the shards. The exports of all shards
// together form one complete backup for [Restore]. The sequence can be used once, because it releases
// each state after encoding it.
func Export(id *Identity, protocol uint32, shards []FrozenShard) iter.Seq2[[]byte, []byte] {
	head := []store.Op{ProtocolOp(protocol), store.Put(keyNode, nodeID(exportNode)), IdentityOp(id)}
	group := GroupID(id)
	return func(yield func(key, value []byte) bool) {
		more := yieldPuts(head, yield)
		for i := 0; more && i < len(shards); i++ {
			more = yieldPuts(shards[i].ops(group), yield)
			shards[i].State = nil
		}
	}
}

func (f FrozenShard) ops(group uint64) []store.Op {
	state := storeformat.Marshal(nil, f.State.Message())
	// Index 0 would mean that the store has no replica.
	meta := multiraft.SnapshotMeta{Index: max(f.Index, 1), Term: f.Term, Voters: []uint64{exportNode}, Size: uint64(len(state))}
	l := Layout{Current: map[uint32]SnapshotID{}}
	return l.Ops(PutParts(nil, f.Shard, SnapshotID{Index: meta.Index, From: Received}, 0, state, false), multiraft.Write{
		Shard: f.Shard, Group: group, Install: &meta, Hard: true, Term: meta.Term, Commit: meta.Index,
	})
}

// yieldPuts skips deletions, which a new store does not need.
func yieldPuts(ops []store.Op, yield func(key, value []byte) bool) bool {
	for _, op := range ops {
		if op.To == nil && !yield(op.Key, op.Value) {
			return false
		}
	}
	return true
}
