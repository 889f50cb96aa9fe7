package sharding_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// A crashed node restarts before it is removed. The new process must not forward the messages for
// the old one, because later messages have taken the new route by then.
func TestOrderAfterQuickRestart(t *testing.T) {
	var mu sync.Mutex
	got := map[string][]int64{}
	kind := actor.NewKind("log", func(id string) actor.Behavior[*number] {
		return actor.Func(func(c *actor.Context[*number], m *number) error {
			mu.Lock()
			defer mu.Unlock()
			got[id] = append(got[id], m.Value)
			c.Reply(m)
			return nil
		})()
	})
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(kind)}}
	}, func(k *clustertest.Kit) {
		time.Sleep(5 * time.Second)
		k.Slow(1, 3, 30*time.Millisecond)
		k.Slow(2, 3, 30*time.Millisecond)
		const entities, each = 12, 200
		var wg sync.WaitGroup
		for id := range entities {
			ref := sharding.Ref(k.Node(1), kind, fmt.Sprint(id))
			wg.Go(func() {
				var asks []*actor.Future[*number]
				for i := range int64(each) {
					asks = append(asks, actor.AskFuture[*number](context.Background(), ref.With(&number{Value: i}).Within(time.Minute)))
					time.Sleep(50 * time.Millisecond)
				}
				for _, ask := range asks {
					if _, err := ask.Result(); err != nil && !errors.Is(err, actor.ErrNodeRemoved) {
						k.T.Errorf("entity %d: got %v, want a reply or ErrNodeRemoved", id, err)
					}
				}
			})
		}
		time.Sleep(time.Second)
		k.Kill(3)
		k.Restart(3)
		wg.Wait()
		mu.Lock()
		defer mu.Unlock()
		for id, list := range got {
			if !slices.IsSorted(list) || list[len(list)-1] != each-1 {
				k.T.Errorf("entity %s: got %v, want ascending numbers up to %d", id, list, each-1)
			}
		}
	})
}
