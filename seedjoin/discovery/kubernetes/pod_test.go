package kubernetes

import (
	"context"
	"testing"
	"time"
)

// TestTimedOutLookupLeaksNoConnection: looks that time out on a slow API server leave no connection
// behind, and so no goroutine.
func TestTimedOutLookupLeaksNoConnection(t *testing.T) {
	s := newAPI(t)
	s.hangs = true
	for range 5 {
		ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
		if _, err := s.source().Discover(ctx); err == nil {
			t.Error("a server that does not answer: got no error")
		}
		cancel()
	}
	for end := time.Now().Add(10 * time.Second); s.connections() > 0 && time.Now().Before(end); {
		time.Sleep(10 * time.Millisecond)
	}
	if n := s.connections(); n > 0 {
		t.Errorf("%d connections stay open", n)
	}
}
