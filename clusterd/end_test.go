package clusterd

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/node/harness"
	"github.com/pando-go/pando/clusterd/lease"
	"github.com/pando-go/pando/seedjoin/member"
)

// TestLeaveAfterTheEnd: a deferred Leave often has a context that has ended by then.
func TestLeaveAfterTheEnd(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		n := c.startAll("a:1", "b:1")[1]
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
		ended, cancel := context.WithCancel(t.Context())
		cancel()
		for range 50 {
			if err := n.Leave(ended); err != nil {
				t.Fatalf("Leave() = %v, want nil", err)
			}
		}
	})
}

// TestCommandInTheLastPhase: no loop is left to take it, and the task does not wait for one.
func TestCommandInTheLastPhase(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		n := c.startAll("a:1", "b:1")[1]
		answer := make(chan error, 1)
		n.OnLeave(AfterLeave, "command", func(ctx context.Context) error {
			answer <- n.Down(ctx, "a:1")
			return nil
		})
		began := time.Now()
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
		if err, took := <-answer, time.Since(began); !errors.Is(err, ErrStopped) || took > time.Second {
			t.Errorf("Down() = %v after %v, want ErrStopped at once", err, took)
		}
	})
}

// TestCommandAfterAFailedStart: what a service has started does not wait for a loop that never runs.
func TestCommandAfterAFailedStart(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		var n *Node
		cfg := c.config("a:1")
		cfg.Services = []Service{installer(func(node *Node) error { n = node; return errFailing })}
		if _, err := Start(t.Context(), cfg); err == nil {
			t.Fatal("Start() = nil, want the service's error")
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if a, b := n.Describe(ctx, Description{}), n.Alive(ctx); a != ErrStopped || b != ErrStopped {
			t.Errorf("got %v and %v, want ErrStopped", a, b)
		}
	})
}

// TestNotReadyOnceRemoved: whoever hears of the removal does not find the node Up.
func TestNotReadyOnceRemoved(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		other := c.startAll("a:1", "b:1")[0]
		cfg := c.config("c:1")
		cfg.StopWhenRemoved = true
		n := c.start(cfg)
		c.ready(n)
		n.OnLeave(AfterLeave, "slow", func(context.Context) error { time.Sleep(time.Second); return nil })
		for e := range n.Events(t.Context()) {
			switch e.(type) {
			case Snapshot:
				if err := other.Down(t.Context(), "c:1"); err != nil {
					t.Fatal(err)
				}
			case SelfRemoved:
				time.Sleep(time.Second / 2)
				if err := n.Healthy(); err == nil || !strings.Contains(err.Error(), "is stopping") {
					t.Errorf("Healthy() = %v, want it to tell of the end", err)
				}
				if err := n.Ready(t.Context()); !errors.Is(err, ErrRemoved) {
					t.Errorf("Ready() = %v, want ErrRemoved", err)
				}
			}
		}
	})
}

// stopper is a service that takes its time to stop, as one that closes a store does.
type stopper struct {
	probe
	name    string
	takes   time.Duration
	stopped bool // in time; to be read once the node has ended
}

func (s *stopper) Install(n *Node) error { s.node = n; return n.ServiceHandle().Attach(s.name, s) }
func (s *stopper) Leaving()              { s.node.ServiceHandle().Drained(s.name) }
func (s *stopper) Stop(ctx context.Context) {
	select {
	case <-time.After(s.takes):
		s.stopped = true
	case <-ctx.Done():
	}
}

// TestServiceStopsAfterOneThatHangs: an entity that does not return leaves no store open.
func TestServiceStopsAfterOneThatHangs(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		store := &stopper{name: "store", takes: 100 * time.Millisecond}
		cfg := c.config("a:1")
		cfg.Services = []Service{&stopper{name: "entities", takes: time.Hour}, store}
		n := c.start(cfg)
		c.ready(n)
		began := time.Now()
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
		if took := time.Since(began); !store.stopped || took > stopTimeout+time.Second/2 {
			t.Errorf("stopped in time: %v, after %v; want true, soon after %v", store.stopped, took, stopTimeout)
		}
	})
}

