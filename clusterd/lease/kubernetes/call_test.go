package kubernetes

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd/lease"
)

// slowTransport hands each request to an API server after a delay.
type slowTransport struct {
	server      *apiServer
	read, write time.Duration
}

func (s slowTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	r, delay := r.Clone(r.Context()), s.write
	if r.Method == http.MethodGet {
		r.Body, delay = http.NoBody, s.read
	}
	select {
	case <-time.After(delay):
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
	w := httptest.NewRecorder()
	s.server.serve(w, r)
	return w.Result(), nil
}

// TestSlowServer: a renewal succeeds if its answers come in time, even if one takes most of it.
func TestSlowServer(t *testing.T) {
	const ttl = 5 * time.Second
	for _, tt := range []struct {
		name        string
		read, write time.Duration
	}{
		{"reads", 2 * time.Second, 0},
		{"writes", 0, 2 * time.Second},
		{"both", time.Second, time.Second},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := newAPI(t)
			register := s.register(t)
			client, err := register.httpClient()
			if err != nil {
				t.Fatal(err)
			}
			client.Transport = slowTransport{s, tt.read, tt.write}
			synctest.Test(t, func(t *testing.T) {
				store := lease.New(register)
				if _, err := store.Acquire(t.Context(), "a", ttl); err != nil {
					t.Fatal(err)
				}
				ctx, cancel := context.WithTimeout(t.Context(), ttl/2) // as a node does
				defer cancel()
				if _, err := store.Renew(ctx, "a", ttl, ""); err != nil {
					t.Errorf("Renew() = %v, want nil", err)
				}
			})
		})
	}
}
