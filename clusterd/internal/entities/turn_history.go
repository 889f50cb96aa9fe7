package entities

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"golang.org/x/sync/singleflight"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/projection"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// historyPages reads histories for typed.EventsQuery during one run. Followers with different identities
// need their own queries, but concurrent queries share their reads of the store.
type historyPages struct{ reads singleflight.Group }

// handler returns the handler for a query that starts now. Only the shard actor calls it. The query gets no
// events of later turns, which may have revoked the access that its guards have granted.
func (h *historyPages) handler(feed *projection.Feed) func(*typed.Turn) *durablepb.Outcome {
	last, command := feed.Proposed()
	return func(t *typed.Turn) *durablepb.Outcome {
		hidden := t.HiddenUpTo()
		forward := func(after uint64) (shardstate.FeedPage, error) {
			page, err := h.read(t, feed, command, &durablepb.HistoryRequest{Kind: t.Kind.Name, After: max(after, hidden)})
			if i := slices.IndexFunc(page.Entries, func(e *durablepb.FeedEntry) bool { return e.Number > last }); i >= 0 {
				// The later events may have displaced the oldest ones, which a reader detects by counting all.
				page.Entries, page.More = page.Entries[:i], after == 0 && i > 0
			}
			return page, err
		}
		return t.ReadEvents(forward, func() (shardstate.FeedPage, error) {
			page, err := h.read(t, feed, command, &durablepb.HistoryRequest{Kind: t.Kind.Name, After: last + 1, NewestFirst: true})
			if len(page.Entries) > 0 && page.Entries[0].Number <= hidden {
				return shardstate.FeedPage{}, err
			}
			return page, err
		})
	}
}

// read returns a page that reflects a command which has been proposed.
func (h *historyPages) read(t *typed.Turn, feed *projection.Feed, command uint64, r *durablepb.HistoryRequest) (shardstate.FeedPage, error) {
	page, err, _ := h.reads.Do(fmt.Sprintln(command, r.After, r.NewestFirst, r.Kind, t.ID), func() (any, error) {
		ctx, cancel := context.WithTimeout(t.Context, projection.QueryTimeout)
		defer cancel()
		if err := feed.Sync(ctx); err != nil {
			return shardstate.FeedPage{}, err
		}
		return feed.Reader().History(ctx, t.ID, r)
	})
	return page.(shardstate.FeedPage), err
}

// history answers typed.HistoryQuery.
func (rt *Runtime) history(feed *projection.Feed, t *typed.Turn, r *durablepb.HistoryRequest) *durablepb.Outcome {
	if err := cmp.Or(typed.CheckText("kind", r.Kind), typed.CheckText("entity id", t.ID)); err != nil {
		return typed.BadCall(err)
	}
	kind := rt.host.kind(r.Kind)
	if kind.Unhosted && !r.NewestFirst { // its guards are unknown; only operators read the newest first
		return unsupported(rt.backend, errNoMethod(kind, typed.HistoryQuery))
	}
	if failure := kind.CheckUnguardedHistory(r); failure != nil {
		return failure
	}
	page, err := feed.Reader().History(t.Context, t.ID, r)
	if err != nil {
		return typed.Refused("read the history: %v", err)
	}
	return typed.OK(shardstate.Marshal(&durablepb.HistoryPage{Events: page.Entries, More: page.More}))
}
