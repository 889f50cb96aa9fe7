package caller

import (
	"context"
	"slices"
	"sync"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

// RefreshIndex makes all shards compute the entries of an index again, in the background.
func (c *Caller) RefreshIndex(ctx context.Context, index string) (failure *durablepb.Outcome) {
	return c.eachShard(ctx, func(ctx context.Context, shard string) *durablepb.Outcome {
		outcome := c.Call(ctx, Request{Kind: typed.ShardKind, ID: shard, Method: typed.RefreshIndexMethod, Data: []byte(index)})
		if outcome.Status != durablepb.Outcome_OK {
			return outcome
		}
		return nil
	})
}

// IndexStatus sums up the progress of an index in all shards.
func (c *Caller) IndexStatus(ctx context.Context, index string) (s inspect.Index, failure *durablepb.Outcome) {
	var mu sync.Mutex
	failure = c.eachShard(ctx, func(ctx context.Context, shard string) *durablepb.Outcome {
		outcome := c.Call(ctx, Request{Kind: typed.ShardKind, ID: shard, Method: typed.IndexProgressQuery, Data: []byte(index), Query: true})
		if outcome.Status != durablepb.Outcome_OK {
			return outcome
		}
		var p durablepb.IndexProgress
		if err := proto.Unmarshal(outcome.Result, &p); err != nil {
			return typed.Failed(err)
		}
		mu.Lock()
		defer mu.Unlock()
		addProgress(&s, &p)
		return nil
	})
	return s, failure
}

func addProgress(s *inspect.Index, p *durablepb.IndexProgress) {
	s.Shards++
	if typed.IsBackfilled(p) {
		s.Finished++
	}
	s.Visited += p.Visited
	s.Skipped += typed.CountSkipped(p)
	ids := append(s.SkippedIDs, p.Skipped...)
	slices.Sort(ids)
	s.SkippedIDs = ids[:min(len(ids), inspect.MaxSkippedIDs)]
}
