package entityhttp

import (
	"context"
	"errors"
	"net/http"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
)

// Read returns a route for GET that responds with the result of f, which may query several entities, also
// concurrently. Their results are not one snapshot, and the route does not stream. The types of f follow the
// rules of [entity.Define]. Unlike other routes, Read accepts an empty id from Config.Identify.
//
// f must pass on its context, which has the user's identity for the guards. A write with that context changes
// nothing, and fails with [entity.ErrPermanent]. All results that f receives count toward the handler's
// memory until it returns. If it has held them for 10 s and other requests need that memory, its context is
// canceled, and the status is 503.
//
// Operations that pass no guard, such as [entity.Kind.List], pass none here either. A panic in f reaches the HTTP
// server, like that of any handler.
func Read[Req, Res any](pattern string, f func(ctx context.Context, via entity.Caller, id string, req Req) (Res, error)) Route {
	route := readRoute{valueTypes: typesOf[Req, Res]()}
	if f != nil {
		route.call = func(ctx context.Context, via entity.Caller, id string, req any) (any, error) {
			return f(caller.WithReadOnly(ctx), via, id, *req.(*Req))
		}
	}
	return Route{pattern, readMethods, route.bind}
}

type readRoute struct {
	valueTypes
	call func(ctx context.Context, via entity.Caller, id string, req any) (any, error)
}

func (q readRoute) bind(h *handler, p pattern) (endpoint, error) {
	if q.call == nil {
		return nil, errors.New("want a function")
	}
	s, err := newSignature(h, p, q.valueTypes, http.StatusOK)
	if err != nil {
		return nil, err
	}
	s.joins = true
	h.document.addRead(s)
	return func(w http.ResponseWriter, r *http.Request) error { return q.get(h, s, w, r) }, nil
}

func (q readRoute) get(h *handler, s signature, w http.ResponseWriter, r *http.Request) error {
	req := q.newRequest()
	ctx, id, err := h.accept(w, r, s, req)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, h.timeout)
	defer cancel()
	res, err := accountOf(ctx).callEvictably(ctx, func(ctx context.Context) (any, error) { return q.call(ctx, h.via, id, req) })
	if err != nil {
		return err
	}
	return s.write(w, r, res)
}
