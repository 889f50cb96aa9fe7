package raft

import (
	"slices"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/internal/storage/storewriter"
	"github.com/pando-go/pando/clusterd/store"
)

// The store of an earlier release can have replicas that were removed without a replacement. A restore
// needs them if the remaining replicas are lost. Each is deleted when its shard has all its replicas on
// other hosts, when a new replica is installed here, or when a running node needs the space.

// keepsRemoved reports whether a removed replica should stay on the disk. One whose shard has no primary
// may be the last copy, so it does not yield its space.
func (dr *Driver) keepsRemoved(shard uint32, needsSpace bool) bool {
	route, voters := dr.otherVoters(shard)
	yields := needsSpace && slices.Contains(voters, route.Primary) && !dr.leaving.requested
	return len(voters) < dr.cfg.Replicas && !yields
}

// dropRemoved deletes the removed replicas that should not stay. It runs periodically, and when a transfer
// does not fit on the disk.
func (dr *Driver) dropRemoved(needsSpace bool) {
	if dr.machine == nil {
		return // the routes may describe another cluster's shards
	}
	var ops []store.Op
	for _, shard := range dr.layout.Removed() {
		if !dr.keepsRemoved(shard, needsSpace) {
			ops = dr.layout.DropRemoved(ops, shard)
		}
	}
	if len(ops) > 0 {
		dr.disk.Put(storewriter.Job{Ops: ops, Sync: true, GroupOf: layout.ShardOfKey})
	}
}
