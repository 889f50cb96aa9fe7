package admin

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

func (h *Handler) routeIndexes() {
	h.routeQuery("/index", "kind=NAME, name=NAME: the progress of an index's backfill, and the entities that it has skipped; requires the token", h.indexStatus, "kind", "name")
	h.routeCommand("/reindex", "kind=NAME, name=NAME: computes the entries of an index again, in the background", h.reindex, "kind", "name")
}

func (h *Handler) indexStatus(r *http.Request) (any, error) {
	if err := h.requireToken(r); err != nil {
		return nil, err
	}
	index, err := h.findIndex(r)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(r.Context(), inspectTimeout)
	defer cancel()
	status, failure := caller.Of(h.node.System()).IndexStatus(ctx, index.Groups)
	if failure != nil {
		return nil, fmt.Errorf("cannot read the progress of a shard: %w", outcomeError(failure))
	}
	return status, nil
}

func (h *Handler) reindex(r *http.Request) (string, effect, error) {
	index, err := h.findIndex(r)
	if err != nil {
		return "", nil, err
	}
	text := fmt.Sprintf("the entries of the index %s are computed again for each %s; the index keeps serving", index.Name, r.FormValue("kind"))
	return text, func(ctx context.Context) error {
		return allShardsError(caller.Of(h.node.System()).RefreshIndex(ctx, index.Groups))
	}, nil
}

// findIndex returns the index that a request names.
func (h *Handler) findIndex(r *http.Request) (*typed.Index, error) {
	kind, name := typed.DeclaredName(r.FormValue("kind")), r.FormValue("name")
	app := cmp.Or(caller.Of(h.node.System()).Hosted.Load(), new(typed.Application))
	var known []string
	for _, k := range app.Kinds { // order: sorted below
		for _, x := range k.Indexes {
			if typed.DeclaredName(k.Name) == kind && x.Name == name {
				return x, nil
			}
			known = append(known, typed.DeclaredName(k.Name)+" "+x.Name)
		}
	}
	slices.Sort(known)
	return nil, refuse(http.StatusNotFound, "the kind %.64q has no index named %.64q; the program's indexes are: %s", kind, name, cmp.Or(strings.Join(known, ", "), "none"))
}
