package storewriter

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/health/ioerrors"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
	"github.com/pando-go/pando/clusterd/store"
)

// Config configures a [Writer]. Only Store is required.
type Config struct {
	// Store receives the writes. [Writer.Stop] closes it.
	Store store.Store
	// Errors records the outcome of each attempt to write.
	Errors *ioerrors.Series
	// OnFault receives the first of a series of write errors, and nil when a write succeeds again.
	OnFault func(error)
	// OnStats receives a measurement at the start, after each write (before Job.Done), whenever a write
	// has to wait for space, and periodically while the writer is idle.
	OnStats func(Stats)
	// MeasureEvery is the period of the idle measurements. Zero: 1 s.
	MeasureEvery time.Duration
}

// Writer is a queue of jobs and the goroutine that writes them.
type Writer struct {
	cfg       Config
	startedAt atomic.Pointer[time.Time] // the start of the current write; nil while idle
	fault     atomic.Pointer[error]     // the latest error of the current write
	meter     meter                     // owned by the goroutine
	start     sync.Once
	wake      chan struct{}
	quit      chan struct{}
	exited    chan struct{}

	mu    sync.Mutex
	queue []Job
}

// New returns a writer that queues jobs until [Writer.Start] is called.
func New(cfg Config) *Writer {
	cfg.MeasureEvery = cmp.Or(cfg.MeasureEvery, time.Second)
	if cfg.OnFault == nil {
		cfg.OnFault = func(error) {}
	}
	return &Writer{cfg: cfg, wake: make(chan struct{}, 1), quit: make(chan struct{}), exited: make(chan struct{})}
}

// Start starts the writer's goroutine. Further calls, and calls after Stop, do nothing.
func (w *Writer) Start() { w.start.Do(func() { go w.loop() }) }

// Put queues a job. It never blocks.
func (w *Writer) Put(j Job) {
	w.mu.Lock()
	w.queue = append(w.queue, j)
	w.mu.Unlock()
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// Stop stops the goroutine and closes the store. If a write outlasts ctx, Stop returns an error, and
// the store is closed when that write returns. Stop must be called only once.
func (w *Writer) Stop(ctx context.Context) error {
	close(w.quit)
	w.start.Do(func() { close(w.exited) })
	select {
	case <-w.exited:
		return w.cfg.Store.Close()
	case <-ctx.Done():
		go func() {
			<-w.exited
			_ = w.cfg.Store.Close() // the caller has already received an error
		}()
		return fmt.Errorf("a write hangs: %w", ctx.Err())
	}
}

// Exited returns a channel that is closed when the goroutine has exited.
func (w *Writer) Exited() <-chan struct{} { return w.exited }

// WriteNext writes one batch on the calling goroutine. It returns false if the queue is empty, or if
// the writer was stopped during a retry. It is for callers that drive the writer instead of starting it.
func (w *Writer) WriteNext() bool {
	batch := w.nextBatch()
	return len(batch) > 0 && w.write(batch)
}

func (w *Writer) loop() {
	defer close(w.exited)
	var timer inbox.Timer
	measureAt := time.Now().Add(w.cfg.MeasureEvery)
	w.measure()
	for {
		select {
		case <-w.quit:
			return
		case <-timer.After(time.Until(measureAt)):
			measureAt = time.Now().Add(w.cfg.MeasureEvery)
			w.measure()
		case <-w.wake:
		}
		for batch := w.nextBatch(); len(batch) > 0; batch = w.nextBatch() {
			if !w.write(batch) {
				return
			}
		}
	}
}

func (w *Writer) nextBatch() []Job {
	w.mu.Lock()
	defer w.mu.Unlock()
	n := batchLen(w.queue)
	batch := w.queue[:n:n]
	w.queue = w.queue[n:]
	if len(w.queue) == 0 {
		w.queue = nil
	}
	return batch
}

// write writes a batch and completes its jobs. It returns false if the writer is stopped first.
func (w *Writer) write(batch []Job) bool {
	w.startedAt.Store(new(time.Now()))
	defer w.startedAt.Store(nil)
	var pieces []Job
	if !Retry(w.quit, func() bool {
		var err error
		if batch, err = w.attempt(batch); errors.Is(err, store.ErrFull) {
			pieces = split(batch)
			if len(pieces) > 1 {
				return true
			}
			w.meter.full = true
			w.measure()
		}
		w.setFault(err)
		return err == nil
	}) {
		return false
	}
	if len(pieces) > 1 {
		return w.writeEach(pieces)
	}
	for _, j := range batch {
		if j.Done != nil {
			j.Done()
		}
	}
	return true
}

// writeEach is like write, but uses one batch per job.
func (w *Writer) writeEach(jobs []Job) bool {
	for _, j := range jobs {
		if !w.write([]Job{j}) {
			return false
		}
	}
	return true
}

// attempt applies a batch, freeing space for it if necessary. It returns the jobs that were not dropped.
func (w *Writer) attempt(batch []Job) (rest []Job, err error) {
	for changed := true; changed; batch, changed = w.freeSpace(batch) {
		started := time.Now()
		if err = apply(w.cfg.Store, batch); err == nil {
			w.meter.recordWrite(time.Since(started))
			w.measure()
		}
		if !errors.Is(err, store.ErrFull) {
			break
		}
	}
	return batch, err
}

// setFault records the outcome of an attempt, and reports the start and end of a series of errors.
func (w *Writer) setFault(err error) {
	w.cfg.Errors.Record(err)
	var fault *error
	if err != nil {
		fault = new(err)
	}
	if previous := w.fault.Swap(fault); (previous == nil) != (fault == nil) {
		w.cfg.OnFault(err)
	}
}
