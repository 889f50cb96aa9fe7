package projection

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/primitives/wait"
)

const (
	// projectionTimeout bounds a read, a transaction of a sink, or one handler without a sink.
	projectionTimeout = time.Minute
	// projectionSlice is the time after which a projection without a sink lets another shard have its slot.
	projectionSlice = time.Second
	// lateResultWait is how long a worker without a sink first waits for an abandoned handler. It is long,
	// because a handler that is merely slow would otherwise write after those of later records.
	lateResultWait = time.Hour
	// maxConflictBackoff bounds the pause after a conflict in a sink.
	maxConflictBackoff = 2 * time.Second
	// The pause after a failure doubles between these bounds.
	minProjectionBackoff, maxProjectionBackoff = 100 * time.Millisecond, 30 * time.Second
)

// projector is the worker of one projection in one shard. It runs on the shard's primary, so projections
// are spread and moved with the shards. It ends with the run, when its cursor gets another build or mode,
// or when an operator restarts it.
type projector struct {
	f          *Feed
	host       *Host
	shard      int
	cursor     *durablepb.Cursor // as at the start
	projection *typed.Projection // nil if the program lacks it
	shared     resources
	since      time.Time // about when the build began
	ctx        context.Context
	cancel     context.CancelFunc
	done       chan struct{} // closed when this worker and its predecessors have ended

	// The worker's goroutine owns the following fields.
	stored    *durablepb.Offset // the sink's offset, if ready; nil if it has none
	pacer     sinkPacer
	purges    purgeLookahead
	patience  time.Duration // how long to wait for the next abandoned handler
	acquitted int           // inherited batches that have succeeded
	conflicts time.Time     // since when conflicts have prevented progress, or zero

	// f.mu guards the following fields. Only the worker writes them, unless it is idle: see wakeWorkers.
	offset  *durablepb.Offset // it is replaced, never modified
	ready   bool              // the offset agrees with the sink, and no worker from before a rebuild is left
	oldest  time.Time         // about when the oldest unhandled entry was stored; zero if none is known
	failure string            // why the last step has failed
	failing *recordError      // the record that has caused the failure, or nil
	idle    chan struct{}     // closed to wake the worker; nil unless it waits for work
	// withheld maps the number of a purge to that of the first mark whose state was withheld for it.
	withheld map[uint64]uint64
}

// startProjector starts a worker that takes the place of previous, which may be nil.
func startProjector(f *Feed, c *durablepb.Cursor, previous *projector) *projector {
	w := &projector{
		f: f, host: f.host, shard: f.shard.Number, cursor: c, projection: f.host.cfg.App.Projections[c.Name], done: make(chan struct{}),
		offset: cmp.Or(c.Offset, new(durablepb.Offset)), since: f.host.pastTime(c.Since, time.Now()),
		shared: f.host.projections[c.Name], pacer: sinkPacer{size: shardstate.FeedPageEntries}, withheld: map[uint64]uint64{},
	}
	w.ctx, w.cancel = context.WithCancel(f.ctx)
	if previous != nil {
		previous.cancel()
	}
	go func() {
		defer close(w.done)
		if previous != nil {
			<-previous.done
		}
		if c.Mode != durablepb.Cursor_DROPPED && f.Sync(w.ctx) == nil { // the cursor is committed
			w.run()
		}
	}()
	return w
}

// errNotNow makes a worker try again later, without reporting a failure.
var errNotNow = errors.New("the projection has to wait")

func (w *projector) run() {
	for backoff := time.Duration(0); w.awaitWork() == nil; {
		before := w.offset
		err := w.step()
		if abandoned, ok := errors.AsType[abandonedError](err); ok && w.ctx.Err() == nil {
			err = w.awaitAbandoned(abandoned.call, err)
		}
		if w.ctx.Err() != nil {
			return
		}
		if err == nil || w.offset != before { // the record that failed last time has succeeded
			backoff, w.patience, w.conflicts = 0, 0, time.Time{}
			w.f.update(func() { w.failure, w.failing = "", nil })
		}
		if err == nil {
			continue
		}
		w.fail(err)
		backoff = min(max(2*backoff, minProjectionBackoff), maxProjectionBackoff)
		if errors.Is(err, typed.ErrConflict) {
			backoff = min(backoff, maxConflictBackoff)
		}
		if wait.For(w.ctx, backoff/2+rand.N(backoff/2)) != nil {
			return
		}
	}
}

// awaitAbandoned reports the failure of a step whose call is still running, and waits for that call without
// a slot. Without a sink, its late result counts. The wait doubles, so that any slow handler completes.
func (w *projector) awaitAbandoned(call *projectionCall, failure error) error {
	w.fail(failure)
	w.patience = max(wait.Sum(w.patience, w.patience), hangInterval)
	if w.shared.writer == nil {
		w.patience = max(w.patience, lateResultWait)
	}
	ctx, cancel := context.WithTimeout(w.ctx, w.patience)
	defer cancel()
	if wait.Closed(ctx, call.done) != nil || w.shared.writer != nil {
		return failure
	}
	if call.err != nil {
		return &recordError{w.failing.record, w.failing.covers, w.failing.end, call.err}
	}
	w.advance(movedTo(w.offset, w.failing.end))
	return nil
}

// awaitWork waits until there is a step to take.
func (w *projector) awaitWork() error {
	w.f.mu.Lock()
	if w.hasWork(w.f.shard.State.Feed().Last) {
		w.f.mu.Unlock()
		return nil
	}
	idle := make(chan struct{})
	w.idle = idle
	w.f.mu.Unlock()
	return wait.Closed(w.ctx, idle)
}

