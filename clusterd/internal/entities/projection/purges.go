package projection

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// A mark is read with its entity's latest state. If a purge follows the mark, that state belongs to the ID's
// next owner and must not arrive yet. This file withholds such states. Each has another mark after the purge.

// maxPurgesAhead bounds the memory of a lookahead. A state can overtake a purge beyond this limit, and is then
// repeated after it.
const maxPurgesAhead = 4096

// purgeLookahead holds the purges among the entries with after < number <= upTo.
type purgeLookahead struct {
	after, upTo uint64
	newest      map[shardstate.Key]uint64
}

// moveTo forgets the purges up to a worker's offset, and adds those of the batch that follows it.
func (l *purgeLookahead) moveTo(offset uint64, b *batch) {
	maps.DeleteFunc(l.newest, func(_ shardstate.Key, number uint64) bool { return number <= offset })
	if offset < l.after || offset >= l.upTo { // the offset of a restored sink can go back
		*l = purgeLookahead{}
	}
	l.after, l.upTo = offset, max(l.upTo, b.end.number)
	for _, item := range b.items {
		if item.Purged {
			l.add(item.FeedEntry)
		}
	}
}

func (l *purgeLookahead) add(purge *durablepb.FeedEntry) {
	if l.newest == nil {
		l.newest = map[shardstate.Key]uint64{}
	}
	key := shardstate.Key{Kind: purge.Kind, ID: purge.Id}
	l.newest[key] = max(l.newest[key], purge.Number)
}

// extend reads the feed up to a committed number. It pauses when another shard should have the worker's slot.
func (l *purgeLookahead) extend(ctx context.Context, r batchReader, upTo uint64) (paused bool, _ error) {
	for began := time.Now(); l.upTo < upTo && len(l.newest) < maxPurgesAhead; {
		if time.Since(began) > projectionSlice {
			return true, nil
		}
		page, err := r.Entries(ctx, l.upTo, upTo)
		if err != nil {
			return false, err
		}
		for _, e := range page.Entries {
			if e.Purged && r.wants(e) {
				l.add(e)
			}
		}
		l.upTo = pageEnd(page, upTo)
	}
	return false, nil
}

// withholdStates removes the states that would overtake a purge from a batch that has just been read. It
// empties the batch if the search for purges needs another step.
func (w *projector) withholdStates(ctx context.Context, r batchReader, b *batch) error {
	w.purges.moveTo(w.offset.Number, b)
	if !slices.ContainsFunc(b.items, feedItem.hasState) {
		return nil
	}
	last := w.f.lastPurge.Load()
	if last > r.last { // a database may show a commit before the shard has applied it
		if err := w.f.Sync(ctx); err != nil {
			return err
		}
	}
	if paused, err := w.purges.extend(ctx, r, last); paused || err != nil {
		*b = batch{end: position{w.offset.Number, w.offset.Backfill}}
		return err
	}
	w.f.mu.Lock()
	defer w.f.mu.Unlock()
	maps.DeleteFunc(w.withheld, func(purge, _ uint64) bool { return purge <= w.offset.Number })
	b.items = slices.DeleteFunc(b.items, func(item feedItem) bool {
		purge := w.purges.newest[shardstate.Key{Kind: item.Kind, ID: item.Id}]
		overtakes := item.hasState() && item.Number < purge
		if _, known := w.withheld[purge]; overtakes && !known {
			w.withheld[purge] = item.end.number
		}
		return overtakes
	})
	return nil
}

// hasHandled reports whether the results reflect the entries up to a number. A withheld state counts once its
// purge is handled. Callers hold the lock.
func (w *projector) hasHandled(number uint64) bool {
	if w.offset.Backfill != nil || w.offset.Number < number {
		return false
	}
	for purge, mark := range w.withheld { // order: any match decides
		if mark <= number && purge > w.offset.Number {
			return false
		}
	}
	return true
}