// hungStore grants the lease, but for a release it does not return before gate is closed, whatever
// its context does: so it is with a file on a disk that hangs.
type hungStore struct {
	gate  chan struct{}
	asked atomic.Bool
}

func (s *hungStore) Acquire(context.Context, string, time.Duration) (lease.Grant, error) {
	return lease.Grant{Number: 1}, nil
}

func (s *hungStore) Renew(_ context.Context, _ string, _ time.Duration, note string) (lease.Grant, error) {
	return lease.Grant{Number: 1, Note: note}, nil
}

func (s *hungStore) Release(context.Context, string) error {
	s.asked.Store(true)
	<-s.gate
	return nil
}

// TestEndWithALeaseStoreThatHangs: the node ends in time, and its services have all of that time.
func TestEndWithALeaseStoreThatHangs(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		store, service := &hungStore{gate: make(chan struct{})}, &stopper{name: "slow", takes: stopTimeout / 2}
		defer close(store.gate)
		cfg := c.config("a:1")
		cfg.Downing, cfg.Services = lease.Majority{Store: store}, []Service{service}
		n := c.start(cfg)
		c.ready(n)
		c.eventually("the lease", n.MayAct)
		go n.Close()
		time.Sleep(stopTimeout + time.Second)
		if !store.asked.Load() || !isClosed(n.Done()) {
			t.Fatalf("released: %v, ended: %v; want both", store.asked.Load(), isClosed(n.Done()))
		}
		if !service.stopped {
			t.Error("the service had no time to stop")
		}
	})
}

// TestReadyWaitsIfRemovedWhileBecomingUp: a node that is held still while it joins may learn in one go that it was
// Up and that it was removed. It is not Ready before its next incarnation is Up.
func TestReadyWaitsIfRemovedWhileBecomingUp(t *testing.T) {
	for after := 200 * time.Millisecond; after < 500*time.Millisecond; after += 50 * time.Millisecond {
		nodeTest(t, func(t *testing.T, c *cluster) {
			other := c.startAll(seeds...)[0]
			for _, seed := range seeds {
				c.net.Slow(seed, "c:1", 20*time.Millisecond)
				c.net.Slow("c:1", seed, 20*time.Millisecond)
			}
			cfg := c.config("c:1")
			cfg.Harness.Gate = &harness.Gate{}
			n := c.start(cfg)
			first := n.self()
			time.Sleep(after)
			cfg.Harness.Gate.Close()
			time.Sleep(30 * time.Second)
			c.sees(other, seeds...)
			cfg.Harness.Gate.Open()
			c.eventually("c has a new UID", func() bool { return n.self() != first })
			if err := n.Ready(t.Context()); err != nil || n.Self().Status != member.Up {
				t.Errorf("held still after %v: Ready() = %v with status %v, want nil once it is Up", after, err, n.Self().Status)
			}
		})
	}
}

// TestSelfAfterRemoval: whoever hears that the node is out of its cluster finds that in Self too.
func TestSelfAfterRemoval(t *testing.T) {
	for _, how := range []string{"leaves", "is downed"} {
		t.Run(how, func(t *testing.T) {
			nodeTest(t, func(t *testing.T, c *cluster) {
				other := c.startAll(seeds...)[0]
				cfg := c.config("c:1")
				cfg.StopWhenRemoved = true
				n := c.start(cfg)
				c.ready(n)
				c.sees(other, "a:1", "b:1", "c:1")
				if how == "leaves" {
					go n.Close()
				} else if err := other.Down(t.Context(), "c:1"); err != nil {
					t.Fatal(err)
				}
				for e := range n.Events(t.Context()) {
					if _, out := e.(SelfRemoved); out {
						break
					}
				}
				if got := n.Self().Status; got != member.Removed {
					t.Errorf("own status = %v, want removed", got)
				}
				if got := n.View().Members; len(got) != 3 || got[2].Status == member.Removed {
					t.Errorf("View() lists %v, want what was known last", got)
				}
				<-n.Done()
			})
		})
	}
}
