package servicetest

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/remote"
)

// runKind runs f on nodes that host a kind, with an ID that is on node 3.
func runKind(t *testing.T, nodes int, kind actor.Kind[int], f func(k *clustertest.Kit, id string)) {
	clustertest.Run(t, nodes, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{pubsub.Host(), sharding.Host(kind), client.Gateway()}}
	}, func(k *clustertest.Kit) {
		time.Sleep(2 * time.Second)
		for i := 0; ; i++ {
			if id := fmt.Sprint(i); sharding.Home(k.Node(1), kind.Name, id) == k.Address(3) {
				f(k, id)
				return
			}
		}
	})
}

var ticks = pubsub.NewTopic[int]("ticks")

// tickReader subscribes at each start. A message 0 only starts it.
type tickReader struct {
	sharding.Movable[int] // the last tick
	adapts                bool
	handle                func(previous, tick int)
}

func (r *tickReader) Started(c *actor.Context[int]) error {
	self := c.Self()
	if r.adapts {
		self = actor.Adapt(self, func(tick int) int { return tick })
	}
	return ticks.Subscribe(clusterd.NodeOf(c.System()), self)
}

func (r *tickReader) Receive(_ *actor.Context[int], tick int) error {
	if tick > 0 {
		r.handle(r.State, tick)
		r.State = tick
	}
	return nil
}

func TestMovingSubscriberKeepsOrder(t *testing.T) {
	const entities, published = 30, 300
	for name, c := range map[string]struct {
		work, detour time.Duration
		adapts       bool
	}{
		"with a backlog":          {work: 20 * time.Millisecond, detour: time.Millisecond},
		"through an adapter":      {work: 20 * time.Millisecond, detour: time.Millisecond, adapts: true},
		"with a slower new route": {detour: 50 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			var handled, late atomic.Int32
			kind := actor.NewKind("reader", func(string) actor.Behavior[int] {
				return &tickReader{adapts: c.adapts, handle: func(previous, tick int) {
					if handled.Add(1); tick <= previous {
						late.Add(1)
					}
					time.Sleep(c.work)
				}}
			})
			runKind(t, 3, kind, func(k *clustertest.Kit, _ string) {
				for i := range entities {
					sharding.Ref(k.Node(1), kind, fmt.Sprint(i)).Tell(0)
				}
				time.Sleep(time.Second)
				k.Slow(1, 3, 10*time.Millisecond)
				k.Slow(2, 3, 10*time.Millisecond)
				k.Slow(1, 2, c.detour)
				var publisher sync.WaitGroup
				publisher.Go(func() {
					for tick := range published {
						_ = ticks.Publish(k.Node(1), tick+1)
						time.Sleep(10 * time.Millisecond)
					}
				})
				time.Sleep(2 * time.Second)
				err := k.Node(3).Close()
				publisher.Wait()
				time.Sleep(10 * time.Second)
				if err != nil || late.Load() > 0 || handled.Load() != entities*published {
					k.T.Errorf("Close() = %v; %d of %d ticks were handled, %d of them late or twice", err, handled.Load(), entities*published, late.Load())
				}
			})
		})
	}
}

// The new home has not used the route to the old one, and remembers the route before it.
func TestSubscriberKeepsOrderInASecondMove(t *testing.T) {
	var late atomic.Int32
	kind := actor.NewKind("reader", func(string) actor.Behavior[int] {
		return &tickReader{handle: func(previous, tick int) {
			if tick <= previous {
				late.Add(1)
			}
			time.Sleep(time.Millisecond)
		}}
	})
	runKind(t, 4, kind, func(k *clustertest.Kit, _ string) { // node 3 has got its slots a moment ago
		const leaver = 3
		for i := range 40 {
			if id := fmt.Sprint(i); sharding.Home(k.Node(leaver), kind.Name, id) == k.Address(leaver) {
				sharding.Ref(k.Node(leaver), kind, id).Tell(0)
			}
		}
		time.Sleep(500 * time.Millisecond)
		const backlog = 2000
		for tick := range backlog {
			_ = ticks.Publish(k.Node(1), tick+1)
		}
		for _, i := range []int{1, 2, 4} {
			k.Slow(i, leaver, 10*time.Millisecond)
		}
		var publisher sync.WaitGroup
		publisher.Go(func() {
			for tick := range 200 {
				_ = ticks.Publish(k.Node(1), backlog+tick+1)
				time.Sleep(5 * time.Millisecond)
			}
		})
		err := k.Node(leaver).Close()
		publisher.Wait()
		if time.Sleep(5 * time.Second); err != nil || late.Load() > 0 {
			k.T.Errorf("Close() = %v, and %d ticks were handled late or twice", err, late.Load())
		}
	})
}

