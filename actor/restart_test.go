package actor_test

import (
	"errors"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/mailbox"
)

func always(d actor.Decision) actor.SpawnOption {
	return actor.WithSupervisor(actor.SupervisorFunc(func(actor.Fault) actor.Decision { return d }))
}

// TestGoexitAtStashedMessage, which a timer has unstashed: its asker is told.
func TestGoexitAtStashedMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		open := false
		ref := spawn(t, newSystem(t, actor.Config{Small: true}), "", func(c *actor.Context[string], m string) error {
			switch {
			case m == "open":
				open = true
				c.Unstash()
			case open:
				runtime.Goexit()
			default:
				c.After(time.Second, "open")
				return c.Stash()
			}
			return nil
		})
		_, err := actor.Ask[any](soon(t), ref.With("question"))
		if _, ok := errors.AsType[*actor.Failure](err); !ok {
			t.Errorf("error = %v, want a *Failure", err)
		}
	})
}

// TestFailureAfterGoexitInStopHooks is that of the new behavior, which starts while the
// goroutine ends.
func TestFailureAfterGoexitInStopHooks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, starts := newSystem(t, actor.Config{Small: true}), 0
		ref := actor.RefOf[string](sys, sys.Proto().Root.Spawn(actor.CellFunc(func(c pa.Context) {
			switch m := c.Message().(type) {
			case *pa.Started:
				if starts++; starts == 2 {
					panic(errBoom)
				}
			case *pa.Restarting:
				runtime.Goexit()
			case string:
				if m == "fail" {
					panic(errBoom)
				}
				c.Respond(starts)
			}
		})))
		ref.Tell("fail")
		if got := ask[int](t, ref, "starts"); got != 3 {
			t.Errorf("%d starts, want 3", got)
		}
	})
}

// TestProducerThatKeepsFailing counts as failing in a row, however long ago the actor last started.
func TestProducerThatKeepsFailing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, made := newSystem(t, actor.Config{Small: true}), 0
		pid := sys.Proto().Root.Spawn(actor.CellProps(func() pa.Actor {
			if made++; made > 2 {
				panic(errBoom)
			}
			return pa.ReceiveFunc(func(c pa.Context) {
				if err, ok := c.Message().(error); ok {
					panic(err)
				}
			})
		}, actor.WithSupervisor(actor.Backoff{Limit: 3})))
		for range 2 {
			sys.Proto().Root.Send(pid, errBoom)
			time.Sleep(time.Minute)
		}
		if err := sys.Close(soon(t)); err != nil || made != 5 {
			t.Errorf("the producer was called %d times (%v), want 5", made, err)
		}
	})
}

// TestRestartWorksWithFilteringMiddleware: middleware that passes on the actor's own messages only does not
// keep a behavior that has failed, nor its timers.
func TestRestartWorksWithFilteringMiddleware(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		filter := actor.WithReceiverMiddleware(func(next pa.ReceiverFunc) pa.ReceiverFunc {
			return func(c pa.ReceiverContext, env *pa.MessageEnvelope) {
				switch env.Message.(type) {
				case string, error, do:
					next(c, env)
				}
			}
		})
		ref := spawnB(t, newSystem(t, actor.Config{Small: true}), "", func() actor.Behavior[any] { return &ticker{} }, filter)
		ref.Tell("tick")
		in(ref, func(c *actor.Context[any]) { c.After(time.Second, "tick") })
		ref.Tell(errBoom)
		time.Sleep(time.Minute)
		if got := ask[int](t, ref, any("count")); got != 0 {
			t.Errorf("%d ticks after the restart, want 0", got)
		}
	})
}

// TestResumeOfParentThatHasNotBegun resumes the child too, which WithOnInit has spawned.
func TestResumeOfParentThatHasNotBegun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{Small: true})
		var child actor.Ref[any]
		spawn(t, sys, "", doer, always(actor.Resume()), actor.WithOnInit(func(c pa.Context) {
			child = actor.RefOf[any](sys, c.Spawn(actor.Props(actor.Func(doer), always(actor.Escalate()))))
		}))
		child.Tell(errBoom)
		ask[int](t, child, 1)
	})
}

// TestChildFailsWhileParentBlocksInSend: the parent waits for room, and cannot decide.
func TestChildFailsWhileParentBlocksInSend(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		parent := spawn(t, newSystem(t, actor.Config{Small: true}), "", func(c *actor.Context[[]any], all []any) error {
			child := spawn(t, c, "", doer, actor.WithMailbox(mailbox.Bounded(1, mailbox.BackPressure)))
			for _, m := range all {
				if err := child.Send(soon(t), m); err != nil {
					return err
				}
			}
			c.Reply(len(all))
			return nil
		})
		ask[int](t, parent, []any{errBoom, 1, 2, 3})
	})
}

