package entityhttp

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"sync/atomic"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

const keyHeader = "Idempotency-Key"

// Call returns a route for POST, PUT, PATCH or DELETE that responds with the result of f and with
// status, which is 200 to 299. The header Idempotency-Key, if present, becomes an [entity.Key].
//
// f is usually a method's Call. A function of your own, such as one that starts work and waits for its
// outcome, must pass on the context and the options. Its types follow the rules of [entity.Define].
//
// The key covers all writes of such a function. Its keyed writes to one entity run one at a time, and a
// repeated request must make them in the same order and with the same values, or it fails with status 422.
//
// The writes are not one transaction. A repetition completes those that are missing, and replays the
// results of the others, including rejections. Each entity stores its own keys, so a changed request is
// noticed only by an entity that has seen the key.
func Call[Req, Res any](pattern string, status int, f func(ctx context.Context, via entity.Caller, id string, req Req, opts ...entity.CallOption) (Res, error)) Route {
	c := callRoute{valueTypes: typesOf[Req, Res](), status: status, direct: isMethodCall(reflect.ValueOf(f))}
	if f != nil {
		c.f = func(ctx context.Context, via entity.Caller, id string, req any, opts ...entity.CallOption) (any, error) {
			return f(ctx, via, id, *req.(*Req), opts...)
		}
	}
	return Route{pattern, writeMethods, c.bind}
}

// Command is like [Call] for a command, and responds with 204 No Content.
func Command[Req, S any](pattern string, c entity.Command[Req, S]) Route {
	f := func(ctx context.Context, via entity.Caller, id string, req any, opts ...entity.CallOption) (any, error) {
		return entity.None{}, c.Call(ctx, via, id, *req.(*Req), opts...)
	}
	return Route{pattern, writeMethods, callRoute{typesOf[Req, entity.None](), http.StatusNoContent, f, true}.bind}
}

type callRoute struct {
	valueTypes
	status int
	f      func(ctx context.Context, via entity.Caller, id string, req any, opts ...entity.CallOption) (any, error)
	direct bool // f only calls a method or command, and runs no code of the application
}

func (c callRoute) bind(h *handler, p pattern) (endpoint, error) {
	if c.f == nil || c.status < 200 || c.status > 299 {
		return nil, errors.New("want a function, and a status from 200 to 299")
	}
	s, err := newSignature(h, p, c.valueTypes, c.status)
	if err != nil {
		return nil, err
	}
	if c.direct {
		s.body = s.body.Within(typed.MaxBytes) // another function may split its request
		var probe typed.Probe
		_, _ = c.f(context.Background(), &probe, "", c.newRequest())
		h.checkAllowed(p, probe)
	}
	h.document.addCall(s)
	return func(w http.ResponseWriter, r *http.Request) error {
		req := c.newRequest()
		ctx, id, err := h.accept(w, r, s, req)
		if err != nil {
			return err
		}
		opts, err := callOptions(r)
		if err != nil {
			return err
		}
		if len(opts) > 0 && !c.direct {
			ctx = caller.WithKeySequences(ctx, r.Header.Get(keyHeader))
		}
		ctx, cancel := context.WithTimeout(ctx, h.timeout)
		defer cancel()
		res, err := c.call(ctx, h.via, id, req, opts)
		if err != nil {
			return err
		}
		return s.write(w, r, res)
	}, nil
}

// call runs the function. ErrRetryable promises that nothing was changed, which is not true of the whole
// request if the function has made another call before.
func (c callRoute) call(ctx context.Context, via entity.Caller, id string, req any, opts []entity.CallOption) (any, error) {
	var changed atomic.Bool
	ctx = caller.WithObserver(ctx, func(r caller.Request, o *durablepb.Outcome) {
		if !r.Query && (o.Status == durablepb.Outcome_OK || o.Status == durablepb.Outcome_UNKNOWN) {
			changed.Store(true)
		}
	})
	res, err := c.f(ctx, via, id, req, opts...)
	if changed.Load() && errors.Is(err, entity.ErrRetryable) {
		err = fmt.Errorf("%w: after a write: %v", entity.ErrUnknownOutcome, err)
	}
	return res, err
}

func callOptions(r *http.Request) ([]entity.CallOption, error) {
	switch keys := r.Header.Values(keyHeader); {
	case len(keys) == 0:
		return nil, nil
	case len(keys) == 1 && typed.CheckText(keyHeader, keys[0]) == nil:
		return []entity.CallOption{entity.Key(keys[0])}, nil
	}
	return nil, newProblem(http.StatusBadRequest, "invalid_key", "the Idempotency-Key must be one value with 1 to 512 bytes of UTF-8")
}
