package sharding_test

import (
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

func TestChildrenOfAMovingEntityFinishTheirQueues(t *testing.T) {
	for name, tc := range map[string]struct {
		each     time.Duration
		min, max int64
	}{
		"short queue": {10 * time.Millisecond, 100, 100},
		"time limit":  {time.Second, 6, 13},
	} {
		t.Run(name, func(t *testing.T) {
			var handled atomic.Int64
			writer := actor.Func(func(*actor.Context[int], int) error {
				time.Sleep(tc.each)
				handled.Add(1)
				return nil
			})
			kind := actor.NewKind("parent", func(string) actor.Behavior[command] {
				return actor.Func(func(c *actor.Context[command], _ command) error {
					child, err := actor.Spawn(c, "", writer)
					for i := range 100 {
						child.Tell(i)
					}
					return err
				})()
			})
			clustertest.Run(t, 3, func(int) clusterd.Config {
				return clusterd.Config{Services: []clusterd.Service{sharding.Host(kind)}}
			}, func(k *clustertest.Kit) {
				if _, err := actor.Ask[any](k.T.Context(), sharding.Ref(k.Node(1), kind, "x").With(wrapperspb.String("")).Ack()); err != nil {
					k.T.Fatal(err)
				}
				home := sharding.Home(k.Node(1), kind.Name, "x")
				for i := 1; i <= 3; i++ {
					if k.Node(i).System().Address() == home {
						if err := k.Node(i).Leave(k.T.Context()); (err != nil) != (tc.max < 100) {
							k.T.Errorf("Leave() = %v, want an error exactly if messages remain", err)
						}
						break
					}
				}
				time.Sleep(time.Minute)
				if n := handled.Load(); n < tc.min || n > tc.max {
					k.T.Errorf("the child handled %d messages, want %d to %d", n, tc.min, tc.max)
				}
			})
		})
	}
}
