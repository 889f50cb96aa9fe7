package raft

import (
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/store"
)

// Propose implements [entities.Backend].
func (dr *Driver) Propose(p entities.Proposal) { dr.put(p) }

// MayServe implements [entities.Backend]. It requires both the node's lease and the shard's.
func (dr *Driver) MayServe(shard int) bool { return dr.node.MayAct() && dr.leases.holds(shard) }

// State implements [entities.Backend].
func (dr *Driver) State(shard int) *shardstate.State { return dr.locals[shard].replica.Load() }

// Capacity implements [entities.Backend].
func (dr *Driver) Capacity(shard int) entities.Capacity { return dr.leases.capacity(shard) }

// FreeSpace implements [entities.Backend].
func (dr *Driver) FreeSpace() (bytes int64, known bool) {
	if stats := dr.diskStats.Load(); stats != nil {
		return stats.space.Free, stats.space != store.Space{}
	}
	return 0, false
}

// Reachable implements [entities.Backend].
func (dr *Driver) Reachable(shard int) bool { return dr.routes.Reachable(shard) }

// Generation implements [entities.Backend].
func (dr *Driver) Generation() uint64 { return dr.createdMs.Load() }

// Upgrading implements [entities.Backend].
func (dr *Driver) Upgrading() bool { return dr.upgrading.Load() }
