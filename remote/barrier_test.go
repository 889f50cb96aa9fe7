package remote

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

const barrierTimeout = 2 * time.Second

// passBarrier returns how long a barrier takes, and whether all messages arrived.
func (n *node) passBarrier() (time.Duration, bool) {
	start := time.Now()
	ok := barrierProcess{succession: n.r.succession}.AwaitDelivery(n.t.Context(), barrierTimeout, false)
	return time.Since(start), ok
}

func (n *node) wantBarrier(when string, want time.Duration, wantOK bool) {
	n.t.Helper()
	if took, ok := n.passBarrier(); took != want || ok != wantOK {
		n.t.Errorf("%s: the barrier returned %v after %v, want %v after %v", when, ok, took, wantOK, want)
	}
}

func TestBarrierTakesOneRoundTrip(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b, slow := c.start("a:1", 1), c.start("b:1", 2), c.start("slow:1", 3)
		c.Slow("a:1", "b:1", time.Millisecond)
		c.Slow("a:1", "slow:1", 500*time.Millisecond)
		a.wantBarrier("idle", 0, true)
		for range 100 { // steady traffic has the longest delay of acks
			a.tell(b.pid("box/1"), "m")
			time.Sleep(time.Millisecond)
		}
		a.tell(b.pid("box/2"), "last")
		time.Sleep(10 * time.Millisecond)
		a.tell(b.pid("box/1"), "last")
		a.tell(slow.pid("$ask/1"), "reply")
		a.tell(slow.pid("$spread/service"), "gossip")
		a.tell(slow.pid("$entity/2/0/0//room/ada/"), "forwarded")
		a.wantBarrier("steady traffic", time.Millisecond, true)
	})
}

func TestBarrierFollowsLargeMessagesAcrossABreak(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		c.Slow("a:1", "b:1", time.Millisecond)
		a.tell(b.pid("box/1"), "before", strings.Repeat("x", 3<<20), "after")
		time.AfterFunc(10*time.Millisecond, func() { c.Reset("a:1", "b:1") })
		time.AfterFunc(time.Microsecond, func() { a.tell(b.pid("box/1"), "behind the marker") })
		if _, ok := a.passBarrier(); !ok || len(b.mails()) < 3 {
			t.Errorf("the barrier returned %v after %d messages, want true after 3", ok, len(b.mails()))
		}
		if _, ok := a.passBarrier(); !ok || len(b.mails()) != 4 {
			t.Errorf("the second barrier returned %v after %d messages, want true after 4", ok, len(b.mails()))
		}
	})
}

func TestBarrierWaitsForAPeerThatMakesProgress(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		c.Slow("a:1", "b:1", 100*time.Millisecond)
		const n = 100
		for range n {
			a.tell(b.pid("box/1"), strings.Repeat("x", 60<<10))
		}
		if took, ok := a.passBarrier(); !ok || len(b.mails()) != n || took < 2*barrierTimeout {
			t.Errorf("the barrier returned %v after %v and %d messages, want true after %d", ok, took, len(b.mails()), n)
		}
	})
}

func TestBarrierGivesUp(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		cut := func() {
			a.tell(b.pid("box/1"), "m")
			a.wantBarrier("healthy link", 0, true)
			c.Cut("a:1", "b:1")
			a.tell(b.pid("box/1"), "m")
		}
		cut()
		a.wantBarrier("cut link", barrierTimeout, false)
		a.wantBarrier("after a timeout", 0, false)
		c.Heal("a:1", "b:1")
		time.Sleep(time.Second)

		cut()
		time.AfterFunc(time.Second, func() { a.r.Removed(b.node) })
		a.wantBarrier("removal", time.Second, false)
		time.Sleep(time.Second)
		if got := a.r.Stats().Undelivered; got != 1 {
			t.Errorf("%d dead letters, want 1", got)
		}

		crashed := c.start("c:1", 3)
		c.crash(crashed)
		a.tell(crashed.pid("box/1"), "m")
		a.wantBarrier("refused connection", 0, false)
	})
}

// An expired certificate, or a lack of descriptors, spares the open connections. The peer may be waiting for a
// reply on the lane that cannot connect, so its own reply would never come.
func TestProbeFailsIfAnotherLaneCannotConnect(t *testing.T) {
	bubble(t, func(c *cluster) {
		var refuse atomic.Bool
		a := c.start("a:1", 1, func(cfg *Config) {
			dial := cfg.Dial
			cfg.Dial = func(ctx context.Context, address string) (net.Conn, error) {
				if refuse.Load() {
					return nil, errors.New("too many open files")
				}
				return dial(ctx, address)
			}
		})
		b := c.start("b:1", 2)
		probe := func() bool {
			return barrierProcess{succession: a.r.succession}.Probe(a.t.Context(), barrierTimeout, "b:1")
		}
		a.tell(b.pid("$spread/service"), "gossip")
		if !probe() {
			t.Error("the probe of a healthy link failed")
		}
		refuse.Store(true)
		a.tell(b.pid("$ask/1"), "reply")
		time.Sleep(time.Second)
		if probe() {
			t.Error("the probe succeeded while the reply cannot be sent")
		}
		refuse.Store(false)
		time.Sleep(5 * time.Second)
		if !probe() {
			t.Error("the probe failed after the lane could connect again")
		}
	})
}

// The marker of the first barrier is still unacknowledged, but does not follow the later message.
func TestBarrierWaitsForMessagesBehindAnEarlierBarrier(t *testing.T) {
	bubble(t, func(c *cluster) {
		const latency = 100 * time.Millisecond
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		a.tell(b.pid("box/1"), "connect")
		a.wantBarrier("fast link", 0, true)
		c.Slow("a:1", "b:1", latency)
		a.tell(b.pid("box/1"), "first")
		go a.passBarrier()
		time.Sleep(latency / 2)
		a.tell(b.pid("box/1"), "second")
		if _, ok := a.passBarrier(); !ok || len(b.mails()) != 3 {
			t.Errorf("the second barrier returned %v after %d messages, want true after 3", ok, len(b.mails()))
		}
	})
}
