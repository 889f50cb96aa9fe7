package shardstate

import (
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// Source is the events or the states of a kind.
type Source struct {
	Kind   string
	States bool
}

// Events sort before states, so a new projection ends with each entity's state.
const eventsPrefix, statesPrefix = "events ", "states "

// String returns the form in which cursors store the source.
func (s Source) String() string {
	if s.States {
		return statesPrefix + s.Kind
	}
	return eventsPrefix + s.Kind
}

// ParseSource is the inverse of [Source.String].
func ParseSource(text string) Source {
	if kind, ok := strings.CutPrefix(text, statesPrefix); ok {
		return Source{kind, true}
	}
	return Source{strings.TrimPrefix(text, eventsPrefix), false}
}

// CursorOf returns the cursor of a projection, or nil.
func CursorOf(feed *durablepb.FeedState, name string) *durablepb.Cursor {
	for _, c := range feed.Cursors {
		if c.Name == name {
			return c
		}
	}
	return nil
}

// Subscribed reports whether some projection reads a source.
func Subscribed(feed *durablepb.FeedState, source Source) bool {
	return slices.ContainsFunc(feed.Cursors, func(c *durablepb.Cursor) bool {
		return c.Mode != durablepb.Cursor_DROPPED && slices.ContainsFunc(c.Sources, func(s string) bool { return ParseSource(s) == source })
	})
}

// Slowest returns the cursor for which the feed keeps its oldest entry, or nil.
func Slowest(feed *durablepb.FeedState) (slowest *durablepb.Cursor) {
	for _, c := range feed.Cursors {
		if c.Mode != durablepb.Cursor_DROPPED && (slowest == nil || c.Offset.GetNumber() < slowest.Offset.GetNumber()) {
			slowest = c
		}
	}
	return slowest
}

// Trim marks the entries that all projections have confirmed as trimmed, and removes the epochs to which
// no valid offset can refer.
func Trim(feed *durablepb.FeedState) {
	if c := Slowest(feed); c != nil {
		feed.Trimmed = max(feed.Trimmed, c.Offset.GetNumber())
	} else {
		feed.Trimmed = feed.Last
	}
	for len(feed.Epochs) > 1 && feed.Epochs[1].First <= feed.Trimmed {
		feed.Epochs = feed.Epochs[1:]
	}
}

// BeginEpoch adds an epoch, and sets Last to the number before its first. Numbers start at the time in
// microseconds and advance more slowly than that, so a restored shard does not reuse those that it has lost.
func BeginEpoch(feed *durablepb.FeedState, id uint64, now time.Time) {
	last := max(feed.Last, uint64(max(now.UnixMicro(), 0)))
	feed.Epochs = append(feed.Epochs, &durablepb.Epoch{Id: id, First: last + 1, Skipped: last - feed.Last})
	feed.Last = last
}

// EpochOf returns the id of the epoch in which a number was assigned, or 0 if the feed does not know it.
func EpochOf(feed *durablepb.FeedState, number uint64) uint64 {
	last := feed.Last
	for _, e := range slices.Backward(feed.Epochs) {
		if e.First <= number && number <= last {
			return e.Id
		}
		last = e.First - 1 - e.Skipped
	}
	return 0
}

// CountAfter returns how many numbers were assigned after that of a cursor's offset.
func CountAfter(feed *durablepb.FeedState, number uint64) uint64 {
	count := feed.Last - min(number, feed.Last)
	for _, e := range feed.Epochs {
		if e.First > number {
			count -= e.Skipped
		}
	}
	return count
}

// maxSkips bounds the skips of a cursor. A record whose skip is displaced stops the projection again.
const maxSkips = 128

// AddSkip makes a cursor's projection skip a record.
func AddSkip(c *durablepb.Cursor, record *durablepb.RecordName) {
	c.Skips = append(c.Skips[max(len(c.Skips)+1-maxSkips, 0):], record)
}

// Skips reports whether a cursor's projection skips an entry.
func Skips(c *durablepb.Cursor, e *durablepb.FeedEntry) bool {
	return slices.ContainsFunc(c.Skips, func(s *durablepb.RecordName) bool {
		return s.Kind == e.Kind && s.Id == e.Id && s.Event == e.Name && (e.Number == s.Number || e.Name == "" && e.Number < s.Number)
	})
}

// SetOffset moves a cursor, and removes the skips that it has passed.
func SetOffset(c *durablepb.Cursor, offset *durablepb.Offset) {
	c.Offset = offset
	c.Skips = slices.DeleteFunc(c.Skips, func(s *durablepb.RecordName) bool { return offset.Backfill == nil && s.Number <= offset.Number })
}
