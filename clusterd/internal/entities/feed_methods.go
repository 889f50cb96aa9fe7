package entities

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/health"
	"github.com/pando-go/pando/clusterd/slots"
)

const (
	// By default the feeds of capped shards may take this much together, or minFeedBytes each.
	totalFeedBytes = 512 << 20
	minFeedBytes   = 2 << 20
	// feedQueryTimeout bounds the built-in methods that concern the feed.
	feedQueryTimeout = 10 * time.Second
)

// initFeeds prepares the node's feeds, and adds their methods to typed.ShardKind.
func (rt *Runtime) initFeeds() {
	rt.feeds = feedHost{
		runs: make([]atomic.Pointer[feedRun], rt.cfg.Shards), projections: newProjectionHosts(rt), declared: declaredInputs(rt.host.Application),
	}
	addFeedMethod(rt, typed.HistoryQuery, typed.Query, (*feedRun).history)
	addFeedMethod(rt, typed.ProjectionsQuery, typed.Query, (*feedRun).listProjections)
	addFeedMethod(rt, typed.AwaitQuery, typed.Query, (*feedRun).await)
	addFeedMethod(rt, typed.ResetMethod, typed.Write, (*feedRun).reset)
	addFeedMethod(rt, typed.ResumeMethod, typed.Write, (*feedRun).resume)
	addFeedMethod(rt, typed.DropMethod, typed.Write, (*feedRun).drop)
	addFeedMethod(rt, typed.SkipMethod, typed.Write, (*feedRun).skip)
	addFeedMethod(rt, typed.RestartMethod, typed.Write, (*feedRun).retry)
	health.Register(rt.sys, rt.feedFindings)
}

// addFeedMethod adds a method whose handler finds all acknowledged changes in the committed feed.
func addFeedMethod[R any, P interface {
	*R
	proto.Message
}](rt *Runtime, name string, role typed.Role, handle func(*feedRun, *typed.Turn, P) *durablepb.Outcome) {
	rt.host.Kinds[typed.ShardKind].Add(&typed.Method{Name: name, Role: role, Run: func(t *typed.Turn) *durablepb.Outcome {
		request := P(new(R))
		if err := proto.Unmarshal(t.In.Request, request); err != nil {
			return typed.BadCall(err)
		}
		ctx, cancel := context.WithTimeout(t.Context, feedQueryTimeout)
		defer cancel()
		t.Context = ctx
		f := rt.feeds.runs[rt.ShardOf(slots.Of(t.ID))].Load()
		if f == nil || f.sync(ctx) != nil {
			return typed.Refused("the shard is moving, or cannot commit")
		}
		return handle(f, t, request)
	}})
}

func (f *feedRun) history(t *typed.Turn, r *durablepb.HistoryRequest) *durablepb.Outcome {
	if err := cmp.Or(typed.CheckText("kind", r.Kind), typed.CheckText("entity id", t.ID)); err != nil {
		return typed.BadCall(err)
	}
	kind := f.rt.host.kind(r.Kind)
	if kind.Unhosted && !r.NewestFirst { // its guards are unknown; only operators read the newest first
		return unsupported(f.rt.backend, errNoMethod(kind, typed.HistoryQuery))
	}
	if failure := kind.CheckUnguardedHistory(r); failure != nil {
		return failure
	}
	page, err := f.state.FeedReader().History(t.Context, t.ID, r)
	if err != nil {
		return typed.Refused("read the history: %v", err)
	}
	return typed.OK(shardstate.Marshal(&durablepb.HistoryPage{Events: page.Entries, More: page.More}))
}

func (f *feedRun) listProjections(*typed.Turn, *durablepb.ProjectionRequest) *durablepb.Outcome {
	var page durablepb.Page
	f.eachStatus(func(name string, status *durablepb.ProjectionStatus) {
		page.Entities = append(page.Entities, &durablepb.Entity{Id: name, State: shardstate.Marshal(status)})
	})
	return typed.OK(shardstate.Marshal(&page))
}

