package kubernetes

import (
	"context"
	"os"
	"path/filepath"
	"strings"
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

func TestEncodingsOfAccountFile(t *testing.T) {
	const wide = "t\x00o\x00k\x00\r\x00\n\x00"
	pod := Pod{Account: t.TempDir()}
	read := func(content string) (string, error) {
		if err := os.WriteFile(filepath.Join(pod.Account, "token"), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		return pod.Secret("token")
	}
	for _, content := range []string{"\ufefftok\r\n", "\xff\xfe" + wide} {
		if got, err := read(content); got != "tok" {
			t.Errorf("%q: got %q, %v", content, got, err)
		}
	}
	if got, err := read(wide); got != "" || err == nil || !strings.Contains(err.Error(), "without a byte-order mark") {
		t.Errorf("got %q, %v, want the cause", got, err)
	}
}
