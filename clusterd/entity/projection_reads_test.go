package entity_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// countingFeed counts the reads of a feed, and the entries that they return.
type countingFeed struct {
	shardstate.FeedReader
	reads, entries atomic.Int64
}

func (c *countingFeed) Entries(ctx context.Context, after, upTo uint64) (shardstate.FeedPage, error) {
	page, err := c.FeedReader.Entries(ctx, after, upTo)
	c.reads.Add(1)
	c.entries.Add(int64(len(page.Entries)))
	return page, err
}

func TestProjectionsReadOnlyAfterChangesOfTheirSources(t *testing.T) {
	const kinds = 10
	var journals []journal
	var handlers []entity.Handler
	events, states := new(recorder), new(recorder)
	for i := range kinds {
		k := entity.Define[account](fmt.Sprint("journal", i))
		j := journal{k, entity.NewCommand[int](k, "run"), entity.NewEvent[string](k, "wrote")}
		journals = append(journals, j)
		handlers = append(handlers, j.with(entity.NewProjection(fmt.Sprint("events", i)).Handle(events.events(j)))...)
	}
	new(shard).runTest(t, append(handlers, report.Handle(states.states(journals[0]))), func(s *shard) {
		advance(time.Minute)
		u, feed := &s.user, &countingFeed{FeedReader: s.db.State().FeedReader()}
		s.db.State().SetFeedReader(feed)
		journals[0].write(u, "ada") // changes only the state
		for i, j := range journals {
			advance(0)
			u.must(j.try(u, "ada", func(c *turn) { j.wrote.Emit(c, fmt.Sprint(i)) }))
		}
		states.want(u, "ada=1")
		equal(s, "records behind", u.reportStatus().Behind, 0)
		equal(s, "events", events.String(), "0 1 2 3 4 5 6 7 8 9")
		equal(s, "reads", feed.reads.Load(), kinds+1)
		equal(s, "entries read", feed.entries.Load(), kinds+1)
		advance(2 * time.Second)
		equal(s, "bytes in the feed", s.db.State().FeedBytes(), 0)
	})
}