// TestLeaveEndsAsksThatStayBehind has an entity pass asks on, and move while they wait.
func TestLeaveEndsAsksThatStayBehind(t *testing.T) {
	newWorker := actor.Func(func(c *actor.Context[int], n int) error {
		time.Sleep(200 * time.Millisecond)
		c.Reply(n)
		return nil
	})
	type workers struct{ local, remote actor.Ref[int] }
	for name, c := range map[string]struct {
		receive  func(*actor.Context[int], workers)
		answered bool
		tooSlow  bool // the work needs more than the time of the leave
	}{
		"a worker of the node": {tooSlow: true, receive: func(c *actor.Context[int], w workers) { c.Forward(w.local) }},
		"a Replier":            {receive: func(c *actor.Context[int], _ workers) { c.Replier() }},
		"work that ignores its context": {receive: func(c *actor.Context[int], _ workers) {
			c.Replier()
			actor.Go(c, func(context.Context) (int, error) { time.Sleep(8 * time.Second); return 0, nil }, func(int, error) int { return c.None() })
		}},
		"a worker of another node": {answered: true, receive: func(c *actor.Context[int], w workers) { c.Replier(); c.Forward(w.remote) }},
		"its own mailbox": {answered: true, receive: func(c *actor.Context[int], _ workers) {
			time.Sleep(200 * time.Millisecond)
			c.Replier().Reply(0)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			var w workers
			kind := actor.NewKind("dispatcher", func(string) actor.Behavior[int] {
				return actor.Func(func(ctx *actor.Context[int], _ int) error { c.receive(ctx, w); return nil })()
			})
			runKind(t, 3, kind, func(k *clustertest.Kit, id string) {
				w.local, _ = actor.Spawn(k.Node(3).System(), "", newWorker)
				far, _ := actor.Spawn(k.Node(2).System(), "", newWorker)
				w.remote, _ = actor.ParseRef[int](k.Node(3).System(), far.String())
				listener, dial := k.ClientNetwork("outside:1")
				defer listener.Close()
				outside, err := client.Connect(k.T.Context(), client.Config{Name: "test", Nodes: []string{k.Address(1)}, Transport: remote.Config{Dial: dial}})
				if err != nil {
					k.T.Fatal(err)
				}
				defer outside.Close()
				var replies []*actor.Future[int]
				for n := range 25 {
					for _, sys := range []*actor.System{k.Node(1).System(), outside.System()} {
						replies = append(replies, actor.AskFuture[int](k.T.Context(), kind.Ref(sys, id).With(n).Within(time.Minute)))
					}
				}
				time.Sleep(100 * time.Millisecond)
				if err := k.Node(3).Close(); (err != nil) != c.tooSlow || errors.Is(err, context.DeadlineExceeded) {
					k.T.Errorf("Close returned %v, want an error about unfinished work: %v", err, c.tooSlow)
				}
				for _, reply := range replies {
					if _, err := reply.Result(); err != nil && (c.answered || !errors.Is(err, actor.ErrNodeRemoved)) {
						k.T.Errorf("ask failed: %v", err)
						break
					}
				}
				time.Sleep(10 * time.Second)
			})
		})
	}
}

func TestAsksEndWhenTheLastHostsLeave(t *testing.T) {
	kind := actor.NewKind("echo", func(string) actor.Behavior[int] {
		return actor.Func(func(c *actor.Context[int], n int) error { c.Reply(n); return nil })()
	})
	config := func(i int) clusterd.Config {
		if i <= 3 {
			return clusterd.Config{Services: []clusterd.Service{sharding.Proxy()}}
		}
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(kind)}}
	}
	for _, gap := range []time.Duration{0, 5 * time.Millisecond, 100 * time.Millisecond, 400 * time.Millisecond} {
		clustertest.Run(t, 5, config, func(k *clustertest.Kit) {
			for i := range 3 {
				k.Slow(i+1, 4, time.Millisecond)
				k.Slow(i+1, 5, time.Millisecond)
			}
			time.Sleep(6 * time.Second)
			var leaves sync.WaitGroup
			leaves.Go(func() { time.Sleep(100 * time.Millisecond); _ = k.Node(4).Close() })
			leaves.Go(func() { time.Sleep(100*time.Millisecond + gap); _ = k.Node(5).Close() })
			var replies []*actor.Future[int]
			for n := range 1000 {
				replies = append(replies, actor.AskFuture[int](k.T.Context(), sharding.Ref(k.Node(1+n%3), kind, fmt.Sprint(n%50)).With(n).Within(time.Minute)))
				time.Sleep(2 * time.Millisecond)
			}
			leaves.Wait()
			var unanswered []int
			for n, reply := range replies {
				if _, err := reply.Result(); errors.Is(err, actor.ErrTimeout) {
					unanswered = append(unanswered, n)
				}
			}
			if len(unanswered) > 0 {
				k.T.Errorf("with %v between the leaves, %d asks timed out: %v", gap, len(unanswered), unanswered)
			}
		})
	}
}
