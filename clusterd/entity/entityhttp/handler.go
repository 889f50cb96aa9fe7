package entityhttp

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// handler dispatches requests, and holds what its routes share.
type handler struct {
	via           entity.Caller
	identify      func(*http.Request) (entity.Identity, string, error)
	timeout       time.Duration
	maxStreamTime time.Duration
	pathFields    bool
	ignoreUnknown bool
	writeError    func(w http.ResponseWriter, r *http.Request, status int, code, detail string, err error) // may be nil
	errors        classifier
	memory        memory
	streams       *streamSet
	document      *document
	origins       http.CrossOriginProtection
	mux           http.ServeMux
}

// endpoint serves a route. If it returns an error, it has written nothing.
type endpoint func(http.ResponseWriter, *http.Request) error

func (h *handler) add(route Route) error {
	p, err := parsePattern(route.pattern, route.methods)
	if err != nil {
		return err
	}
	serve, err := route.bind(h, p)
	if err != nil {
		return err
	}
	serve = h.memory.limit(serve)
	return register(&h.mux, route.pattern, func(w http.ResponseWriter, r *http.Request) {
		if err := serve(w, r); err != nil {
			h.fail(w, r, err)
		}
	})
}

// register returns an error for an invalid or conflicting pattern, for which the mux panics.
func register(mux *http.ServeMux, pattern string, f http.HandlerFunc) (err error) {
	defer func() {
		if reason := recover(); reason != nil {
			err = fmt.Errorf("%v", reason)
		}
	}()
	mux.Handle(pattern, f)
	return nil
}

func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	if h.origins.Check(r) != nil {
		h.fail(w, r, newProblem(http.StatusForbidden, "cross_origin", "writes from this origin are not allowed"))
		return
	}
	if _, pattern := h.mux.Handler(r); pattern == "" {
		w = noRouteWriter{w, h, r}
	}
	h.mux.ServeHTTP(w, r)
}

// fail responds with an error.
func (h *handler) fail(w http.ResponseWriter, r *http.Request, err error) {
	p := h.errors.classify(r, err)
	p.setHeaders(w.Header())
	if h.writeError == nil {
		respond(w, p.Status, problemType, p.encode())
		return
	}
	w.Header().Set("Content-Type", jsonType)
	h.writeError(w, r, p.Status, p.Code, p.Detail, err)
}

// noRouteWriter replaces the mux's plain text with a problem, and keeps its status and Allow header.
type noRouteWriter struct {
	http.ResponseWriter
	handler *handler
	request *http.Request
}

func (w noRouteWriter) WriteHeader(status int) {
	w.handler.fail(w.ResponseWriter, w.request, newProblem(status, "no_route", "no route has this method and path"))
}

func (noRouteWriter) Write(text []byte) (int, error) { return len(text), nil }

// accept authenticates a request, and decodes it into req. It returns a context with the user's identity,
// and the id of the entity.
func (h *handler) accept(w http.ResponseWriter, r *http.Request, s signature, req any) (context.Context, string, error) {
	ctx, cancel := context.WithTimeout(r.Context(), h.timeout)
	defer cancel()
	who, id, err := h.identify(r.WithContext(ctx))
	switch {
	case err != nil:
		return nil, "", identifyError{err}
	case id == "" && s.joins:
	case typed.CheckText("id", id) != nil || strings.ContainsAny(id, "{}"):
		return nil, "", newProblem(http.StatusBadRequest, "invalid_id", "the entity's ID must be 1 to 512 bytes of UTF-8, without braces or NUL")
	}
	newGate := accountOf(ctx).latestGate
	if s.joins {
		newGate = accountOf(ctx).sumGate
	}
	return caller.WithResultGate(entity.WithIdentity(r.Context(), who), newGate(s.result)), id, s.read(w, r, req)
}

// serveStream lets produce send events until its context ends.
func (h *handler) serveStream(w http.ResponseWriter, r *http.Request, s signature, req any, produce func(ctx context.Context, id string, out *stream) error) error {
	if !canFlush(w) || lacksDeadlines(w, r) {
		return errors.New("cannot stream, because a middleware's ResponseWriter has no Unwrap method")
	}
	lifetime, cancel := context.WithTimeout(r.Context(), h.maxStreamTime-rand.N(h.maxStreamTime/10+1)) // spreads reconnections
	defer cancel()
	defer context.AfterFunc(h.streams.untilShutdown(r), cancel)()
	r = r.WithContext(lifetime)
	accountOf(lifetime).beginStream(cancel)
	out := newStream(w, r, cancel)
	defer out.close()
	ctx, id, err := h.accept(w, r, s, req)
	if err == nil {
		err = h.streams.admit(entity.IdentityOf(ctx).Subject, func() error {
			out.keepAlive()
			return produce(caller.WithPatience(ctx, maxOutage), id, out)
		})
	}
	if err != nil && lifetime.Err() == nil && !out.fail(h.errors.classify(r, err)) {
		return err
	}
	return nil
}

func respond(w http.ResponseWriter, status int, contentType string, body []byte) {
	w.Header().Set("Content-Type", contentType)
	w.WriteHeader(status)
	_, _ = w.Write(append(body, '\n')) // it fails only if the client is gone
}
