package raft

import (
	"errors"
	"sync/atomic"
)

// maxOverlayBytes bounds the rows that wait for a checkpoint, over all shards of a node. At the bound, its
// primaries refuse writes. Followers need no such rule: they apply only what the disk has written, and
// their checkpoints are in the same queue.
const maxOverlayBytes = 64 << 20

// maxHeldBytes bounds the overlays that cannot be checkpointed, over all shards of a node. At the bound, the
// snapshots that hold them are aborted, and their primaries refuse writes.
const maxHeldBytes = 256 << 20

var errCheckpointsBehind = errors.New("the disk cannot keep up with the writes")

// overlays accounts for the rows that are applied but not checkpointed yet. The loop owns it.
type overlays struct {
	bytes []int // by shard; 0 while it is held
	total atomic.Int64
	// held has the shards that cannot write a checkpoint, because of a snapshot. They have
	// their own bound, because the other would stop all shards for the length of a backup.
	held      map[uint32]bool
	heldBytes []int // by shard; 0 unless it is held
	heldTotal atomic.Int64
	// logged has, by shard, the bytes of the commands that were applied since its hold began or ended.
	logged []int64
}

// set records the size of a shard's overlay, and reports whether it should be checkpointed early.
func (o *overlays) set(shard uint32, bytes int) (urgent bool) {
	held := 0
	if o.held[shard] {
		held, bytes = bytes, 0
	}
	o.heldTotal.Add(int64(held - o.heldBytes[shard]))
	o.heldBytes[shard] = held
	total := o.total.Add(int64(bytes - o.bytes[shard]))
	o.bytes[shard] = bytes
	// Overlays that are not urgent thus take at most three quarters of the bound.
	return total > maxOverlayBytes/2 && bytes > maxOverlayBytes/4/len(o.bytes)
}

// full reports whether the bound is reached. Any goroutine may call it.
func (o *overlays) full() bool { return o.total.Load() >= maxOverlayBytes }

// heldFull is like full, for the held shards.
func (o *overlays) heldFull() bool { return o.heldTotal.Load() >= maxHeldBytes }
