package durable_test

import (
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// leave has nodes leave one after the other, each some time after the one before.
func leave(k *clustertest.Kit, nodes ...int) {
	k.T.Helper()
	for _, i := range nodes {
		if err := k.Node(i).Leave(k.T.Context()); err != nil {
			k.T.Fatalf("node %d: %v", i, err)
		}
		time.Sleep(30 * time.Second)
	}
}

// inMemory configures hosts without stores.
func inMemory(shards int) func(int) clusterd.Config {
	return func(int) clusterd.Config {
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{durable.Host(durable.Config{Shards: shards}, Counter)}}
	}
}

// TestShardsInMemoryShrinkWithTheCluster: the last of three nodes serves everything, and the
// others come back to it.
func TestShardsInMemoryShrinkWithTheCluster(t *testing.T) {
	clustertest.Run(t, 3, inMemory(8), func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		bumps(k, 1, 20, 1)
		leave(k, 3)
		wantVoters(k, 1, 2)
		bumps(k, 1, 20, 2)
		leave(k, 2)
		wantVoters(k, 1, 1)
		bumps(k, 1, 20, 3)
		k.Restart(2)
		k.Restart(3)
		settled(k, 3, 1, 2, 3)
		bumps(k, 3, 20, 4)
		leave(k, 1, 2)
		bumps(k, 3, 20, 5)
	})
}

func TestLeavesDropOnlyReplicasInMemory(t *testing.T) {
	d := new(disks)
	clustertest.Run(t, 4, func(i int) clusterd.Config {
		cfg := durable.Config{Shards: 8, Replicas: 4}
		if i <= 3 {
			cfg.Store = d.of(i)
		}
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{durable.Host(cfg, Counter)}}
	}, func(k *clustertest.Kit) {
		settled(k, 4, 1, 2, 3, 4)
		leave(k, 3)
		wantVoters(k, 1, 4)
		leave(k, 4)
		wantVoters(k, 1, 3)
		bumps(k, 1, 20, 1)
		leave(k, 2)
		wantPause(k, 1)
	})
}

// TestLeaveWithoutReplicasOrPrimaries checks that a node with nothing to hand over does not wait for
// the only node that has the shards.
func TestLeaveWithoutReplicasOrPrimaries(t *testing.T) {
	clustertest.Run(t, 3, hosts(new(disks), durable.Config{Shards: 8, Replicas: 1, Expect: 3}), func(k *clustertest.Kit) {
		settled(k, 1, 1, 2, 3)
		leave(k, 1, 2)
		bumps(k, 3, 20, 1)
		k.Kill(3)
		k.Restart(1)
		k.Restart(2)
		empty := k.Add()
		time.Sleep(5 * time.Second)
		for _, i := range []int{empty, 2} {
			begun := time.Now()
			err := k.Node(i).Leave(k.T.Context())
			if took := time.Since(begun); err != nil || took > 5*time.Second {
				k.T.Errorf("node %d left after %v with error %v, want at most 5s and no error", i, took, err)
			}
		}
		k.Restart(2)
		k.Restart(3)
		settled(k, 1, 1, 2, 3)
		bumps(k, 1, 20, 2)
	})
}

// TestConcurrentLeaves: six of nine leave together, then two of three.
func TestConcurrentLeaves(t *testing.T) {
	host := hosts(new(disks), durable.Config{Shards: 16})
	clustertest.Run(t, 9, func(i int) clusterd.Config {
		cfg := host(i)
		cfg.Seeds = []string{"n1:1", "n8:1"}
		return cfg
	}, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3, 4, 5, 6, 7, 8, 9)
		bumps(k, 1, 40, 1)
		together(k, 1, 2, 3, 4, 5, 6)
		bumps(k, 8, 40, 2)
		together(k, 7, 9)
		wantPause(k, 8)
		k.Restart(9)
		bumps(k, 8, 40, 3)
	})
}

// TestConsecutiveLeaves: the second leaves as soon as the first is gone, while the groups
// still count on that one.
func TestConsecutiveLeaves(t *testing.T) {
	clustertest.Run(t, 3, inMemory(64), func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		bumps(k, 1, 100, 1)
		for i := 1; i <= 2; i++ {
			begun := time.Now()
			if err := k.Node(i).Leave(k.T.Context()); err != nil {
				t.Fatal(err)
			}
			if took := time.Since(begun); took > 5*time.Second {
				t.Errorf("node %d left after %v, want it to hand over at once", i, took)
			}
		}
		bumps(k, 3, 100, 2)
	})
}

