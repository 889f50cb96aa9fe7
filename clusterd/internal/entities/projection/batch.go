package projection

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// position is the part of an offset that says where reading continues.
type position struct {
	number   uint64
	backfill *durablepb.Backfill
}

// feedItem is an entry for a projection's handler.
type feedItem struct {
	*durablepb.FeedEntry
	end position // the position once it is handled
	// covers is the number of an event or a purge. For a state, it is a number up to which the state includes all changes.
	covers uint64
}

// name identifies the item. A state has the number of its oldest unhandled change, which stays the same
// while the entity keeps changing.
func (i feedItem) name() *durablepb.RecordName {
	return &durablepb.RecordName{Kind: i.Kind, Id: i.Id, Event: i.Name, Number: min(i.Number, max(i.end.number, 1))}
}

func (i feedItem) hasState() bool { return i.Name == "" && len(i.Data) > 0 }

// readsLatest reports whether an entry is a mark that stands for its entity's latest state.
func readsLatest(e *durablepb.FeedEntry) bool { return e.Name == "" && !e.Purged }

// describeRecord returns a record's name for errors and alerts.
func describeRecord(r *durablepb.RecordName) string {
	if r.Event == "" {
		return fmt.Sprintf("the state of %s %.80q, number %d", typed.DeclaredName(r.Kind), r.Id, r.Number)
	}
	return fmt.Sprintf("event %d, %s.%s of %.80q", r.Number, typed.DeclaredName(r.Kind), r.Event, r.Id)
}

// batch is the next work of a projection in one shard.
type batch struct {
	items []feedItem
	end   position // the position once all items are handled
}

// batchReader reads the records of one projection from a shard.
type batchReader struct {
	shardstate.FeedReader
	projection *typed.Projection
	cursor     *durablepb.Cursor
	last       uint64 // the shard's highest committed number before the read
}

// read returns the batch after an offset.
func (r batchReader) read(ctx context.Context, offset *durablepb.Offset) (batch, error) {
	switch {
	case offset.Backfill != nil:
		return r.readBackfill(ctx, offset)
	case offset.Number < r.last:
		return r.readFeed(ctx, offset.Number)
	}
	return batch{end: position{number: offset.Number}}, nil
}

func (r batchReader) wants(e *durablepb.FeedEntry) bool {
	return r.projection.Wants(e) && !shardstate.Skips(r.cursor, e)
}

func (r batchReader) item(e *durablepb.FeedEntry, end position) feedItem {
	if readsLatest(e) {
		return feedItem{e, end, max(r.last, e.Number)}
	}
	return feedItem{e, end, e.Number}
}

// readFeed returns the batch after a number.
func (r batchReader) readFeed(ctx context.Context, after uint64) (batch, error) {
	page, err := r.Entries(ctx, after, r.last)
	b := batch{end: position{number: pageEnd(page, r.last)}}
	marks := map[shardstate.Key]int{} // the index of an entity's last item, if that is a mark
	for _, e := range page.Entries {
		if !r.wants(e) {
			continue
		}
		key := shardstate.Key{Kind: e.Kind, ID: e.Id}
		if i, ok := marks[key]; ok && readsLatest(e) {
			b.items[i].FeedEntry = e // it keeps its position, so that no offset passes an unhandled change
			continue
		}
		delete(marks, key)
		if readsLatest(e) {
			marks[key] = len(b.items)
		}
		b.items = append(b.items, r.item(e, position{number: e.Number}))
	}
	return b, err
}

// pageEnd returns the number after which a read of the feed up to a number continues.
func pageEnd(page shardstate.FeedPage, upTo uint64) uint64 {
	if page.More {
		return page.Entries[len(page.Entries)-1].Number
	}
	return upTo
}

// readBackfill returns the next batch of a build.
func (r batchReader) readBackfill(ctx context.Context, offset *durablepb.Offset) (b batch, err error) {
	b.end.number = offset.Number
	p, after := r.projection, offset.Backfill
	i, found := slices.BinarySearch(p.Sources, after.Source)
	if i == len(p.Sources) {
		return b, nil
	} else if !found {
		after = &durablepb.Backfill{Source: p.Sources[i]}
	}
	var page shardstate.FeedPage
	if source := shardstate.ParseSource(after.Source); source.States {
		page, err = r.States(ctx, source.Kind, after.Id)
	} else {
		page, err = r.Histories(ctx, source.Kind, after, offset.Number)
	}
	for _, e := range page.Entries {
		if e.Name == "" { // a build has taken no number if an earlier program began it
			e = &durablepb.FeedEntry{Number: max(offset.Number, 1), Kind: e.Kind, Id: e.Id, Data: e.Data, Time: r.cursor.Since}
		}
		b.end.backfill = (&durablepb.Backfill{Source: after.Source, Id: e.Id, Number: e.Number})
		if r.wants(e) {
			b.items = append(b.items, r.item(e, b.end))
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
func (b *batch) limit(n int) {
	if len(b.items) > n {
		b.items, b.end = b.items[:n], b.items[n-1].end
	}
}

// movedTo returns a copy of an offset at another position.
func movedTo(offset *durablepb.Offset, to position) *durablepb.Offset {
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
