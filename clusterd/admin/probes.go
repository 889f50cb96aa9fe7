package admin

import (
	"context"
	"fmt"
	"net/http"
	"time"
)

// probeTime bounds an answer: Kubernetes waits for one second.
const probeTime = 800 * time.Millisecond

// probe answers 200, or 503 with the reason. It has no limit of its own: questions must
// not make a node look dead.
func (h *Handler) probe(path, about string, f func(ctx context.Context) error) {
	h.direct("GET "+path, about, func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), probeTime)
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

// started holds from the first moment in which the node is Up, also while it joins again.
func (h *Handler) started(ctx context.Context) error {
	if h.node.Self().UpNumber > 0 {
		h.wasUp.Store(true)
	}
	if h.wasUp.Load() {
		return nil
	}
	return h.node.Healthy()
}

// ready is about this node alone. Where shards have no primary all nodes would fail at once:
// nobody would get the rest either, and Kubernetes would wait for one pod before it starts the
// next, which may have the copies.
func (h *Handler) ready(ctx context.Context) error {
	if err := h.node.Healthy(); err != nil || h.cfg.Ready == nil {
		return err
	}
	return h.cfg.Ready(ctx)
}
