package projection

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/slots"
)

// QueryTimeout bounds the built-in methods that concern the feed.
const QueryTimeout = 10 * time.Second

func (h *Host) addMethods() {
	AddMethod(h, typed.ProjectionsQuery, typed.Query, (*Feed).listProjections)
	AddMethod(h, typed.AwaitQuery, typed.Query, (*Feed).await)
	AddMethod(h, typed.ResetMethod, typed.Write, (*Feed).reset)
	AddMethod(h, typed.ResumeMethod, typed.Write, (*Feed).resume)
	AddMethod(h, typed.DropMethod, typed.Write, (*Feed).drop)
	AddMethod(h, typed.SkipMethod, typed.Write, (*Feed).skip)
	AddMethod(h, typed.RestartMethod, typed.Write, (*Feed).retry)
}

// AddMethod adds a method to typed.ShardKind, whose handler finds all acknowledged changes in the committed feed.
func AddMethod[R any, P interface {
	*R
	proto.Message
}](h *Host, name string, role typed.Role, handle func(*Feed, *typed.Turn, P) *durablepb.Outcome) {
	h.cfg.App.Kinds[typed.ShardKind].Add(&typed.Method{Name: name, Role: role, Run: func(t *typed.Turn) *durablepb.Outcome {
		request := P(new(R))
		if err := proto.Unmarshal(t.In.Request, request); err != nil {
			return typed.BadCall(err)
		}
		ctx, cancel := context.WithTimeout(t.Context, QueryTimeout)
		defer cancel()
		t.Context = ctx
		f := h.feeds[h.cfg.ShardOf(slots.Of(t.ID))].Load()
		if f == nil || f.Sync(ctx) != nil {
			return typed.Refused("the shard is moving, or cannot commit")
		}
		return handle(f, t, request)
	}})
}

func (f *Feed) listProjections(*typed.Turn, *durablepb.ProjectionRequest) *durablepb.Outcome {
	var page durablepb.Page
	f.eachStatus(func(name string, status *durablepb.ProjectionStatus) {
		page.Entities = append(page.Entities, &durablepb.Entity{Id: name, State: shardstate.Marshal(status)})
	})
	return typed.OK(shardstate.Marshal(&page))
}

// checkHosted returns nil if the program has a projection and the shard has stored its cursor.
func (f *Feed) checkHosted(name string) (failure *durablepb.Outcome) {
	switch {
	case f.damage != nil:
		failure = typed.Refused("%v", f.damage)
	case f.host.cfg.App.Projections[name] == nil:
		failure = typed.Errorf(durablepb.Outcome_INVALID, "the shard's node has no handlers for this projection")
		if f.host.cfg.Backend.Upgrading() {
			failure.Status = durablepb.Outcome_REFUSED
		}
	case shardstate.CursorOf(f.shard.State.Feed(), name) == nil:
		failure = projectionNotStarted
	}
	return failure
}

var (
	errProjectionDropped = errors.New("the projection was dropped; rebuild it to start it again")
	errRebuildReplaced   = errors.New("the projection was rebuilt or dropped concurrently; rebuild it again")
)

func (f *Feed) await(t *typed.Turn, r *durablepb.ProjectionRequest) *durablepb.Outcome {
	if failure := f.checkHosted(r.Name); failure != nil {
		return failure
	}
	feed := f.shard.State.Feed()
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

func (f *Feed) reset(t *typed.Turn, r *durablepb.ProjectionRequest) *durablepb.Outcome {
	if failure := f.checkHosted(r.Name); failure != nil {
		return failure
	}
	app := f.host.cfg.App
	for _, text := range app.Projections[r.Name].Sources {
		source := shardstate.ParseSource(text)
		if k := app.Kinds[source.Kind]; !source.States && !r.AcceptPartial && (k == nil || k.History != shardstate.KeepAll) {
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

func (f *Feed) resume(t *typed.Turn, r *durablepb.ProjectionRequest) *durablepb.Outcome {
	// The turns of the shard's entity run one at a time, so the mode and the build cannot change meanwhile.
	if c := shardstate.CursorOf(f.shard.State.Feed(), r.Name); c.GetMode() != durablepb.Cursor_PAUSED || c.Offset.GetBuild() != r.Build {
		return typed.Failed(errRebuildReplaced)
	}
	t.EditCursors = func(feed *durablepb.FeedState) { shardstate.CursorOf(feed, r.Name).Mode = durablepb.Cursor_RUNNING }
	return typed.OK(nil)
}

// drop keeps the cursor. Otherwise a node that still has the handlers would begin a new build on top of
// the old results.
func (f *Feed) drop(t *typed.Turn, r *durablepb.ProjectionRequest) *durablepb.Outcome {
	switch {
	case f.damage != nil:
		return typed.Refused("%v", f.damage)
	case shardstate.CursorOf(f.shard.State.Feed(), r.Name) != nil:
		t.EditCursors = func(feed *durablepb.FeedState) { shardstate.CursorOf(feed, r.Name).Mode = durablepb.Cursor_DROPPED }
		return typed.OK([]byte(r.Name))
	case f.host.cfg.App.Projections[r.Name] != nil:
		return projectionNotStarted
	}
	return typed.OK(nil)
}

var projectionNotStarted = typed.Refused("the projection has not started yet")
