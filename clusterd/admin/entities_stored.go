package admin

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

var errNoStoredEntities = refuse(http.StatusNotFound, "this node has no durable or typed entities")

func (h *Handler) parked(r *http.Request) (any, error) {
	if err := h.requireToken(r); err != nil {
		return nil, err
	}
	return h.gatherParked(r)
}

func (h *Handler) gatherParked(r *http.Request) (inspect.ParkedSends, error) {
	parts, missing, err := gather(h, r, inspectTimeout, func() inspect.ParkedSends {
		if rt := entities.Of(h.node.System()); rt != nil {
			return rt.ParkedSends(r.FormValue("kind"), r.FormValue("id"))
		}
		return inspect.ParkedSends{}
	})
	all := inspect.ParkedSends{Missing: missing}
	for _, part := range parts {
		all.Merge(part)
	}
	return all, err
}

// unpark returns the command that retries or discards a parked send.
func (h *Handler) unpark(method, result string) func(*http.Request) (string, effect, error) {
	return func(r *http.Request) (string, effect, error) {
		id, rt := r.FormValue("id"), entities.Of(h.node.System())
		if id == "" {
			return "", nil, refuse(http.StatusBadRequest, "want id=ID, as listed by GET /parked")
		} else if rt == nil {
			return "", nil, errNoStoredEntities
		}
		query := r.Clone(r.Context())
		query.URL.Path, query.Form = "/parked", url.Values{"id": {id}}
		found, err := h.gatherParked(query)
		switch {
		case err != nil:
			return "", nil, err
		case len(found.Sends) == 0 && found.Coverage.Unread() > 0:
			return "", nil, refuse(http.StatusServiceUnavailable, "the send %.40q was not found, but %d shards could not be read: try again", id, found.Coverage.Unread())
		case len(found.Sends) == 0:
			return "", nil, refuse(http.StatusNotFound, "no send with the id %.40q is parked; a send that fails again gets a new id", id)
		}
		send := found.Sends[0]
		text := fmt.Sprintf("the parked send %s (%s to %s) %s", id, send.Method, send.To.Name(), result)
		return text, func(ctx context.Context) error { return rt.Unpark(ctx, send, method) }, nil
	}
}

func (h *Handler) storedTypes(r *http.Request) (any, error) {
	parts, missing, err := gather(h, r, 2*inspectTimeout, h.localTypes(r.Context()))
	all := inspect.StoredTypes{Types: []inspect.StoredType{}, Missing: missing}
	for _, part := range parts {
		all.Coverage.Merge(part.Coverage)
		for _, t := range part.Types {
			all.Add(t)
		}
	}
	return all, err
}

// localTypes returns a function that lists this node's stored types. The listing visits every durable
// behavior, so only one runs at a time.
func (h *Handler) localTypes(ctx context.Context) func() inspect.StoredTypes {
	return func() inspect.StoredTypes {
		rt := entities.Of(h.node.System())
		if rt == nil {
			return inspect.StoredTypes{}
		}
		ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
		defer cancel()
		h.typeScan <- struct{}{} // its holder has an earlier deadline
		defer func() { <-h.typeScan }()
		return rt.StoredTypes(ctx)
	}
}
