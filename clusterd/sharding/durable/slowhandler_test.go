package durable_test

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

// sleeper counts its messages, each of which takes as many milliseconds as it says. Message 0 only
// reads the count.
var sleeper = script{receive: func(c *durable.Context, count *int64, ms int64) error {
	if ms > 0 {
		time.Sleep(time.Duration(ms) * time.Millisecond)
		*count++
	}
	c.Reply(wrapperspb.Int64(*count))
	return nil
}}

func TestRepliesDoNotWaitForTheQueue(t *testing.T) {
	kind := sleeper.kind("sleeper")
	runLogged(t, 3, func(k *clustertest.Kit, _ *warningLog) {
		var answered atomic.Int64
		var callers sync.WaitGroup
		for range 300 {
			callers.Go(func() {
				if _, err := askNumber(durable.Ref(k.Node(1), kind, "a"), 10, 2*time.Second); err == nil {
					answered.Add(1)
				}
			})
		}
		if callers.Wait(); answered.Load() < 190 {
			k.T.Errorf("%d calls of 10 ms were answered in 2 s, want at least 190", answered.Load())
		}
		if count, err := askNumber(durable.Ref(k.Node(1), kind, "a"), 0, time.Minute); count != 300 {
			k.T.Errorf("%d calls were handled, %v; want all 300 by default", count, err)
		}
	}, oneShard(3, kind))
}

// Each kind of work in a shard takes turns with the calls and the timers of other entities.
func TestSlowWorkDoesNotMonopolizeAShard(t *testing.T) {
	const items, cost = 100, 50 // milliseconds
	for _, work := range []string{"calls", "timers", "sends", "starts"} {
		t.Run(work, func(t *testing.T) {
			slow := script{
				started: func(*durable.Context, *int64) error { time.Sleep(cost * time.Millisecond); return nil },
				receive: func(c *durable.Context, count *int64, m int64) (err error) {
					if m > 0 {
						return sleeper.receive(c, count, m)
					}
					self := actor.EntityRef[any](c.System(), c.Kind(), c.ID())
					for i := 0; i < items && err == nil; i++ {
						switch work {
						case "calls":
							self.Tell(wrapperspb.Int64(cost))
						case "timers":
							err = c.After(0, fmt.Sprint(i), wrapperspb.Int64(cost))
						case "sends":
							err = c.Send(self, wrapperspb.Int64(cost))
						}
					}
					return err
				},
			}.kind("slow")
			if work == "starts" {
				slow.Always = sharding.Numbered(items)
			}
			var fired atomic.Bool
			clock := script{receive: func(c *durable.Context, _ *int64, m int64) error {
				if m == 1 {
					return setTimers(c, 1, time.Now().Add(time.Second))
				}
				c.Then(func() { fired.Store(true) })
				return nil
			}}.kind("clock")
			durabletest.Run(t, func(k *durabletest.Kit) {
				other := clock.Ref(k.System(), "c")
				if work != "timers" { // timers fire in the order in which they are due
					other.Tell(wrapperspb.Int64(1))
				}
				slow.Ref(k.System(), "s").Tell(wrapperspb.Int64(0))
				if k.Advance(time.Second); work == "timers" {
					other.Tell(wrapperspb.Int64(0))
				}
				if k.Advance(time.Second); !fired.Load() {
					k.Error("another entity has waited for more than a second")
				}
				k.Advance(time.Minute)
			}, slow, clock)
		})
	}
}

// The handler ignores its context. The messages before and behind it reach the next primary, and so
// does its own if it returns while the node may still wait.
func TestMovePastBlockedHandlerLosesNoMessage(t *testing.T) {
	for name, c := range map[string]struct {
		blocked time.Duration
		leave   bool
		own     int64
	}{
		"transfer":            {time.Minute, false, 1},
		"leave, slow handler": {7 * time.Second, true, 1},
		"leave, hung handler": {time.Minute, true, 0},
	} {
		t.Run(name, func(t *testing.T) {
			var began atomic.Bool
			kind := script{receive: func(x *durable.Context, count *int64, m int64) error {
				if x.ID() == "blocker" && !began.Swap(true) {
					time.Sleep(c.blocked)
				}
				*count += m
				x.Reply(wrapperspb.Int64(*count))
				return nil
			}}.kind("sum")
			runLogged(t, 3, func(k *clustertest.Kit, log *warningLog) {
				primary := primaryOfFirstShard(k)
				next := primary%3 + 1
				for i := range 100 {
					if i == 50 {
						durable.Ref(k.Node(primary), kind, "blocker").Tell(wrapperspb.Int64(1))
					}
					durable.Ref(k.Node(primary), kind, "other").Tell(wrapperspb.Int64(1))
				}
				k.Eventually("the handler blocks", began.Load)
				var move sync.WaitGroup
				move.Go(func() {
					if c.leave {
						_ = k.Node(primary).Close() // a hung handler makes it fail
					} else if err := durable.Transfer(k.T.Context(), k.Node(primary), 0, k.Address(next)); err != nil {
						k.T.Error(err)
					}
				})
				time.Sleep(5 * time.Second)
				if sum, err := askNumber(durable.Ref(k.Node(next), kind, "other"), 0, time.Second); sum != 100 {
					k.T.Errorf("%d messages have arrived during the block, %v; want 100", sum, err)
				}
				time.Sleep(c.blocked)
				move.Wait()
				for id, want := range map[string]int64{"other": 100, "blocker": c.own} {
					if sum, err := askNumber(durable.Ref(k.Node(next), kind, id), 0, time.Second); sum != want || err != nil {
						k.T.Errorf("%s has handled %d messages, %v; want %d", id, sum, err, want)
					}
				}
				if lines := log.with("removed without leaving"); len(lines) > 0 {
					k.T.Errorf("the leave ran out of time: %v", lines)
				}
			}, oneShard(3, kind))
		})
	}
}
