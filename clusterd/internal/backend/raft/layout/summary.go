package layout

import (
	"bytes"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/store"
)

// ShardCount returns the number of shards of the cluster to which a store belongs, or 0 if it has none yet.
func ShardCount(s store.Store) (int, error) {
	id, err := readIdentity(s)
	return int(id.GetShards()), err
}

func readIdentity(s store.Store) (*Identity, error) {
	id := new(Identity)
	return id, s.Range(keyIdentity, append(bytes.Clone(keyIdentity), 0), func(k, v []byte) error { return storeformat.Unmarshal(k, v, id) })
}

// NamesOtherMembers reports whether a store was created with other nodes, or shares a shard with one.
func NamesOtherMembers(s store.Store) (bool, error) {
	l, err := load(s)
	if err != nil {
		return false, err
	}
	hasOther := func(ids ...[]uint64) bool {
		return slices.ContainsFunc(slices.Concat(ids...), func(id uint64) bool { return id != l.Node })
	}
	for _, replica := range l.Stored {
		newest, committed := replica.Voters()
		removed := replica.Snapshot.Index == 0 // so the shard is on other nodes
		if removed || hasOther(newest, committed, replica.Snapshot.Voters, replica.Snapshot.Learners) {
			return true, nil
		}
	}
	return hasOther(l.Identity.GetNodes()), nil
}
