package admin

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

func (h *Handler) routeProjections() {
	h.routeQuery("/projections", "the status and lag of each projection", h.projections)
	h.routeCommand("/drop-projection", "name=NAME: stops a projection and releases the events that are kept for it", h.onProjection(dropProjection), "name")
	h.routeCommand("/resume-projection", "name=NAME: makes a stopped projection try again now", h.onProjection(resumeProjection), "name")
	h.routeCommand("/skip-event", "name=NAME, kind=NAME, id=ID, number=N: makes a projection skip its failing record", h.onProjection(skipEvent), "name", "kind", "id", "number")
	h.routeCommand("/rebuild-projection", "name=NAME: pauses a projection for a rebuild; accept-partial-history=true allows kinds that do not keep all events", h.onProjection(pauseForRebuild), "name", "accept-partial-history")
	h.routeCommand("/start-rebuild", "name=NAME: rebuilds a paused projection, whose results you have deleted", h.onProjection(startRebuild), "name")
}

// projections includes failing records and errors, which may quote events, only for a request with the token.
func (h *Handler) projections(r *http.Request) (any, error) {
	withData := h.hasToken(r)
	statuses, err := h.projectionStatuses(r.Context())
	all := inspect.Projections{Projections: []inspect.Projection{}}
	for _, s := range statuses {
		p := inspect.Projection{Name: s.Name, Status: "running", Behind: s.Behind, Lag: s.Lag.Seconds(), Missed: s.Missed}
		switch {
		case s.Paused > 0:
			p.Status = "paused"
		case s.Stopped > 0:
			p.Status = "stopped"
		case s.Dropped > 0:
			p.Status = "dropped"
		case s.Building > 0:
			p.Status = "building"
		}
		if withData {
			p.Error = s.Error
			for _, f := range s.Failing[:min(len(s.Failing), inspect.MaxFailing)] {
				p.Failing = append(p.Failing, inspect.FailingRecord(f))
			}
		}
		all.Projections = append(all.Projections, p)
	}
	return all, err
}

func (h *Handler) projectionStatuses(ctx context.Context) ([]typed.ProjectionStatus, error) {
	if !typedStats(h.node).Hosted {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
	defer cancel()
	all, failure := caller.Of(h.node.System()).Projections(ctx)
	if failure != nil {
		return nil, refuse(http.StatusServiceUnavailable, "cannot read the projections of every shard: %s", failure.Text)
	}
	return all, nil
}

// projectionChange changes a projection in its shards. It may be repeated after a failure.
type projectionChange func(context.Context, *caller.Caller) (failure *durablepb.Outcome)

// onProjection returns a command for the projection that a request names. plan checks the request
// against the projection's status, and describes the change.
func (h *Handler) onProjection(plan func(*http.Request, typed.ProjectionStatus) (string, projectionChange, error)) func(*http.Request) (string, effect, error) {
	return func(r *http.Request) (string, effect, error) {
		name := r.FormValue("name")
		all, err := h.projectionStatuses(r.Context())
		if err != nil {
			return "", nil, err
		}
		i := slices.IndexFunc(all, func(s typed.ProjectionStatus) bool { return s.Name == name })
		if i < 0 {
			return "", nil, refuse(http.StatusNotFound, "there is no projection named %.64q: pandoctl projections lists them", name)
		}
		text, change, err := plan(r, all[i])
		return text, func(ctx context.Context) error { return allShardsError(change(ctx, caller.Of(h.node.System()))) }, err
	}
}

// allShardsError converts the failure, if any, of a command that goes to every shard.
func allShardsError(failure *durablepb.Outcome) error {
	switch {
	case failure == nil:
		return nil
	case failure.Code == typed.BadCallCode:
		return refuse(http.StatusConflict, "%s", strings.Replace(failure.Text, "set AcceptPartialHistory", "add -accept-partial-history", 1))
	}
	return fmt.Errorf("only some shards may have carried out the command, so repeat it: %w", outcomeError(failure))
}

func dropProjection(_ *http.Request, p typed.ProjectionStatus) (string, projectionChange, error) {
	text := fmt.Sprintf("the projection %s stops until it is rebuilt, and its backlog of %d is released", p.Name, p.Behind)
	return text, func(ctx context.Context, c *caller.Caller) *durablepb.Outcome { return c.DropProjection(ctx, p.Name) }, nil
}

func resumeProjection(_ *http.Request, p typed.ProjectionStatus) (string, projectionChange, error) {
	switch {
	case p.Paused+p.Dropped > 0:
		return "", nil, fmt.Errorf("the projection %s is paused or dropped: see pandoctl help rebuild-projection", p.Name)
	case p.Stopped == 0:
		return "", nil, fmt.Errorf("the projection %s has not stopped", p.Name)
	}
	text := fmt.Sprintf("the projection %s tries again in %d shards; pandoctl projections shows the result", p.Name, p.Stopped)
	return text, func(ctx context.Context, c *caller.Caller) *durablepb.Outcome {
		_, failure := c.RetryProjection(ctx, p.Name)
		return failure
	}, nil
}

func skipEvent(r *http.Request, p typed.ProjectionStatus) (string, projectionChange, error) {
	kind, id := typed.DeclaredName(r.FormValue("kind")), r.FormValue("id")
	number, err := strconv.ParseUint(r.FormValue("number"), 10, 64)
	if err != nil {
		return "", nil, refuse(http.StatusBadRequest, "number=%.40q: want the number that pandoctl projections lists", r.FormValue("number"))
	}
	i := slices.IndexFunc(p.Failing, func(f typed.FailingRecord) bool { return f.Kind == kind && f.ID == id && f.Number == number })
	if i < 0 {
		return "", nil, fmt.Errorf("the projection %s has not stopped at that record: pandoctl projections lists those that can be skipped", p.Name)
	}
	text := fmt.Sprintf("the projection %s skips record %d (%s) of %s/%s", p.Name, number, cmp.Or(p.Failing[i].Event, "a state"), kind, id)
	return text, func(ctx context.Context, c *caller.Caller) *durablepb.Outcome {
		return c.SkipRecord(ctx, p.Name, kind, id, number)
	}, nil
}

func pauseForRebuild(r *http.Request, p typed.ProjectionStatus) (string, projectionChange, error) {
	partial, err := boolArgument(r, "accept-partial-history")
	text := fmt.Sprintf("the projection %s is paused; delete its results, and then run pandoctl rebuild-projection -start %[1]s", p.Name)
	return text, func(ctx context.Context, c *caller.Caller) *durablepb.Outcome {
		return c.PauseForRebuild(ctx, p.Name, partial)
	}, err
}

func startRebuild(_ *http.Request, p typed.ProjectionStatus) (string, projectionChange, error) {
	if p.Paused == 0 {
		return "", nil, fmt.Errorf("the projection %s is not paused: first run pandoctl rebuild-projection %[1]s, and delete its results", p.Name)
	}
	text := fmt.Sprintf("the projection %s starts its rebuild; pandoctl projections shows the progress", p.Name)
	return text, func(ctx context.Context, c *caller.Caller) *durablepb.Outcome { return c.StartRebuild(ctx, p.Name) }, nil
}
