package shardstate

import (
	"context"
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// MaxPageIDs bounds the limit of an IDRange.
const MaxPageIDs = 1000

// TypedIDs returns the entities that have any of the [Parts] but stored replies, which expire on their own.
// Like [FeedReader.IDs], it may leave some to another shard.
func (st *State) TypedIDs(ctx context.Context, want *durablepb.IDRange) (*durablepb.IDPage, error) {
	stored, err := st.FeedReader().IDs(ctx, want)
	if err != nil {
		return nil, err
	}
	parked := new(durablepb.IDPage)
	st.mu.RLock()
	for owner := range st.out.parkedBy.sends { // order: sorted below
		if inRange(want, owner) {
			parked.Ids = append(parked.Ids, owner.ID)
		}
	}
	st.mu.RUnlock()
	return UniteIDs(int(want.Limit), stored, parked), nil
}

// inRange reports whether a range selects an entity, regardless of its limit.
func inRange(r *durablepb.IDRange, k Key) bool {
	return k.Kind == r.Kind && k.ID > r.After && strings.HasPrefix(k.ID, r.Prefix)
}

// UniteIDs returns the first IDs of the union of several sequences, as far as their pages determine it. A
// page that holds its whole sequence need not be sorted or distinct. limit must be positive.
func UniteIDs(limit int, pages ...*durablepb.IDPage) *durablepb.IDPage {
	var ids []string
	for _, p := range pages {
		ids = append(ids, p.Ids...)
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	n, more := min(len(ids), limit), len(ids) > limit
	for _, p := range pages {
		if p.More {
			last, _ := slices.BinarySearch(ids, p.Ids[len(p.Ids)-1])
			n, more = min(n, last+1), true
		}
	}
	return &durablepb.IDPage{Ids: ids[:n], More: more}
}

func (r memoryReader) IDs(_ context.Context, want *durablepb.IDRange) (*durablepb.IDPage, error) {
	all := new(durablepb.IDPage)
	r.st.mu.RLock()
	if t := r.st.kinds[want.Kind]; t != nil {
		for _, slot := range t.slots {
			for id, rec := range slot { // order: sorted below
				if inRange(want, Key{want.Kind, id}) && len(rec.State)+len(rec.Timers)+len(rec.Maps) > 0 {
					all.Ids = append(all.Ids, id)
				}
			}
		}
	}
	for key := range r.st.feed.histories { // order: sorted below
		if inRange(want, key) {
			all.Ids = append(all.Ids, key.ID)
		}
	}
	r.st.mu.RUnlock() // a commit that waits for the lock delays all shards of the node
	return UniteIDs(int(want.Limit), all), nil
}
