package projection

import (
	"errors"
	"fmt"

	"github.com/pando-go/pando/clusterd/internal/entities/contain"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/primitives/wait"
)

// inherited reports whether an earlier primary may have crashed while it handled an item.
func (w *projector) inherited(item feedItem) bool {
	c := shardstate.CursorOf(w.f.inherited, w.cursor.Name)
	return c.GetOffset().GetBuild() == w.offset.Build && item.end.number <= w.f.inherited.Last
}

// admit waits until the recovery lets a batch run.
//
// The offset is durable before an inherited batch runs, so a record that crashes the process is within one
// page of it. After repeated crashes admit therefore shortens only that many batches to single records.
func (w *projector) admit(b *batch, slot *wait.Slot) (contain.Batch, error) {
	recovery := w.f.shard.Recovery
	if len(b.items) == 0 || !w.inherited(b.items[0]) || !recovery.Enabled() {
		return contain.Batch{}, nil
	}
	if w.shared.writer == nil {
		if err := w.commitOffset(); err != nil {
			return contain.Batch{}, err
		}
	}
	first := b.items[0]
	if w.acquitted >= shardstate.FeedPageEntries || !recovery.Careful(w.ctx) {
		return recovery.AdmitBatch(w.ctx, w.workID("batch", first.name()))
	}
	b.limit(1)
	b.items = []feedItem{first} // without a slot, the worker must not keep the page in memory
	slot.Release()
	admitted, err := recovery.AdmitBatch(w.ctx, w.workID("record", first.name()))
	if errors.Is(err, contain.ErrFatal) {
		return contain.Batch{}, first.failed(err)
	} else if err == nil {
		err = slot.Acquire(w.ctx)
	}
	return admitted, err
}

// settle ends the admission of a batch with its result.
func (w *projector) settle(admitted contain.Batch, err error) {
	if abandoned, ok := errors.AsType[abandonedError](err); ok {
		admitted.Abandon(abandoned.call.done)
		return
	}
	if err == nil && admitted.Inherited() {
		w.acquitted++
	}
	admitted.End(err == nil)
}

// workID identifies a record, or the batch that begins with it. Any goroutine may call it.
func (w *projector) workID(unit string, r *durablepb.RecordName) contain.WorkID {
	return contain.NewWorkID(fmt.Sprintf("projection %s %d %s %s %s %d %s", w.cursor.Name, w.cursor.Offset.GetBuild(), unit, r.Kind, r.Event, r.Number, r.Id))
}

// forgive lets the failing record, which may be nil, run again although it has crashed its process.
func (w *projector) forgive(failing *recordError) {
	if failing != nil {
		w.f.shard.Recovery.Forgive(w.workID("record", failing.record))
	}
}
