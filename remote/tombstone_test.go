package remote

import (
	"context"
	"fmt"
	"net"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
)

func forgetful(c *Config) { c.ForgetAfter = time.Second }

// sweepLater lets time pass and posts to so many new addresses that the node sweeps.
func (n *node) sweepLater(d time.Duration) {
	time.Sleep(d)
	for i := range 300 {
		n.r.Post(Node{Address: fmt.Sprintf("x%d:%d", time.Now().Unix(), i+1)}, "svc", nil)
	}
}

// cutBeforeAck breaks a link when what was just sent has arrived and is not acknowledged.
func (c *cluster) cutBeforeAck(a, b string) {
	synctest.Wait()
	c.Cut(a, b)
	c.Reset(a, b)
}

// TestForgottenNodeRepeatsItsWindow: a node keeps what was not acknowledged however long a cut lasts.
func TestForgottenNodeRepeatsItsWindow(t *testing.T) {
	for _, removed := range []bool{false, true} {
		t.Run(fmt.Sprint("removed=", removed), func(t *testing.T) {
			bubble(t, func(c *cluster) {
				a, b := c.start("a:1", 1, forgetful), c.start("b:1", 2)
				b.tell(a.pid("box/a"), "once")
				b.proto.Root.Stop(fresh(a.idler("x")))
				c.cutBeforeAck("a:1", "b:1")
				w, _ := a.watcher("w", a.idler("x"))
				if removed {
					a.r.Removed(b.node)
				}
				a.sweepLater(time.Minute)
				a.sweepLater(time.Minute)
				c.Heal("a:1", "b:1")
				time.Sleep(time.Minute)
				wantTexts(t, "mail", a.texts("box/a"), "once")
				wantTexts(t, "ends of the second actor", w.take())
			})
		})
	}
}

// TestOldestTombstonesMakeRoom: that of a node which was heard a moment ago is not among them.
func TestOldestTombstonesMakeRoom(t *testing.T) {
	bubble(t, func(c *cluster) {
		const limit = 16
		a, b := c.start("a:1", 1, func(c *Config) { c.MaxPeers = limit }), c.start("b:1", 2)
		var want []string
		for round := range 20 {
			want = append(want, fmt.Sprint(round))
			b.tell(a.pid("box/a"), want[round])
			c.cutBeforeAck("a:1", "b:1")
			time.Sleep(2 * time.Second)
			a.r.sweep(time.Second)
			for i := range limit / 2 {
				time.Sleep(time.Millisecond)
				a.r.Removed(Node{fmt.Sprint("n", round, ":", i+1), 2})
				a.r.sweep(time.Second)
			}
			c.Heal("a:1", "b:1")
			time.Sleep(10 * time.Second)
		}
		wantTexts(t, "mail", a.texts("box/a"), want...)
		a.close()
		if got := len(a.r.tombstones); got > limit {
			t.Errorf("got %d tombstones, want at most %d", got, limit)
		}
	})
}

// TestRemovalOfAnIncarnationThatWasNeverMet: the numbers of the one before are not taken for its own.
func TestRemovalOfAnIncarnationThatWasNeverMet(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		time.Sleep(time.Hour)
		b.proto.Root.Stop(a.pid("nobody"))
		time.Sleep(time.Second)
		c.crash(b)
		a.r.Removed(Node{"b:1", 3})
		b = c.start("b:1", 3)
		svc := b.handle("svc")
		b.r.Post(a.node, "svc", nil)
		time.Sleep(time.Minute)
		if _, failed := svc.take(); len(failed) > 0 {
			t.Errorf("got %v, want control messages to pass", failed)
		}
	})
}

// TestPeerWhoseReaderIsStuck is not forgotten: what the reader hands over has no number in the stream yet.
func TestPeerWhoseReaderIsStuck(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1, forgetful), c.start("b:1", 2)
		free := make(chan struct{})
		a.onMail = func(mail) { <-free }
		b.tell(a.pid("box/a"), "once")
		time.Sleep(6 * time.Second) // the next connection waits for the reader
		c.cutBeforeAck("a:1", "b:1")
		a.sweepLater(time.Minute)
		close(free)
		c.Heal("a:1", "b:1")
		time.Sleep(time.Minute)
		wantTexts(t, "mail", a.texts("box/a"), "once")
	})
}

