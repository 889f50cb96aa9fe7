package caller

import (
	"context"
	"maps"
	"math"
	"slices"
	"sync"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// A listing begins with small pages, because its caller may want only a few IDs. They grow until those of
// all shards together have idsPerRound.
const firstPageIDs, idsPerRound = 16, 32 << 10

// IDs yields, in order, the IDs of a kind that have a prefix and follow an ID, which may be empty. It reads
// the shards concurrently, and yields nothing until all have replied. It returns the outcome of a page that
// failed, or nil.
func (c *Caller) IDs(ctx context.Context, kind, prefix, after string, yield func(id string) bool) *durablepb.Outcome {
	if err := typed.CheckIDRange(&durablepb.IDRange{Kind: kind, Prefix: prefix, After: after}); err != nil {
		return typed.BadCall(err)
	}
	m := idMerger{after: after, limit: firstPageIDs, shards: map[string]*durablepb.IDPage{}}
	refill := func(ctx context.Context, shard string) *durablepb.Outcome {
		after, needed := m.needs(shard)
		if !needed {
			return nil
		}
		page := new(durablepb.IDPage)
		failure := c.queryShard(ctx, typed.IDsQuery, shard, &durablepb.IDRange{Kind: kind, Prefix: prefix, After: after, Limit: uint32(m.limit)}, page)
		m.add(shard, page)
		return failure
	}
	for {
		if failure := c.eachShard(ctx, refill); failure != nil {
			return failure
		}
		page := m.take()
		for _, id := range page.Ids {
			if err := ctx.Err(); err != nil {
				return typed.Refused("%v", err)
			}
			if !yield(id) {
				return nil
			}
		}
		if !page.More {
			return nil
		}
	}
}

// idMerger merges the sorted IDs of the shards in rounds. Within a round, needs and add may be called
// concurrently. take ends the round.
type idMerger struct {
	after string // the last ID that was taken
	limit int    // of this round's pages

	mu     sync.Mutex
	shards map[string]*durablepb.IDPage // the IDs that were added and not taken
}

// needs reports whether this round should read a shard, and after which ID. A shard is read before it runs
// out, or each would need a round of its own.
func (m *idMerger) needs(shard string) (after string, needed bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	p := m.shards[shard]
	if n := len(p.GetIds()); n > 0 {
		return p.Ids[n-1], p.More && n < m.limit
	}
	return m.after, p == nil || p.More
}

func (m *idMerger) add(shard string, page *durablepb.IDPage) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.shards[shard] = &durablepb.IDPage{Ids: append(m.shards[shard].GetIds(), page.Ids...), More: page.More && len(page.Ids) > 0}
}

// take removes the IDs that no unread ID can precede.
func (m *idMerger) take() *durablepb.IDPage {
	pages := slices.Collect(maps.Values(m.shards))
	union := shardstate.UniteIDs(math.MaxInt, pages...)
	if !union.More {
		return union
	}
	m.after = union.Ids[len(union.Ids)-1]
	unfinished := 0
	for _, p := range pages {
		p.Ids = slices.DeleteFunc(p.Ids, func(id string) bool { return id <= m.after })
		if p.More || len(p.Ids) > 0 {
			unfinished++
		}
	}
	m.limit = min(8*m.limit, max(idsPerRound/unfinished, firstPageIDs), shardstate.MaxPageIDs)
	return union
}
