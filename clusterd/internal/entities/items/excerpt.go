package items

import (
	"github.com/tidwall/btree"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// excerpt holds all items in some intervals of addresses, so it also knows which keys are absent there. The
// zero value is empty.
type excerpt struct {
	items     layer        // without deletions
	intervals intervalTree // from each first address to the exclusive end; no two touch. It is nil before the first
	bytes     int
}

// intervalTree is a [btree.Map], like itemTree.
type intervalTree interface {
	Set(first, end string) (string, bool)
	Delete(first string) (string, bool)
	Descend(from string, yield func(first, end string) bool)
}

// page returns the page for a range, and whether it is complete.
func (e *excerpt) page(r shardstate.ItemRange) (_ []*durablepb.Item, complete bool) {
	first, end, ok := e.intervalAtStart(r)
	if !ok {
		return nil, false
	}
	from, to := bounds(r)
	page := pageBuilder{ItemRange: r}
	page.merge(e.items.between(max(from, first), min(to, end), r.Reverse), nil)
	return page.items, page.full() || first <= from && to <= end
}

// intervalAtStart returns the interval that includes or touches the address at which a range's page begins.
func (e *excerpt) intervalAtStart(r shardstate.ItemRange) (first, end string, ok bool) {
	from, to := bounds(r)
	if r.Reverse {
		return e.lastTouching(to, to)
	}
	return e.lastTouching(from, from)
}

// lastTouching returns the last interval that overlaps or touches another one.
func (e *excerpt) lastTouching(from, to string) (first, end string, ok bool) {
	if e.intervals == nil {
		return "", "", false
	}
	e.intervals.Descend(to, func(k, v string) bool {
		first, end, ok = k, v, v >= from
		return false
	})
	return first, end, ok
}

// addPage adds the result of a read.
func (e *excerpt) addPage(r shardstate.ItemRange, page []*durablepb.Item) {
	if r.Full(len(page), sizeOf(page)) {
		r, _ = split(r, page[len(page)-1].Key)
	}
	e.cover(r)
	for _, item := range page {
		e.set(r.Map, item)
	}
}

// addChange applies a change to a map. before describes that map, and is nil if it was empty.
func (e *excerpt) addChange(before *durablepb.MapInfo, ch *durablepb.MapChange) {
	unused := shardstate.ItemRange{Map: ch.Map.Id}
	if before != nil && ch.Dropped == nil {
		unused.From = shardstate.KeyAfter(before.HighestKey)
	}
	e.cover(unused)
	for _, item := range ch.Items {
		e.cover(single(ch.Map.Id, item.Key))
		e.set(ch.Map.Id, item)
	}
}

func (e *excerpt) set(mapID []byte, item *durablepb.Item) {
	var old *durablepb.Item
	if at := address(mapID, item.Key); item.Deleted {
		old, _ = e.items.Delete(at)
	} else {
		old, _ = e.items.Set(at, item)
		e.bytes += heapBytes(item)
	}
	if old != nil {
		e.bytes -= heapBytes(old)
	}
}

// cover adds a range to the intervals.
func (e *excerpt) cover(r shardstate.ItemRange) {
	const overhead = 64
	if e.intervals == nil {
		e.intervals = new(btree.Map[string, string])
	}
	for from, to := bounds(r); from < to; {
		first, end, ok := e.lastTouching(from, to)
		if !ok {
			e.intervals.Set(from, to)
			e.bytes += overhead + len(from) + len(to)
			return
		}
		e.intervals.Delete(first)
		e.bytes -= overhead + len(first) + len(end)
		from, to = min(from, first), max(to, end)
	}
}
