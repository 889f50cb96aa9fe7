package durable_test

import (
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// symmetricHosts configures hosts of which any seed can form the cluster.
func symmetricHosts(d *disks, seeds ...string) func(int) clusterd.Config {
	host := hosts(d, durable.Config{Shards: 4})
	return func(i int) clusterd.Config {
		cfg := host(i)
		cfg.Seeds, cfg.Symmetric = seeds, true
		return cfg
	}
}

func TestRestoredSeedMayStartLate(t *testing.T) {
	old, d := new(disks), new(disks)
	clustertest.Run(t, 3, hosts(old, durable.Config{Shards: 4}), func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		bumps(k, 1, 20, 1)
	})
	if err := durable.Restore(t.Context(), []store.Store{d.of(4)}, []store.Store{old.of(1), old.of(2), old.of(3)}, nil); err != nil {
		t.Fatal(err)
	}
	clustertest.Run(t, 3, symmetricHosts(d, "n4:1", "n1:1", "n2:1"), func(k *clustertest.Kit) {
		time.Sleep(time.Minute)
		if s, err := durable.StatusOf(k.Node(3)); err != nil || s.Founded || !strings.Contains(s.Waiting, "n4:1") {
			t.Fatalf("got %+v, %v, want a wait for the seed", s, err)
		}
		k.Add()
		k.Eventually("the store is ready", func() bool { return k.Node(1).Healthy() == nil })
		bumps(k, 1, 20, 2)
	})
}

func TestNewStoreWaitsOnlyForAbsentSeeds(t *testing.T) {
	for name, c := range map[string]struct {
		seeds, absent string
		after         time.Duration
	}{
		"all are members":      {"n1:1 n2:1 n3:1", "", 10 * time.Second},
		"fewer than Expect":    {"n1:1 n2:1", "", 10 * time.Second},
		"more than Expect":     {"n1:1 n2:1 n3:1 n4:1 n5:1", "n4:1, n5:1", 10 * time.Second},
		"one that never comes": {"n1:1 n2:1 n4:1", "n4:1", 130 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			clustertest.Run(t, 3, symmetricHosts(new(disks), strings.Fields(c.seeds)...), func(k *clustertest.Kit) {
				time.Sleep(c.after)
				for i := 1; i <= 3; i++ {
					if s, err := durable.StatusOf(k.Node(i)); err != nil || s.Founded != (c.absent == "") || s.Founded != (s.Waiting == "") || !strings.Contains(s.Waiting, c.absent) {
						t.Errorf("node %d: got %+v, %v, want the absent seeds %q", i, s, err, c.absent)
					}
				}
			})
		})
	}
}
