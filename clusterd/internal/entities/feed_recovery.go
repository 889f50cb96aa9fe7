package entities

import (
	"errors"
	"fmt"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// inherited reports whether an earlier primary may have crashed while it handled an item.
func (w *projector) inherited(item feedItem) bool {
	c := shardstate.CursorOf(w.f.inherited, w.cursor.Name)
	return c.GetOffset().GetBuild() == w.offset.Build && item.end.number <= w.f.inherited.Last
}

// admit waits until the recovery lets a batch run. The ticket is nil unless the batch is inherited.
//
// The offset is durable before an inherited batch runs, so a record that crashes the process is within one
// page of it. After repeated crashes admit therefore shortens only that many batches to single records.
func (w *projector) admit(b *feedBatch, slot *heldSlot) (*ticket, error) {
	recovery := w.f.recovery
	if len(b.items) == 0 || !w.inherited(b.items[0]) || !recovery.enabled() {
		return nil, nil
	}
	if w.shared.writer == nil {
		if err := w.commitOffset(); err != nil {
			return nil, err
		}
	}
	first := b.items[0]
	if w.acquitted >= shardstate.FeedPageEntries || !recovery.careful(w.ctx) {
		return recovery.admit(w.ctx, w.workID("batch", first.name()))
	}
	b.limit(1)
	b.items = []feedItem{first} // without a slot, the worker must not keep the page in memory
	slot.release()
	t, err := recovery.admit(w.ctx, w.workID("record", first.name()))
	if errors.Is(err, errFatal) {
		return nil, first.failed(err)
	} else if err == nil {
		err = slot.acquire(w.ctx)
	}
	return t, err
}

// settle ends a ticket, which may be nil, with the result of its batch.
func (w *projector) settle(t *ticket, err error) {
	switch abandoned, ok := errors.AsType[abandonedError](err); {
	case t == nil:
	case ok: // it may yet crash the process
		t.vacate()
		go func() {
			<-abandoned.call.done
			t.end(false)
		}()
	case err == nil:
		w.acquitted++
		t.end(true)
	default:
		t.end(false)
	}
}

// workID identifies a record, or the batch that begins with it. Any goroutine may call it.
func (w *projector) workID(unit string, r *durablepb.RecordName) workID {
	return newWorkID(fmt.Sprintf("projection %s %d %s %s %s %d %s", w.cursor.Name, w.cursor.Offset.GetBuild(), unit, r.Kind, r.Event, r.Number, r.Id))
}

// forgive lets the failing record, which may be nil, run again although it has crashed its process.
func (w *projector) forgive(failing *recordError) {
	if failing != nil {
		w.f.recovery.forgive(w.workID("record", failing.record))
	}
}
