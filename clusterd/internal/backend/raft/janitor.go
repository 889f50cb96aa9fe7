package raft

import (
	"math/rand/v2"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/rows"
	"github.com/pando-go/pando/clusterd/internal/storage/storewriter"
	"github.com/pando-go/pando/clusterd/store"
)

// The scrubber reads a shard at 32 MiB per second, so that its snapshot is brief. It then rests, for an average
// of 1 MiB per second. It begins at most one pass per day.
const (
	scrubBytes      = 256 << 10
	scrubPause      = 8 * time.Millisecond   // between two parts
	scrubRest       = 250 * time.Millisecond // after a shard, for each of its parts
	firstScrubDelay = time.Minute
	scrubInterval   = 24 * time.Hour
)

// sweepInterval is the least time between two searches for garbage, so that a busy feed is deleted in a
// few large ranges.
const sweepInterval = time.Second

// recheckInterval is the time between two attempts to read a shard after a read error.
const recheckInterval = 5 * time.Second

// janitor does the background work on stored rows: it deletes garbage, and looks for damage in rows that
// nobody reads.
type janitor struct {
	shards     uint32
	rowsOf     func(shard uint32) *rows.Shard
	snapshotOf func(shard uint32) *rows.Snapshot
	disk       *storewriter.Writer
	faults     *readFaults
	// garbage signals that a shard has garbage.
	garbage <-chan struct{}
	quit    <-chan struct{}
}

// sweep deletes garbage until the driver stops. The shards take turns, one batch at a time.
func (j janitor) sweep() {
	for await(j.quit, j.garbage) {
		for more := true; more; {
			more = false
			for shard := range j.shards {
				more = j.sweepBatch(shard) || more
			}
		}
		await(j.quit, time.After(sweepInterval))
	}
}

// sweepBatch deletes some of a shard's garbage, and reports whether it should be called again.
func (j janitor) sweepBatch(shard uint32) (more bool) {
	s := j.rowsOf(shard)
	if s == nil || !s.HasGarbage() {
		return false
	}
	batch, err := s.Sweep()
	j.faults.Report(shard, err)
	if batch == nil {
		return false
	}
	if len(batch.Ops) > 0 && !j.write(batch.Ops) {
		return false
	}
	batch.Done()
	return s.HasGarbage()
}

// write reports whether deletions are certain to be applied. It does not wait behind a batch that does not
// fit, because that may need the space of further sweeps.
func (j janitor) write(deletions []store.Op) (ok bool) {
	written := make(chan bool, 1)
	j.disk.Put(storewriter.Job{Ops: deletions, Frees: deletions, Done: func() { written <- true }, Dropped: func() { written <- false }})
	select {
	case ok = <-written:
	case <-j.quit:
	}
	return ok
}

// scrub verifies all rows periodically, until the driver stops. It begins at a random shard, because the
// node may restart more often than it completes a pass.
func (j janitor) scrub() {
	first := rand.N(j.shards)
	for due := time.After(firstScrubDelay); await(j.quit, due); {
		due = time.After(scrubInterval)
		for i := range j.shards {
			parts := j.scrubShard((first + i) % j.shards)
			if !await(j.quit, time.After(time.Duration(parts)*scrubRest)) {
				return
			}
		}
	}
}

// recheck scrubs a shard after a read error until that succeeds, which shows whether the disk keeps failing.
// Other reads do not: the node has handed over its shards, and some reads succeed from memory.
func (j janitor) recheck() {
	for {
		select {
		case <-j.quit:
			return
		case shard := <-j.faults.toRecheck:
			if !await(j.quit, time.After(recheckInterval)) {
				return
			}
			previous := j.faults.latest.Load()
			j.scrubShard(shard) // an error asks for the next recheck
			if j.faults.latest.Load() == previous {
				j.faults.outcomes.Record(nil)
			}
		}
	}
}

// scrubShard reads a snapshot, because only the rows of one moment can be compared with their counts.
func (j janitor) scrubShard(shard uint32) (parts int) {
	if j.rowsOf(shard) == nil {
		return 0
	}
	snapshot := j.snapshotOf(shard)
	if snapshot == nil {
		return 0
	}
	defer snapshot.Close()
	var at rows.Position
	for more := true; more; parts++ {
		var err error
		_, at, err = snapshot.Read(at, scrubBytes)
		j.faults.Report(shard, err)
		more = err == nil && !at.Done && await(j.quit, time.After(scrubPause))
	}
	return parts
}

// await receives from a channel. It returns false if quit is closed first.
func await[T any](quit <-chan struct{}, c <-chan T) bool {
	select {
	case <-c:
		return true
	case <-quit:
		return false
	}
}
