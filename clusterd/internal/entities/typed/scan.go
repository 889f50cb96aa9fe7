package typed

import (
	"context"
	"strconv"
	"sync"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/slots"
)

// slotIDs holds, for each slot, the lowest number whose decimal text is in that slot.
var slotIDs = sync.OnceValue(func() []int32 {
	ids := make([]int32, slots.Count)
	for n, found := int32(1), 0; found < slots.Count; n++ {
		if slot := slots.Of(strconv.Itoa(int(n))); ids[slot] == 0 {
			ids[slot] = n
			found++
		}
	}
	return ids
})

// ShardEntity returns the id of a shard's entity of [ShardKind].
func ShardEntity(shard, shards int) string {
	return strconv.Itoa(int(slotIDs()[shard*slots.Count/shards]))
}

// Scan runs a query of [ShardKind] on every shard, page by page, until yield returns false. yield also
// gets the id of the shard's entity. Scan returns the outcome of a page that failed, or nil.
func (c *Caller) Scan(ctx context.Context, query, kind string, yield func(shard string, e *durablepb.Entity) bool) *durablepb.Outcome {
	request := &durablepb.List{Kind: kind}
	for shard, shards := 0, 1; shard < shards; {
		id := ShardEntity(shard, shards)
		page, failure := c.Page(ctx, query, id, request)
		if failure != nil {
			return failure
		}
		for _, e := range page.Entities {
			request.After = e.Id
			if !yield(id, e) {
				return nil
			}
		}
		if !page.More {
			shard, request.After = shard+1, ""
		}
		c.mu.Lock()
		shards = len(c.offsets)
		c.mu.Unlock()
	}
	return nil
}

// Page runs a query of [ShardKind] once.
func (c *Caller) Page(ctx context.Context, query, shard string, request *durablepb.List) (page *durablepb.Page, failure *durablepb.Outcome) {
	page = new(durablepb.Page)
	if failure := c.queryShard(ctx, query, shard, request, page); failure != nil {
		return nil, failure
	}
	return page, nil
}
