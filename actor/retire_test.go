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

func TestStopOfAPoolWhoseRouteesStopInStarted(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		pool, _ := actor.Pool(k.System(), "", 2, hooks{started: intContext.Stop}.new, actor.RoundRobin)
		pool.Tell(0)
		wantErr(k, actor.Stop(soon(k), pool), context.DeadlineExceeded)
		k.Advance(time.Minute)
		if _, err := actor.Routees(soon(k), pool); err == nil {
			k.Error("the pool still runs")
		}
	})
}
