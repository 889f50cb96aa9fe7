package entities

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

const (
	// projectionTimeout bounds a read, a transaction of a sink, or one handler without a sink.
	projectionTimeout = time.Minute
	// projectionSlice is the time after which a projection without a sink lets another shard have its slot.
	projectionSlice = time.Second
	// transactionTarget is the duration for which the transactions of a sink are sized.
	transactionTarget = 5 * time.Second
	// confirmDelay lets many entries share the command that stores an offset.
	confirmDelay = time.Second
	// The pause after a failure doubles between these bounds.
	minProjectionBackoff, maxProjectionBackoff = 100 * time.Millisecond, 30 * time.Second
)

// projector is the worker of one projection in one shard. It runs on the shard's primary, so projections
// are spread and moved with the shards. It ends with the run, or when its cursor gets another build or mode.
type projector struct {
	f          *feedRun
	rt         *Runtime
	shard      int
	cursor     *durablepb.Cursor // as at the start
	projection *typed.Projection // nil if the program lacks it
	since      time.Time         // about when the build began
	ctx        context.Context
	cancel     context.CancelFunc
	done       chan struct{} // closed when this worker and its predecessors have ended

	// The worker's goroutine owns the following fields.
	stored    *durablepb.Offset // the sink's offset, if ready; nil if it has none
	batchSize int               // the most items in a transaction

	// f.mu guards the following fields. Only the worker writes the first five.
	offset  *durablepb.Offset // it is replaced, never modified
	ready   bool              // the offset agrees with the sink, and no worker from before a rebuild is left
	oldest  time.Time         // about when the oldest unhandled entry was stored; zero if none is known
	failure string            // why the last step has failed
	failing *recordError      // the record that has caused the failure, or nil
	confirm *time.Timer       // stores the offset; nil unless that is pending
}

// startProjector starts a worker that takes the place of previous, which may be nil.
func startProjector(f *feedRun, c *durablepb.Cursor, previous *projector) *projector {
	w := &projector{
		f: f, rt: f.rt, shard: f.run.shard.index, cursor: c, projection: f.rt.host.Projections[c.Name], done: make(chan struct{}),
		offset: cmp.Or(c.Offset, new(durablepb.Offset)), batchSize: shardstate.FeedPageEntries, since: pastTime(c.Since, time.Now()),
	}
	w.ctx, w.cancel = context.WithCancel(f.run.ctx)
	if previous != nil {
		previous.cancel()
	}
	go func() {
		defer close(w.done)
		if previous != nil {
			<-previous.done
		}
		if c.Mode != durablepb.Cursor_DROPPED && f.sync(w.ctx) == nil { // the cursor is committed
			w.run()
		}
	}()
	return w
}

// errNotNow makes a worker try again later, without reporting a failure.
var errNotNow = errors.New("the projection has to wait")

func (w *projector) run() {
	for backoff := time.Duration(0); w.f.waitFor(w.ctx, w.hasWork) == nil; {
		before := w.offset
		err := w.step()
		switch {
		case w.ctx.Err() != nil:
			return
		case err == nil:
			backoff = 0
			w.f.update(func() { w.failure, w.failing = "", nil })
			continue
		case w.offset != before: // the record that failed last time has succeeded
			backoff = 0
		}
		w.fail(err)
		backoff = min(max(2*backoff, minProjectionBackoff), maxProjectionBackoff)
		select {
		case <-time.After(backoff/2 + rand.N(backoff/2)):
		case <-w.ctx.Done():
			return
		}
	}
}

// hasWork reports whether there is a step to take, and notes since when. Callers hold the lock.
func (w *projector) hasWork() bool {
	behind := w.offset.Backfill != nil || w.offset.Number < w.f.state.Feed().Last
	if !behind {
		w.oldest = time.Time{}
	} else if w.oldest.IsZero() {
		w.oldest = time.Now()
	}
	return !w.ready || behind && w.cursor.Mode == durablepb.Cursor_RUNNING
}