// hasWork reports whether there is a step to take, and notes since when. last is the highest committed
// number. Callers hold the lock.
func (w *projector) hasWork(last uint64) bool {
	behind := w.offset.Backfill != nil || w.offset.Number < last
	if !behind {
		w.oldest = time.Time{}
	} else if w.oldest.IsZero() {
		w.oldest = time.Now()
	}
	return !w.ready || behind && w.cursor.Mode == durablepb.Cursor_RUNNING
}

// fail records a failed step. A transaction may have committed nevertheless, so the sink is read again.
// Conflicts are reported only if they last.
func (w *projector) fail(err error) {
	failure := typed.Failed(err).Text
	failing, _ := errors.AsType[*recordError](err)
	if !errors.Is(err, typed.ErrConflict) {
		w.conflicts = time.Time{}
	} else if w.conflicts.IsZero() {
		w.conflicts = time.Now()
	}
	if errors.Is(err, errNotNow) || errors.Is(err, shardstate.ErrStaleReader) || time.Since(w.conflicts) < projectionTimeout {
		failure, failing = w.failure, w.failing
	} else if failure != w.failure {
		w.host.cfg.Log.Error("projection has stopped and will be retried", "projection", w.cursor.Name, "shard", w.shard, "error", failure,
			"remedy", "fix the cause, or see pandoctl projections and pandoctl skip-event")
	}
	w.f.update(func() { w.ready, w.failure, w.failing = false, failure, failing })
}

// step handles one batch.
func (w *projector) step() error {
	lacks := func(source string) bool { return w.projection == nil || !slices.Contains(w.projection.Sources, source) }
	switch {
	case w.f.damage != nil:
		return w.f.damage
	case w.host.cfg.Backend.Upgrading() && slices.ContainsFunc(w.cursor.Sources, lacks):
		return errNotNow
	case w.projection == nil:
		return errUnhostedProjection
	}
	slot := wait.Slot{Of: w.shared.slots}
	if err := slot.Acquire(w.ctx); err != nil {
		return err
	}
	defer slot.Release()
	if !w.host.cfg.Backend.MayServe(w.shard) {
		return errNotNow
	}
	if err := w.resume(); err != nil || w.cursor.Mode != durablepb.Cursor_RUNNING {
		return err
	}
	b, err := w.read()
	if err != nil {
		return err
	}
	if len(b.items) > 0 && !w.host.cfg.Types.MayWrite() {
		slot.Release()
		w.host.cfg.Types.AwaitWritable(w.ctx)
		return nil // the next step reads the batch again
	}
	admitted, err := w.admit(&b, &slot)
	switch {
	case err != nil:
	case w.shared.writer == nil:
		err = w.deliver(b)
	default:
		err = w.commit(b)
	}
	w.settle(admitted, err)
	return err
}

var errUnhostedProjection = errors.New("this program has no handlers for it; add them, or drop the projection")

// resume makes the worker ready.
func (w *projector) resume() error {
	if w.ready {
		return nil
	}
	if w.shared.writer != nil {
		if err := w.resumeSink(); err != nil {
			return err
		}
	}
	w.f.update(func() { w.ready = true })
	return nil
}

func (w *projector) read() (batch, error) {
	ctx, cancel := context.WithTimeout(w.ctx, projectionTimeout)
	defer cancel()
	r := batchReader{w.f.Reader(), w.projection, w.cursor, w.f.shard.State.Feed().Last}
	b, err := r.read(ctx, w.offset)
	if err == nil {
		err = w.withholdStates(ctx, r, &b)
	}
	if err != nil {
		return b, fmt.Errorf("read the feed: %w", err)
	}
	w.f.mu.Lock()
	defer w.f.mu.Unlock()
	if w.offset.Number < w.f.trimmed { // checked after the read, which a trim may have overtaken
		return b, errBehindFeed
	}
	switch {
	case w.offset.Backfill != nil:
		w.oldest = w.since
	case len(b.items) > 0:
		w.oldest = w.host.pastTime(b.items[0].Time, w.oldest)
	case b.end.number > w.offset.Number: // otherwise nothing is waiting, or the search for purges continues
		w.oldest = time.Time{}
	}
	return b, nil
}

// deliver handles a batch without a sink.
func (w *projector) deliver(b batch) error {
	began := time.Now()
	for _, item := range b.items {
		call, build := newProjectionCall(w.host, w.cursor.Name), w.offset.Build
		if err := call.run(w.ctx, projectionTimeout, func(ctx context.Context) error { return call.handle(ctx, build, &item) }); err != nil {
			return item.failed(err)
		}
		w.advance(movedTo(w.offset, item.end))
		if time.Since(began) > projectionSlice {
			return nil
		}
	}
	w.pass(b)
	return nil
}

// pass moves the offset to the end of a batch that has no more work.
func (w *projector) pass(b batch) {
	if b.end != (position{w.offset.Number, w.offset.Backfill}) {
		w.advance(movedTo(w.offset, b.end))
	}
}

// advance publishes an offset, and has the shard store it soon.
func (w *projector) advance(offset *durablepb.Offset) {
	w.f.update(func() {
		w.offset = offset
		w.f.storeOffsetsSoon()
	})
}

func (w *projector) committedOffset() *durablepb.Offset {
	return shardstate.CursorOf(w.f.shard.State.Feed(), w.cursor.Name).GetOffset()
}

// commitOffset returns once the shard has committed the offset.
func (w *projector) commitOffset() error {
	committed := func() bool { return proto.Equal(w.committedOffset(), w.offset) }
	if committed() {
		return nil
	}
	ctx, cancel := context.WithTimeout(w.ctx, projectionTimeout)
	defer cancel()
	w.f.shard.Post(w.f.storeOffsets)
	if err := w.f.waitFor(ctx, committed); err != nil {
		return fmt.Errorf("store the offset in the shard: %w", err)
	}
	return nil
}
