package pgstore

import (
	"cmp"
	"context"
	"fmt"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/connpool"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// maxDeleted bounds the rows that one sweep deletes from a table, or one commit from a history.
const maxDeleted = "10000"

var (
	putFeedState = &write{"put_feed_state", "trimmed, state", `INSERT INTO pando.feeds (shard, trimmed, state) SELECT shard, trimmed, coalesce(state, '') FROM r
		ON CONFLICT (shard) DO UPDATE SET trimmed = excluded.trimmed, state = excluded.state`}
	putFeedEntry = &write{"put_feed_entry", "number, kind, id, name, time, data", `INSERT INTO pando.feed (shard, number, kind, id, name, time, data) SELECT * FROM r`}
)

// addFeed leaves the trimmed entries to [DB.Sweep], because dropping a projection may trim any number.
func (b *Batch) addFeed(f Fence, commands []*durablepb.Command) {
	var state *durablepb.FeedState
	histories := map[shardstate.Key]historyChange{}
	for _, cmd := range commands {
		state = cmp.Or(cmd.Feed.GetState(), state)
		for _, e := range cmd.Feed.GetEntries() {
			if e.Projected {
				b.addFeedEntry(f.Shard, e)
			}
			if key := (shardstate.Key{Kind: e.Kind, ID: e.Id}); e.Keep != 0 {
				histories[key] = histories[key].add(e)
			}
		}
		for _, e := range cmd.Feed.GetErasures() {
			key := shardstate.Key{Kind: e.Kind, ID: e.Id}
			histories[key] = histories[key].erase(e.Number)
		}
	}
	if state != nil {
		b.add(putFeedState, f.Shard, state.Trimmed, shardstate.Marshal(state))
	}
	for key, h := range histories {
		b.addEvents(f.Shard, key, h.added)
		b.histories = append(b.histories, &historyWrite{fence: f, key: key, historyChange: h})
	}
}

// addFeedEntry stores the mark of a purge with empty data, where other marks have NULL.
func (b *Batch) addFeedEntry(shard int, e *durablepb.FeedEntry) {
	data := e.Data
	if e.Purged {
		data = []byte{}
	}
	b.add(putFeedEntry, shard, e.Number, typed.DeclaredName(e.Kind), e.Id, e.Name, e.Time, data)
}

// loadFeeds connects new states with their feeds. The counter follows from the newest rows, so that a
// commit need not update it. Whatever may delete those rows also stores it.
func (db *DB) loadFeeds(ctx context.Context, epoch int64, shards []int, states map[int]*shardstate.State) error {
	var shard int
	var last uint64
	var data []byte
	var trimmed int64
	tx := db.beginAs(connpool.Load).inEpoch(epoch)
	tx.queue(`SELECT s, f.state, coalesce(f.trimmed, 0), greatest(0,
			(SELECT number FROM pando.feed WHERE shard = s ORDER BY number DESC LIMIT 1),
			(SELECT number FROM pando.history WHERE name <> '' AND shard = s ORDER BY number DESC LIMIT 1))
		FROM unnest($1::int[]) s LEFT JOIN pando.feeds f ON f.shard = s`, shards).
		each([]any{&shard, &data, &trimmed, &last}, func() {
			feed := new(durablepb.FeedState)
			var damage error
			if proto.Unmarshal(data, feed) != nil || feed.Trimmed != uint64(trimmed) {
				feed.Reset()
				damage = fmt.Errorf("the row of shard %d in the table feeds is damaged; delete the row, restart the shard's node, and rebuild all projections", shard)
			}
			feed.Last = max(feed.Last, last)
			states[shard].UseExternalFeed(feed, feedReader{db, shard, epoch}, damage)
		})
	return tx.run(ctx)
}

// sweepFeeds deletes some trimmed entries and erased events, and sets more if there may be others.
func (tx *transaction) sweepFeeds(more *bool) {
	tx.sweep(more, "pando.feed", "pando.feeds", `shard = b.shard AND number <= b.trimmed`)
	tx.sweep(more, "pando.history", "pando.erasures", `kind = b.kind AND id = b.id AND number <= b.number`)
	tx.queue(`DELETE FROM pando.erasures b WHERE NOT EXISTS (SELECT FROM pando.history WHERE kind = b.kind AND id = b.id AND number <= b.number OFFSET 0)`)
}
