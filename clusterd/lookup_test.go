package clusterd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd/internal/node/harness"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/seedjoin/member"
)

// lines is a log that may be read while it is written.
type lines struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *lines) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

func (l *lines) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// TestSeedThatCannotBeLookedUp: a misspelt seed is no seed that does not answer.
func TestSeedThatCannotBeLookedUp(t *testing.T) {
	var log lines
	n, err := Start(t.Context(), Config{
		Name: "test", Listen: "127.0.0.1:0", Seeds: []string{"misspelt:7000"}, Logger: slog.New(slog.NewTextHandler(&log, nil)),
		Harness: harness.Node{Dial: func(context.Context, string) (net.Conn, error) {
			return nil, &net.OpError{Op: "dial", Net: "tcp", Err: &net.DNSError{Err: "no such host", Name: "misspelt", IsNotFound: true}}
		}},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()
	const want = `msg="cannot resolve address"`
	for end := time.Now().Add(time.Minute); !strings.Contains(log.String(), want); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("the operator reads %s", &log)
		}
	}
	if !strings.Contains(log.String(), "lookup misspelt: no such host") {
		t.Errorf("the operator reads %s", &log)
	}
}

// TestSeedThatIsStopping: who calls a seed just when that one stops is refused by nobody.
func TestSeedThatIsStopping(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		var log lines
		cfg := c.config("b:1")
		cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
		n := c.start(cfg)
		n.inbox.Put(sendFailed{memberService, n.self().UID, member.Node{Address: "a:1"}, nil, fmt.Errorf("handshake: %w", &remote.RefusedError{
			Code: remote.CodeClosing, Text: "a:1 is stopping",
		})}, 1)
		synctest.Wait()
		if got := log.String(); strings.Contains(got, "level=WARN") {
			t.Errorf("the operator reads %s", got)
		}
		if err := n.whyNotUp(nil); errors.As(err, new(*RefusedError)) {
			t.Errorf("Ready tells %v", err)
		}
	})
}
