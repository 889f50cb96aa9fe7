package durable

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/storeformat"
	"github.com/pando-go/pando/clusterd/sharding/internal/multiraft"
	"github.com/pando-go/pando/clusterd/store"
)

// snapshotQueue limits the snapshots that are written at once to the free space. Evenly loaded
// shards ask for theirs at about the same time.
type snapshotQueue struct {
	waiting  []waitingSnapshot
	bytes    int       // of the states that are being written
	ended    [2]int    // of those that have ended in this and in the last period of manageSpace
	retryAt  time.Time // the earliest try of a snapshot that does not seem to fit
	encoding sync.WaitGroup
}

type waitingSnapshot struct {
	multiraft.SnapshotRequest
	of *replica
}

// snapshotRetryPause follows a failed snapshot. One that does not seem to fit is still tried, since
// a store may have more room than it can promise.
const snapshotRetryPause = 10 * time.Second

func (sh *shell) queueSnapshot(r multiraft.SnapshotRequest) {
	if rep := sh.replica(int(r.Shard)); rep != nil { // otherwise it was given up
		sh.snapshots.waiting = append(sh.snapshots.waiting, waitingSnapshot{r, rep})
	}
}

// startSnapshots starts the waiting snapshots that there is room for, oldest first. Only one at a
// time may use the disk's reserve.
func (sh *shell) startSnapshots(now time.Time) {
	q, stats := &sh.snapshots, sh.diskStats.Load()
	size := func(w waitingSnapshot) int64 { return int64(sh.locals[w.Shard].size) }
	for len(q.waiting) > 0 {
		next := 0
		switch {
		case stats == nil || stats.space == store.Space{}:
		case int64(q.bytes)+size(q.waiting[0]) <= (stats.space.Free-stats.reserve)/2:
		case q.bytes > 0:
			return
		default:
			next = slices.IndexFunc(q.waiting, func(w waitingSnapshot) bool { return size(w)+sh.snapshotMargin() < stats.space.Free })
		}
		if next < 0 && now.Before(q.retryAt) {
			return
		} else if next < 0 {
			smallest := slices.MinFunc(q.waiting, func(a, b waitingSnapshot) int { return cmp.Compare(size(a), size(b)) })
			next = slices.Index(q.waiting, smallest)
		}
		sh.snapshot(q.waiting[next])
		q.waiting = slices.Delete(q.waiting, next, next+1)
	}
}

// snapshot freezes a shard's state and writes it in the background.
func (sh *shell) snapshot(r waitingSnapshot) {
	if sh.replica(int(r.Shard)) != r.of {
		sh.put(snapshotWritten{shard: r.Shard})
		return
	}
	// Raft's own entries count in the index and are not applied here.
	index := max(sh.locals[r.Shard].applied, r.Index)
	if held := sh.layout.current[r.Shard].index; held >= index { // one came from another node meanwhile, in other bytes
		sh.put(snapshotWritten{shard: r.Shard, index: held})
		return
	}
	frozen, size := r.of.freeze(), r.of.size()
	sh.snapshots.bytes += size
	sh.disk.borrowed.Add(int64(size))
	sh.snapshots.encoding.Go(func() {
		w := snapshotWrite{sh, r.Shard, index, r.of, size, sh.snapshotMargin(), storeformat.Marshal(nil, frozen.message())}
		w.writeFrom(0)
	})
}

// snapshotMargin returns the space that a snapshot must leave for the logs. Once it is complete it
// cannot be given up, and it frees nothing until the logs' earlier writes have succeeded.
func (sh *shell) snapshotMargin() int64 {
	if stats := sh.diskStats.Load(); stats != nil {
		return min(stats.reserve/4, stats.space.Free/2)
	}
	return 0
}

func (sh *shell) handleSnapshotWritten(now time.Time, in snapshotWritten) {
	sh.snapshots.ended[0] += in.stateBytes
	if sh.snapshots.bytes -= in.stateBytes; in.index == 0 {
		sh.snapshots.retryAt = now.Add(snapshotRetryPause)
	}
	sh.input(now, multiraft.SnapshotReady{Shard: in.shard, Index: in.index, Size: in.size, StateBytes: in.stateBytes})
}

// snapshotWrite is a snapshot on its way to the disk. It queues one chunk at a time, so the logs of
// all shards are written between two chunks.
type snapshotWrite struct {
	sh         *shell
	shard      uint32
	index      uint64
	of         *replica
	stateBytes int
	margin     int64 // of free space that it must leave
	data       []byte
}

// snapshotChunk is as much as a shard's log can grow meanwhile, so the log cannot outrun the snapshot.
const snapshotChunk = maxInflightBytes

// writeFrom queues the chunk at an offset. The disk's goroutine goes on with the next.
func (w snapshotWrite) writeFrom(at int) {
	var ops []store.Op
	if at == 0 {
		ops = w.dropParts()
	}
	end := min(at+snapshotChunk, len(w.data))
	stats := w.sh.diskStats.Load()
	ops = putParts(ops, w.shard, snapshotID{w.index, takenHere}, uint64(at), w.data[at:end], stats != nil && stats.fullness == full)
	w.sh.disk.put(job{ops: ops, sync: end == len(w.data), fail: w.abort, done: func() {
		switch {
		case w.sh.replica(int(w.shard)) != w.of: // removed or replaced, and its parts were deleted
			w.abort()
		case w.margin > 0 && w.sh.diskStats.Load().space.Free < w.margin:
			w.abort()
		case end < len(w.data):
			w.writeFrom(end)
		default:
			w.sh.put(snapshotWritten{w.shard, w.index, uint64(end), w.stateBytes})
		}
	}})
}

// abort deletes what was written. The log stays, and the group asks again.
func (w snapshotWrite) abort() {
	failed := snapshotWritten{shard: w.shard, stateBytes: w.stateBytes}
	w.sh.disk.put(job{ops: w.dropParts(), frees: w.dropParts(), done: func() { w.sh.put(failed) }})
}

func (w snapshotWrite) dropParts() []store.Op {
	return []store.Op{store.DeleteRange(partsOf(w.shard, takenHere, w.index))}
}

// dropOrphanedParts deletes what the last process left of unfinished and replaced snapshots. On a
// full disk that is the room which the next snapshot needs.
func (sh *shell) dropOrphanedParts() {
	var ops []store.Op
	for _, st := range sh.stored {
		ops = dropParts(ops, st.Shard, 0, sh.layout.current[st.Shard])
	}
	if len(ops) > 0 {
		sh.disk.put(job{ops: ops, frees: ops})
	}
}
