package admin

import (
	"context"
	"fmt"
	"net/http"
	"time"
)

// probeTimeout limits a probe, so that it responds within Kubernetes' timeout of one second.
const probeTimeout = 800 * time.Millisecond

// routeProbe registers a route that answers 200, or 503 with the reason. It bypasses the request
// limit, so that queries cannot make a node look dead.
func (h *Handler) routeProbe(path, about string, f func(ctx context.Context) error) {
	h.routeLocal("GET "+path, about, func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), probeTimeout)
		defer cancel()
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		if err := f(ctx); err != nil {
			w.WriteHeader(http.StatusServiceUnavailable)
			fmt.Fprintln(w, err)
			return
		}
		fmt.Fprintln(w, "ok")
	})
}

// started is the startup probe. It succeeds once the node has been Up, even while it later rejoins.
func (h *Handler) started(ctx context.Context) error {
	if h.node.Self().UpNumber > 0 {
		h.wasUp.Store(true)
	}
	if h.wasUp.Load() {
		return nil
	}
	return h.node.Healthy()
}

// ready considers this node alone. If shards without a primary counted, all nodes would fail at once and
// serve nothing. Kubernetes would also wait for one pod before it starts the next, although the next may
// hold the missing replicas.
func (h *Handler) ready(ctx context.Context) error {
	if err := h.node.Healthy(); err != nil || h.cfg.Ready == nil {
		return err
	}
	return h.cfg.Ready(ctx)
}
