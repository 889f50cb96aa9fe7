package actor_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
	"github.com/pando-go/pando/mailbox"
)

func TestFailedParentInterruptsAChildThatWaitsForIt(t *testing.T) {
	send := func(ctx context.Context, parent actor.Ref[int]) error { return parent.Send(ctx, 1) }
	ask := func(ctx context.Context, parent actor.Ref[int]) error {
		_, err := actor.Ask[any](ctx, parent.With(1).Ack())
		return err
	}
	for name, tc := range map[string]struct {
		wait     func(context.Context, actor.Ref[int]) error
		decision actor.Decision
	}{
		"send, restart": {send, actor.Restart(time.Second)},
		"ask, restart":  {ask, actor.Restart(time.Second)},
		"send, stop":    {send, actor.StopIt()},
	} {
		t.Run(name, func(t *testing.T) {
			actortest.Run(t, func(k *actortest.Kit) {
				var interrupted, renewed atomic.Bool
				feed := func(c *actor.Context[actor.Ref[int]], parent actor.Ref[int]) error {
					ctx, cancel := context.WithTimeout(c.Context(), time.Hour)
					defer cancel()
					for tc.wait(ctx, parent) == nil {
					}
					interrupted.Store(c.Context().Err() != nil)
					return nil
				}
				parent := spawn(k, k.System(), "", func(c *actor.Context[int], n int) error {
					switch n {
					case 0:
						c.Self().Tell(2) // before the child fills the mailbox
						spawn(k, c, "", feed).Tell(c.Self())
					case 2:
						return errBoom
					case 3:
						spawn(k, c, "", func(c *actor.Context[int], _ int) error {
							renewed.Store(c.Context().Err() == nil)
							return nil
						}).Tell(0)
					}
					time.Sleep(time.Millisecond)
					return nil
				}, actor.WithMailbox(mailbox.Bounded(10, mailbox.BackPressure)),
					actor.WithSupervisor(actor.SupervisorFunc(func(actor.Fault) actor.Decision { return tc.decision })))
				parent.Tell(0)
				k.Advance(time.Minute)
				if !interrupted.Load() {
					k.Error("the child still waits for its parent")
				}
				parent.Tell(3)
				k.Advance(2 * time.Hour)
				if restarts := tc.decision != actor.StopIt(); renewed.Load() != restarts {
					k.Errorf("a new child has a live context: %v, want %v", renewed.Load(), restarts)
				}
			})
		})
	}
}
