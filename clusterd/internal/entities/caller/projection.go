package caller

import (
	"context"
	"errors"
	"math"
	"sync"
	"sync/atomic"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// AwaitTime is short enough for a caller's first attempt to get its reply.
const AwaitTime = minAttemptTimeout / 2

// Projections returns the status of all projections in the whole cluster, sorted by name.
func (c *Caller) Projections(ctx context.Context) (all []typed.ProjectionStatus, failure *durablepb.Outcome) {
	totals := typed.ProjectionTotals{}
	if failure = c.eachStatus(ctx, func(_, name string, s *durablepb.ProjectionStatus) { totals.Add(name, s) }); failure != nil {
		return nil, failure
	}
	return totals.Sorted(), nil
}

// eachStatus reports each projection of each shard, one at a time.
func (c *Caller) eachStatus(ctx context.Context, report func(shard, name string, s *durablepb.ProjectionStatus)) (failure *durablepb.Outcome) {
	var mu sync.Mutex
	return c.eachShard(ctx, func(ctx context.Context, shard string) *durablepb.Outcome {
		var page durablepb.Page
		failure := c.queryShard(ctx, typed.ProjectionsQuery, shard, new(durablepb.ProjectionRequest), &page)
		mu.Lock()
		defer mu.Unlock()
		for _, e := range page.Entities {
			var status durablepb.ProjectionStatus
			if err := proto.Unmarshal(e.State, &status); err != nil {
				return typed.Failed(err)
			}
			report(shard, e.Id, &status)
		}
		return failure
	})
}

// AwaitProjection waits until a projection has handled what the shard of an entity has committed so far.
func (c *Caller) AwaitProjection(ctx context.Context, name, id string) (failure *durablepb.Outcome) {
	if err := typed.CheckText("entity id", id); err != nil {
		return typed.BadCall(err)
	}
	return c.await(ctx, id, &durablepb.ProjectionRequest{Name: name, Number: math.MaxUint64})
}

// AwaitProjectionEverywhere is like AwaitProjection, for all shards.
func (c *Caller) AwaitProjectionEverywhere(ctx context.Context, name string) (failure *durablepb.Outcome) {
	return c.eachShard(ctx, func(ctx context.Context, shard string) *durablepb.Outcome { return c.AwaitProjection(ctx, name, shard) })
}

func (c *Caller) await(ctx context.Context, id string, request *durablepb.ProjectionRequest) *durablepb.Outcome {
	for waiting := ""; ; {
		var progress durablepb.ProjectionProgress
		switch failure := c.queryShard(ctx, typed.AwaitQuery, id, request, &progress); {
		case failure.GetStatus() == durablepb.Outcome_REFUSED && waiting != "":
			return typed.Refused("%s", waiting)
		case failure != nil || progress.Waiting == "":
			return failure
		}
		request.Number, waiting = progress.Number, progress.Waiting
	}
}

// ResetProjection begins a paused build in all shards, and waits until the previous workers have stopped.
func (c *Caller) ResetProjection(ctx context.Context, request *durablepb.ProjectionRequest) (failure *durablepb.Outcome) {
	return c.eachShard(ctx, func(ctx context.Context, shard string) *durablepb.Outcome {
		if _, failure := c.changeShard(ctx, typed.ResetMethod, shard, request); failure != nil {
			return failure
		}
		return c.awaitPaused(ctx, shard, request)
	})
}

// awaitPaused waits until the workers that preceded a paused build in one shard have stopped.
func (c *Caller) awaitPaused(ctx context.Context, shard string, request *durablepb.ProjectionRequest) *durablepb.Outcome {
	ctx, cancel := context.WithTimeout(ctx, typed.MaxCallTime)
	defer cancel()
	return c.await(ctx, shard, proto.CloneOf(request))
}

// ResumeProjection lets the build of ResetProjection run.
func (c *Caller) ResumeProjection(ctx context.Context, request *durablepb.ProjectionRequest) (failure *durablepb.Outcome) {
	return c.eachShard(ctx, func(ctx context.Context, shard string) *durablepb.Outcome {
		_, failure := c.changeShard(ctx, typed.ResumeMethod, shard, request)
		return failure
	})
}

var errNoProjection = errors.New("there is no projection of this name")

// DropProjection stops a projection in all shards, which then keep no more entries for it.
func (c *Caller) DropProjection(ctx context.Context, name string) (failure *durablepb.Outcome) {
	if err := typed.CheckText("projection name", name); err != nil {
		return typed.BadCall(err)
	}
	var known atomic.Bool
	failure = c.eachShard(ctx, func(ctx context.Context, shard string) *durablepb.Outcome {
		result, failure := c.changeShard(ctx, typed.DropMethod, shard, &durablepb.ProjectionRequest{Name: name})
		known.CompareAndSwap(false, len(result) > 0)
		return failure
	})
	if failure == nil && !known.Load() {
		return typed.BadCall(errNoProjection)
	}
	return failure
}
