package admin

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// Kubernetes stops a pod as soon as its preStop request fails, so open pages must not fail it.
func TestStreamsDoNotBlockStopChecks(t *testing.T) {
	run(t, 3, nil, func(r *rig) {
		for range maxStreams {
			go r.at[0].ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(r.T.Context(), "GET", "/events", nil))
		}
		time.Sleep(time.Second)
		if status, text := r.ask(1, "GET", "/safe-to-stop?wait=10s", nil); status != http.StatusOK {
			r.T.Errorf("got %d %s, want 200", status, text)
		}
	})
}

func TestRelayedQueriesWithoutAToken(t *testing.T) {
	run(t, 2, nil, func(r *rig) {
		var log strings.Builder
		r.at[1].log = slog.New(slog.NewTextHandler(&log, nil))
		if status, text := ask(r.T, r.at[0], "", "GET", "/projections?at=n2:1", nil); status != http.StatusOK || log.Len() > 0 {
			r.T.Errorf("got %d %s and the log %q, want 200 and no warning", status, text, log.String())
		}
		for _, path := range []string{"/stacks?", "/parked?", "/entity?kind=echo&id=a&contents=true&"} {
			if status, text := ask(r.T, r.at[0], "", "GET", path+"at=n2:1", nil); status != http.StatusUnauthorized {
				r.T.Errorf("%s: got %d %s, want 401", path, status, text)
			}
		}
	})
}
