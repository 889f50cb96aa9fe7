package rows

import (
	"cmp"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// history reads the stored events of one entity.
type history struct {
	rows   source
	entity shardstate.Key
	bounds *durablepb.History
}

// loadBounds returns nil if the entity has no history.
func loadBounds(rows source, entity shardstate.Key) (bounds *durablepb.History, err error) {
	err = rows.get(boundsTable.entity(entity), each(func(h *durablepb.History) error { bounds = h; return nil }))
	return bounds, err
}

// nextHistories returns the first few histories whose bounds are in a span, and removes them from the span.
func nextHistories(rows source, keys *span) (list []history, err error) {
	const limit = 64
	err = rows.scan(*keys, func(k key, value []byte) error {
		p := k.parse()
		h := history{rows, p.entity(), new(durablepb.History)}
		list, keys.from = append(list, h), k.next()
		return cmp.Or(p.err(), unmarshal(k, value, h.bounds), stopIf(len(list) == limit))
	})
	return list, ignoreStop(err)
}

func (h history) key(ordinal uint64) key { return historyTable.entity(h.entity).number(ordinal) }

// read adds the events with after < number ≤ upTo to a page. It returns errStop if they do not all fit.
func (h history) read(page *shardstate.FeedPage, after, upTo uint64, reverse bool) error {
	from, err := h.firstAbove(after)
	if err != nil {
		return err
	}
	to, err := h.firstAbove(upTo)
	if err != nil || from >= to {
		return err
	}
	count := min(to-from, shardstate.FeedPageEntries+1)
	if reverse {
		from = to - count
	}
	return h.scan(from, count, reverse, func(e *durablepb.FeedEntry) error { return stopIf(!page.Add(e)) })
}

// scan reads count events starting at an ordinal, all of which must exist.
func (h history) scan(from, count uint64, reverse bool, f func(*durablepb.FeedEntry) error) error {
	var seen uint64
	var gap bool
	err := h.rows.scan(span{h.key(from), h.key(from + count), reverse}, func(k key, value []byte) error {
		want := from + seen
		seen++
		if reverse {
			want = from + count - seen
		}
		gap = k != h.key(want)
		if gap {
			return errStop // the store would raise an alert for errMissing, but a checkpoint may be the cause
		}
		return each(f)(k, value)
	})
	if gap || err == nil && seen < count {
		return damaged(h.key(from), errMissing)
	}
	return err
}

// firstAbove returns the ordinal of the first event with a higher number, or the end of the history.
func (h history) firstAbove(number uint64) (uint64, error) {
	low, high := h.bounds.First, h.bounds.Next
	switch {
	case number >= h.bounds.Last:
		return high, nil
	case number < low: // no event's number is below its ordinal
		return low, nil
	}
	low = high - min(high-low, h.bounds.Last-number) // so a reader near the end needs few probes
	for high--; low < high; {
		middle := low + (high-low)/2
		err := h.scan(middle, 1, false, func(e *durablepb.FeedEntry) error {
			if e.Number > number {
				high = middle
			} else {
				low = middle + 1
			}
			return nil
		})
		if err != nil {
			return 0, err
		}
	}
	return low, nil
}
