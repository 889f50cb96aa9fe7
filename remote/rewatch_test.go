package remote_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/remote/memnet"
)

// errand is what an observer does when it is told so.
type errand func(c *actor.Context[errand])

// observer runs errands and passes on the ends that it hears of.
type observer struct {
	actor.Ref[errand]
	ends chan string
}

func newObserver(t *testing.T, on member) *observer {
	t.Helper()
	o := &observer{ends: make(chan string, 10)}
	ref, err := actor.Spawn(on.System, "", func() actor.Behavior[errand] { return o })
	if err != nil {
		t.Fatal(err)
	}
	o.Ref = ref
	return o
}

func (o *observer) Receive(c *actor.Context[errand], do errand) error { do(c); return nil }

func (o *observer) Terminated(_ *actor.Context[errand], who actor.Gone) error {
	o.ends <- fmt.Sprint(who.PID.Id, " ", who.Why)
	return nil
}

// heard waits a minute and compares the ends since the last call, in any order.
func (o *observer) heard(t *testing.T, when string, want ...string) {
	t.Helper()
	time.Sleep(time.Minute)
	var got []string
	for len(o.ends) > 0 {
		got = append(got, <-o.ends)
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("%s: got the ends %q, want %q", when, got, want)
	}
}

// atB is the ref that m has of an id at b:1.
func (m member) atB(id string) actor.Ref[any] {
	return actor.RefOf[any](m.System, pa.NewPID("b:1", id))
}

// spawnX starts an actor named x and returns what stops it.
func spawnX(t *testing.T, on member) (stop func()) {
	t.Helper()
	x, err := actor.Spawn(on.System, "x", answerer)
	if err != nil {
		t.Fatal(err)
	}
	return func() {
		if err := actor.Stop(t.Context(), x); err != nil {
			t.Error(err)
		}
	}
}

// TestWatchMovesToALaterIncarnation: the removal of the former one is not the end of the living actor.
func TestWatchMovesToALaterIncarnation(t *testing.T) {
	members(t, func(t *testing.T, n *memnet.Network, a, b member) {
		spawnX(t, b)
		o := newObserver(t, a)
		o.Tell(func(c *actor.Context[errand]) { c.Watch(a.atB("x#2")) })
		o.heard(t, "at first")
		if err := b.r.Close(t.Context()); err != nil {
			t.Fatal(err)
		}
		next := newMember(t, n, "b:1", 3)
		stop := spawnX(t, next)
		o.Tell(func(c *actor.Context[errand]) {
			a.r.Removed(remote.Node{Address: "b:1", UID: 2})
			c.Unwatch(a.atB("x#2"))
			c.Watch(a.atB("x#3"))
		})
		o.heard(t, "after the removal")
		stop()
		o.heard(t, "after the stop", "x#3 <nil>")
		if err := errors.Join(next.r.Close(context.Background()), next.Close(context.Background())); err != nil {
			t.Error(err)
		}
	})
}

// TestWatchByTwoRefs of one actor is one watch, which either takes back.
func TestWatchByTwoRefs(t *testing.T) {
	for unwatch, want := range map[string][]string{"y": {"x#2 <nil>"}, "x": nil, "x#2": nil} {
		t.Run("without "+unwatch, func(t *testing.T) {
			members(t, func(t *testing.T, _ *memnet.Network, a, b member) {
				stop, o := spawnX(t, b), newObserver(t, a)
				o.Tell(func(c *actor.Context[errand]) {
					c.Watch(a.atB("x"))
					c.Watch(a.atB("x#2"))
					c.Unwatch(a.atB(unwatch))
				})
				o.heard(t, "while it lives")
				stop()
				o.heard(t, "after the stop", want...)
			})
		})
	}
}

// TestWatchRenewedForASuccessor: the Terminated of a watch that was taken back does not end the next.
func TestWatchRenewedForASuccessor(t *testing.T) {
	// The delay is longer than the second before the new watch, and shorter than DialTimeout.
	for where, delay := range map[string]time.Duration{"on the wire": 1500 * time.Millisecond, "in the mailbox": 0} {
		for _, successor := range []bool{true, false} {
			t.Run(fmt.Sprint(where, ", successor: ", successor), func(t *testing.T) {
				members(t, func(t *testing.T, n *memnet.Network, a, b member) {
					stop, o, x := spawnX(t, b), newObserver(t, a), a.atB("x")
					o.Tell(func(c *actor.Context[errand]) { c.Watch(x) })
					time.Sleep(time.Second)
					n.Slow("b:1", "a:1", delay)
					o.Tell(func(c *actor.Context[errand]) {
						if stop(); successor {
							stop = spawnX(t, b)
						}
						time.Sleep(time.Second)
						c.Unwatch(x)
						c.Watch(x)
					})
					if !successor {
						o.heard(t, "without one", "x "+actor.ErrNoActor.Error())
						return
					}
					o.heard(t, "while the successor lives")
					o.Tell(func(*actor.Context[errand]) { stop() })
					o.heard(t, "after its end", "x <nil>")
				})
			})
		}
	}
}

