package shardstate

import (
	"maps"
	"math"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// maxFeedSegments bounds the description of a feed. A segment counts until all of it is trimmed, so the size
// of a feed is overestimated by at most a sixteenth of its peak.
const maxFeedSegments = 32

// feedTotals tracks the size and the event names of a feed without holding its entries.
type feedTotals struct {
	segments []*durablepb.Segment // each is replaced, never modified
	bytes    int64                // of all segments
	newest   map[Name]uint64      // the highest number of each event
}

func newFeedTotals(m *durablepb.Totals) feedTotals {
	f := feedTotals{segments: m.GetFeed(), newest: decodeNames[uint64](m.GetFeedNames())}
	for _, s := range f.segments {
		f.bytes += s.Bytes
	}
	return f
}

func (f *feedTotals) add(e *durablepb.FeedEntry, j Journal) {
	j.FeedEntry(e)
	if e.Name != "" {
		f.newest[Name{Kind: e.Kind, Event: e.Name}] = e.Number
	}
	size := int64(EntrySize(e))
	f.segments, f.bytes = append(f.segments, &durablepb.Segment{End: e.Number, Bytes: size, MinEntries: 1}), f.bytes+size
	if len(f.segments) > maxFeedSegments {
		f.mergeSmallestPair()
	}
}

func (f *feedTotals) mergeSmallestPair() {
	at, smallest := 0, int64(math.MaxInt64)
	for i, s := range f.segments[1:] {
		if size := f.segments[i].Bytes + s.Bytes; size < smallest {
			at, smallest = i, size
		}
	}
	a, b := f.segments[at], f.segments[at+1]
	f.segments = slices.Replace(f.segments, at, at+2, &durablepb.Segment{End: b.End, Bytes: smallest, MinEntries: a.MinEntries + b.MinEntries})
}

// trim removes the entries with after < number ≤ upTo.
func (f *feedTotals) trim(after, upTo uint64, j Journal) {
	if after == upTo || len(f.segments) == 0 {
		return
	}
	j.TrimFeed(after, upTo)
	for len(f.segments) > 0 && f.segments[0].End <= upTo {
		after, f.segments, f.bytes = f.segments[0].End, f.segments[1:], f.bytes-f.segments[0].Bytes
	}
	if len(f.segments) > 0 { // numbers have gaps, so it may have lost fewer entries
		s := f.segments[0]
		f.segments[0] = &durablepb.Segment{End: s.End, Bytes: s.Bytes, MinEntries: max(s.MinEntries-int64(upTo-after), 1)}
	}
	maps.DeleteFunc(f.newest, func(_ Name, number uint64) bool { return number <= upTo })
}