// TestLeaveWhileOthersJoin: a node leaves at any moment in which the shards that it has
// are on their way to nodes that have just come, one of them over a slow link.
func TestLeaveWhileOthersJoin(t *testing.T) {
	for wait := time.Duration(0); wait < longtest.Pick(250*time.Millisecond, time.Second); wait += 250 * time.Millisecond {
		clustertest.Run(t, 3, inMemory(8), func(k *clustertest.Kit) {
			settled(k, 3, 1, 2, 3)
			bumps(k, 1, 20, 1)
			leave(k, 3, 2)
			k.Restart(2)
			k.Restart(3)
			k.Slow(1, 3, 100*time.Millisecond)
			k.Slow(2, 3, 100*time.Millisecond)
			time.Sleep(wait)
			leave(k, 1)
			bumps(k, 3, 20, 2)
			leave(k, 2)
			bumps(k, 3, 20, 3)
		})
	}
}

// TestLeaveWhileACopyIsFilled: a node does not wait until its last time to leave for a new
// copy that takes long.
func TestLeaveWhileACopyIsFilled(t *testing.T) {
	var slow atomic.Bool
	d := new(disks)
	d.of(4).Fault = func([]store.Op, bool) error {
		if slow.Load() {
			time.Sleep(10 * time.Second)
		}
		return nil
	}
	clustertest.Run(t, 3, hosts(d, durable.Config{Shards: 8}), func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		bumps(k, 1, 20, 1)
		k.Add()
		slow.Store(true)
		time.Sleep(5 * time.Second)
		mustHandOver(k, 1)
		bumps(k, 2, 20, 2)
		slow.Store(false)
		settled(k, 3, 2, 3, 4)
		bumps(k, 4, 20, 3)
	})
}

// TestLeaveWhileOwnReplicaIsFilling: a node that came a moment ago and is still being filled
// leaves without waiting for that.
func TestLeaveWhileOwnReplicaIsFilling(t *testing.T) {
	var slow atomic.Bool
	d := new(disks)
	d.of(4).Fault = func([]store.Op, bool) error {
		if slow.Load() {
			time.Sleep(10 * time.Second)
		}
		return nil
	}
	var log strings.Builder
	logger, host := slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn})), hosts(d, durable.Config{Shards: 8})
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		cfg := host(i)
		cfg.Logger = logger
		return cfg
	}, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		bumps(k, 1, 20, 1)
		k.Add()
		slow.Store(true)
		time.Sleep(5 * time.Second)
		leave(k, 4, 3)
		bumps(k, 1, 20, 2)
	})
	if strings.Contains(log.String(), "removed without leaving") {
		t.Errorf("the others did not wait for its leave:\n%s", &log)
	}
}

// together has nodes leave at one moment.
func together(k *clustertest.Kit, nodes ...int) {
	k.T.Helper()
	var all sync.WaitGroup
	for _, i := range nodes {
		all.Go(func() {
			if err := k.Node(i).Leave(k.T.Context()); err != nil {
				k.T.Errorf("node %d: %v", i, err)
			}
		})
	}
	all.Wait()
}

// TestLeaveAfterACrash: a leave in memory also drops the replicas of a crashed node.
func TestLeaveAfterACrash(t *testing.T) {
	clustertest.Run(t, 3, inMemory(8), func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		bumps(k, 1, 20, 1)
		k.Kill(3)
		k.Eventually("node 3 is removed", func() bool { return len(k.Up(1)) == 2 })
		leave(k, 1)
		bumps(k, 2, 20, 2)
		k.Restart(3)
		bumps(k, 3, 20, 3)
	})
}

// TestQuickReturnKeepsReplicas: a node that restarts in order is not filled anew.
func TestQuickReturnKeepsReplicas(t *testing.T) {
	clustertest.Run(t, 3, hosts(new(disks), durable.Config{Shards: 8}), func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		if err := k.Node(3).Leave(k.T.Context()); err != nil {
			t.Fatal(err)
		}
		rows, err := durable.Table(k.Node(1))
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range rows {
			if len(r.Replicas) != 2 {
				t.Errorf("shard %d: got replicas %v beside %s, want two", r.Shard, r.Replicas, r.Primary)
			}
		}
		k.Restart(3)
		settled(k, 3, 1, 2, 3)
	})
}

// A node forgets the routes when it is removed. Its shards of two replicas have had no primary since, so it learns
// of them only after an election.
func TestLeaveRightAfterARejoin(t *testing.T) {
	clustertest.Run(t, 3, func(int) clusterd.Config {
		host := durable.Host(durable.Config{Shards: 32, Replicas: 2, InMemory: true}, Counter)
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{host}}
	}, func(k *clustertest.Kit) {
		settled(k, 2, 1, 2, 3)
		bumps(k, 1, 100, 1)
		removed := k.Node(3).Self().UID
		k.Freeze(3)
		k.SettleAmong(1, 2)
		time.Sleep(5 * time.Second)
		k.Thaw(3)
		k.Eventually("node 3 is back", func() bool { return k.Node(3).Self().UID != removed && k.Node(3).MayAct() })
		leave(k, 3)
		bumps(k, 1, 100, 2)
	})
}