// fail records a failed step. A transaction may have committed nevertheless, so the sink is read again.
func (w *projector) fail(err error) {
	failure := typed.Failed(err).Text
	failing, _ := errors.AsType[*recordError](err)
	if errors.Is(err, errNotNow) || errors.Is(err, typed.ErrConflict) {
		failure, failing = w.failure, w.failing
	} else if failure != w.failure {
		w.rt.log.Error("projection has stopped and will be retried", "projection", w.cursor.Name, "shard", w.shard, "error", failure)
	}
	w.f.update(func() { w.ready, w.failure, w.failing = false, failure, failing })
}

// step handles one batch.
func (w *projector) step() error {
	lacks := func(source string) bool { return w.projection == nil || !slices.Contains(w.projection.Sources, source) }
	switch {
	case w.f.damage != nil:
		return w.f.damage
	case w.rt.backend.Upgrading() && slices.ContainsFunc(w.cursor.Sources, lacks):
		return errNotNow
	case w.projection == nil:
		return errUnhostedProjection
	}
	for _, slots := range w.rt.feeds.slots[w.cursor.Name] {
		select {
		case slots <- struct{}{}:
			defer func() { <-slots }()
		case <-w.ctx.Done():
			return w.ctx.Err()
		}
	}
	if !w.rt.backend.MayServe(w.shard) {
		return errNotNow
	}
	ctx, cancel := context.WithTimeout(w.ctx, projectionTimeout)
	defer cancel()
	if err := w.resume(ctx); err != nil || w.cursor.Mode != durablepb.Cursor_RUNNING {
		return err
	}
	b, err := w.read(ctx)
	switch {
	case err != nil:
		return err
	case w.projection.Sink == nil:
		return w.deliver(b)
	case len(b.items) > 0:
		if err := w.establishOffset(ctx); err != nil {
			return err
		}
	}
	return w.commit(ctx, b)
}

// establishOffset returns once the sink has an offset of this build and the shard has committed that fact.
// No handler may run earlier, because a sink that has lost its offset would be taken for an unused one.
func (w *projector) establishOffset(ctx context.Context) error {
	established := func() bool {
		known := shardstate.CursorOf(w.f.state.Feed(), w.cursor.Name).GetOffset()
		return known.GetBuild() == w.offset.Build && known.GetCommits() > 0
	}
	if w.offset.Commits == 0 {
		if err := w.transact(ctx, feedBatch{end: feedPosition{w.offset.Number, w.offset.Backfill}}); err != nil {
			return err
		}
	}
	if established() {
		return nil
	}
	w.f.posted.post(w.storeOffset)
	if err := w.f.waitFor(ctx, established); err != nil {
		return fmt.Errorf("store the offset in the shard: %w", err)
	}
	return nil
}

var errUnhostedProjection = errors.New("this program has no handlers for it; add them, or drop the projection")

// resume compares the offset with the sink's, unless the worker is ready. A paused build replaces the
// offset of any other, so that a former primary cannot commit after the results are cleared.
func (w *projector) resume(ctx context.Context) (err error) {
	if w.ready {
		return nil
	}
	offset := w.offset
	if sink := w.projection.Sink; sink != nil {
		if w.stored, err = sink.Offset(ctx, w.cursor.Name, w.shard); err != nil {
			return err
		}
		if w.cursor.Mode == durablepb.Cursor_RUNNING {
			offset, err = resumeAt(w.f.state.Feed(), offset, w.stored)
		} else if w.stored.GetBuild() != offset.Build {
			err = sink.Commit(ctx, w.cursor.Name, w.shard, w.stored, offset, func(context.Context) error { return nil })
		}
		if err != nil {
			return err
		}
	}
	if offset != w.offset {
		w.advance(offset)
	}
	w.f.update(func() { w.ready = true })
	return nil
}

func (w *projector) read(ctx context.Context) (feedBatch, error) {
	b, err := batchReader{w.f.state.FeedReader(), w.projection, w.cursor, w.f.state.Feed().Last}.read(ctx, w.offset)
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
		w.oldest = pastTime(b.items[0].Time, w.oldest)
	default:
		w.oldest = time.Time{}
	}
	return b, nil
}

