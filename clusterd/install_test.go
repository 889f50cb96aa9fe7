package clusterd

import (
	"errors"
	"strings"
	"testing"
	"time"
)

// installer is a service that only has an Install.
type installer func(*Node) error

func (f installer) Install(n *Node) error { return f(n) }

// TestViewDuringInstall: a service sees a node that has not joined, and what it starts
// there hears all that follows.
func TestViewDuringInstall(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		var heard func() []string
		cfg := c.config("a:1")
		cfg.Services = []Service{installer(func(n *Node) error {
			if v := n.View(); v.ClusterID != "" || len(v.Members) > 0 {
				t.Errorf("View() = %+v, want an empty one", v)
			}
			if err, waiting := n.Healthy(), (*WaitingError)(nil); !errors.As(err, &waiting) {
				t.Errorf("Healthy() = %v, want a WaitingError", err)
			}
			heard = listen(t, n)
			return nil
		})}
		n := c.start(cfg)
		c.ready(n)
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
		wantLines(t, heard(), "snapshot", "removed")
	})
}

// TestFailedStartReleasesWaiters: nothing that a service started waits forever for a node
// that does not come.
func TestFailedStartReleasesWaiters(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		var heard func() []string
		var node *Node
		cfg := c.config("a:1")
		cfg.Services = []Service{installer(func(n *Node) error {
			node, heard = n, listen(t, n)
			return errors.New("no")
		})}
		if _, err := Start(t.Context(), cfg); err == nil {
			t.Fatal("Start() = nil, want the service's error")
		}
		wantLines(t, heard(), "snapshot")
		if err := node.Ready(t.Context()); !errors.Is(err, ErrStopped) {
			t.Errorf("Ready() = %v, want ErrStopped", err)
		}
	})
}

func TestAttachNeedsAService(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		cfg := c.config("a:1")
		cfg.Services = []Service{installer(func(n *Node) error { return n.ServiceHandle().Attach("none", nil) })}
		n, err := Start(t.Context(), cfg)
		if err == nil {
			time.Sleep(time.Second)
			c.crash(n)
		}
		if err == nil || !strings.Contains(err.Error(), `"none" is nil`) {
			t.Errorf("Start() = %v, want an error that names the service", err)
		}
	})
}