// TestWatchByBothContexts: a typed actor hears of the end though it watches by protoactor's context too.
func TestWatchByBothContexts(t *testing.T) {
	members(t, func(t *testing.T, _ *memnet.Network, a, b member) {
		stop, first, last := spawnX(t, b), newObserver(t, a), newObserver(t, a)
		first.Tell(func(c *actor.Context[errand]) { c.Watch(a.atB("x")); c.Proto().Watch(a.atB("x").PID()) })
		last.Tell(func(c *actor.Context[errand]) { c.Proto().Watch(a.atB("x").PID()); c.Watch(a.atB("x")) })
		time.Sleep(time.Second)
		stop()
		first.heard(t, "typed first", "x <nil>")
		last.heard(t, "typed last", "x <nil>")
	})
}

// TestWatchRenewedAtTheLimit takes no more room, so it is not refused.
func TestWatchRenewedAtTheLimit(t *testing.T) {
	members(t, func(t *testing.T, n *memnet.Network, a, b member) {
		stop, o := spawnX(t, b), newObserver(t, a)
		o.Tell(func(c *actor.Context[errand]) { c.Watch(a.atB("x")) })
		time.Sleep(time.Second)
		o.Tell(func(c *actor.Context[errand]) { c.Unwatch(a.atB("x")); c.Watch(a.atB("x#2")) })
		time.Sleep(time.Second)
		stop()
		o.heard(t, "after its end", "x#2 <nil>")
	}, func(_ *actor.Config, cfg *remote.Config) { cfg.MaxWatches = 1 })
}

// TestWatchThatCannotBeSent ends at once: no actor can be reached under such an id.
// A stop is not sent either.
func TestWatchThatCannotBeSent(t *testing.T) {
	members(t, func(t *testing.T, _ *memnet.Network, a, b member) {
		o := newObserver(t, a)
		for _, id := range []string{"", "\xff", strings.Repeat("x", 2000)} {
			o.Tell(func(c *actor.Context[errand]) { c.Watch(a.atB(id)) })
			o.heard(t, "an id that cannot be sent", fmt.Sprint(id, " ", actor.ErrNoActor))
			a.Proto().Root.Stop(a.atB(id).PID())
		}
		if time.Sleep(time.Second); b.r.Stats().Malformed != 0 {
			t.Error("a stop has broken the control connection")
		}
	})
}

// TestWatchBeyondMaxWatches ends at once, like one of an actor that is not exposed.
func TestWatchBeyondMaxWatches(t *testing.T) {
	members(t, func(t *testing.T, _ *memnet.Network, a, b member) {
		stop, first, second := spawnX(t, b), newObserver(t, a), newObserver(t, a)
		watch := func(c *actor.Context[errand]) { c.Watch(a.atB("x")) }
		first.Tell(watch)
		first.heard(t, "within the limit")
		second.Tell(watch)
		second.heard(t, "beyond it", "x "+actor.ErrNoActor.Error())
		stop()
		first.heard(t, "the first, after the stop", "x <nil>")
		second.heard(t, "the second, after the stop")
	}, func(_ *actor.Config, cfg *remote.Config) { cfg.MaxWatches = 1 })
}

// TestWatchBeyondMaxPeers ends at once.
func TestWatchBeyondMaxPeers(t *testing.T) {
	members(t, func(t *testing.T, _ *memnet.Network, a, b member) {
		spawnX(t, b)
		o := newObserver(t, a)
		o.Tell(func(c *actor.Context[errand]) {
			c.Watch(actor.RefOf[any](a.System, pa.NewPID("c:1", "y")))
			c.Watch(a.atB("x"))
		})
		o.heard(t, "while c:1 has the only place", "x "+actor.ErrNoActor.Error())
	}, func(_ *actor.Config, cfg *remote.Config) { cfg.MaxPeers = 1 })
}
