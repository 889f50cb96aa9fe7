package raft

import (
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
)

// memoryFactor is how many bytes of memory a node needs per byte of heap that its states occupy. As
// much again is needed for live behaviors and snapshots, or for the logs during a restart, and the
// garbage collector doubles the sum. A volatile store also keeps logs and snapshots in memory.
const memoryFactor, volatileMemoryFactor = 4, 8

// memoryUse estimates the memory that this node's replicas need. Unlike a measurement of the heap, the
// estimate falls as soon as entities are deleted, and ignores garbage and the rest of the program.
// The loop writes the fields, and any goroutine may read them.
type memoryUse struct {
	// needed is the sum of localShard.memory.
	needed atomic.Int64
	// full is set from when needed reaches the limit until it is 5% below it.
	full atomic.Bool
}

// setReplicaMemory records the heap that a shard's state occupies, which is 0 without a replica.
func (dr *Driver) setReplicaMemory(shard uint32, heapBytes int) {
	factor := int64(memoryFactor)
	if dr.access.volatile {
		factor = volatileMemoryFactor
	}
	l, needed := &dr.locals[shard], factor*int64(heapBytes)
	dr.memory.needed.Add(needed - l.memory)
	l.memory = needed
}

// checkMemory informs the groups when the node reaches its memory limit, or has memory again. Without
// Config.MemoryLimit, the limit of the process applies while the live heap is near it.
func (dr *Driver) checkMemory(now time.Time) {
	limit, needed, wasFull := dr.cfg.MemoryLimit, dr.memory.needed.Load(), dr.memory.full.Load()
	if gauge := dr.sys.ServiceHandle().Memory(); limit == 0 && gauge.Full() {
		// The shards stop growing only if they are a cause, and not for a slow actor beside them.
		_, process := gauge.Reading()
		limit = int64(process)
	}
	full := limit > 0 && (needed >= limit || wasFull && needed >= limit-limit/20)
	if full == wasFull {
		return
	}
	dr.memory.full.Store(full)
	dr.input(now, multiraft.Memory{Full: full})
	if full {
		dr.log.Error("memory limit reached; writes that grow the shards are refused", "needed", needed, "limit", limit,
			"remedy", "delete entities, add nodes, or restart with a higher durable.Config.MemoryLimit or more memory")
	} else {
		dr.log.Info("shards are below the memory limit again", "needed", needed, "limit", limit)
	}
}
