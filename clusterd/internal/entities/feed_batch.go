package entities

import (
	"context"
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// feedPosition is the part of an offset that says where reading continues.
type feedPosition struct {
	number   uint64
	backfill *durablepb.Backfill
}

// feedItem is an entry for a projection's handler.
type feedItem struct {
	*durablepb.FeedEntry
	end feedPosition // the position once it is handled
}

// feedBatch is the next work of a projection in one shard.
type feedBatch struct {
	items []feedItem
	end   feedPosition // the position once all items are handled
}

// readFeed returns the batch after a number, up to last.
func readFeed(ctx context.Context, reader shardstate.FeedReader, p *typed.Projection, after, last uint64) (feedBatch, error) {
	page, err := reader.Entries(ctx, after, last)
	b := feedBatch{end: feedPosition{number: last}}
	if page.More {
		b.end.number = page.Entries[len(page.Entries)-1].Number
	}
	marks := map[shardstate.Key]int{} // the index of an entity's last item, if that is a mark
	for _, e := range page.Entries {
		if !p.Wants(e) {
			continue
		}
		key := shardstate.Key{Kind: e.Kind, ID: e.Id}
		if i, ok := marks[key]; ok && e.Name == "" {
			b.items[i].FeedEntry = e // it keeps its position, so that no offset passes an unhandled change
			continue
		}
		if delete(marks, key); e.Name == "" {
			marks[key] = len(b.items)
		}
		b.items = append(b.items, feedItem{e, feedPosition{number: e.Number}})
	}
	return b, err
}

// readBackfill returns the next batch of a build that began at since.
func readBackfill(ctx context.Context, reader shardstate.FeedReader, p *typed.Projection, offset *durablepb.Offset, since int64) (b feedBatch, err error) {
	b.end.number = offset.Number
	after := offset.Backfill
	i, found := slices.BinarySearch(p.Sources, after.Source)
	if i == len(p.Sources) {
		return b, nil
	} else if !found {
		after = &durablepb.Backfill{Source: p.Sources[i]}
	}
	var page shardstate.FeedPage
	if source := shardstate.ParseSource(after.Source); source.States {
		page, err = reader.States(ctx, source.Kind, after.Id)
	} else {
		page, err = reader.Histories(ctx, source.Kind, after, offset.Number)
	}
	for _, e := range page.Entries {
		if e.Name == "" {
			e = &durablepb.FeedEntry{Number: offset.Number, Kind: e.Kind, Id: e.Id, Data: e.Data, Time: since}
		}
		if b.end.backfill = (&durablepb.Backfill{Source: after.Source, Id: e.Id, Number: e.Number}); p.Wants(e) {
			b.items = append(b.items, feedItem{e, b.end})
		}
	}
	switch {
	case page.More:
	case i+1 < len(p.Sources):
		b.end.backfill = &durablepb.Backfill{Source: p.Sources[i+1]}
	default:
		b.end.backfill = nil
	}
	return b, err
}

// limit shortens the batch to n items, if it has more.
func (b *feedBatch) limit(n int) {
	if len(b.items) > n {
		b.items, b.end = b.items[:n], b.items[n-1].end
	}
}

// movedTo returns a copy of an offset at another position.
func movedTo(offset *durablepb.Offset, to feedPosition) *durablepb.Offset {
	next := proto.CloneOf(offset)
	next.Number, next.Backfill = to.number, to.backfill
	return next
}

var (
	errBehindFeed  = errors.New("its stored offset is missing, or older than the oldest event that the feed has kept; rebuild the projection")
	errAheadOfFeed = errors.New("its results include events that the entities' store no longer has, as after a restore; rebuild the projection")
	errOtherBuild  = errors.New("its stored offset belongs to another store or build; rebuild the projection")
)

// resumeAt returns the offset from which a projection continues. known is the shard's offset, and stored
// is the sink's, which may be nil. The two differ after a crash, and after a restore of either side.
func resumeAt(feed *durablepb.FeedState, known, stored *durablepb.Offset) (*durablepb.Offset, error) {
	switch {
	case stored == nil && known.Commits == 0 && known.Backfill != nil && known.Backfill.Source == "": // nothing is handled yet
		return known, nil
	case stored == nil:
		return nil, errBehindFeed
	case stored.Build != known.Build:
		return nil, errOtherBuild
	case stored.Commits == known.Commits && stored.Seen == known.Seen && stored.Epoch == known.Epoch:
		return known, nil // it may have passed entries that needed no transaction
	case stored.Number < feed.Trimmed:
		return nil, errBehindFeed
	case shardstate.EpochOf(feed, stored.Seen) != stored.Epoch:
		return nil, errAheadOfFeed
	}
	return stored, nil
}
