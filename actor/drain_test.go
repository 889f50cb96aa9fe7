package actor_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
)

// forwardingTo returns a behavior that forwards all messages to a child.
func forwardingTo(t testing.TB, child func() actor.Behavior[int]) func() actor.Behavior[int] {
	return func() actor.Behavior[int] {
		var to actor.Ref[int]
		return actor.Func(func(c *actor.Context[int], _ int) error {
			if to.IsZero() {
				to = spawnB(t, c, "", child)
			}
			c.Forward(to)
			return nil
		})()
	}
}

// slowCounter takes a millisecond to count a message.
func slowCounter(n *atomic.Int64) func() actor.Behavior[int] {
	return actor.Func(func(*actor.Context[int], int) error {
		time.Sleep(time.Millisecond)
		n.Add(1)
		return nil
	})
}

// loadingFor stashes its messages until background work has taken d, and then becomes next.
func loadingFor(d time.Duration, next func() actor.Behavior[int]) func() actor.Behavior[int] {
	return actor.Func(func(c *actor.Context[int], n int) error {
		if n == 0 {
			actor.Go(c, sleepFor(d), func(int, error) int {
				c.Become(next())
				c.Unstash()
				return c.None()
			})
		}
		return c.Stash()
	})
}

// oneAtATime prepares each message with a second of background work, and stashes the others meanwhile.
func oneAtATime(next func() actor.Behavior[int]) func() actor.Behavior[int] {
	return func() actor.Behavior[int] {
		var busy, ready bool
		b := next()
		return actor.Func(func(c *actor.Context[int], n int) error {
			if ready {
				ready = false
				return b.Receive(c, n)
			}
			if !busy {
				busy = true
				actor.Go(c, sleepFor(time.Second), func(int, error) int {
					busy, ready = false, true
					c.Unstash()
					return c.None()
				})
			}
			return c.Stash()
		})()
	}
}

func sleepFor(d time.Duration) func(context.Context) (int, error) {
	return func(ctx context.Context) (int, error) {
		select {
		case <-time.After(d):
		case <-ctx.Done():
		}
		return 0, ctx.Err()
	}
}

func TestStopFinishesQueuedWorkOrFails(t *testing.T) {
	type constructor = func() actor.Behavior[int]
	stashing := actor.Func(func(c *actor.Context[int], _ int) error { return c.Stash() })
	quitting := actor.Func(func(c *actor.Context[int], _ int) error { time.Sleep(time.Second); c.Stop(); return nil })
	for name, tc := range map[string]struct {
		wrap     func(constructor) constructor
		finishes bool
	}{
		"child":      {func(b constructor) constructor { return forwardingTo(t, b) }, true},
		"grandchild": {func(b constructor) constructor { return forwardingTo(t, forwardingTo(t, b)) }, true},
		"pool as a child": {func(b constructor) constructor {
			return actor.Func(func(c *actor.Context[int], _ int) error {
				pool, err := actor.Pool(c, "", 2, b, actor.RoundRobin)
				c.Forward(pool)
				return err
			})
		}, true},
		"stash":                  {func(b constructor) constructor { return loadingFor(time.Second, b) }, true},
		"stash, then child":      {func(b constructor) constructor { return loadingFor(time.Second, forwardingTo(t, b)) }, true},
		"stash of a child":       {func(b constructor) constructor { return forwardingTo(t, loadingFor(time.Second, b)) }, true},
		"stash, one at a time":   {oneAtATime, true},
		"endless load":           {func(b constructor) constructor { return loadingFor(time.Hour, b) }, false},
		"never unstashed":        {func(constructor) constructor { return stashing }, false},
		"child never unstashes":  {func(constructor) constructor { return forwardingTo(t, stashing) }, false},
		"actor stops on its own": {func(constructor) constructor { return quitting }, false},
		"child stops on its own": {func(constructor) constructor { return forwardingTo(t, quitting) }, false},
	} {
		t.Run(name, func(t *testing.T) {
			actortest.Run(t, func(k *actortest.Kit) {
				var handled atomic.Int64
				ref := actortest.Spawn(k, tc.wrap(slowCounter(&handled)))
				for i := range 100 {
					ref.Tell(i)
				}
				err := actor.Stop(context.Background(), ref)
				if n := handled.Load(); (err == nil) != tc.finishes || (n == 100) != tc.finishes {
					k.Errorf("Stop returned %v after %d of 100 messages", err, n)
				}
			})
		})
	}
}

func TestStopWaitsOnlyForWorkThatAnAskAwaits(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		ref := spawn(k, k.System(), "", func(c *actor.Context[time.Duration], d time.Duration) error {
			replier := c.Replier()
			actor.Go(c, sleepFor(d), func(int, error) time.Duration { replier.Reply(true); return c.None() })
			return nil
		})
		ref.Tell(time.Hour)
		reply, began := actor.AskFuture[bool](k.Context(), ref.With(time.Second)), time.Now()
		k.Stop(ref)
		if _, err := reply.Result(); err != nil || time.Since(began) != time.Second {
			k.Errorf("the ask returned %v after %v, want nil after 1s", err, time.Since(began))
		}
	})
}

func TestStopDoesNotWaitForAnIdleChildToRestart(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		ref := spawn(k, k.System(), "", func(c *actor.Context[int], n int) error {
			fail := func(*actor.Context[int], int) error { return errBoom }
			spawn(k, c, "", fail, actor.WithSupervisor(actor.Backoff{Min: time.Hour})).Tell(n)
			return nil
		})
		ref.Tell(0)
		k.Settle()
		wantErr(k, actor.Stop(soon(k), ref), nil)
	})
}
