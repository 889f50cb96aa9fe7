package entities

import (
	"context"
	"fmt"
	"slices"

	"golang.org/x/sync/singleflight"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// historyPages reads histories for typed.EventsQuery during one run. Followers with different identities
// need their own queries, but concurrent queries share their reads of the store.
type historyPages struct{ reads singleflight.Group }

// handler returns the handler for a query that starts now. Only the shard actor calls it. The query gets no
// events of later turns, which may have revoked the access that its guards have granted.
func (h *historyPages) handler(feed *feedRun) func(*typed.Turn) *durablepb.Outcome {
	last, command := feed.view.Last, feed.proposed
	return func(t *typed.Turn) *durablepb.Outcome {
		return t.ReadEvents(func(after uint64) (shardstate.FeedPage, error) {
			page, err := h.read(t, feed, command, after)
			if i := slices.IndexFunc(page.Entries, func(e *durablepb.FeedEntry) bool { return e.Number > last }); i >= 0 {
				page.Entries, page.More = page.Entries[:i], false
			}
			return page, err
		})
	}
}

// read returns a page that reflects a command which has been proposed.
func (h *historyPages) read(t *typed.Turn, feed *feedRun, command, after uint64) (shardstate.FeedPage, error) {
	page, err, _ := h.reads.Do(fmt.Sprintln(command, after, t.Kind.Name, t.ID), func() (any, error) {
		ctx, cancel := context.WithTimeout(t.Context, feedQueryTimeout)
		defer cancel()
		if err := feed.sync(ctx); err != nil {
			return shardstate.FeedPage{}, err
		}
		return feed.state.FeedReader().History(ctx, t.ID, &durablepb.HistoryRequest{Kind: t.Kind.Name, After: after})
	})
	return page.(shardstate.FeedPage), err
}
