package raft

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/entities/commitlog"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/storeformat"
	"github.com/pando-go/pando/clusterd/internal/storewriter"
	"github.com/pando-go/pando/clusterd/store"
)

// snapshotQueue paces snapshots, and limits those that are written concurrently to the free space.
type snapshotQueue struct {
	waiting  []waitingSnapshot
	bytes    int       // of the states that are being written
	ended    [2]int    // of those that have ended in this and in the last period of manageSpace
	retryAt  time.Time // the earliest try of a snapshot that does not seem to fit
	encoding sync.WaitGroup

	// credit is how many bytes the groups have written while snapshots were waiting, less the sizes
	// of the snapshots that have started since. It is never negative.
	credit int64
	rate   snapshotRate
	// awaited is how many snapshots at the front of waiting are needed by other replicas.
	awaited int
}

// smallSnapshots is the total size up to which snapshots are always written concurrently.
const smallSnapshots = 256 << 10

// mayStart reports whether it is the turn of a snapshot. Snapshots are normally written one at a
// time, since each delays the logs and holds a copy of its state in memory. More start if the logs
// would otherwise grow faster than they are compacted. Their rate is limited unless space is short or
// another replica is waiting.
func (q *snapshotQueue) mayStart(now time.Time, size int64, spaceIsShort bool) bool {
	if int64(q.bytes)+size <= smallSnapshots || q.credit >= size {
		return true
	}
	return q.bytes == 0 && (spaceIsShort || q.awaited > 0 || !q.rate.exceeded(now))
}

// expedite moves a shard's waiting snapshot ahead of those that no other replica needs.
func (q *snapshotQueue) expedite(shard uint32) {
	for i := q.awaited; i < len(q.waiting); i++ {
		if w := q.waiting[i]; w.Shard == shard {
			q.waiting = slices.Insert(slices.Delete(q.waiting, i, i+1), q.awaited, w)
			q.awaited++
		}
	}
}

// take removes the waiting snapshot at position i, and accounts for its size.
func (q *snapshotQueue) take(i int, size int64) waitingSnapshot {
	w := q.waiting[i]
	q.waiting = slices.Delete(q.waiting, i, i+1)
	if i < q.awaited {
		q.awaited--
	}
	q.credit = max(q.credit-size, 0)
	q.rate.charge(size)
	return w
}

// noteLogged accounts for a batch of the groups.
func (q *snapshotQueue) noteLogged(ops []store.Op) {
	var logged int64
	for _, op := range ops {
		logged += int64(len(op.Key) + len(op.Value))
	}
	q.rate.repay(logged)
	if q.credit += logged; len(q.waiting) == 0 {
		q.credit = 0
	}
}

type waitingSnapshot struct {
	multiraft.SnapshotRequest
	of *shardstate.State
}

// snapshotRetryPause follows a failed snapshot. One that does not seem to fit is still tried, since
// a store may have more room than it can promise.
const snapshotRetryPause = 10 * time.Second

func (dr *Driver) queueSnapshot(r multiraft.SnapshotRequest) {
	if state := dr.State(int(r.Shard)); state != nil { // otherwise it was given up
		dr.snapshots.waiting = append(dr.snapshots.waiting, waitingSnapshot{r, state})
	}
}

// startSnapshots starts the waiting snapshots that there is room for, in order. Only one at a
// time may use the disk's reserve.
func (dr *Driver) startSnapshots(now time.Time) {
	q, stats := &dr.snapshots, dr.diskStats.Load()
	size := func(w waitingSnapshot) int64 { return int64(dr.locals[w.Shard].size) }
	spaceIsShort := stats != nil && (stats.pressure > 0 || stats.fullness != hasSpace)
	for len(q.waiting) > 0 && q.mayStart(now, size(q.waiting[0]), spaceIsShort) {
		next := 0
		switch {
		case stats == nil || stats.space == store.Space{}:
		case int64(q.bytes)+size(q.waiting[0]) <= (stats.space.Free-stats.reserve)/2:
		case q.bytes > 0:
			return
		default:
			next = slices.IndexFunc(q.waiting, func(w waitingSnapshot) bool { return size(w)+dr.snapshotMargin() < stats.space.Free })
		}
		if next < 0 && now.Before(q.retryAt) {
			return
		} else if next < 0 {
			smallest := slices.MinFunc(q.waiting, func(a, b waitingSnapshot) int { return cmp.Compare(size(a), size(b)) })
			next = slices.Index(q.waiting, smallest)
		}
		dr.snapshot(q.take(next, size(q.waiting[next])))
	}
}

