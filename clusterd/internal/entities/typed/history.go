package typed

import (
	"context"
	"fmt"
	"hash/fnv"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// EventsQuery is a query of every hosted kind, which takes an EventPosition and returns an EventPage.
// Unlike [HistoryQuery] it runs on the entity, so it can apply guards and be held. It needs [Protocol4].
const EventsQuery = "$history"

const (
	// GapCode marks the failure of a read whose position is not in the history.
	GapCode = "$gap"
	// GuardedCode marks the failure of a [HistoryQuery] for a kind with guards.
	GuardedCode = "$guarded"
)

// PositionOf returns the position of an event. After a restore or a failover another event may get the
// same number, but hardly in the same microsecond.
func PositionOf(id string, number uint64, time int64) *durablepb.EventPosition {
	h := fnv.New64a()
	fmt.Fprint(h, number, time, " ", id)
	return &durablepb.EventPosition{Number: number, Checksum: max(h.Sum64(), 1)}
}

// CheckUnguardedHistory returns nil if a [HistoryQuery] may be answered. Only the inspector, which is for
// operators, reads the newest events first.
func (k *Kind) CheckUnguardedHistory(r *durablepb.HistoryRequest) (failure *durablepb.Outcome) {
	if k.Guarded && !r.NewestFirst {
		return &durablepb.Outcome{Status: durablepb.Outcome_INVALID, Code: GuardedCode, Text: "the kind has guards: upgrade this program to read its history"}
	}
	return nil
}

// HistoryReader returns the committed events of one entity that follow a number.
type HistoryReader func(after uint64) (shardstate.FeedPage, error)

// ReadEvents answers an [EventsQuery]. The result is empty if no event follows the position.
func (t *Turn) ReadEvents(read HistoryReader) (failure *durablepb.Outcome) {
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
		}
		if i == len(stored.Entries)-1 {
			page.End = PositionOf(e.Id, e.Number, e.Time)
		}
	}
	return OK(shardstate.Marshal(page))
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

// EventRange selects events of one entity.
type EventRange struct {
	Kind, ID string
	After    *durablepb.EventPosition // nil precedes all events
	// Follow includes future events.
	Follow bool
	// SkipGaps continues after events that were removed between two pages.
	SkipGaps bool
}

// Events reads the events that the identity of ctx may see, until yield returns false. It returns the
// failure that has ended the sequence, or nil.
func (c *Caller) Events(ctx context.Context, r EventRange, yield func(*durablepb.FeedEntry) bool) (failure *durablepb.Outcome) {
	p := c.newPoller(Request{Kind: r.Kind, ID: r.ID, Method: EventsQuery, Identity: IdentityOf(ctx)})
	for {
		var outcome *durablepb.Outcome
		if p.request.Data = shardstate.Marshal(r.After); r.Follow {
			outcome = p.next(ctx)
		} else {
			outcome = c.Call(ctx, p.request)
		}
		var page durablepb.EventPage
		if outcome.Status != durablepb.Outcome_OK {
			return outcome
		} else if err := proto.Unmarshal(outcome.Result, &page); err != nil {
			return Failed(err)
		}
		for _, e := range page.Events {
			if !yield(e) {
				return nil
			}
		}
		if page.End != nil {
			if r.After = page.End; r.SkipGaps {
				r.After.Checksum = 0
			}
		}
		switch {
		case page.More:
			p.version, p.digest = 0, nil
		case r.Follow:
			p.digest = emptyDigest // at this version, nothing follows the new position
		default:
			return nil
		}
	}
}

// VisibleHistory is like [Caller.Events] for a whole history, and skips gaps. It needs no [Protocol4]
// unless there are guards or an identity.
func (c *Caller) VisibleHistory(ctx context.Context, kind, id string, yield func(*durablepb.FeedEntry) bool) (failure *durablepb.Outcome) {
	after := new(durablepb.EventPosition)
	if IdentityOf(ctx) == nil {
		failure = c.History(ctx, id, &durablepb.HistoryRequest{Kind: kind}, func(e *durablepb.FeedEntry) bool {
			after.Number = e.Number
			return yield(e)
		})
		if failure.GetCode() != GuardedCode {
			return failure
		}
	}
	return c.Events(ctx, EventRange{Kind: kind, ID: id, After: after, SkipGaps: true}, yield)
}
