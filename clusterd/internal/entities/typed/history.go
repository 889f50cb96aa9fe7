package typed

import (
	"fmt"
	"hash/fnv"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// EventsQuery is a query of every hosted kind, which takes an EventPosition and returns an EventPage.
// Unlike [HistoryQuery] it runs on the entity, so it can apply guards and be held.
const EventsQuery = "$history"

const (
	// GapCode marks the failure of a read whose position is not in the history.
	GapCode = "$gap"
	// GuardedCode marks the failure of a [HistoryQuery] for a kind with guards.
	GuardedCode = "$guarded"
)

// CheckUnguardedHistory returns nil if a [HistoryQuery] may be answered. Only the inspector, which is for
// operators, reads the newest events first.
func (k *Kind) CheckUnguardedHistory(r *durablepb.HistoryRequest) (failure *durablepb.Outcome) {
	if k.Guarded && !r.NewestFirst {
		return &durablepb.Outcome{Status: durablepb.Outcome_INVALID, Code: GuardedCode, Text: "the kind has guards, so its history must be read through the entity"}
	}
	return nil
}

// HistoryReader returns the committed events of one entity that follow a number.
type HistoryReader func(after uint64) (shardstate.FeedPage, error)

// ReadEvents answers an [EventsQuery]. The result is empty if no event follows the position. newest
// returns a page that begins with the entity's newest event.
func (t *Turn) ReadEvents(read HistoryReader, newest func() (shardstate.FeedPage, error)) (failure *durablepb.Outcome) {
	after := new(durablepb.EventPosition)
	if err := proto.Unmarshal(t.In.Request, after); err != nil {
		return BadCall(err)
	}
	var visible []string
	if t.Kind.Guarded {
		if visible, failure = t.visibleEvents(); failure != nil {
			return failure
		}
	}
	if after.Newest {
		return endOfHistory(newest)
	}
	stored, failure := read.following(after)
	if failure != nil {
		return failure
	}
	page := &durablepb.EventPage{More: stored.More}
	for i, e := range stored.Entries {
		switch {
		case !t.Kind.Guarded || slices.Contains(visible, e.Name):
			page.Events = append(page.Events, e)
		case !slices.Contains(t.Kind.Events, e.Name): // its guard is unknown, so it is neither shown nor skipped
			page.Events = append(page.Events, &durablepb.FeedEntry{Id: e.Id, Number: e.Number, Time: e.Time})
		default:
			page.Hidden++
		}
		if i == len(stored.Entries)-1 {
			page.End = PositionOf(e.Id, e.Number, e.Time)
		}
	}
	return OK(shardstate.Marshal(page))
}

func endOfHistory(newest func() (shardstate.FeedPage, error)) *durablepb.Outcome {
	stored, err := newest()
	switch {
	case err != nil:
		return Refused("read the history: %v", err)
	case len(stored.Entries) == 0:
		return OK(nil)
	}
	e := stored.Entries[0]
	return OK(shardstate.Marshal(&durablepb.EventPage{End: PositionOf(e.Id, e.Number, e.Time)}))
}

// following returns the events after a position. A history loses its oldest events first, so none is
// missing as long as the event at the position is still there.
func (read HistoryReader) following(p *durablepb.EventPosition) (_ shardstate.FeedPage, failure *durablepb.Outcome) {
	if p.Checksum == 0 {
		return read.page(p.Number)
	}
	page, failure := read.checkedPage(p)
	if failure != nil || len(page.Entries) > 0 || !page.More {
		return page, failure
	}
	// The next event is too large to share a page with the one at the position.
	if page, failure = read.page(p.Number); failure == nil {
		_, failure = read.checkedPage(p)
	}
	return page, failure
}

// checkedPage reads the page that begins with the event at a position, and removes that event.
func (read HistoryReader) checkedPage(p *durablepb.EventPosition) (_ shardstate.FeedPage, failure *durablepb.Outcome) {
	page, failure := read.page(p.Number - 1)
	if failure != nil {
		return page, failure
	}
	if e := page.Entries; len(e) == 0 || PositionOf(e[0].Id, e[0].Number, e[0].Time).Checksum != p.Checksum {
		return page, &durablepb.Outcome{Status: durablepb.Outcome_FAILED, Code: GapCode, Text: "the cursor's event is not in the history, so later events may be missing too"}
	}
	page.Entries = page.Entries[1:]
	return page, nil
}

func (read HistoryReader) page(after uint64) (_ shardstate.FeedPage, failure *durablepb.Outcome) {
	page, err := read(after)
	if err != nil {
		return page, Refused("read the history: %v", err)
	}
	return page, nil
}

// PositionOf returns the position of an event. After a restore or a failover another event may get the
// same number, but hardly in the same microsecond.
func PositionOf(id string, number uint64, time int64) *durablepb.EventPosition {
	h := fnv.New64a()
	fmt.Fprint(h, number, time, " ", id)
	return &durablepb.EventPosition{Number: number, Checksum: max(h.Sum64(), 1)}
}