// snapshot freezes a shard's state and writes it in the background.
func (dr *Driver) snapshot(r waitingSnapshot) {
	if dr.State(int(r.Shard)) != r.of {
		dr.put(snapshotWritten{shard: r.Shard})
		return
	}
	// Raft's own entries count in the index and are not applied here.
	index := max(dr.locals[r.Shard].applied, r.Index)
	if held := dr.layout.Current[r.Shard].Index; held >= index { // one came from another node meanwhile, in other bytes
		dr.put(snapshotWritten{shard: r.Shard, index: held})
		return
	}
	frozen, size := r.of.Freeze(), r.of.Size()
	dr.snapshots.bytes += size
	dr.meter.borrowed.Add(int64(size))
	dr.snapshots.encoding.Go(func() {
		w := snapshotWrite{dr, r.Shard, index, r.of, size, dr.snapshotMargin(), storeformat.Marshal(nil, frozen.Message())}
		w.writeFrom(0)
	})
}

// snapshotMargin returns the space that a snapshot must leave for the logs. Once it is complete it
// cannot be given up, and it frees nothing until the logs' earlier writes have succeeded.
func (dr *Driver) snapshotMargin() int64 {
	if stats := dr.diskStats.Load(); stats != nil {
		return min(stats.reserve/4, stats.space.Free/2)
	}
	return 0
}

func (dr *Driver) handleSnapshotWritten(now time.Time, in snapshotWritten) {
	dr.snapshots.ended[0] += in.stateBytes
	if dr.snapshots.bytes -= in.stateBytes; in.index == 0 {
		dr.snapshots.retryAt = now.Add(snapshotRetryPause)
	}
	dr.input(now, multiraft.SnapshotReady{Shard: in.shard, Index: in.index, Size: in.size, StateBytes: in.stateBytes})
}

// snapshotWrite is a snapshot on its way to the disk. It queues one chunk at a time, so the logs of
// all shards are written between two chunks.
type snapshotWrite struct {
	dr         *Driver
	shard      uint32
	index      uint64
	of         *shardstate.State
	stateBytes int
	margin     int64 // of free space that it must leave
	data       []byte
}

// snapshotChunk is as much as a shard's log can grow meanwhile, so the log cannot outrun the snapshot.
const snapshotChunk = commitlog.MaxInflightBytes

// writeFrom queues the chunk at an offset. The disk's goroutine continues with the next.
func (w snapshotWrite) writeFrom(at int) {
	var ops []store.Op
	if at == 0 {
		ops = w.dropParts()
	}
	end := min(at+snapshotChunk, len(w.data))
	stats := w.dr.diskStats.Load()
	ops = layout.PutParts(ops, w.shard, layout.SnapshotID{Index: w.index, From: layout.TakenHere}, uint64(at), w.data[at:end], stats != nil && stats.fullness == full)
	w.dr.disk.Put(storewriter.Job{Ops: ops, Sync: end == len(w.data), Dropped: w.abort, Done: func() {
		switch {
		case w.dr.State(int(w.shard)) != w.of: // removed or replaced, and its parts were deleted
			w.abort()
		case w.margin > 0 && w.dr.diskStats.Load().space.Free < w.margin:
			w.abort()
		case end < len(w.data):
			w.writeFrom(end)
		default:
			w.dr.put(snapshotWritten{w.shard, w.index, uint64(end), w.stateBytes})
		}
	}})
}

// abort deletes what was written. The log stays, and the group asks again.
func (w snapshotWrite) abort() {
	failed := snapshotWritten{shard: w.shard, stateBytes: w.stateBytes}
	w.dr.disk.Put(storewriter.Job{Ops: w.dropParts(), Frees: w.dropParts(), Done: func() { w.dr.put(failed) }})
}

func (w snapshotWrite) dropParts() []store.Op {
	return []store.Op{store.DeleteRange(layout.PartsOf(w.shard, layout.TakenHere, w.index))}
}

// dropOrphanedParts deletes what the last process left of unfinished and replaced snapshots. On a
// full disk that is the room which the next snapshot needs.
func (dr *Driver) dropOrphanedParts() {
	var ops []store.Op
	for _, st := range dr.stored {
		ops = layout.DropParts(ops, st.Shard, 0, dr.layout.Current[st.Shard])
	}
	if len(ops) > 0 {
		dr.disk.Put(storewriter.Job{Ops: ops, Frees: ops})
	}
}
