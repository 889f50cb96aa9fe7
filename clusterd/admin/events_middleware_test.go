package admin

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/clustertest"
)

// A recorder has no deadlines, like the ResponseWriter of a middleware without Unwrap.
func TestEventsFailIfTheWriteTimeoutWouldBreakThem(t *testing.T) {
	clustertest.Run(t, 1, nil, func(k *clustertest.Kit) {
		h, err := New(k.Node(1), Config{})
		if err != nil {
			k.T.Fatal(err)
		}
		for timeout, want := range map[time.Duration]string{0: "event: Snapshot", time.Minute: "no Unwrap method"} {
			ctx, cancel := context.WithTimeout(context.WithValue(k.T.Context(), http.ServerContextKey, &http.Server{WriteTimeout: timeout}), time.Second)
			w := httptest.NewRecorder()
			h.ServeHTTP(w, httptest.NewRequestWithContext(ctx, "GET", "http://localhost/events", nil))
			cancel()
			if !strings.Contains(w.Body.String(), want) {
				k.T.Errorf("with a WriteTimeout of %v: got %d %.200s, want %q", timeout, w.Code, w.Body, want)
			}
		}
	})
}
