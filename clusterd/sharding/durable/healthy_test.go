package durable_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

func healthy(k *clustertest.Kit, node int) {
	k.T.Helper()
	k.Eventually("the node is healthy", func() bool { return k.Node(node).Healthy() == nil })
}

// TestHealthyNodeAnswersAtOnce: after a start of all nodes no shard has a primary until the
// leases of before have run out. Node 4 is a proxy.
func TestHealthyNodeAnswersAtOnce(t *testing.T) {
	const oneRetry = 300 * time.Millisecond // a new group's first message may come before the replica is there
	d := new(disks)
	config := func(i int) clusterd.Config {
		service := durable.Host(durable.Config{Shards: 8, Store: d.of(i)}, Counter)
		if i == 4 {
			service = durable.Proxy(durable.Config{Shards: 8}, Counter)
		}
		return clusterd.Config{Services: []clusterd.Service{service}}
	}
	for start, node := range []int{2, 1, 4} {
		clustertest.Run(t, 4, config, func(k *clustertest.Kit) {
			healthy(k, node)
			for i := range 40 {
				if got, err := addWithin(k, node, fmt.Sprint("c", i), 1, oneRetry); err != nil || got != int64(start+1) {
					k.T.Fatalf("start %d, node %d, c%d: got %d, %v, want %d", start+1, node, i, got, err, start+1)
				}
			}
		})
	}
}

// TestHealthyWithoutPrimaries: a StatefulSet may start the pods that have the other copies only
// once the first one is ready. And shards that are lost later leave the others in service.
func TestHealthyWithoutPrimaries(t *testing.T) {
	config := hosts(new(disks), durable.Config{Shards: 8})
	clustertest.Run(t, 3, config, func(k *clustertest.Kit) { settled(k, 3, 1, 2, 3) })
	clustertest.Run(t, 1, config, func(k *clustertest.Kit) { healthy(k, 1) })

	clustertest.Run(t, 3, hosts(new(disks), durable.Config{Shards: 8, Replicas: 1, Expect: 3}), func(k *clustertest.Kit) {
		healthy(k, 1)
		k.Kill(3)
		k.Settle()
		for range 200 {
			if err := k.Node(1).Healthy(); err != nil {
				k.T.Fatal(err)
			}
			time.Sleep(100 * time.Millisecond)
		}
	})
}
