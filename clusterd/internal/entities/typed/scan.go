package typed

import (
	"context"
	"strconv"
	"sync"

	"google.golang.org/protobuf/proto"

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

// A scan requests the first pages of up to maxShardsAhead shards before it needs them. It requests fewer if
// pages like the largest one so far would exceed maxBytesAhead.
const maxShardsAhead, maxBytesAhead = 32, 4 << 20

// scannedPage is the result of [Caller.Page].
type scannedPage struct {
	page    *durablepb.Page
	failure *durablepb.Outcome
}

// Scan runs a query of [ShardKind] on every shard, page by page, until yield returns false. yield also
// gets the id of the shard's entity. Scan returns the outcome of a page that failed, or nil.
func (c *Caller) Scan(ctx context.Context, query, kind string, yield func(shard string, e *durablepb.Entity) bool) *durablepb.Outcome {
	var reads sync.WaitGroup
	defer reads.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	request := func(id, after string) chan scannedPage {
		result := make(chan scannedPage, 1)
		reads.Go(func() {
			page, failure := c.Page(ctx, query, id, &durablepb.List{Kind: kind, After: after})
			result <- scannedPage{page, failure}
		})
		return result
	}
	var ahead []chan scannedPage // the next pages of shard and its successors
	for shard, shards, largest := 0, 1, 1; shard < shards; {
		// The window opens gradually, because the caller may want only a few entities.
		for len(ahead) < min(shards-shard, 1+2*shard, maxShardsAhead, 1+maxBytesAhead/largest) {
			ahead = append(ahead, request(ShardEntity(shard+len(ahead), shards), ""))
		}
		id, next, last := ShardEntity(shard, shards), <-ahead[0], ""
		if next.failure != nil {
			return next.failure
		}
		if err := ctx.Err(); err != nil {
			return Refused("%v", err)
		}
		largest = max(largest, proto.Size(next.page))
		for _, e := range next.page.Entities {
			last = e.Id
			if !yield(id, e) {
				return nil
			}
		}
		if next.page.More {
			ahead[0] = request(id, last)
		} else {
			shard, ahead = shard+1, ahead[1:]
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
