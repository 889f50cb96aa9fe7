package servicetest

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// The leaving primary needs about 4 s to deliver its publications, which is longer than a Raft transfer may take.
func TestDurablePublicationsStayBehindABacklog(t *testing.T) {
	const ids, calls = 8, 60
	kind := durable.NewKind("announcer", func(string) durable.Behavior[*wrapperspb.Int64Value] {
		return &announcer{publish: func(sys *actor.System, c count) { _ = counts.Publish(clusterd.NodeOf(sys), c) }}
	})
	clustertest.Run(t, 5, func(i int) clusterd.Config {
		cfg := clusterd.Config{Services: []clusterd.Service{pubsub.Host()}}
		if i != 4 {
			cfg.Services = append(cfg.Services, durable.Host(durable.Config{Store: new(store.Memory), Shards: 4, Expect: 1}, kind))
		}
		return cfg
	}, func(k *clustertest.Kit) {
		var inOrder atomic.Int32
		last := map[string]int{}
		subscriber := spawnFor(k, 4, 4, "", func(_ *actor.Context[count], c count) {
			if c.N > last[c.ID] {
				last[c.ID] = c.N
				inOrder.Add(1)
			}
		})
		if err := counts.Subscribe(k.Node(4), subscriber); err != nil {
			k.T.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		k.Slow(3, 4, 100*time.Millisecond)
		for range 40 {
			_ = counts.Publish(k.Node(3), count{ID: string(make([]byte, 10<<10))}) // 60 KiB in JSON
		}
		var callers sync.WaitGroup
		for id := range ids {
			callers.Go(func() {
				for n := range int64(calls) {
					if _, err := actor.Ask[string](k.T.Context(), durable.Ref(k.Node(1), kind, fmt.Sprint(id)).With(wrapperspb.Int64(n+1)).Within(time.Minute)); err != nil {
						k.T.Error(err)
					}
					time.Sleep(20 * time.Millisecond)
				}
			})
		}
		time.Sleep(100 * time.Millisecond)
		err := k.Node(3).Close()
		callers.Wait()
		if time.Sleep(time.Second); err != nil || inOrder.Load() != ids*calls {
			k.T.Errorf("Close() = %v, and %d of %d publications arrived in order", err, inOrder.Load(), ids*calls)
		}
	})
}
