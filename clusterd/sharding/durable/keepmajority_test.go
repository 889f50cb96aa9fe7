package durable_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// appHosts configures n seeds with the timing of package app.
func appHosts(d *disks, n int, cfg durable.Config, kinds ...durable.AnyKind) func(int) clusterd.Config {
	cfg.Shards, cfg.Expect = 8, n
	var seeds []string
	for i := 1; i <= n; i++ {
		seeds = append(seeds, fmt.Sprintf("n%d:1", i))
	}
	return func(i int) clusterd.Config {
		return clusterd.Config{
			Seeds: seeds, Symmetric: true, LeaveTimeout: time.Minute, FinalizeUpgrades: true,
			Services: hosts(d, cfg, kinds...)(i).Services,
		}
	}
}

// stopWithin does what SIGTERM does, and checks that it succeeds in time.
func stopWithin(k *clustertest.Kit, limit time.Duration, i int) {
	k.T.Helper()
	began := time.Now()
	err := k.Node(i).Close()
	k.T.Logf("node %d stopped after %v", i, time.Since(began))
	if err != nil || k.Node(i).Err() != nil || time.Since(began) > limit {
		k.T.Errorf("node %d stopped after %v with %v, %v; want no error within %v", i, time.Since(began), err, k.Node(i).Err(), limit)
	}
}

func wantPause(k *clustertest.Kit, via int) {
	k.T.Helper()
	if _, err := add(k, via, "paused", 1); err == nil {
		k.T.Errorf("node %d has acknowledged a write without a majority", via)
	}
}

func TestTwoOfThreeDisksSurviveStopsInTurn(t *testing.T) {
	atAll := Counter
	atAll.Name, atAll.Level = "all", durable.All
	for name, kinds := range map[string][]durable.AnyKind{"Quorum": nil, "All": {atAll}} {
		for _, order := range [][3]int{{1, 2, 3}, {3, 2, 1}, {2, 1, 3}} {
			t.Run(fmt.Sprint(name, order), func(t *testing.T) {
				clustertest.Run(t, 3, appHosts(new(disks), 3, durable.Config{KeepMajority: true}, kinds...), func(k *clustertest.Kit) {
					last := order[2]
					settled(k, 3, 1, 2, 3)
					bumps(k, last, 20, 1)
					stopWithin(k, 2*time.Second, order[0])
					time.Sleep(20 * time.Second) // longer than Rebuild
					wantVoters(k, last, 3)
					bumps(k, last, 20, 2)
					stopWithin(k, 2*time.Second, order[1])
					wantPause(k, last)
					stopWithin(k, 2*time.Second, last)
					k.Restart(order[0])
					k.Restart(order[1])
					bumps(k, order[0], 20, 3)
				})
			})
		}
	}
}

func TestByDefaultTheLastOfThreeNodesServes(t *testing.T) {
	clustertest.Run(t, 3, appHosts(new(disks), 3, durable.Config{}), func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		bumps(k, 3, 20, 1)
		stopWithin(k, 2*time.Second, 1)
		stopWithin(k, 2*time.Second, 2)
		wantVoters(k, 3, 1)
		bumps(k, 3, 20, 2)
		stopWithin(k, 2*time.Second, 3)
	})
}

// This is how to scale in to one node on purpose.
func TestOneHostWithoutKeepMajorityLetsShardsShrink(t *testing.T) {
	for stays := 1; stays <= 3; stays++ {
		d := new(disks)
		clustertest.Run(t, 3, func(i int) clusterd.Config { return appHosts(d, 3, durable.Config{KeepMajority: i != stays})(i) }, func(k *clustertest.Kit) {
			settled(k, 3, 1, 2, 3)
			bumps(k, stays, 20, 1)
			stopWithin(k, 2*time.Second, stays%3+1)
			stopWithin(k, 2*time.Second, (stays+1)%3+1)
			bumps(k, stays, 20, 2)
		})
	}
}

func TestKeepMajorityHasNoEffectInMemory(t *testing.T) {
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{durable.Host(durable.Config{Shards: 8, KeepMajority: true}, Counter)}}
	}, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		bumps(k, 3, 20, 1)
		leave(k, 1, 2)
		bumps(k, 3, 20, 2)
	})
}
