package main

import (
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemFewFiles: clients use up what a node may open, and another node joins it all
// the same. The log has one line on it.
func TestSystemFewFiles(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	t.Parallel()
	g := newTestCluster(t, 2, "quorum", "-fast", "-replicas", "1")
	cmd := exec.Command("sh", append([]string{"-c", `ulimit -n 64 && exec "$@"`, "sh", os.Args[0]}, g.args(0)...)...)
	cmd.Env = append(os.Environ(), asKV+"=1")
	first := proctest.StartCommand(t, cmd)
	first.Says(upTime, "serving clients")
	served, refused := 0, 0
	for range 100 {
		c, err := net.Dial("tcp", g.clients[0])
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		_ = c.SetDeadline(time.Now().Add(upTime))
		_, _ = fmt.Fprint(c, "PING\r\n") // who is refused may be gone by now
		b := make([]byte, 5)
		if _, err := io.ReadFull(c, b); err == nil && string(b) == "+PONG" {
			served++
		} else {
			refused++
		}
	}
	if served != 32 || refused != 68 {
		t.Errorf("%d clients were served and %d refused, want 32 and 68", served, refused)
	}
	g.start(1)
	proctest.Eventually(t, upTime, func() error {
		if got := g.cli(1, "cluster", "info"); !strings.Contains(got, "cluster_known_nodes:2") || !strings.Contains(got, "cluster_state:ok") {
			return fmt.Errorf("got %q", got)
		}
		return nil
	})
	if n := strings.Count(first.Log.String(), "open file limit is too low"); n != 1 {
		t.Errorf("got %d lines on too few files, want 1", n)
	}
	if n := strings.Count(first.Log.String(), "cannot accept"); n != 0 {
		t.Errorf("got %d lines on connections that were not accepted, want none", n)
	}
}
