package durable_test

import (
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

func TestSecondCrashDoesNotDelayRebuild(t *testing.T) {
	const first, observer, rebuild = 6, 5, 10 * time.Second
	for name, second := range map[string]int{"coordinator": 1, "other host": 3} {
		t.Run(name, func(t *testing.T) {
			clustertest.Run(t, 6, hosts(new(disks), durable.Config{Shards: 64, Expect: 6, Rebuild: rebuild}), func(k *clustertest.Kit) {
				settled(k, 3, 1, 2, 3, 4, 5, 6)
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
