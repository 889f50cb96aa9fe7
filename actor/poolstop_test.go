package actor_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
	"github.com/pando-go/pando/mailbox"
)

func TestStopDrainsAPool(t *testing.T) {
	escalate := actor.WithSupervisor(actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.Escalate() }))
	for name, tc := range map[string]struct {
		third   string // what the third of twenty jobs does
		opts    []actor.SpawnOption
		handled int
	}{
		"healthy":          {"wait", nil, 20},
		"bounded":          {"wait", []actor.SpawnOption{actor.WithMailbox(mailbox.Bounded(10, mailbox.Fail))}, 20},
		"routee restarts":  {"fail", nil, 19},
		"routee stops":     {"stop", nil, 20},
		"routee escalates": {"fail", []actor.SpawnOption{escalate}, 2},
	} {
		t.Run(name, func(t *testing.T) {
			actortest.Run(t, func(k *actortest.Kit) {
				p := actortest.NewProbe[done](k)
				pool := newPool(k, 2, p, actor.RoundRobin, tc.opts...)
				for i := range 20 {
					if i == 2 {
						pool.Tell(job{do: tc.third})
					} else {
						pool.Tell(job{do: "wait"})
					}
				}
				if err := actor.Stop(soon(k), pool); (err != nil) != (tc.handled < 19) {
					k.Fatalf("Stop returned %v after %d jobs", err, tc.handled)
				}
				counts(p, tc.handled)
			})
		})
	}
}

func TestStoppingPoolDeliversGatheredReplies(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		pool := newPool(k, 2, actortest.NewProbe[done](k), actor.ScatterGather[job](time.Hour))
		pool.Tell(job{do: "wait"})
		reply := actor.AskFuture[string](k.Context(), pool.With(job{do: "name"}))
		k.Stop(pool)
		if _, err := reply.Result(); err != nil {
			k.Error(err)
		}
	})
}

func TestStoppingPoolRefusesMessagesAndYieldsToClose(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		pool := newPool(k, 2, actortest.NewProbe[done](k), actor.RoundRobin)
		for range 1000 { // more than the kit's Close waits for
			pool.Tell(job{do: "wait"})
		}
		wantErr(k, actor.Stop(soon(k), pool), context.DeadlineExceeded)
		_, err := actor.Ask[string](soon(k), pool.With(job{do: "name"}))
		wantErr(k, err, actor.ErrStopped)
	})
}

type unstartableWorker struct{ worker }

func (*unstartableWorker) Started(*actor.Context[job]) error { return errors.New("cannot start") }

func TestStopOfAPoolWhoseRouteesCannotStart(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		pool, _ := actor.Pool(k.System(), "", 2, func() actor.Behavior[job] { return new(unstartableWorker) }, actor.RoundRobin)
		pool.Tell(job{})
		wantErr(k, actor.Stop(soon(k), pool), context.DeadlineExceeded)
		k.Advance(time.Minute)
		if _, err := actor.Routees(soon(k), pool); err == nil {
			k.Error("the pool still runs")
		}
	})
}