// TestHeldTerminatedOutlivesItsPeer: the watch is of another spelling, so it does not keep the peer
// at which Terminated waits for the last message.
func TestHeldTerminatedOutlivesItsPeer(t *testing.T) {
	bubble(t, func(c *cluster) {
		c.Alias("bee:1", "b:1")
		var first atomic.Pointer[lossy]
		a, b := c.start("a:1", 1, forgetful), c.start("b:1", 2, func(cfg *Config) {
			cfg.UserLanes = 1
			cfg.Dial = func(ctx context.Context, address string) (net.Conn, error) {
				conn, err := c.Dial(ctx, "b:1", address)
				if l := (&lossy{Conn: conn}); err == nil && first.CompareAndSwap(nil, l) {
					return l, nil
				}
				return conn, err
			}
		})
		x := b.idler("x")
		w, pid := a.watcher("w", &pa.PID{Address: "bee:1", Id: "x"})
		b.tell(fresh(pid), "hello")
		time.Sleep(time.Second)
		first.Load().lose.Store(true)
		b.tell(fresh(pid), "last words")
		b.proto.Root.Stop(x)
		time.Sleep(4 * time.Second)
		c.cutBeforeAck("a:1", "b:1")
		a.sweepLater(time.Minute)
		wantTexts(t, "before the last message", w.take())
		c.Heal("a:1", "b:1")
		time.Sleep(time.Minute)
		wantTexts(t, "after it", w.take(), "bee:1/x Stopped")
	})
}

// lossy is a connection whose writes can be lost.
type lossy struct {
	net.Conn
	lose atomic.Bool
}

func (c *lossy) Write(b []byte) (int, error) {
	if c.lose.Load() {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

// TestSweepWhileAWatchedActorStops: the peer is needed until its Terminated is acknowledged.
func TestSweepWhileAWatchedActorStops(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2, forgetful)
		x := b.idler("x")
		w, _ := a.watcher("w", x)
		time.Sleep(time.Minute) // only the watch is left
		c.Cut("a:1", "b:1")
		q := b.r.ensurePeer("a:1").queueFor("w")
		q.mu.Lock() // both come as far as this lock
		for _, f := range []func(){func() { b.proto.Root.Stop(x) }, func() { b.r.sweep(time.Second) }} {
			go f()
			for range 10_000 {
				runtime.Gosched()
			}
		}
		q.mu.Unlock()
		time.Sleep(time.Second)
		if len(b.r.PeerStats()) != 1 {
			t.Error("the peer is forgotten with a Terminated to send")
		}
		c.Heal("a:1", "b:1")
		time.Sleep(time.Minute)
		wantTexts(t, "the watcher", w.take(), "b:1/x Stopped")
	})
}

// The removal does not name the alias, so the watch ends like one on an address that never
// responded.
func TestWatchThroughForgottenAddressAlias(t *testing.T) {
	bubble(t, func(c *cluster) {
		c.Alias("bee:1", "b:1")
		a, b := c.start("a:1", 1, forgetful, func(c *Config) { c.BackoffMax = time.Hour }), c.start("b:1", 2)
		a.tell(&pa.PID{Address: "bee:1", Id: "box/b"}, "hello")
		time.Sleep(5 * time.Minute)
		c.crash(b)
		w, _ := a.watcher("w", &pa.PID{Address: "bee:1", Id: "x"})
		a.r.Removed(b.node)
		time.Sleep(firstContactTimeout + 3*time.Hour)
		wantTexts(t, "the watcher", w.take(), "bee:1/x AddressTerminated")
	})
}

// TestAddressIsNewAfterForgetAfter: the numbers that stay do not stand in the way of a process that
// comes there later, of which no cluster tells.
func TestAddressIsNewAfterForgetAfter(t *testing.T) {
	for _, tt := range []struct {
		name    string
		removed bool
		uid     uint64
	}{{"higher UID", false, 6}, {"lower UID", false, 4}, {"after a removal", true, 6}} {
		t.Run(tt.name, func(t *testing.T) {
			bubble(t, func(c *cluster) {
				a, b := c.start("a:1", 1, forgetful), c.start("b:1", 5)
				b.tell(a.pid("box/a"), "hello")
				time.Sleep(time.Second)
				c.crash(b)
				if tt.removed {
					a.r.Removed(b.node)
				}
				a.sweepLater(time.Minute)
				a.sweepLater(time.Minute)
				b = c.start("b:1", tt.uid)
				x := b.idler("x")
				a.tell(b.pid("box/b"), "to the new one")
				w, _ := a.watcher("w", fresh(x))
				time.Sleep(time.Second)
				b.proto.Root.Stop(x)
				b.tell(a.pid("box/a"), "from the new one")
				time.Sleep(time.Minute)
				wantTexts(t, "its mail", b.texts("box/b"), "to the new one")
				wantTexts(t, "the other's", a.texts("box/a"), "hello", "from the new one")
				wantTexts(t, "the watcher", w.take(), "b:1/x Stopped")
			})
		})
	}
}
