package caller

import (
	"context"
	"sync"
	"sync/atomic"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

func (c *Caller) changeShard(ctx context.Context, method, shard string, request proto.Message) (result []byte, failure *durablepb.Outcome) {
	outcome := c.Call(ctx, Request{Kind: typed.ShardKind, ID: shard, Method: method, Data: shardstate.Marshal(request)})
	if outcome.Status != durablepb.Outcome_OK {
		return nil, outcome
	}
	return outcome.Result, nil
}

// queryShard runs a query of [typed.ShardKind] on the shard of an id.
func (c *Caller) queryShard(ctx context.Context, query, id string, request, result proto.Message) (failure *durablepb.Outcome) {
	outcome := c.Call(ctx, Request{Kind: typed.ShardKind, ID: id, Method: query, Data: shardstate.Marshal(request), Query: true})
	if outcome.Status != durablepb.Outcome_OK {
		return outcome
	}
	if err := proto.Unmarshal(outcome.Result, result); err != nil {
		return typed.Failed(err)
	}
	return nil
}

// eachShard calls f with the id of each shard's entity, and returns the first failure. The first shard
// goes alone, because a reply reveals the number of shards: f must make a call unless c has made one before.
func (c *Caller) eachShard(ctx context.Context, f func(ctx context.Context, shard string) *durablepb.Outcome) *durablepb.Outcome {
	const concurrency = 32
	if failure := f(ctx, typed.ShardEntity(0, 1)); failure != nil {
		return failure
	}
	c.mu.Lock()
	shards := len(c.offsets)
	c.mu.Unlock()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var first atomic.Pointer[durablepb.Outcome]
	var workers sync.WaitGroup
	for i := range min(concurrency, shards-1) {
		workers.Go(func() {
			for shard := 1 + i; shard < shards; shard += concurrency {
				if failure := f(ctx, typed.ShardEntity(shard, shards)); failure != nil {
					first.CompareAndSwap(nil, failure)
					cancel()
					return
				}
			}
		})
	}
	workers.Wait()
	return first.Load()
}
