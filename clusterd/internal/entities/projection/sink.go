package projection

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

const (
	// transactionTarget is the duration for which one shard's part of a transaction is sized.
	transactionTarget = 5 * time.Second
	// hangInterval is how often a record that hangs may occupy a connection for the full timeout.
	hangInterval = 10 * time.Minute
)

// sinkPacer decides how one shard uses the transactions of a sink. After a failure they start small, so
// that everything before a failing record commits.
type sinkPacer struct {
	size       int       // the most items in a transaction
	singles    int       // so many more items go one at a time, because one of them may hang
	failing    bool      // the last transaction has failed
	probeUntil time.Time // the next item has timed out, and gets little time until then
}

func (p *sinkPacer) succeeded(pace time.Duration) {
	*p = sinkPacer{size: min(2*p.size, recordsWithin(transactionTarget, pace)), singles: max(p.singles-1, 0)}
	if p.singles > 0 {
		p.size = 1
	}
}

func (p *sinkPacer) failed(part sinkPart, err error) {
	switch _, blameless := errors.AsType[sinkError](err); {
	case errors.Is(err, typed.ErrDeadlock):
	case blameless:
		return
	case !errors.Is(err, errSinkTimeout):
	case len(part.items) > 1:
		p.singles = len(part.items)
	case part.alone && !part.probe:
		p.probeUntil = time.Now().Add(hangInterval)
	}
	p.size, p.failing = 1, true
}

// resumeSink compares the offset with the sink's. A paused build replaces the offset of any other, so that
// a former primary cannot commit after the results are cleared.
func (w *projector) resumeSink() (err error) {
	if w.stored, err = w.shared.writer.offsets.Do(w.ctx, w.shard); err != nil {
		return err
	}
	if w.cursor.Mode != durablepb.Cursor_RUNNING {
		if w.stored.GetBuild() != w.offset.Build {
			_, err = w.shared.writer.commits.Do(w.ctx, w.partTo(w.offset, nil))
		}
		return err
	}
	offset, err := resumeAt(w.f.shard.State.Feed(), w.offset, w.stored)
	if err == nil && offset != w.offset {
		w.advance(offset)
	}
	return err
}

// commit handles a batch with a sink.
func (w *projector) commit(b batch) error {
	if len(b.items) == 0 && w.offset.Backfill == nil {
		w.pass(b)
		return nil
	}
	if len(b.items) > 0 {
		if err := w.establishOffset(); err != nil {
			return err
		}
	}
	return w.transact(b)
}

// establishOffset returns once the sink has an offset of this build and the shard has committed that fact.
// No handler may run earlier, because a sink that has lost its offset would be taken for an unused one.
func (w *projector) establishOffset() error {
	if w.offset.Commits == 0 {
		if err := w.transact(batch{end: position{w.offset.Number, w.offset.Backfill}}); err != nil {
			return err
		}
	}
	if known := w.committedOffset(); known.GetBuild() == w.offset.Build && known.GetCommits() > 0 {
		return nil
	}
	return w.commitOffset()
}

// transact handles the beginning of a batch in one transaction of the sink.
func (w *projector) transact(b batch) error {
	b.limit(w.pacer.size)
	next := movedTo(w.offset, b.end)
	next.Commits, next.Seen = next.Commits+1, max(next.Seen, next.Number)
	if slices.ContainsFunc(b.items, func(item feedItem) bool { return item.Name == "" }) { // a state may be newer than its mark
		ctx, cancel := context.WithTimeout(w.ctx, projectionTimeout)
		defer cancel()
		if err := w.f.Sync(ctx); err != nil {
			return fmt.Errorf("wait for the shard's commits: %w", err)
		}
		next.Seen = w.f.shard.State.Feed().Last
	}
	next.Epoch = shardstate.EpochOf(w.f.shard.State.Feed(), next.Seen)
	part := w.partTo(next, b.items)
	pace, err := w.shared.writer.commits.Do(w.ctx, part)
	if err != nil {
		w.pacer.failed(part, err)
		return err
	}
	w.pacer.succeeded(pace)
	w.stored = next
	w.advance(next)
	return nil
}

func (w *projector) partTo(offset *durablepb.Offset, items []feedItem) sinkPart {
	return sinkPart{
		Shard: w.shard, StoreEpoch: w.f.shard.State.Epoch(), From: w.stored, To: offset,
		items: items, alone: w.pacer.failing || w.pacer.singles > 0, probe: time.Now().Before(w.pacer.probeUntil),
	}
}
