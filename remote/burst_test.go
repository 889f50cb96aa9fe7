package remote

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
)

const mib = 1 << 20

// queuedMiB returns what a node holds for a peer, rounded to the nearest MiB.
func (n *node) queuedMiB(to *node) int {
	return (n.r.ensurePeer(to.node.Address).quota.total() + mib/2) / mib
}

// flood tells 48 MiB to a receiver, and returns the number of messages. They share their memory.
func (n *node) flood(to *pa.PID) (count int) {
	m := strings.Repeat("x", 128<<10)
	for ; count < 48*mib/len(m); count++ {
		n.tell(to, m)
	}
	return count
}

// countMail makes a node count its messages instead of keeping them.
func (n *node) countMail() *atomic.Int64 {
	count := new(atomic.Int64)
	n.sink = func(mail) { count.Add(1) }
	return count
}

func TestBurstArrivesInOrder(t *testing.T) {
	for name, burst := range map[string]struct{ receivers, each, size int }{
		"small messages":         {1, 50_000, 500},
		"large messages":         {1, 200, 200 << 10},
		"many receivers of each": {3 * maxActiveFlows, 2, chunkBytes + 1},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(c *cluster) {
				a, b := c.start("a:1", 1, func(c *Config) { c.UserLanes = 1 }), c.start("b:1", 2)
				c.Slow("a:1", "b:1", time.Millisecond)
				var inOrder atomic.Int64
				next, padding := map[string]int{}, strings.Repeat(" ", burst.size)
				b.sink = func(m mail) {
					if strings.HasPrefix(m.msg.(string), fmt.Sprint(next[m.id], " ")) {
						inOrder.Add(1)
					}
					next[m.id]++
				}
				for i := range burst.each {
					m := fmt.Sprint(i, padding)
					for to := range burst.receivers {
						a.tell(b.pid(fmt.Sprint("box/", to)), m)
					}
				}
				barrier := barrierProcess{succession: a.r.succession}
				if !barrier.AwaitDelivery(c.t.Context(), time.Second, true) {
					t.Error("the barrier has given up")
				}
				if got, want := int(inOrder.Load()), burst.receivers*burst.each; got != want {
					t.Errorf("got %d messages in order before the end of the barrier, want %d", got, want)
				}
			})
		})
	}
}

func TestBusyReceiversDoNotStarveWaitingOnes(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1, func(c *Config) { c.UserLanes = 1 }), c.start("b:1", 2)
		c.Slow("a:1", "b:1", time.Millisecond)
		var arrived atomic.Bool
		b.sink = func(m mail) {
			if m.id == "last" {
				arrived.Store(true)
			} else if !arrived.Load() {
				a.tell(b.pid(m.id), m.msg)
			}
		}
		large := strings.Repeat("x", chunkBytes+1)
		for i := range 2 * (maxActiveFlows + 10) {
			a.tell(b.pid(fmt.Sprint(i/2)), large)
		}
		a.tell(b.pid("last"), large)
		time.Sleep(5 * time.Second)
		if !arrived.Load() {
			t.Errorf("the last receiver has got nothing, but %d other messages have arrived", b.r.Stats().Received)
		}
	})
}

func TestSilentPeersShareOneBudget(t *testing.T) {
	for name, end := range map[string]func(c *cluster, from, to *node){
		"they return":      func(c *cluster, from, to *node) { c.Heal(from.node.Address, to.node.Address) },
		"they are removed": func(_ *cluster, from, to *node) { from.r.Removed(to.node) },
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(c *cluster) {
				a, healthy := c.start("a:1", 1), c.start("h:1", 2)
				silent := []*node{c.start("b:1", 3), c.start("c:1", 4)}
				a.memory.Set(0, 128*mib)
				var sent int
				var counts []*atomic.Int64
				for i, want := range []int{16 + 32/2, 16 + 32/4} {
					counts = append(counts, silent[i].countMail())
					c.Cut("a:1", silent[i].node.Address)
					if sent += a.flood(silent[i].pid("box/1")); a.queuedMiB(silent[i]) != want {
						t.Errorf("silent peer %d holds %d MiB, want %d", i, a.queuedMiB(silent[i]), want)
					}
				}
				got, large := healthy.countMail(), strings.Repeat("x", mib)
				for range 19 {
					a.tell(healthy.pid("box/1"), large)
				}
				if time.Sleep(time.Millisecond); got.Load() != 19 {
					t.Errorf("the healthy peer has got %d of 19 messages", got.Load())
				}
				for _, n := range silent {
					end(c, a, n)
				}
				time.Sleep(10 * time.Second)
				if got := int(counts[0].Load()+counts[1].Load()) + len(a.deads()); got != sent {
					t.Errorf("got %d messages and dead letters, want %d", got, sent)
				}
				if held := a.r.bursts.Load(); held != 0 || a.queuedMiB(silent[0]) != 0 {
					t.Errorf("%d bytes of the budget are still in use", held)
				}
			})
		})
	}
}

func TestQueuesWithAFixedLimit(t *testing.T) {
	for name, start := range map[string]func(c *cluster) (from, to *node){
		"QueueBytes is set": func(c *cluster) (from, to *node) {
			return c.start("a:1", 1, func(c *Config) { c.QueueBytes = 16 * mib }), c.start("b:1", 2)
		},
		"near the memory limit": func(c *cluster) (from, to *node) {
			from = c.start("a:1", 1)
			from.memory.Set(800*mib, 1000*mib)
			return from, c.start("b:1", 2)
		},
		"to a client": func(c *cluster) (from, to *node) {
			return c.start("a:1", 1), &node{fakeSystem: &fakeSystem{node: Node{Address: "client~1:1"}}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(c *cluster) {
				a, b := start(c)
				c.Cut("a:1", "b:1")
				if a.flood(b.pid("box/1")); a.queuedMiB(b) != 16 {
					t.Errorf("the queue holds %d MiB, want 16", a.queuedMiB(b))
				}
				if dead := a.deads(); len(dead) == 0 || dead[0].Reason != actor.ErrMailboxFull {
					t.Errorf("got %d dead letters, want some with ErrMailboxFull", len(dead))
				}
			})
		})
	}
}

func TestBurstLeavesOtherLanesTheirReserve(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		c.Cut("a:1", "b:1")
		a.flood(b.pid("$topic/0//prices/"))
		a.memory.Set(80, 100)
		route, large := a.r.ensurePeer("b:1").route, strings.Repeat("x", 200<<10)
		ctx, cancel := context.WithTimeout(c.t.Context(), time.Second)
		defer cancel()
		if err := errors.Join(route.TrySend(b.pid("box/1"), large), route.SendWait(ctx, b.pid("box/1"), large)); err != nil {
			t.Error(err)
		}
		if route.NearlyFull() || route.Congested() {
			t.Error("a burst of publications makes the messages of entities wait")
		}
	})
}

func TestSendDoesNotDrawOnTheBudget(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		c.Cut("a:1", "b:1")
		route, large := a.r.ensurePeer("b:1").route, strings.Repeat("x", 128<<10)
		ctx, cancel := context.WithTimeout(c.t.Context(), time.Second)
		defer cancel()
		for route.SendWait(ctx, b.pid("box/1"), large) == nil {
		}
		if got := a.queuedMiB(b); got != 16 || !route.NearlyFull() || !route.Congested() {
			t.Errorf("Send has queued %d MiB, want 16 and a congested route", got)
		}
		if err := route.TrySend(b.pid("box/1"), large); err != nil {
			t.Errorf("a tell behind a waiting Send: %v", err)
		}
	})
}
