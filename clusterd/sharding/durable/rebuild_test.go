package durable_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

func TestSecondCrashDoesNotDelayRebuild(t *testing.T) {
	const first, observer, rebuild = 7, 6, 10 * time.Second
	for second := 1; second < observer; second++ { // node 1 is the coordinator
		t.Run(fmt.Sprint("node ", second), func(t *testing.T) {
			clustertest.Run(t, 7, hosts(new(disks), durable.Config{Shards: 64, Expect: 7, Rebuild: rebuild}), func(k *clustertest.Kit) {
				settled(k, 3, 1, 2, 3, 4, 5, 6, 7)
				holds := func(r durable.Row, node int) bool {
					return r.Primary == k.Address(node) || slices.Contains(r.Replicas, k.Address(node))
				}
				rows, err := durable.Table(k.Node(observer))
				rows = slices.DeleteFunc(rows, func(r durable.Row) bool { return !holds(r, first) || holds(r, second) })
				if len(rows) == 0 {
					k.T.Fatalf("no shard loses only the first node: %v", err)
				}
				k.Kill(first)
				time.Sleep(rebuild - 2*time.Second)
				k.Kill(second)
				time.Sleep(8 * time.Second)
				for _, r := range rows {
					if r, err := durable.RowOf(k.Node(observer), r.First); holds(r, first) || holds(r, second) || len(r.Replicas) != 2 {
						k.T.Errorf("got %+v, %v; want three replicas on running nodes", r, err)
					}
				}
			})
		})
	}
}
