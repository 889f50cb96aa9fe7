package durable_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
	"github.com/pando-go/pando/clusterd/store"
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
		if count, err := askNumber(durable.Ref(k.Node(1), kind, "a"), 0, time.Minute); count < 190 || count > 210 {
			k.T.Errorf("%d calls were handled, %v; want about the 200 that had not expired", count, err)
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

// waiter asks another entity of its shard and waits for the answer, which cannot come.
type waiter struct{ counter }

func (w *waiter) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	if c.ID() != "{a}1" {
		return w.counter.Receive(c, m)
	}
	_, err := durable.Ask[any](c.Context(), Waiter.Ref(c.System(), "{a}2").With(m).Within(10*time.Second))
	return err
}

var Waiter durable.Kind[*wrapperspb.Int64Value]

func init() {
	Waiter = durable.NewKind("waiter", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &waiter{} })
}

// TestBlockedHandlerIsLogged: it keeps all entities of its shard from going on, so the log names it.
func TestBlockedHandlerIsLogged(t *testing.T) {
	var log strings.Builder
	logger := slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Logger: logger, Services: []clusterd.Service{durable.Host(durable.Config{Shards: 8}, Waiter)}}
	}, func(k *clustertest.Kit) {
		ask := func(id string) {
			durable.Ask[any](k.T.Context(), durable.Ref(k.Node(1), Waiter, id).With(wrapperspb.Int64(1)))
		}
		for range 100 {
			ask("b") // each time for a moment
			time.Sleep(100 * time.Millisecond)
		}
		ask("{a}1")
	})
	if text := log.String(); strings.Count(text, "is blocking its shard") != 1 || !strings.Contains(text, "kind=waiter id={a}1") {
		t.Errorf("want one line on {a}1 in the log:\n%s", text)
	}
}

// dawdler waits in what it gives to Then.
type dawdler struct{}

func (dawdler) Receive(c *durable.Context, _ *wrapperspb.Int64Value) error {
	if c.ID() == "then" {
		c.Then(func() { time.Sleep(10 * time.Second) })
	}
	return nil
}

// TestBlockingOutsideReceiveIsLogged: a constructor and a callback keep their shard waiting too.
func TestBlockingOutsideReceiveIsLogged(t *testing.T) {
	kind := durable.NewKind("dawdler", func(id string) durable.Behavior[*wrapperspb.Int64Value] {
		if id == "new" {
			time.Sleep(10 * time.Second)
		}
		return dawdler{}
	})
	for _, id := range []string{"new", "then"} {
		var log strings.Builder
		logger := slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))
		clustertest.Run(t, 3, func(int) clusterd.Config {
			return clusterd.Config{Logger: logger, Services: []clusterd.Service{durable.Host(durable.Config{Shards: 1}, kind)}}
		}, func(k *clustertest.Kit) {
			durable.Ref(k.Node(1), kind, id).Tell(wrapperspb.Int64(1))
			time.Sleep(30 * time.Second)
		})
		if text := log.String(); !strings.Contains(text, "is blocking its shard") || !strings.Contains(text, "kind=dawdler id="+id) {
			t.Errorf("want a line on %s in the log:\n%s", id, text)
		}
	}
}

// hangingCall is a call to another service. The first one hangs for an hour, or until its context ends.
type hangingCall struct{ began, aborted atomic.Bool }

func (h *hangingCall) do(c *durable.Context) error {
	if h.began.Swap(true) {
		return nil
	}
	select {
	case <-c.Context().Done():
		h.aborted.Store(true)
		return errors.New("the call was aborted")
	case <-time.After(time.Hour):
		return nil
	}
}

// callerKind appends each message to its state as a digit. It makes the call for the digit 1, which
// comes as the source says, or in Started.
func callerKind(source string, call *hangingCall) durable.Kind[*wrapperspb.Int64Value] {
	return script{
		started: func(c *durable.Context, _ *int64) error {
			if source == "start" {
				return call.do(c)
			}
			return nil
		},
		receive: func(c *durable.Context, state *int64, m int64) error {
			switch {
			case m == 0:
				c.Reply(wrapperspb.Int64(*state))
			case m == -1 && source == "timer":
				return c.After(time.Second, "t", wrapperspb.Int64(1))
			case m == -1 && source == "send":
				return c.Send(actor.EntityRef[any](c.System(), "caller", "a"), wrapperspb.Int64(1))
			case source == "nil": // it gives up without an error, and without a change
				if call.do(c) == nil {
					*state = *state*10 + max(m, 1)
				}
			default:
				*state = *state*10 + max(m, 1)
				return call.do(c)
			}
			return nil
		},
	}.kind("caller")
}

// sameDigits ignores their order: when the primary changes, a Tell may overtake an earlier one.
func sameDigits(got, want int64) bool { return got == want || got == 21 && want == 12 }

// withHangingCall runs f while the entity hangs in its call on the node with the number primary.
func withHangingCall(t *testing.T, source string, f func(k *clustertest.Kit, primary int, ref actor.Ref[*wrapperspb.Int64Value], call *hangingCall)) {
	call := new(hangingCall)
	kind := callerKind(source, call)
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{
			Logger:   slog.New(slog.DiscardHandler),
			Services: []clusterd.Service{durable.Host(durable.Config{Shards: 1}, kind)},
		}
	}, func(k *clustertest.Kit) {
		time.Sleep(15 * time.Second)
		primary := 1
		for k.Address(primary) != sharding.Home(k.Node(1), "caller", "a") {
			primary++
		}
		ref := kind.Ref(k.Node(primary).System(), "a")
		ref.Tell(wrapperspb.Int64(-1))
		k.Eventually("the call begins", call.began.Load)
		f(k, primary, ref, call)
	})
}

