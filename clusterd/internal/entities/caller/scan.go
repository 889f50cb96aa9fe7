package caller

import (
	"context"
	"sync"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// A scan requests the first pages of up to maxShardsAhead shards before it needs them. It requests fewer if
// pages like the largest one so far would exceed maxBytesAhead.
const maxShardsAhead, maxBytesAhead = 32, 4 << 20

// scannedPage is the result of [Caller.Page].
type scannedPage struct {
	page    *durablepb.Page
	failure *durablepb.Outcome
}

// Scan runs a query of [typed.ShardKind] on every shard, page by page, until yield returns false. yield also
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
			ahead = append(ahead, request(typed.ShardEntity(shard+len(ahead), shards), ""))
		}
		id, next, last := typed.ShardEntity(shard, shards), <-ahead[0], ""
		if next.failure != nil {
			return next.failure
		}
		if err := ctx.Err(); err != nil {
			return typed.Refused("%v", err)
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

// Page runs a query of [typed.ShardKind] once.
func (c *Caller) Page(ctx context.Context, query, shard string, request *durablepb.List) (page *durablepb.Page, failure *durablepb.Outcome) {
	page = new(durablepb.Page)
	if failure := c.queryShard(ctx, query, shard, request, page); failure != nil {
		return nil, failure
	}
	return page, nil
}
