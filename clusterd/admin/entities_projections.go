package admin

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/inspect"
)

// projections includes the errors only for a request with the token, because they may quote events.
func (h *Handler) projections(r *http.Request) (any, error) {
	withErrors := bearerToken(r) != "" && h.requireToken(r) == nil
	statuses, err := h.projectionStatuses(r.Context())
	all := inspect.Projections{Projections: []inspect.Projection{}}
	for _, s := range statuses {
		p := inspect.Projection{Name: s.Name, Status: "running", Behind: s.Behind, Lag: s.Lag.Seconds()}
		switch {
		case s.Stopped > 0:
			p.Status = "stopped"
		case s.Dropped > 0:
			p.Status = "dropped"
		case s.Building > 0:
			p.Status = "building"
		}
		if withErrors {
			p.Error = s.Error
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
	all, failure := typed.CallerOf(h.node.System()).Projections(ctx)
	if failure != nil {
		return nil, refuse(http.StatusServiceUnavailable, "cannot read the projections of every shard: %s", failure.Text)
	}
	return all, nil
}

func (h *Handler) dropProjection(r *http.Request) (string, effect, error) {
	name := r.FormValue("name")
	all, err := h.projectionStatuses(r.Context())
	if err != nil {
		return "", nil, err
	}
	i := slices.IndexFunc(all, func(s typed.ProjectionStatus) bool { return s.Name == name })
	if i < 0 {
		return "", nil, refuse(http.StatusNotFound, "there is no projection named %.64q: pandoctl projections lists them", name)
	}
	text := fmt.Sprintf("the projection %s stops until the program rebuilds it, and its backlog of %d is released", name, all[i].Behind)
	return text, func(ctx context.Context) error {
		if failure := typed.CallerOf(h.node.System()).DropProjection(ctx, name); failure != nil {
			return fmt.Errorf("only some shards may have dropped the projection, so repeat the command: %s", failure.Text)
		}
		return nil
	}, nil
}
