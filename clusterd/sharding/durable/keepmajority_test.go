package durable_test

import (
	"fmt"
	"log/slog"
	"sync"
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
			Seeds: seeds, Symmetric: true, LeaveTimeout: time.Minute,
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
	for name, kinds := range map[string][]durable.AnyKind{"Quorum": nil, "All": {counterAtAll()}} {
		for _, order := range [][3]int{{1, 2, 3}, {3, 2, 1}, {2, 1, 3}} {
			t.Run(fmt.Sprint(name, order), func(t *testing.T) {
				clustertest.Run(t, 3, appHosts(new(disks), 3, durable.Config{}, kinds...), func(k *clustertest.Kit) {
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

func TestPauseIsExplainedInTheLog(t *testing.T) {
	d, log := new(disks), new(warningLog)
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		cfg := appHosts(d, 3, durable.Config{})(i)
		cfg.Logger = slog.New(slog.NewTextHandler(log, nil))
		return cfg
	}, func(k *clustertest.Kit) {
		const advice = "operating.md#scaling-in"
		settled(k, 3, 1, 2, 3)
		leave(k, 1)
		if got := log.with(advice); len(got) > 0 {
			k.T.Errorf("got %q while two nodes serve", got)
		}
		leave(k, 2)
		for _, warning := range []string{"shards pause without this node", "shards have no primary"} {
			if len(log.with(warning, "majority", advice)) == 0 {
				k.T.Errorf("no warning %q gives the reason and the advice", warning)
			}
		}
	})
}

// No stop may wait for a majority that the running nodes do not have.
func TestStopsDoNotWaitForAMajority(t *testing.T) {
	for name, c := range map[string]struct {
		replicas int
		before   func(k *clustertest.Kit)
		stops    []int
	}{
		"in turn":       {3, func(*clustertest.Kit) {}, []int{1, 2, 3, 4, 5}},
		"five replicas": {5, func(*clustertest.Kit) {}, []int{5, 4, 3, 2, 1}},
		"after crashes": {3, func(k *clustertest.Kit) {
			k.Kill(4)
			k.Kill(5)
			k.Settle()
		}, []int{1, 2, 3}},
		"after a partial start": {3, func(k *clustertest.Kit) {
			for i := 1; i <= 5; i++ {
				mustLeave(k, i)
			}
			k.Restart(1)
			k.Restart(2)
			time.Sleep(20 * time.Second)
		}, []int{1, 2}},
	} {
		t.Run(name, func(t *testing.T) {
			clustertest.Run(t, 5, appHosts(new(disks), 5, durable.Config{Replicas: c.replicas}), func(k *clustertest.Kit) {
				settled(k, c.replicas, 1, 2, 3, 4, 5)
				bumps(k, 1, 20, 1)
				c.before(k)
				for _, i := range c.stops {
					stopWithin(k, 3*time.Second, i)
				}
				for i := 1; i <= 5; i++ {
					k.Restart(i)
				}
				settled(k, c.replicas, 1, 2, 3, 4, 5)
				bumps(k, 1, 20, 2)
			})
		})
	}
}

func TestStopDoesNotWaitForStandbysToTakeOver(t *testing.T) {
	d := new(disks)
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		return appHosts(d, 3, durable.Config{Standby: i == 3})(i)
	}, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		bumps(k, 3, 20, 1)
		stopWithin(k, 2*time.Second, 1)
		bumps(k, 3, 20, 2)
		stopWithin(k, 2*time.Second, 2)
		wantPause(k, 3)
		k.Restart(1)
		time.Sleep(10 * time.Second)
		bumps(k, 3, 20, 3)
	})
}

func TestLeavesAtOnceKeepAllReplicas(t *testing.T) {
	for _, n := range []int{3, 5} {
		clustertest.Run(t, n, appHosts(new(disks), n, durable.Config{Replicas: n}), func(k *clustertest.Kit) {
			settled(k, n, []int{1, 2, 3, 4, 5}[:n]...)
			bumps(k, n, 20, 1)
			var stops sync.WaitGroup
			for i := 1; i < n; i++ {
				k.Slow(i, n, time.Duration(i)*10*time.Millisecond)
				stops.Go(func() { stopWithin(k, 3*time.Second, i) })
			}
			stops.Wait()
			wantVoters(k, n, n)
			wantPause(k, n)
		})
	}
}
