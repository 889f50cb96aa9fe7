package admin

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

// gather answers a query for the whole cluster. It returns the result of local, and the responses of all
// other members to the same query with scope=node. With that argument it returns only the former.
func gather[T any](h *Handler, r *http.Request, timeout time.Duration, local func() T) (parts []T, missing []inspect.Missing, err error) {
	return gatherFrom(h, r, h.node.View().Members, timeout, local)
}

// gatherFrom is like gather, but asks only some members.
func gatherFrom[T any](h *Handler, r *http.Request, members []clusterd.Member, timeout time.Duration, local func() T) (parts []T, missing []inspect.Missing, err error) {
	if nodeOnly, err := isNodeScope(r); err != nil {
		return nil, nil, err
	} else if nodeOnly {
		return []T{local()}, nil, nil
	}
	ctx, cancel := context.WithTimeout(r.Context(), commandTimeout)
	defer cancel()
	self := h.node.Self().Address
	results, errs := make([]T, len(members)), make([]error, len(members))
	free := make(chan struct{}, maxParallelReports)
	var asking sync.WaitGroup
	for i, m := range members {
		if !m.Reachable {
			errs[i] = errors.New("it is unreachable")
		} else if m.Address != self {
			asking.Go(func() {
				free <- struct{}{}
				defer func() { <-free }()
				ctx, cancel := context.WithTimeout(ctx, timeout)
				defer cancel()
				errs[i] = h.queryNode(ctx, m.Address, r, &results[i])
			})
		}
	}
	parts = []T{local()}
	asking.Wait()
	for i, m := range members {
		switch {
		case m.Address == self:
		case errs[i] != nil:
			missing = append(missing, inspect.Missing{Node: m.Address, Error: errs[i].Error()})
		default:
			parts = append(parts, results[i])
		}
	}
	return parts, missing, nil
}

func isNodeScope(r *http.Request) (bool, error) {
	scope := r.FormValue("scope")
	if scope != "" && scope != "node" && scope != "cluster" {
		return false, refuse(http.StatusBadRequest, "scope=%.40q: want node or cluster", scope)
	}
	return scope == "node", nil
}

// queryNode repeats a query on another member, with the same token and with scope=node.
func (h *Handler) queryNode(ctx context.Context, address string, r *http.Request, result any) error {
	form := url.Values{}
	maps.Copy(form, r.Form)
	form.Del("at")
	form.Set("scope", "node")
	response, err := h.roundTrip(ctx, address, relayedRequest{Method: http.MethodGet, Path: r.URL.Path, Form: form, Token: r.Header.Get("Authorization")})
	if err != nil {
		return err
	}
	if response.Status != http.StatusOK {
		var refusal struct{ Error string }
		_ = json.Unmarshal(response.Body, &refusal) // the status alone will do
		return refuse(response.Status, "%s", cmp.Or(refusal.Error, http.StatusText(response.Status)))
	}
	return json.Unmarshal(response.Body, result)
}
