package actor_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
)

func TestPoolKeepsTheQueueOfARouteeThatStops(t *testing.T) {
	stopIt := actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.StopIt() })
	stop := func(c intContext) error { c.Stop(); return nil }
	for name, tc := range map[string]struct {
		jobs, each int
		retire     func(intContext) error
	}{
		"by itself":         {1000, 50, stop},
		"after each job":    {50_000, 1, stop},
		"by its supervisor": {1000, 50, func(intContext) error { return errBoom }},
	} {
		t.Run(name, func(t *testing.T) {
			actortest.Run(t, func(k *actortest.Kit) {
				var next [4]int // by routee
				var handled atomic.Int64
				pool, _ := actor.Pool(k.System(), "", 4, func() actor.Behavior[int] {
					jobs := 0
					return actor.Func(func(c intContext, n int) error {
						if jobs++; jobs > tc.each || n/4 != next[n%4] {
							k.Errorf("got job %d as number %d of its behavior, after %d of its routee", n, jobs, next[n%4])
						}
						next[n%4]++
						if handled.Add(1); jobs == tc.each {
							return tc.retire(c)
						}
						return nil
					})()
				}, actor.RoundRobin, actor.WithSupervisor(stopIt))
				for i := range tc.jobs {
					pool.Tell(i)
				}
				k.Settle() // no time passes
				if n := handled.Load(); n != int64(tc.jobs) {
					k.Errorf("%d jobs were handled, want %d", n, tc.jobs)
				}
				k.Stop(pool)
			})
		})
	}
}

func TestRouteeThatStopsWithoutWorkIsReplacedWithBackoff(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		var starts atomic.Int64
		pool, _ := actor.Pool(k.System(), "", 1, hooks{
			started: func(c intContext) { starts.Add(1); c.Self().Tell(0) },
			receive: func(c intContext, _ int) { c.Stop() },
		}.new, actor.RoundRobin)
		k.Advance(time.Minute)
		began := time.Now()
		if k.Stop(pool); starts.Load() < 10 || starts.Load() > 30 || time.Since(began) > 0 {
			k.Errorf("got %d starts in a minute and a stop of %v, want 10 to 30 and no delay", starts.Load(), time.Since(began))
		}
	})
}

// failingStart is a behavior whose Started returns an error.
type failingStart struct{ hooks }

func (failingStart) Started(intContext) error { return errBoom }

func TestPoolWhoseRouteesCannotWorkKeepsNoCallerWaiting(t *testing.T) {
	for name, b := range map[string]actor.Behavior[int]{
		"Started fails":         failingStart{},
		"Started stops":         hooks{started: intContext.Stop},
		"the handler postpones": hooks{receive: func(c intContext, _ int) { _ = c.Stash(); c.Stop() }},
	} {
		t.Run(name, func(t *testing.T) {
			actortest.Run(t, func(k *actortest.Kit) {
				pool, _ := actor.Pool(k.System(), "", 2, func() actor.Behavior[int] { return b }, actor.RoundRobin,
					actor.WithSupervisor(actor.Backoff{Limit: 2, Within: time.Minute}))
				k.Advance(time.Second)
				began := time.Now()
				_, err := actor.Ask[int](context.Background(), pool.With(0).Within(time.Minute))
				pool.Tell(0)
				_ = actor.Stop(soon(k), pool) // it may report the tell
				if err == nil || time.Since(began) > 5*time.Second {
					k.Errorf("got %v, and the ask and the stop took %v; want an error within 5 s", err, time.Since(began))
				}
			})
		})
	}
}

func TestRouteeThatStopsAfterEachStashedMessageHandlesThemAll(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		const open = -1
		var isOpen atomic.Bool
		var handled atomic.Int64
		pool, _ := actor.Pool(k.System(), "", 1, hooks{receive: func(c intContext, n int) {
			if n == open {
				isOpen.Store(true)
			} else if !isOpen.Load() {
				_ = c.Stash()
				return
			}
			handled.Add(1)
			c.Stop()
		}}.new, actor.RoundRobin)
		for _, n := range []int{1, 2, 3, open, 4} {
			pool.Tell(n)
		}
		if k.Advance(time.Minute); handled.Load() != 5 {
			k.Errorf("%d messages were handled, want 5", handled.Load())
		}
	})
}