// deliver handles a batch without a sink.
func (w *projector) deliver(b feedBatch) error {
	began := time.Now()
	for _, item := range b.items {
		ctx, cancel := context.WithTimeout(w.ctx, projectionTimeout)
		err := w.handle(ctx, item.FeedEntry)
		if cancel(); err != nil {
			return blame(item, err)
		}
		if w.advance(movedTo(w.offset, item.end)); time.Since(began) > projectionSlice {
			return nil
		}
	}
	w.pass(b)
	return nil
}

// pass moves the offset to the end of a batch that has no more work.
func (w *projector) pass(b feedBatch) {
	if b.end != (feedPosition{w.offset.Number, w.offset.Backfill}) {
		w.advance(movedTo(w.offset, b.end))
	}
}

// commit handles a batch with a sink.
func (w *projector) commit(ctx context.Context, b feedBatch) error {
	if len(b.items) == 0 && w.offset.Backfill == nil {
		w.pass(b)
		return nil
	}
	return w.transact(ctx, b)
}

// transact handles a batch in one transaction of the sink. After a failure the transactions start small,
// so that everything before a failing entry commits.
func (w *projector) transact(ctx context.Context, b feedBatch) error {
	b.limit(w.batchSize)
	next := movedTo(w.offset, b.end)
	next.Commits, next.Seen = next.Commits+1, max(next.Seen, next.Number)
	if slices.ContainsFunc(b.items, func(item feedItem) bool { return item.Name == "" }) { // a state may be newer than its mark
		if err := w.f.sync(ctx); err != nil {
			return err
		}
		next.Seen = w.f.state.Feed().Last
	}
	next.Epoch = shardstate.EpochOf(w.f.state.Feed(), next.Seen)
	began, applied := time.Now(), false
	err := w.projection.Sink.Commit(ctx, w.cursor.Name, w.shard, w.stored, next, func(tx context.Context) error {
		applied = true
		for _, item := range b.items {
			if err := w.handle(tx, item.FeedEntry); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		if w.batchSize = 1; applied && len(b.items) == 1 {
			return blame(b.items[0], err)
		}
		return err
	}
	w.stored, w.batchSize = next, min(2*w.batchSize, shardstate.FeedPageEntries)
	if took := time.Since(began); took > 0 && len(b.items) > 0 {
		fitting := int64(len(b.items)) * int64(transactionTarget) / int64(took)
		w.batchSize = int(min(int64(w.batchSize), max(fitting, 1)))
	}
	w.advance(next)
	return nil
}

// handle calls the projection's handler.
func (w *projector) handle(ctx context.Context, e *durablepb.FeedEntry) (err error) {
	if err := ctx.Err(); err != nil {
		return err
	}
	kind := typed.DeclaredName(e.Kind)
	onGoroutine(func() {
		guard(func() { err = w.projection.Handle(ctx, w.rt.sys, w.offset.Build, e) }, func(reason any) {
			w.rt.log.Error("projection handler panicked", "projection", w.cursor.Name, "kind", kind, "id", e.Id, "panic", fmt.Sprint(reason), "stack", string(debug.Stack()))
			err = fmt.Errorf("panic: %v", reason)
		})
	})
	return err
}

// advance publishes an offset, and has the shard store it soon.
func (w *projector) advance(offset *durablepb.Offset) {
	urgent := w.f.state.FeedBytes() >= w.rt.feeds.maxBytes/4
	w.f.update(func() {
		if w.offset = offset; w.confirm == nil {
			w.confirm = time.AfterFunc(confirmDelay, func() { w.f.posted.post(w.storeOffset) })
		}
		if urgent && w.confirm.Stop() {
			w.confirm.Reset(0)
		}
	})
}

// storeOffset proposes the offset. Only the actor calls it.
func (w *projector) storeOffset() {
	if w.ctx.Err() != nil { // the cursor belongs to a successor
		return
	}
	w.f.mu.Lock()
	shardstate.SetOffset(shardstate.CursorOf(w.f.view, w.cursor.Name), w.offset)
	w.confirm = nil
	w.f.mu.Unlock()
	w.f.dirty = true
	w.f.flush()
}
