package actor_test

import (
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
)

func TestPoolReplacesRetiringRouteesAtOnce(t *testing.T) {
	for name, retire := range map[string]string{"by itself": "stop", "by its supervisor": "fail"} {
		t.Run(name, func(t *testing.T) {
			actortest.Run(t, func(k *actortest.Kit) {
				stopIt := actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.StopIt() })
				pool := newPool(k, 1, actortest.NewProbe[done](k), actor.RoundRobin, actor.WithSupervisor(stopIt))
				for range 20 {
					pool.Tell(job{do: retire})
					k.Advance(100 * time.Millisecond)
					actortest.Ask[string](k, pool.With(job{do: "name"}))
				}
			})
		})
	}
}
