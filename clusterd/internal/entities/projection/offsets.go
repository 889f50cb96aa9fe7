package projection

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// confirmDelay lets many entries and projections share the command that stores the offsets.
const confirmDelay = time.Second

// wakeWorkers wakes the idle workers whose sources have new entries. It moves the offsets of the others to
// the end of the feed, so they neither run nor read. Only the actor calls it, with the lock held.
func (f *Feed) wakeWorkers() {
	last := f.shard.State.Feed().Last
	for _, w := range f.workers { // order: workers are independent
		switch {
		case w.idle == nil || !w.hasWork(last):
		case f.mayHaveRecords(w):
			close(w.idle)
			w.idle = nil
		default:
			w.offset, w.oldest = movedTo(w.offset, position{number: last}), time.Time{}
			f.storeOffsetsSoon()
		}
	}
}

// mayHaveRecords reports whether entries after the offset of an idle worker belong to its sources. Such a
// worker has passed the entries of earlier runs. During an upgrade, its cursor has the sources of both programs.
func (f *Feed) mayHaveRecords(w *projector) bool {
	return slices.ContainsFunc(w.cursor.Sources, func(s string) bool { return f.newest[shardstate.ParseSource(s)] > w.offset.Number })
}

// storeOffsetsSoon schedules storeOffsets, without a delay if the feed is filling up. Callers hold the lock.
func (f *Feed) storeOffsetsSoon() {
	if f.confirm == nil {
		f.confirm = time.AfterFunc(confirmDelay, func() { f.shard.Post(f.storeOffsets) })
	}
	if f.shard.State.FeedBytes() < f.maxBytes()/4 {
		return
	}
	pending := f.confirm.Stop()
	if pending {
		f.confirm.Reset(0)
	}
}

// storeOffsets proposes the offsets of all workers. Only the actor calls it.
func (f *Feed) storeOffsets() {
	moved := false
	f.mu.Lock()
	for _, c := range f.pending.Cursors {
		// The cursor of a cancelled worker belongs to its successor.
		if w := f.workers[c.Name]; w.ctx.Err() == nil && w.offset != c.Offset {
			shardstate.SetOffset(c, w.offset)
			moved = true
		}
	}
	f.confirm = nil
	f.mu.Unlock()
	if moved {
		f.dirty = true
		f.flush()
	}
}
