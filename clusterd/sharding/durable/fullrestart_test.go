package durable_test

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// TestFullRestartMovesNoCopy: the coordinator hears of some shards before the others, which are no
// longer where they were created.
func TestFullRestartMovesNoCopy(t *testing.T) {
	clustertest.Run(t, 3, hosts(new(disks), durable.Config{Shards: 32}), func(k *clustertest.Kit) {
		placement := func() (all [][]string) {
			time.Sleep(time.Minute)
			rows, err := durable.Table(k.Node(1))
			if err != nil {
				k.T.Fatal(err)
			}
			for _, r := range rows {
				all = append(all, slices.Sorted(slices.Values(append(r.Replicas, r.Primary))))
			}
			return all
		}
		settled(k, 3, 1, 2, 3)
		k.Add()
		k.Add()
		before := placement()
		for i := 1; i <= 5; i++ {
			k.Kill(i)
		}
		for i := 1; i <= 5; i++ {
			k.Restart(i)
			time.Sleep(2 * time.Second)
		}
		if diff := cmp.Diff(before, placement()); diff != "" {
			k.T.Errorf("copies have moved (-before +after):\n%s", diff)
		}
	})
}
