package caller

import (
	"cmp"
	"context"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// EventRange selects events of one entity.
type EventRange struct {
	Kind, ID string
	After    *durablepb.EventPosition // nil precedes all events
	// Keep is the number of events that the entity keeps, if it is positive.
	Keep int
	// Follow includes future events.
	Follow bool
	// SkipGaps continues after events that were removed between two pages.
	SkipGaps bool
}

// Tracker extends [Caller.Events] for a reader that needs a cursor even if it gets no event.
type Tracker struct {
	// FromNewest starts at the end of the history.
	FromNewest bool
	// Reached gets the reader's cursor after the events of each page, and once FromNewest has found it.
	Reached func(cursor string)
}

type trackerKey struct{}

// WithTracker returns a context whose reads of events use t.
func WithTracker(ctx context.Context, t Tracker) context.Context {
	return context.WithValue(ctx, trackerKey{}, t)
}

func (t Tracker) report(p *durablepb.EventPosition) {
	if t.Reached != nil {
		t.Reached(FormatCursor(p))
	}
}

var overflowed = &durablepb.Outcome{Status: durablepb.Outcome_FAILED, Code: typed.GapCode, Text: "the history was empty and then full, so its first events may be missing"}

// Events reads the events that the identity of ctx may see, until yield returns false. It returns the
// failure that has ended the sequence, or nil.
//
// A history that was empty and is then full is a gap, although it may be complete. A reader without a
// [Tracker] therefore gets its events before the failure, in case it waits for just these.
func (c *Caller) Events(ctx context.Context, r EventRange, yield func(*durablepb.FeedEntry) bool) (failure *durablepb.Outcome) {
	tracker, tracked := ctx.Value(trackerKey{}).(Tracker)
	if tracker.FromNewest {
		if r.After, failure = c.newestPosition(ctx, r); failure != nil {
			return failure
		}
		tracker.report(r.After)
	}
	for pager, full := c.newEventPager(ctx, r), false; ; {
		start := pager.After
		page, failure := pager.next(ctx)
		if failure == nil && isOrigin(start) && r.Keep > 0 {
			full, failure = c.isFull(ctx, pager.EventRange, page)
		}
		switch {
		case failure != nil:
			return failure
		case full && tracked:
			return overflowed
		}
		for _, e := range page.Events {
			if !yield(e) {
				return nil
			}
		}
		tracker.report(pager.After)
		switch {
		case page.More:
		case full:
			return overflowed
		case !r.Follow:
			return nil
		}
	}
}

// newestPosition returns the end of a history.
func (c *Caller) newestPosition(ctx context.Context, r EventRange) (_ *durablepb.EventPosition, failure *durablepb.Outcome) {
	r.After = &durablepb.EventPosition{Newest: true}
	pager := c.newEventPager(ctx, r)
	_, failure = pager.next(ctx)
	return pager.After, failure
}

// isFull reports whether a history has reached its limit, given its first page and the range of the rest.
func (c *Caller) isFull(ctx context.Context, rest EventRange, page *durablepb.EventPage) (_ bool, failure *durablepb.Outcome) {
	for pager, count := c.newEventPager(ctx, rest), 0; failure == nil; page, failure = pager.next(ctx) {
		count += len(page.Events) + int(page.Hidden)
		if count >= rest.Keep || !page.More {
			return count >= rest.Keep, nil
		}
	}
	return false, failure
}

// VisibleHistory is like [Caller.Events] for a whole history, and skips gaps. Unless there are guards or
// an identity, it reads from the shard without loading the entity.
func (c *Caller) VisibleHistory(ctx context.Context, kind, id string, yield func(*durablepb.FeedEntry) bool) (failure *durablepb.Outcome) {
	after := new(durablepb.EventPosition)
	if typed.IdentityOf(ctx) == nil {
		failure = c.History(ctx, id, &durablepb.HistoryRequest{Kind: kind}, func(e *durablepb.FeedEntry) bool {
			after.Number = e.Number
			return yield(e)
		})
		if failure.GetCode() != typed.GuardedCode {
			return failure
		}
	}
	return c.Events(ctx, EventRange{Kind: kind, ID: id, After: after, SkipGaps: true}, yield)
}

// eventPager reads the pages of a range, whose start advances with each.
type eventPager struct {
	EventRange
	poller *poller
}

func (c *Caller) newEventPager(ctx context.Context, r EventRange) *eventPager {
	return &eventPager{r, c.newPoller(Request{Kind: r.Kind, ID: r.ID, Method: typed.EventsQuery, Identity: typed.IdentityOf(ctx)})}
}

// next returns the next page. With Follow, it waits for events if the previous page was the last one.
func (e *eventPager) next(ctx context.Context) (_ *durablepb.EventPage, failure *durablepb.Outcome) {
	p := e.poller
	p.request.Data = nil
	if !isOrigin(e.After) {
		p.request.Data = shardstate.Marshal(e.After)
	}
	var outcome *durablepb.Outcome
	if e.Follow {
		outcome = p.next(ctx)
	} else {
		outcome = p.caller.Call(ctx, p.request)
	}
	if outcome.Status != durablepb.Outcome_OK {
		return nil, outcome
	}
	page := new(durablepb.EventPage)
	if err := proto.Unmarshal(outcome.Result, page); err != nil {
		return nil, typed.Failed(err)
	}
	e.After = cmp.Or(page.End, e.After)
	switch {
	case e.After.GetNumber() == 0:
		e.After = origin
	case e.SkipGaps:
		e.After.Checksum = 0
	}
	if page.More {
		p.version, p.digest = 0, nil
	} else {
		p.digest = emptyDigest // at this version, nothing follows the new position
	}
	return page, nil
}

// History reads an entity's history page by page, until yield returns false. It returns the outcome of
// a page that failed, or nil.
func (c *Caller) History(ctx context.Context, id string, request *durablepb.HistoryRequest, yield func(*durablepb.FeedEntry) bool) *durablepb.Outcome {
	if err := typed.CheckText("entity id", id); err != nil {
		return typed.BadCall(err)
	}
	request = proto.CloneOf(request)
	for {
		var page durablepb.HistoryPage
		if failure := c.queryShard(ctx, typed.HistoryQuery, id, request, &page); failure != nil {
			return failure
		}
		for _, e := range page.Events {
			request.After = e.Number
			if !yield(e) {
				return nil
			}
		}
		if !page.More {
			return nil
		}
	}
}