// TestMoveInterruptsAHandler: the context ends while the handler runs. Whatever it returns then,
// the next primary handles the message once.
func TestMoveInterruptsAHandler(t *testing.T) {
	for source, want := range map[string]int64{"tell": 12, "nil": 12, "start": 12, "timer": 1, "send": 1} {
		t.Run(source, func(t *testing.T) {
			withHangingCall(t, source, func(k *clustertest.Kit, primary int, ref actor.Ref[*wrapperspb.Int64Value], call *hangingCall) {
				if want == 12 {
					ref.Tell(wrapperspb.Int64(2))
				}
				if err := durable.Transfer(k.T.Context(), k.Node(primary), 0, k.Address(primary%3+1)); err != nil {
					k.T.Fatal(err)
				}
				k.Eventually("the call is aborted", call.aborted.Load)
				time.Sleep(15 * time.Second)
				got, err := durable.Ask[*wrapperspb.Int64Value](k.T.Context(), ref.With(wrapperspb.Int64(0)))
				if !sameDigits(got.GetValue(), want) {
					k.T.Errorf("got the digits %d, %v; want %d", got.GetValue(), err, want)
				}
				if s, err := durable.StatusOf(k.Node(primary)); err != nil || s.Undelivered != 0 {
					k.T.Errorf("got %d undelivered sends, %v; want none", s.Undelivered, err)
				}
			})
		})
	}
}

// TestEndOfAPrimaryInterruptsAHandler: so do a cut and the end of the node.
func TestEndOfAPrimaryInterruptsAHandler(t *testing.T) {
	for name, end := range map[string]func(*clustertest.Kit, int){
		"cut":  func(k *clustertest.Kit, i int) { k.Split([]int{i}, []int{i%3 + 1, (i+1)%3 + 1}) },
		"stop": (*clustertest.Kit).Kill,
	} {
		t.Run(name, func(t *testing.T) {
			withHangingCall(t, "tell", func(k *clustertest.Kit, primary int, _ actor.Ref[*wrapperspb.Int64Value], call *hangingCall) {
				end(k, primary)
				k.Eventually("the call is aborted", call.aborted.Load)
			})
		})
	}
}

// TestInterruptedMessagesWaitAnew: MaxWait bounds the wait for a primary. The time that messages
// have spent in and behind a handler does not count.
func TestInterruptedMessagesWaitAnew(t *testing.T) {
	withHangingCall(t, "tell", func(k *clustertest.Kit, primary int, ref actor.Ref[*wrapperspb.Int64Value], call *hangingCall) {
		ref.Tell(wrapperspb.Int64(2))
		time.Sleep(time.Minute)
		k.Split([]int{primary}, []int{primary%3 + 1, (primary+1)%3 + 1})
		k.Eventually("the call is aborted", call.aborted.Load)
		time.Sleep(500 * time.Millisecond)
		k.HealAll()
		time.Sleep(15 * time.Second)
		got, err := durable.Ask[*wrapperspb.Int64Value](k.T.Context(), ref.With(wrapperspb.Int64(0)))
		if !sameDigits(got.GetValue(), 12) {
			k.T.Errorf("got the digits %d, %v; want 12", got.GetValue(), err)
		}
	})
}

// TestContextEndsWithThePrimary: work that an entity has begun under its context must not go on
// beside that of the next primary, however the former one has lost its shard.
func TestContextEndsWithThePrimary(t *testing.T) {
	for name, lose := range map[string]func(k *clustertest.Kit, disk *atomic.Bool){
		"stop":        func(k *clustertest.Kit, _ *atomic.Bool) { k.Kill(3) },
		"cut":         func(k *clustertest.Kit, _ *atomic.Bool) { k.Split([]int{1, 2}, []int{3}) },
		"broken disk": func(k *clustertest.Kit, disk *atomic.Bool) { disk.Store(true); addWithin(k, 3, "c", 1, time.Second) },
	} {
		t.Run(name, func(t *testing.T) {
			var d disks
			var broken atomic.Bool
			d.of(3).Fault = failsIf(&broken)
			var contexts [4]atomic.Pointer[context.Context] // by node
			config := func(i int) clusterd.Config {
				boss := script{started: func(c *durable.Context, _ *int64) error { contexts[i].Store(new(c.Context())); return nil }}.kind("boss")
				boss.Always = []string{"boss"}
				return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{durable.Host(durable.Config{Shards: 1, Store: d.of(i)}, boss, Counter)}}
			}
			runs := func(i int) bool { ctx := contexts[i].Load(); return ctx != nil && (*ctx).Err() == nil }
			clustertest.Run(t, 3, config, func(k *clustertest.Kit) {
				settled(k, 3, 1, 2, 3)
				if err := durable.Transfer(k.T.Context(), k.Node(1), 0, k.Address(3)); err != nil {
					k.T.Fatal(err)
				}
				k.Eventually("it runs on node 3 alone", func() bool { return runs(3) && !runs(1) && !runs(2) })
				lose(k, &broken)
				k.Eventually("it runs elsewhere", func() bool { return runs(1) || runs(2) })
				if time.Sleep(time.Second); runs(3) {
					k.T.Error("the context of the former primary has not ended")
				}
				broken.Store(false)
			})
		})
	}
}

func failsIf(broken *atomic.Bool) func([]store.Op, bool) error {
	return func([]store.Op, bool) error {
		if broken.Load() {
			return errors.New("read-only file system")
		}
		return nil
	}
}
