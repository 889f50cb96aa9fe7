package typed

import (
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/items"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// A Merger returns what to store when value replaces stored, which is not empty.
type Merger func(t *Turn, stored, value []byte) ([]byte, *durablepb.Outcome)

// deferredWrites are the writes that have not read the items that they replace.
type deferredWrites struct {
	list  []deferredWrite
	bytes int
}

type deferredWrite struct {
	to    *Map
	item  *durablepb.Item
	merge Merger
}

// WriteLater is like Write, but consecutive writes read the items that they replace together. They take effect
// before any other use of the turn's maps, or when its handler returns. merge may be nil.
func (m *Map) WriteLater(t *Turn, item *durablepb.Item, merge Merger) {
	if t.Fail(m.checkItem(item)) {
		t.noteUseAfterFailure()
		return
	}
	t.noteItem(item)
	d := &t.deferred
	d.list, d.bytes = append(d.list, deferredWrite{m, item, merge}), d.bytes+shardstate.ItemSize(item)
	if len(d.list) >= items.Batch || d.bytes >= MaxPayload {
		t.flushWrites()
	}
}

func (t *Turn) flushWrites() {
	writes := t.deferred.list
	t.deferred = deferredWrites{}
	if len(writes) > 1 && t.Err == nil {
		keys := map[string][][]byte{}
		for _, w := range writes {
			keys[w.to.Name] = append(keys[w.to.Name], w.item.Key)
		}
		for name, keys := range keys { // order: maps are independent
			t.Maps().Prefetch(t.Context, name, keys)
		}
	}
	for _, w := range writes {
		w.apply(t)
	}
}

func (w deferredWrite) apply(t *Turn) {
	if stored := w.to.Get(t, w.item.Key).GetValue(); w.merge != nil && len(stored) > 0 {
		var failure *durablepb.Outcome
		w.item.Value, failure = w.merge(t, stored, w.item.Value)
		if failure != nil {
			w.to.Abort(t, w.item.Key, failure)
		}
	}
	w.to.write(t, w.item)
}
