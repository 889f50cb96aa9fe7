package entityhttp

import (
	"context"
	"mime"
	"net/http"
	"strconv"
	"strings"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// Query returns a route for GET that responds with the query's result. If the request prefers
// text/event-stream, as an EventSource does, it streams the results of [entity.Query.Watch] instead.
func Query[Req, Res, S any](pattern string, q entity.Query[Req, Res, S]) Route {
	return Route{pattern, readMethods, queryRoute[Req, Res, S]{q}.bind}
}

type queryRoute[Req, Res, S any] struct{ query entity.Query[Req, Res, S] }

func (q queryRoute[Req, Res, S]) bind(h *handler, p pattern) (endpoint, error) {
	s, err := newSignature[Req, Res](h, p, http.StatusOK)
	if err != nil {
		return nil, err
	}
	var probe typed.Probe
	_, _ = q.query.Call(context.Background(), &probe, "", *new(Req))
	h.checkAllowed(p, probe)
	h.document.addQuery(s)
	return func(w http.ResponseWriter, r *http.Request) error {
		w.Header().Add("Vary", "Accept")
		if quality(r, streamType) > quality(r, jsonType) {
			return q.watch(h, s, w, r)
		}
		return q.get(h, s, w, r)
	}, nil
}

func (q queryRoute[Req, Res, S]) get(h *handler, s signature, w http.ResponseWriter, r *http.Request) error {
	var req Req
	ctx, id, err := h.accept(w, r, s, &req)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, h.timeout)
	defer cancel()
	res, err := q.query.Call(ctx, h.via, id, req)
	if err != nil {
		return err
	}
	return s.write(w, r, res)
}

func (q queryRoute[Req, Res, S]) watch(h *handler, s signature, w http.ResponseWriter, r *http.Request) error {
	var req Req
	return h.serveStream(w, r, s, &req, func(ctx context.Context, id string, out *stream) error {
		for res, err := range q.query.Watch(ctx, h.via, id, req) {
			if err != nil {
				return err
			}
			data, err := s.result.Encode(res)
			if err != nil {
				return err
			}
			if err := accountOf(ctx).reserveMessage(ctx, data); err != nil {
				return err
			}
			out.send("data: %s\n\n", data)
		}
		return nil
	})
}

// quality returns the weight that the Accept header gives to a media type by name, or 0.
func quality(r *http.Request, mediaType string) float64 {
	for item := range strings.SplitSeq(strings.Join(r.Header.Values("Accept"), ","), ",") {
		if name, parameters, _ := mime.ParseMediaType(item); name == mediaType {
			if q, err := strconv.ParseFloat(parameters["q"], 64); err == nil {
				return q
			}
			return 1
		}
	}
	return 0
}
