package durable

import (
	"context"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/store"
)

// Restore fills the empty stores in into from backups of a cluster's stores, which may have been taken
// at different times. For each shard it picks the backup with the newest log and applies that whole
// log. Each shard must be in at least one backup. Restore does not check whether there are enough
// backups to contain every acknowledged write: call [UncertainShards] first.
//
// The restored data has a new identity, so its nodes never mix with those of the original cluster,
// even if that is still running. Each store is for one node, at any address; further nodes join with
// empty stores. Up to three stores each get all shards. With more, each gets a part.
//
// If progress is not nil, it is called after each shard. After an error, delete the stores in into:
// a node refuses a partly restored store.
func Restore(ctx context.Context, into, copies []store.Store, progress func(done, all int)) error {
	return layout.Restore(ctx, into, copies, progress)
}

// UncertainShards returns the number of shards that are in so few of the backups that acknowledged
// writes may be missing. Backups from half of a shard's voters, rounded up, are enough. It returns an
// error unless [Restore] would find every shard, undamaged, in the backups.
func UncertainShards(copies []store.Store) (shards int, err error) {
	return layout.UncertainShards(copies)
}