// TestChildrenThatEscalateTogether cost their parent one of the restarts that its limit allows.
func TestChildrenThatEscalateTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var parent actor.Ref[any]
		in(spawn(t, newSystem(t, actor.Config{Small: true}), "", doer), func(c *actor.Context[any]) {
			parent = spawn(t, c, "", doer, actor.WithSupervisor(actor.Backoff{Limit: 2}))
		})
		synctest.Wait()
		for _, want := range []error{nil, nil, actor.ErrStopped} {
			in(parent, func(c *actor.Context[any]) {
				for range 5 {
					spawn(t, c, "", doer, always(actor.Escalate())).Tell(errBoom)
				}
				time.Sleep(time.Second) // until all have failed
			})
			_, err := actor.Ask[int](soon(t), parent.With(1))
			wantErr(t, err, want)
		}
	})
}

// dependent fails when the actor that it needs has terminated.
type dependent struct{ needs actor.Ref[any] }

func (d dependent) Started(c *actor.Context[any]) error            { c.Watch(d.needs); return nil }
func (dependent) Receive(*actor.Context[any], any) error           { return nil }
func (dependent) Terminated(*actor.Context[any], actor.Gone) error { return errBoom }

// TestStopOfActorThatFailsAfterEachStart: Terminated overtakes the stop request every time.
func TestStopOfActorThatFailsAfterEachStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{Small: true})
		nobody := actor.RefOf[any](sys, sys.Proto().NewLocalPID("nobody"))
		ref := spawnB(t, sys, "", func() actor.Behavior[any] { return dependent{nobody} })
		wantErr(t, actor.Stop(soon(t), ref), nil)
	})
}

// TestUnstashingCountsTowardBackoffReset: an actor that works through its stash after a restart has started.
func TestUnstashingCountsTowardBackoffReset(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, open := newSystem(t, actor.Config{Small: true}), false
		ref := spawn(t, sys, "", func(c *actor.Context[any], m any) error {
			if open = open || m == "open"; !open {
				return c.Stash()
			}
			c.Unstash()
			time.Sleep(time.Second)
			err, _ := m.(error)
			return err
		}, actor.WithSupervisor(actor.Backoff{Limit: 1}))
		for range 3 {
			ref.Tell(errBoom)
			for i := range 20 {
				ref.Tell(i)
			}
		}
		ref.Tell("open")
		time.Sleep(time.Hour)
		if got := sys.DeadLetters().Stopped; got != 0 {
			t.Errorf("%d dead letters, want 0: the failures were 20 s apart", got)
		}
	})
}

func TestCloseEndsUnstashing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, open := newSystem(t, actor.Config{Small: true}), false
		ref := spawn(t, sys, "", func(c *actor.Context[any], m any) error {
			if open = open || m == "open"; !open {
				return c.Stash()
			}
			c.Unstash()
			time.Sleep(time.Second)
			return nil
		})
		for i := range 10 {
			ref.Tell(i)
		}
		ref.Tell("open")
		time.Sleep(1500 * time.Millisecond)
		wantErr(t, sys.Close(soon(t)), nil)
		if got := sys.DeadLetters().Stopped; got != 9 {
			t.Errorf("%d dead letters, want the 9 that were not begun", got)
		}
	})
}

// TestCloseLeavesUnstashingChildToItsParent: the parent may still need it for the message in hand.
func TestCloseLeavesUnstashingChildToItsParent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, open, handled := newSystem(t, actor.Config{Small: true}), false, 0
		spawn(t, sys, "", func(c *actor.Context[any], _ any) error {
			child := spawn(t, c, "", func(c *actor.Context[string], m string) error {
				if open = open || m == "open"; !open {
					return c.Stash()
				}
				c.Unstash()
				time.Sleep(time.Millisecond)
				if handled++; m == "count" {
					c.Reply(handled)
				}
				return nil
			})
			for _, m := range []string{"a", "b", "c", "open"} {
				child.Tell(m)
			}
			if got, err := actor.Ask[int](soon(t), child.With("count")); got != 5 {
				t.Errorf("got %d, %v, want 5", got, err)
			}
			return nil
		}).Tell("begin")
		synctest.Wait()
		wantErr(t, sys.Close(soon(t)), nil)
	})
}
