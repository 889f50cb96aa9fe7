package entityhttp

import (
	"cmp"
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
	call := func(ctx context.Context, via entity.Caller, id string, req any) (any, error) {
		return q.Call(ctx, via, id, *req.(*Req))
	}
	wait := func(ctx context.Context, via entity.Caller, id string, req any, until func(any) bool) error {
		_, err := q.Wait(ctx, via, id, *req.(*Req), func(res Res) bool { return until(res) })
		return err
	}
	return Route{pattern, readMethods, queryRoute{readRoute{typesOf[Req, Res](), call}, wait}.bind}
}

type queryRoute struct {
	readRoute
	wait func(ctx context.Context, via entity.Caller, id string, req any, until func(res any) bool) error
}

func (q queryRoute) bind(h *handler, p pattern) (endpoint, error) {
	s, err := newSignature(h, p, q.valueTypes, http.StatusOK)
	if err != nil {
		return nil, err
	}
	var probe typed.Probe
	_, _ = q.call(context.Background(), &probe, "", q.newRequest())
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

func (q queryRoute) watch(h *handler, s signature, w http.ResponseWriter, r *http.Request) error {
	req := q.newRequest()
	return h.serveStream(w, r, s, req, func(ctx context.Context, id string, out *stream) error {
		var sendErr error
		err := q.wait(ctx, h.via, id, req, func(res any) bool {
			sendErr = sendResult(ctx, s, out, res)
			return sendErr != nil
		})
		return cmp.Or(sendErr, err)
	})
}

func sendResult(ctx context.Context, s signature, out *stream, res any) error {
	data, err := s.result.Encode(res)
	if err != nil {
		return err
	}
	if err := accountOf(ctx).reserveMessage(ctx, data); err != nil {
		return err
	}
	out.send("data: %s\n\n", data)
	return nil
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
