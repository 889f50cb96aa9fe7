package durable

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/inbox"
	"github.com/pando-go/pando/clusterd/store"
)

// disk writes on a goroutine of its own: whatever has come while it waited for the
// last write goes into the next one, so that many shards and many commands share
// one wait for the disk (group commit).
//
// A batch that fails is tried again until it succeeds or the node stops. Meanwhile
// nothing that depends on it is acknowledged, and nothing after it is written.
type disk struct {
	store   store.Store
	onFault func(error)     // gets the first of a series of errors, and nil when it is over
	onStats func(diskStats) // gets each measurement
	base    time.Time
	began   atomic.Int64 // when the write that is under way began, after base; 0 = none is
	failing atomic.Bool  // that one has failed
	meter   meter        // owned by the goroutine

	// In bytes, set by the shell.
	largestShard atomic.Int64
	borrowed     atomic.Int64 // by snapshots whose predecessors may not be deleted yet

	mu    sync.Mutex
	queue []job
	wake  chan struct{}
	quit  chan struct{}
	ended chan struct{}
}

// job is a part of a batch. done, if not nil, is called when it is durable.
type job struct {
	ops  []store.Op
	sync bool
	done func()
	// fail, if not nil, is called in place of done when there is no room for the job,
	// which is then left out. Without it the disk is asked until it has room.
	fail func()
	// frees are deletions that may be applied out of turn, when an earlier job finds no room.
	frees []store.Op
	// perShard: only the ops of each shard must be atomic.
	perShard bool
}

// A batch ends with the job that reaches one of these. A much larger one would be taken for a disk
// that hangs.
const (
	batchOps   = 1 << 14
	batchBytes = 16 << 20
)

func newDisk(s store.Store, onFault func(error), onStats func(diskStats)) *disk {
	d := &disk{store: s, onFault: onFault, onStats: onStats, base: time.Now(), wake: make(chan struct{}, 1), quit: make(chan struct{}), ended: make(chan struct{})}
	go d.loop()
	return d
}

// put queues a job. What bounds the queue is the groups: each keeps back what it
// would write beyond its limits until earlier writes are reported.
func (d *disk) put(j job) {
	d.mu.Lock()
	d.queue = append(d.queue, j)
	d.mu.Unlock()
	select {
	case d.wake <- struct{}{}:
	default:
	}
}

func (d *disk) loop() {
	defer close(d.ended)
	var timer inbox.Timer
	measureAt := time.Now().Add(measureEvery)
	d.measure()
	for {
		select {
		case <-d.quit:
			return
		case <-timer.After(time.Until(measureAt)):
			measureAt = time.Now().Add(measureEvery)
			d.measure()
		case <-d.wake:
		}
		for jobs := d.nextBatch(); len(jobs) > 0; jobs = d.nextBatch() {
			if !d.write(jobs) {
				return
			}
		}
	}
}

func (d *disk) nextBatch() []job {
	d.mu.Lock()
	defer d.mu.Unlock()
	n, ops, bytes := 0, 0, 0
	for n < len(d.queue) && ops < batchOps && bytes < batchBytes {
		for _, op := range d.queue[n].ops {
			bytes += len(op.Value)
		}
		ops += len(d.queue[n].ops)
		n++
	}
	jobs := d.queue[:n:n]
	if d.queue = d.queue[n:]; len(d.queue) == 0 {
		d.queue = nil
	}
	return jobs
}

// Between two tries of a batch that failed.
const (
	minWriteBackoff = 50 * time.Millisecond
	maxWriteBackoff = 2 * time.Second
)

// write makes jobs durable; false if the node stopped before.
func (d *disk) write(jobs []job) bool {
	ops, sync := mergeJobs(jobs)
	d.began.Store(int64(time.Since(d.base)) + 1)
	defer d.began.Store(0)
	for pause := minWriteBackoff; ; pause = min(2*pause, maxWriteBackoff) {
		began := time.Now()
		err := d.store.Apply(ops, sync)
		if err == nil {
			d.meter.recordWrite(time.Since(began))
			d.measure()
			if d.failing.Swap(false) {
				d.onFault(nil)
			}
			break
		}
		if errors.Is(err, store.ErrFull) {
			if left, retry := d.makeRoom(jobs); retry {
				jobs = left
				ops, sync = mergeJobs(jobs)
				continue
			}
			if pieces := splitJobs(jobs); len(pieces) > 1 {
				return d.writeEach(pieces)
			}
			d.meter.refused = true
			d.measure()
		}
		if !d.failing.Swap(true) {
			d.onFault(err)
		}
		timer := time.NewTimer(pause)
		select {
		case <-timer.C:
		case <-d.quit:
			timer.Stop()
			return false
		}
	}
	for _, j := range jobs {
		if j.done != nil {
			j.done()
		}
	}
	return true
}

// mergeJobs makes one batch of jobs.
func mergeJobs(jobs []job) (ops []store.Op, sync bool) {
	for _, j := range jobs {
		ops = append(ops, j.ops...)
		sync = sync || j.sync
	}
	return ops, sync
}

// writeHangTimeout is how long a write may take that does not fail. A busy disk can be slow,
// and where one is, the others mostly are too.
const writeHangTimeout = 10 * time.Second

// stuck reports whether the write that is under way has failed for a time, or hangs.
func (d *disk) stuck(failing time.Duration) bool {
	began := d.began.Load()
	if began == 0 {
		return false
	}
	since := time.Since(d.base) - time.Duration(began)
	return since >= writeHangTimeout || since >= failing && d.failing.Load()
}

// stop ends the goroutine and closes the store. What is still queued is as if it
// had never been written. A write that hangs longer than ctx is left alone: the store
// is closed after it.
func (d *disk) stop(ctx context.Context) error {
	close(d.quit)
	select {
	case <-d.ended:
		return d.store.Close()
	case <-ctx.Done():
		go func() {
			<-d.ended
			_ = d.store.Close() // nobody is there any more to be told
		}()
		return fmt.Errorf("a write hangs: %w", ctx.Err())
	}
}

// writeNow writes at once, before the goroutine has anything to do.
func writeNow(s store.Store, ops ...store.Op) error {
	if err := s.Apply(ops, true); err != nil {
		return fmt.Errorf("durable: the store cannot be written: %w", err)
	}
	return nil
}
