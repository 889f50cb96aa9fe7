package actor_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/mailbox"
)

func TestAfterAndEvery(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		ref := spawnChronicler(t, sys, d)
		in(ref, func(c *actor.Context[any]) {
			c.After(1500*time.Millisecond, "once")
			c.Every(time.Second, "tick")
		})
		time.Sleep(3500 * time.Millisecond)
		d.want(t, "started", "tick", "once", "tick", "tick")
		if err := actor.Stop(t.Context(), ref); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		d.want(t, "stopped")
	})
}

// TestStoppedTimerNeverDelivers, not even when its message is queued.
func TestStoppedTimerNeverDelivers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		ref := spawnChronicler(t, sys, d)
		in(ref, func(c *actor.Context[any]) {
			once, tick := c.After(time.Second, "once"), c.Every(time.Second, "tick")
			time.Sleep(5 * time.Second) // both have fired
			once.Stop()
			tick.Stop()
			actor.Timer{}.Stop()
		})
		time.Sleep(time.Minute)
		d.want(t, "started")
	})
}

func TestSlowActorSkipsTicks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		ref := spawnChronicler(t, sys, d)
		in(ref, func(c *actor.Context[any]) {
			c.Every(time.Second, "tick")
			time.Sleep(100*time.Second + time.Millisecond)
		})
		time.Sleep(101500 * time.Millisecond)
		d.want(t, "started", "tick", "tick")
	})
}

func TestRestartEndsTimers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		ref := spawnChronicler(t, sys, d)
		in(ref, func(c *actor.Context[any]) { c.Every(time.Second, "tick") })
		ref.Tell(errBoom)
		time.Sleep(time.Minute)
		d.want(t, "started", "stopped: boom", "started")
	})
}

// TestStoppedTimersAreForgotten: an actor may set a timer for each message and stop
// it at the next, for ever.
func TestStoppedTimersAreForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{})
		ref := spawn(t, sys, "", doer)
		in(ref, func(c *actor.Context[any]) {
			for range 100 {
				c.After(time.Hour, "late").Stop()
				c.Every(time.Hour, "tick").Stop()
				c.Idle(time.Hour, "idle").Stop()
			}
			c.After(time.Second, "soon")
			last := c.After(time.Hour, "late")
			go last.Stop() // Stop may come from anywhere
		})
		synctest.Wait()
		if n := actor.LiveTimers(ref); n != 1 {
			t.Errorf("%d timers, want the one that will ring", n)
		}
		time.Sleep(time.Minute)
		if n := actor.LiveTimers(ref); n != 0 {
			t.Errorf("%d timers, want none", n)
		}
	})
}

// A timer's message has its own rank in a mailbox with an order.
func TestPriorityMailboxRanksTimerMessage(t *testing.T) {
	rank := func(m any) int {
		if m == "urgent" {
			return 0
		}
		return 1
	}
	for name, box := range map[string]mailbox.Producer{
		"levels": mailbox.StablePriority(2, rank),
		"less":   mailbox.StablePriorityFunc(func(a, b any) bool { return rank(a) < rank(b) }),
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var got []string
				ref := spawn(t, newSystem(t, actor.Config{}), "", func(c *actor.Context[string], m string) error {
					if got = append(got, m); m == "go" {
						c.After(time.Second, "urgent")
						time.Sleep(2 * time.Second)
					}
					return nil
				}, actor.WithMailbox(box))
				ref.Tell("go")
				synctest.Wait()
				ref.Tell("a")
				ref.Tell("b")
				time.Sleep(3 * time.Second)
				synctest.Wait()
				if want := []string{"go", "urgent", "a", "b"}; !slices.Equal(got, want) {
					t.Errorf("handled %q, want %q", got, want)
				}
			})
		})
	}
}

// What a behavior has begun before its start failed is no mail: it neither fills the mailbox
// nor holds up a Stop.
func TestFailedStartsLeaveNothingInTheMailbox(t *testing.T) {
	begins := map[string]func(*actor.Context[any]){
		"Every": func(c *actor.Context[any]) { c.Every(time.Second, "tick") },
		"Idle":  func(c *actor.Context[any]) { c.Idle(time.Second, "idle") },
		"Go": func(c *actor.Context[any]) {
			actor.Go(c, func(context.Context) (int, error) { return 0, nil }, func(int, error) any { return "done" })
		},
		"AskThen": func(c *actor.Context[any]) {
			nobody := actor.RefOf[any](c.System(), c.System().Proto().NewLocalPID("nobody"))
			actor.AskThen(c, nobody.With("hello"), time.Second, func(int, error) any { return "answer" })
		},
	}
	boxes := map[string][]actor.SpawnOption{
		"unbounded": nil,
		"bounded":   {actor.WithMailbox(mailbox.Bounded(4, mailbox.Fail))},
		"ordered":   {actor.WithMailbox(mailbox.ControlAware(nil))},
	}
	for name, begin := range begins {
		for kind, box := range boxes {
			failing := func(t *testing.T, d *diary, until time.Time) actor.Ref[any] {
				ref := spawnB(t, newSystem(t, actor.Config{}), "", func() actor.Behavior[any] {
					return &chronicler{d: d, start: func(c *actor.Context[any]) error {
						if time.Now().After(until) {
							return nil
						}
						begin(c)
						time.Sleep(2 * time.Second)
						return errBoom
					}}
				}, box...)
				time.Sleep(time.Minute)
				return ref
			}
			t.Run(name+"/"+kind+"/stop", func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					ref := failing(t, &diary{}, time.Now().Add(time.Hour))
					wantErr(t, actor.Stop(soon(t), ref), nil)
				})
			})
			t.Run(name+"/"+kind+"/ask", func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					ref := failing(t, &diary{}, time.Now().Add(90*time.Second))
					if _, err := actor.Ask[int](t.Context(), ref.With(1).Within(time.Minute)); err != nil {
						t.Error(err)
					}
				})
			})
		}
	}
}
