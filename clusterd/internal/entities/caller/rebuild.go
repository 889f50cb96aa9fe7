package caller

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"sync/atomic"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// PauseForRebuild begins a rebuild whose results an operator clears. [Caller.StartRebuild] continues it.
func (c *Caller) PauseForRebuild(ctx context.Context, name string, acceptPartialHistory bool) (failure *durablepb.Outcome) {
	return c.ResetProjection(ctx, &durablepb.ProjectionRequest{Name: name, Build: rand.Uint64() | 1, AcceptPartial: acceptPartialHistory})
}

// StartRebuild lets a paused build run, provided that it has reached all shards. It may be repeated
// after a failure.
func (c *Caller) StartRebuild(ctx context.Context, name string) (failure *durablepb.Outcome) {
	shards, failure := c.shardStatuses(ctx, name)
	if failure != nil {
		return failure
	}
	paused, builds := false, map[uint64]bool{}
	for _, s := range shards { // order: into a set
		paused, builds[s.Build] = paused || s.Paused, true
	}
	switch {
	case !paused:
		return typed.BadCall(errors.New("no rebuild has paused the projection"))
	case len(builds) > 1:
		return typed.BadCall(errors.New("the rebuild has paused only some shards: begin it again, and then clear the results again"))
	}
	return c.eachShard(ctx, func(ctx context.Context, shard string) (failure *durablepb.Outcome) {
		if s := shards[shard]; s.GetPaused() {
			request := &durablepb.ProjectionRequest{Name: name, Build: s.Build}
			if failure = c.awaitPaused(ctx, shard, request); failure == nil {
				_, failure = c.changeShard(ctx, typed.ResumeMethod, shard, request)
			}
		}
		return failure
	})
}

// SkipRecord makes a projection continue after a [typed.FailingRecord]. It refuses any other record.
func (c *Caller) SkipRecord(ctx context.Context, name, kind, id string, number uint64) (failure *durablepb.Outcome) {
	if err := cmp.Or(typed.CheckText("projection name", name), typed.CheckText("kind", kind), typed.CheckText("entity id", id)); err != nil {
		return typed.BadCall(err)
	}
	record := &durablepb.RecordName{Kind: shardstate.TypedPrefix + kind, Id: id, Number: number}
	_, failure = c.changeShard(ctx, typed.SkipMethod, id, &durablepb.ProjectionRequest{Name: name, Skip: record})
	return failure
}

// RetryProjection makes a projection try again now wherever it has stopped, even if crashes have stopped
// it. It returns the number of those shards.
func (c *Caller) RetryProjection(ctx context.Context, name string) (shards int, failure *durablepb.Outcome) {
	statuses, failure := c.shardStatuses(ctx, name)
	if failure != nil {
		return 0, failure
	}
	var retried atomic.Int64
	failure = c.eachShard(ctx, func(ctx context.Context, shard string) *durablepb.Outcome {
		if statuses[shard].GetError() == "" {
			return nil
		}
		result, failure := c.changeShard(ctx, typed.RestartMethod, shard, &durablepb.ProjectionRequest{Name: name})
		if len(result) > 0 {
			retried.Add(1)
		}
		return failure
	})
	return int(retried.Load()), failure
}

// shardStatuses returns the statuses of one projection, by the id of each shard's entity.
func (c *Caller) shardStatuses(ctx context.Context, name string) (all map[string]*durablepb.ProjectionStatus, failure *durablepb.Outcome) {
	all = map[string]*durablepb.ProjectionStatus{}
	failure = c.eachStatus(ctx, func(shard, projection string, s *durablepb.ProjectionStatus) {
		if projection == name {
			all[shard] = s
		}
	})
	if failure == nil && len(all) == 0 {
		failure = typed.BadCall(errNoProjection)
	}
	return all, failure
}
