package shardstate

import (
	"context"
	"errors"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// FeedReader reads the committed events and states of one shard. It is safe for concurrent use.
type FeedReader interface {
	// Entries returns the feed's entries with after < number <= upTo, by number. The data of a mark is
	// the entity's latest state, unless it marks a purge.
	Entries(ctx context.Context, after, upTo uint64) (FeedPage, error)
	// History returns events of one entity.
	History(ctx context.Context, id string, r *durablepb.HistoryRequest) (FeedPage, error)
	// Histories returns the events of a kind with number <= upTo, sorted by the bytes of their ids and
	// then by number. It begins after the given id and number.
	Histories(ctx context.Context, kind string, after *durablepb.Backfill, upTo uint64) (FeedPage, error)
	// States returns marks without numbers for the entities of a kind that have a state, sorted by the
	// bytes of their ids.
	States(ctx context.Context, kind, afterID string) (FeedPage, error)
	// IDs returns the entities that have a state, items, timers, tasks or a history. The range's limit must
	// be positive. If shards share a database, one of them may return the IDs of all.
	IDs(ctx context.Context, r *durablepb.IDRange) (*durablepb.IDPage, error)
}

// ErrStaleReader means that the store may have lost commits since the reader's run began. That run will end.
var ErrStaleReader = errors.New("the database has restarted or failed over")

// The limits of a [FeedPage]. Its first entry may have any size.
const (
	FeedPageEntries = 256
	FeedPageBytes   = 1 << 20
)

// FeedPage is the beginning of a sequence of entries, which must not be modified.
type FeedPage struct {
	Entries []*durablepb.FeedEntry
	More    bool // the sequence continues
	bytes   int
}

// Add appends an entry. If the page is full, it sets More instead and returns false.
func (p *FeedPage) Add(e *durablepb.FeedEntry) bool {
	p.bytes += EntrySize(e)
	p.More = len(p.Entries) == FeedPageEntries || len(p.Entries) > 0 && p.bytes > FeedPageBytes
	if !p.More {
		p.Entries = append(p.Entries, e)
	}
	return !p.More
}

// FeedReader returns the reader of the shard's feed.
func (st *State) FeedReader() FeedReader {
	st.mu.RLock()
	defer st.mu.RUnlock()
	if st.feed.external != nil {
		return st.feed.external
	}
	return memoryReader{st}
}

// SetFeedReader sets the reader of a state in rows, which needs one before its first command.
func (st *State) SetFeedReader(r FeedReader) {
	st.mu.Lock()
	defer st.mu.Unlock()
	st.feed.external = r
}

// memoryReader reads a feed that is part of the state.
type memoryReader struct{ st *State }

// between returns the sorted entries with after < number <= upTo.
func between(entries []*durablepb.FeedEntry, after, upTo uint64) []*durablepb.FeedEntry {
	entries = entries[countUpTo(entries, after):]
	return entries[:countUpTo(entries, upTo)]
}

func (r memoryReader) Entries(_ context.Context, after, upTo uint64) (page FeedPage, _ error) {
	r.st.mu.RLock()
	entries := between(r.st.feed.entries, after, upTo)
	entries = slices.Clone(entries[:min(len(entries), FeedPageEntries+1)])
	r.st.mu.RUnlock()
	for _, e := range entries {
		if e.Name == "" && !e.Purged {
			e = &durablepb.FeedEntry{Number: e.Number, Kind: e.Kind, Id: e.Id, Time: e.Time}
			if record := r.st.Get(Key{e.Kind, e.Id}); record != nil {
				e.Data = record.State
			}
		}
		if !page.Add(e) {
			break
		}
	}
	return page, nil
}

func (r memoryReader) History(_ context.Context, id string, request *durablepb.HistoryRequest) (page FeedPage, _ error) {
	r.st.mu.RLock()
	defer r.st.mu.RUnlock()
	history := r.st.feed.histories[Key{request.Kind, id}]
	events := slices.All(history[countUpTo(history, request.After):])
	if request.NewestFirst {
		events = slices.Backward(history[:countUpTo(history, request.After-1)]) // 0 wraps around
	}
	for _, e := range events {
		if !page.Add(e) {
			break
		}
	}
	return page, nil
}

func (r memoryReader) Histories(_ context.Context, kind string, after *durablepb.Backfill, upTo uint64) (page FeedPage, _ error) {
	var ids []string
	r.st.mu.RLock()
	for key := range r.st.feed.histories { // order: sorted below
		if key.Kind == kind && key.ID >= after.Id {
			ids = append(ids, key.ID)
		}
	}
	r.st.mu.RUnlock() // a commit that waits for the lock delays all shards of the node
	slices.Sort(ids)
	r.st.mu.RLock()
	defer r.st.mu.RUnlock()
	for _, id := range ids {
		var handled uint64
		if id == after.Id {
			handled = after.Number
		}
		for _, e := range between(r.st.feed.histories[Key{kind, id}], handled, upTo) {
			if !page.Add(e) {
				return page, nil
			}
		}
	}
	return page, nil
}

func (r memoryReader) States(_ context.Context, kind, afterID string) (page FeedPage, _ error) {
	for _, e := range r.st.List(kind) {
		if e.ID > afterID && len(e.State) > 0 && !page.Add(&durablepb.FeedEntry{Kind: kind, Id: e.ID, Data: e.State}) {
			break
		}
	}
	return page, nil
}
