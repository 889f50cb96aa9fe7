package durable_test

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// TestCoordinatorDoesNotGuessAZone: the coordinator restarts while a host is down, and so does not
// know that host's zone. No copy moves for it, and those of a lost disk are made again.
func TestCoordinatorDoesNotGuessAZone(t *testing.T) {
	d := new(disks)
	clustertest.Run(t, 6, func(i int) clusterd.Config {
		cfg := hosts(d, durable.Config{Shards: 32, Expect: 6, Rebuild: time.Hour})(i)
		cfg.Zone = []string{"a", "b"}[i%2]
		return cfg
	}, func(k *clustertest.Kit) {
		placement := func() (all [][]string) {
			time.Sleep(20 * time.Second)
			rows, err := durable.Table(k.Node(2))
			if err != nil {
				k.T.Fatal(err)
			}
			for _, r := range rows {
				all = append(all, slices.Sorted(slices.Values(append(r.Replicas, r.Primary))))
			}
			return all
		}
		before := placement()
		k.Kill(6)
		time.Sleep(10 * time.Second)
		k.Kill(1)
		k.Restart(1)
		if diff := cmp.Diff(before, placement()); diff != "" {
			k.T.Errorf("copies have moved (-before +after):\n%s", diff)
		}
		k.Kill(3)
		d.lose(3)
		k.Restart(3)
		for shard, at := range placement() {
			if !slices.Contains(before[shard], k.Address(6)) && (len(at) != 3 || slices.Contains(at, "")) {
				k.T.Errorf("shard %d: got copies at %q, want 3", shard, at)
			}
		}
	})
}