// checkHosted returns nil if the program has a projection and the shard has stored its cursor.
func (f *feedRun) checkHosted(name string) (failure *durablepb.Outcome) {
	switch {
	case f.damage != nil:
		failure = refusal(f.damage)
	case f.rt.host.Projections[name] == nil:
		failure = typed.Errorf(durablepb.Outcome_INVALID, "the shard's node has no handlers for this projection")
		if f.rt.backend.Upgrading() {
			failure.Status = durablepb.Outcome_REFUSED
		}
	case shardstate.CursorOf(f.state.Feed(), name) == nil:
		failure = projectionNotStarted
	}
	return failure
}

var (
	errProjectionDropped = errors.New("the projection was dropped; rebuild it to start it again")
	errRebuildReplaced   = errors.New("the projection was rebuilt or dropped concurrently; rebuild it again")
)

func (f *feedRun) await(t *typed.Turn, r *durablepb.ProjectionRequest) *durablepb.Outcome {
	if failure := f.checkHosted(r.Name); failure != nil {
		return failure
	}
	feed := f.state.Feed()
	switch c := shardstate.CursorOf(feed, r.Name); {
	case c.Mode == durablepb.Cursor_DROPPED:
		return typed.Failed(errProjectionDropped)
	case r.Build != 0 && r.Build != c.Offset.GetBuild():
		return typed.Failed(errRebuildReplaced)
	}
	ctx, cancel := context.WithTimeout(t.Context, caller.AwaitTime)
	defer cancel()
	progress := &durablepb.ProjectionProgress{Number: min(r.Number, feed.Last)}
	_ = f.waitFor(ctx, func() bool { // after a timeout the caller asks again
		progress.Waiting = f.workers[r.Name].waiting(r.Build, progress.Number)
		return progress.Waiting == ""
	})
	return typed.OK(shardstate.Marshal(progress))
}

func (f *feedRun) reset(t *typed.Turn, r *durablepb.ProjectionRequest) *durablepb.Outcome {
	if failure := f.checkHosted(r.Name); failure != nil {
		return failure
	}
	host := &f.rt.host
	for _, text := range host.Projections[r.Name].Sources {
		if source := shardstate.ParseSource(text); !source.States && !r.AcceptPartial && host.kind(source.Kind).History != shardstate.KeepAll {
			return typed.BadCall(fmt.Errorf("kind %s does not keep all its events: set AcceptPartialHistory to rebuild from those that remain", typed.DeclaredName(source.Kind)))
		}
	}
	t.EditCursors = func(feed *durablepb.FeedState) {
		c := shardstate.CursorOf(feed, r.Name)
		c.Mode = durablepb.Cursor_PAUSED
		f.beginBuild(c, r.Build)
	}
	return typed.OK(nil)
}

func (f *feedRun) resume(t *typed.Turn, r *durablepb.ProjectionRequest) *durablepb.Outcome {
	// The turns of the shard's entity run one at a time, so the mode and the build cannot change meanwhile.
	if c := shardstate.CursorOf(f.state.Feed(), r.Name); c.GetMode() != durablepb.Cursor_PAUSED || c.Offset.GetBuild() != r.Build {
		return typed.Failed(errRebuildReplaced)
	}
	t.EditCursors = func(feed *durablepb.FeedState) { shardstate.CursorOf(feed, r.Name).Mode = durablepb.Cursor_RUNNING }
	return typed.OK(nil)
}

// drop keeps the cursor. Otherwise a node that still has the handlers would begin a new build on top of
// the old results.
func (f *feedRun) drop(t *typed.Turn, r *durablepb.ProjectionRequest) *durablepb.Outcome {
	switch {
	case f.damage != nil:
		return refusal(f.damage)
	case shardstate.CursorOf(f.state.Feed(), r.Name) != nil:
		t.EditCursors = func(feed *durablepb.FeedState) { shardstate.CursorOf(feed, r.Name).Mode = durablepb.Cursor_DROPPED }
		return typed.OK([]byte(r.Name))
	case f.rt.host.Projections[r.Name] != nil:
		return projectionNotStarted
	}
	return typed.OK(nil)
}

var projectionNotStarted = typed.Refused("the projection has not started yet")
