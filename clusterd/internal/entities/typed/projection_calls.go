package typed

import (
	"context"
	"errors"
	"math"
	"sync"
	"sync/atomic"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// Methods of [ShardKind] that concern projections. All take a ProjectionRequest.
const (
	// ProjectionsQuery returns a Page with the name and the ProjectionStatus of each projection.
	ProjectionsQuery = "projections"
	// AwaitQuery returns a ProjectionProgress after at most AwaitTime. It waits until the projection has
	// handled a number or, if a build is given, until the workers that preceded it can no longer write.
	AwaitQuery = "await"
	// ResetMethod begins a build, which is paused.
	ResetMethod = "reset"
	// ResumeMethod lets a paused build run.
	ResumeMethod = "resume"
	// DropMethod drops a projection. Its result is empty unless the shard knows that projection.
	DropMethod = "drop"
	// SkipMethod skips the failing record.
	SkipMethod = "skip-record"
	// RestartMethod restarts a stopped worker. Its result is empty unless there was one.
	RestartMethod = "restart-projection"
)

// AwaitTime is short enough for a caller's first attempt to get its reply.
const AwaitTime = minAttemptTimeout / 2

// Projections returns the status of all projections in the whole cluster, sorted by name.
func (c *Caller) Projections(ctx context.Context) (all []ProjectionStatus, failure *durablepb.Outcome) {
	totals := ProjectionTotals{}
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
		failure := c.queryShard(ctx, ProjectionsQuery, shard, new(durablepb.ProjectionRequest), &page)
		mu.Lock()
		defer mu.Unlock()
		for _, e := range page.Entities {
			var status durablepb.ProjectionStatus
			if err := proto.Unmarshal(e.State, &status); err != nil {
				return Failed(err)
			}
			report(shard, e.Id, &status)
		}
		return failure
	})
}

// AwaitProjection waits until a projection has handled what the shard of an entity has committed so far.
func (c *Caller) AwaitProjection(ctx context.Context, name, id string) (failure *durablepb.Outcome) {
	if err := CheckText("entity id", id); err != nil {
		return BadCall(err)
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
		switch failure := c.queryShard(ctx, AwaitQuery, id, request, &progress); {
		case failure.GetStatus() == durablepb.Outcome_REFUSED && waiting != "":
			return Refused("%s", waiting)
		case failure != nil || progress.Waiting == "":
			return failure
		}
		request.Number, waiting = progress.Number, progress.Waiting
	}
}

// ResetProjection begins a paused build in all shards, and waits until the previous workers have stopped.
func (c *Caller) ResetProjection(ctx context.Context, request *durablepb.ProjectionRequest) (failure *durablepb.Outcome) {
	return c.eachShard(ctx, func(ctx context.Context, shard string) *durablepb.Outcome {
		if _, failure := c.changeShard(ctx, ResetMethod, shard, request); failure != nil {
			return failure
		}
		return c.awaitPaused(ctx, shard, request)
	})
}

// awaitPaused waits until the workers that preceded a paused build in one shard have stopped.
func (c *Caller) awaitPaused(ctx context.Context, shard string, request *durablepb.ProjectionRequest) *durablepb.Outcome {
	ctx, cancel := context.WithTimeout(ctx, MaxCallTime)
	defer cancel()
	return c.await(ctx, shard, proto.CloneOf(request))
}

// ResumeProjection lets the build of ResetProjection run.
func (c *Caller) ResumeProjection(ctx context.Context, request *durablepb.ProjectionRequest) (failure *durablepb.Outcome) {
	return c.eachShard(ctx, func(ctx context.Context, shard string) *durablepb.Outcome {
		_, failure := c.changeShard(ctx, ResumeMethod, shard, request)
		return failure
	})
}

var errNoProjection = errors.New("there is no projection of this name")

// DropProjection stops a projection in all shards, which then keep no more entries for it.
func (c *Caller) DropProjection(ctx context.Context, name string) (failure *durablepb.Outcome) {
	if err := CheckText("projection name", name); err != nil {
		return BadCall(err)
	}
	var known atomic.Bool
	failure = c.eachShard(ctx, func(ctx context.Context, shard string) *durablepb.Outcome {
		result, failure := c.changeShard(ctx, DropMethod, shard, &durablepb.ProjectionRequest{Name: name})
		known.CompareAndSwap(false, len(result) > 0)
		return failure
	})
	if failure == nil && !known.Load() {
		return BadCall(errNoProjection)
	}
	return failure
}

func (c *Caller) changeShard(ctx context.Context, method, shard string, request proto.Message) (result []byte, failure *durablepb.Outcome) {
	outcome := c.Call(ctx, Request{Kind: ShardKind, ID: shard, Method: method, Data: shardstate.Marshal(request)})
	if outcome.Status != durablepb.Outcome_OK {
		return nil, outcome
	}
	return outcome.Result, nil
}

// queryShard runs a query of [ShardKind] on the shard of an id.
func (c *Caller) queryShard(ctx context.Context, query, id string, request, result proto.Message) (failure *durablepb.Outcome) {
	outcome := c.Call(ctx, Request{Kind: ShardKind, ID: id, Method: query, Data: shardstate.Marshal(request), Query: true})
	if outcome.Status != durablepb.Outcome_OK {
		return outcome
	}
	if err := proto.Unmarshal(outcome.Result, result); err != nil {
		return Failed(err)
	}
	return nil
}

// eachShard calls f with the id of each shard's entity, and returns the first failure. The first shard
// goes alone, because a reply reveals the number of shards: f must make a call unless c has made one before.
func (c *Caller) eachShard(ctx context.Context, f func(ctx context.Context, shard string) *durablepb.Outcome) *durablepb.Outcome {
	const concurrency = 32
	if failure := f(ctx, ShardEntity(0, 1)); failure != nil {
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
				if failure := f(ctx, ShardEntity(shard, shards)); failure != nil {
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
