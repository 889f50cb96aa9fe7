package raft

import (
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/store"
)

// Propose implements [entities.Backend].
func (dr *Driver) Propose(p entities.Proposal) { dr.put(p) }

// MayServe implements [entities.Backend]. It requires both the node's lease and the shard's.
func (dr *Driver) MayServe(shard int) bool { return dr.node.MayAct() && dr.holdsLease(shard) }

// State implements [entities.Backend].
func (dr *Driver) State(shard int) *shardstate.State { return dr.locals[shard].replica.Load() }

// Capacity implements [entities.Backend].
func (dr *Driver) Capacity(shard int) entities.Capacity {
	d := &dr.disks[shard]
	return entities.Capacity{Full: d.full.Load(), Critical: d.critical.Load(), Unwritable: d.unwritable.Load(),
		MemoryFull: dr.memoryFull[shard].Load()}
}

// FreeSpace implements [entities.Backend].
func (dr *Driver) FreeSpace() (bytes int64, known bool) {
	if stats := dr.diskStats.Load(); stats != nil {
		return stats.space.Free, stats.space != store.Space{}
	}
	return 0, false
}

// Reachable implements [entities.Backend].
func (dr *Driver) Reachable(shard int) bool { return !dr.noRoute[shard].Load() }

// Protocol implements [entities.Backend].
func (dr *Driver) Protocol() uint32 { return dr.protocol.Load() }

// Generation implements [entities.Backend].
func (dr *Driver) Generation() uint64 { return dr.createdMs.Load() }

// leases are what shard actors ask before they handle or answer anything. Any goroutine.
type leases struct {
	base  time.Time
	ends  []atomic.Int64 // by shard: of its lease, after base; 0 = none
	disks []shardDisks   // by shard that this node leads

	memoryFull []atomic.Bool // by shard that this node leads: some replica is at its memory limit
}

// shardDisks is the state of the majority of a shard's disks. See multiraft.Room.
type shardDisks struct{ full, critical, unwritable atomic.Bool }

// holdsLease reports whether the lease of a shard that this node leads holds now.
func (l *leases) holdsLease(shard int) bool {
	return int64(time.Since(l.base)) < l.ends[shard].Load()
}

// publishLeases tells the shard actors how long they may act, and resumes the messages that have waited
// for a lease.
func (dr *Driver) publishLeases() {
	if len(dr.leaseChanged) == 0 {
		return
	}
	now := int64(time.Since(dr.base))
	for _, shard := range dr.leaseChanged {
		if l := &dr.locals[shard]; l.run == 0 || l.closing {
			continue
		}
		disks, critical := &dr.disks[shard], !dr.machine.HasReserve(uint32(shard))
		disks.full.Store(critical || !dr.machine.HasRoom(uint32(shard)))
		disks.critical.Store(critical)
		disks.unwritable.Store(critical && !dr.machine.Writable(uint32(shard)))
		dr.memoryFull[shard].Store(!dr.machine.HasMemory(uint32(shard)))
		_, end := dr.machine.Lease(uint32(shard))
		until := int64(0)
		if !end.IsZero() {
			until = int64(end.Sub(dr.base))
		}
		if old := dr.ends[shard].Swap(until); old <= now && until > now {
			dr.groups.Resume(shard)
		}
	}
	dr.leaseChanged = dr.leaseChanged[:0]
}

// Upgrading implements [entities.Backend].
func (dr *Driver) Upgrading() bool { return dr.upgrading.Load() }
