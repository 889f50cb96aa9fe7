package raft

import (
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities"
)

// leases tells the shard actors whether they may handle and answer messages. Any goroutine may read the
// leases. Only the loop writes them, and only in this file: it revokes a lease immediately, but grants or
// extends one only after it has handled all of the machine's output.
type leases struct {
	base   time.Time
	shards []lease
	// changed lists the shards whose lease or capacity may have changed. The loop owns it.
	changed []int
}

// lease is the right to serve one shard, and the shard's [entities.Capacity].
type lease struct {
	end                                    atomic.Int64 // nanoseconds after leases.base; 0 without a lease
	full, critical, unwritable, memoryFull atomic.Bool
}

func (ls *leases) holds(shard int) bool {
	return int64(time.Since(ls.base)) < ls.shards[shard].end.Load()
}

func (ls *leases) capacity(shard int) entities.Capacity {
	l := &ls.shards[shard]
	return entities.Capacity{Full: l.full.Load(), Critical: l.critical.Load(), Unwritable: l.unwritable.Load(), MemoryFull: l.memoryFull.Load()}
}

func (ls *leases) revoke(shard int) { ls.shards[shard].end.Store(0) }

func (ls *leases) markChanged(shard int) { ls.changed = append(ls.changed, shard) }

// publishLeases copies the changed leases of serving shards from the machine, and resumes the messages that
// have waited for a lease.
func (dr *Driver) publishLeases() {
	ls, m := &dr.leases, dr.machine
	if len(ls.changed) == 0 {
		return
	}
	now := int64(time.Since(ls.base))
	for _, shard := range ls.changed {
		if !dr.locals[shard].primary.Serving() {
			continue
		}
		l, critical := &ls.shards[shard], !m.HasReserve(uint32(shard))
		l.full.Store(critical || !m.HasRoom(uint32(shard)))
		l.critical.Store(critical)
		l.unwritable.Store(critical && !m.Writable(uint32(shard)))
		l.memoryFull.Store(!m.HasMemory(uint32(shard)))
		until := int64(0)
		if _, end := m.Lease(uint32(shard)); !end.IsZero() {
			until = int64(end.Sub(ls.base))
		}
		previous := l.end.Swap(until)
		if previous <= now && until > now {
			dr.groups.Resume(shard)
		}
	}
	ls.changed = ls.changed[:0]
}
