package entity

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// Projection derives a read model, such as a table or an index, from committed events and states. It
// runs on the nodes of the entities, and continues from its stored offsets after a crash or a move.
//
// A new projection begins with the histories and the current states of its sources. The records of one
// entity arrive in order, and those of different entities may arrive concurrently.
//
// An added source, or a new [Version] of projected states, applies only to later records. Unless the source's
// event or kind is new too, nodes then report the problem projection_incomplete for a day, and pandoctl
// projections lists what the results may lack until [Projection.Rebuild] is called.
type Projection struct{ name string }

// NewProjection declares a projection. Its offsets are stored under its name, which is 1 to 48 letters,
// digits, '-', '_' or '.'. Give it handlers with [Projection.Handle] or [ProjectInto].
func NewProjection(name string) Projection { return Projection{name} }

// Wait waits until the projection has handled every write to the entities with this id that was
// acknowledged before the call. If ctx ends first, or after a minute, it fails with [ErrRetryable].
func (p Projection) Wait(ctx context.Context, via Caller, id string) error {
	return p.do(ctx, via, "wait", func(c *caller.Caller) *durablepb.Outcome {
		ctx, cancel := context.WithTimeout(ctx, typed.MaxCallTime)
		defer cancel()
		return c.AwaitProjection(ctx, p.name, id)
	})
}

// WaitAll is like [Projection.Wait] for all entities, and thus also waits for the end of a build. It asks
// every shard, and keeps waiting for a slow or stopped projection until ctx ends.
func (p Projection) WaitAll(ctx context.Context, via Caller) error {
	return p.do(ctx, via, "wait", func(c *caller.Caller) *durablepb.Outcome { return c.AwaitProjectionEverywhere(ctx, p.name) })
}

// RebuildOptions are the options of [Projection.Rebuild].
type RebuildOptions struct {
	// Clear deletes the old results. It is called once, while the projection is paused. It may be nil.
	Clear func(context.Context) error
	// AcceptPartialHistory allows the rebuild although the projection handles events of a kind without
	// [KeepFullHistory]. The new results lack the events that are no longer in a history.
	AcceptPartialHistory bool
}

// Rebuild pauses the projection, clears its results, and starts it again like a new one. It returns when
// the build has begun; use [Projection.WaitAll] to wait for its end.
//
// After any error but [ErrBadCall] the projection may stay paused until Rebuild is called again.
func (p Projection) Rebuild(ctx context.Context, via Caller, opts RebuildOptions) error {
	request := &durablepb.ProjectionRequest{Name: p.name, Build: rand.Uint64() | 1, AcceptPartial: opts.AcceptPartialHistory}
	if err := p.do(ctx, via, "rebuild", func(c *caller.Caller) *durablepb.Outcome { return c.ResetProjection(ctx, request) }); err != nil {
		return err
	}
	if opts.Clear != nil {
		if err := opts.Clear(ctx); err != nil {
			return fmt.Errorf("projection %s stays paused until it is rebuilt: clear its results: %w", p.name, err)
		}
	}
	return p.do(ctx, via, "rebuild", func(c *caller.Caller) *durablepb.Outcome { return c.ResumeProjection(ctx, request) })
}

// Drop stops the projection, and releases the events that were kept for it. Call it when you remove a
// projection from the program. It leaves the results alone. Only [Projection.Rebuild] starts a dropped
// projection again. After an error, some shards may have dropped it; call Drop again.
func (p Projection) Drop(ctx context.Context, via Caller) error {
	return p.do(ctx, via, "drop", func(c *caller.Caller) *durablepb.Outcome { return c.DropProjection(ctx, p.name) })
}

func (p Projection) do(ctx context.Context, via Caller, verb string, op func(*caller.Caller) *durablepb.Outcome) error {
	if failure := operate(ctx, via, p.name, op); failure != nil {
		return errorOf(failure, "projection", verb, p.name, contextCause(ctx, failure))
	}
	return nil
}

// ProjectionStatus describes a projection in the whole cluster.
type ProjectionStatus struct {
	// Name is the projection's name.
	Name string
	// Behind counts the events and state changes after its offsets, including those that it will skip.
	Behind uint64
	// Lag is about how long the oldest of them has waited, or the age of an unfinished build.
	Lag time.Duration
	// Building, Stopped and Dropped count the shards in which the projection is in that condition.
	Building, Stopped, Dropped int
	// Error says why it has stopped in one of the shards.
	Error string
}

// Projections returns the status of all projections, sorted by name. It includes those that were removed
// from the program and not dropped.
func Projections(ctx context.Context, via Caller) ([]ProjectionStatus, error) {
	found, failure := caller.Of(via.System()).Projections(ctx)
	if failure != nil {
		return nil, errorOf(failure, "projection", "list", "*", contextCause(ctx, failure))
	}
	all := make([]ProjectionStatus, len(found))
	for i, s := range found {
		all[i] = ProjectionStatus{s.Name, s.Behind, s.Lag, s.Building, s.Stopped, s.Dropped, s.Error}
	}
	return all, nil
}
