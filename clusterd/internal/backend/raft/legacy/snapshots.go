package legacy

import (
	"cmp"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/storeformat"
	"github.com/pando-go/pando/clusterd/store"
)

// Snapshots writes the snapshots of legacy replicas. It paces them, and limits those that are written
// concurrently to the free space. It belongs to the driver's goroutine.
type Snapshots struct {
	Host Host

	borrowed atomic.Int64
	waiting  []waitingSnapshot
	bytes    int       // of the states that are being written
	ended    [2]int    // of those that have ended in this and in the last period of Tick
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
func (q *Snapshots) mayStart(now time.Time, size int64, spaceIsShort bool) bool {
	if int64(q.bytes)+size <= smallSnapshots || q.credit >= size {
		return true
	}
	return q.bytes == 0 && (spaceIsShort || q.awaited > 0 || !q.rate.exceeded(now))
}

// Expedite moves a shard's waiting snapshot ahead of those that no other replica needs.
func (q *Snapshots) Expedite(shard uint32) {
	for i := q.awaited; i < len(q.waiting); i++ {
		if w := q.waiting[i]; w.Shard == shard {
			q.waiting = slices.Insert(slices.Delete(q.waiting, i, i+1), q.awaited, w)
			q.awaited++
		}
	}
}

// take removes the waiting snapshot at position i, and accounts for its size.
func (q *Snapshots) take(i int, size int64) waitingSnapshot {
	w := q.waiting[i]
	q.waiting = slices.Delete(q.waiting, i, i+1)
	if i < q.awaited {
		q.awaited--
	}
	q.credit = max(q.credit-size, 0)
	q.rate.charge(size)
	return w
}

// NoteLogged accounts for a batch of the groups.
func (q *Snapshots) NoteLogged(ops []store.Op) {
	var logged int64
	for _, op := range ops {
		logged += int64(len(op.Key) + len(op.Value))
	}
	q.rate.repay(logged)
	q.credit += logged
	if len(q.waiting) == 0 {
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

// Request queues a snapshot.
func (q *Snapshots) Request(r multiraft.SnapshotRequest) {
	if state := q.Host.FullState(r.Shard); state != nil {
		q.waiting = append(q.waiting, waitingSnapshot{r, state})
	} else { // it was given up or converted
		q.Host.SnapshotWritten(multiraft.SnapshotReady{Shard: r.Shard})
	}
}

// Start starts the waiting snapshots that there is room for, in order. Only one at a
// time may use the disk's reserve.
func (q *Snapshots) Start(now time.Time) {
	disk := q.Host.Disk()
	size := func(w waitingSnapshot) int64 { return q.Host.Replica(w.Shard).Bytes }
	for len(q.waiting) > 0 && q.mayStart(now, size(q.waiting[0]), disk.Short) {
		next := 0
		switch {
		case disk.Space == store.Space{}:
		case int64(q.bytes)+size(q.waiting[0]) <= (disk.Free-disk.Reserve)/2:
		case q.bytes > 0:
			return
		default:
			next = slices.IndexFunc(q.waiting, func(w waitingSnapshot) bool { return size(w)+disk.margin() < disk.Free })
		}
		if next < 0 && now.Before(q.retryAt) {
			return
		} else if next < 0 {
			smallest := slices.MinFunc(q.waiting, func(a, b waitingSnapshot) int { return cmp.Compare(size(a), size(b)) })
			next = slices.Index(q.waiting, smallest)
		}
		q.snapshot(q.take(next, size(q.waiting[next])))
	}
}

// snapshot freezes a shard's state and writes it in the background.
func (q *Snapshots) snapshot(r waitingSnapshot) {
	if q.Host.FullState(r.Shard) != r.of {
		q.Host.SnapshotWritten(multiraft.SnapshotReady{Shard: r.Shard})
		return
	}
	replica := q.Host.Replica(r.Shard)
	// Raft's own entries count in the index and are not applied here.
	index := max(replica.Applied, r.Index)
	if held := replica.Stored; held >= index { // one came from another node meanwhile, in other bytes
		q.Host.SnapshotWritten(multiraft.SnapshotReady{Shard: r.Shard, Index: held})
		return
	}
	frozen, size := r.of.Freeze(), r.of.Size()
	q.bytes += size
	q.borrowed.Add(int64(size))
	q.encoding.Go(func() {
		w := snapshotWrite{q.Host, r.Shard, index, r.of, size, q.Host.Disk().margin(), storeformat.Marshal(nil, frozen.Message())}
		w.writeFrom(0)
	})
}

// Finish accounts for a result that [Host.SnapshotWritten] has received.
func (q *Snapshots) Finish(now time.Time, result multiraft.SnapshotReady) {
	q.ended[0] += result.StateBytes
	q.bytes -= result.StateBytes
	if result.Index == 0 {
		q.retryAt = now.Add(snapshotRetryPause)
	}
}

// Writing returns the size of the snapshots that are being written.
func (q *Snapshots) Writing() int64 { return int64(q.bytes) }

// Borrowed returns the size of the snapshots whose predecessors may not be deleted yet. Any goroutine may
// call it.
func (q *Snapshots) Borrowed() int64 { return q.borrowed.Load() }

// Tick must be called periodically. A snapshot stops counting as borrowed space after one whole period.
func (q *Snapshots) Tick() {
	q.borrowed.Add(-int64(q.ended[1]))
	q.ended = [2]int{0, q.ended[0]}
}

// Wait returns when no snapshot is being encoded.
func (q *Snapshots) Wait() { q.encoding.Wait() }
