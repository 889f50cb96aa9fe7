package durable_test

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"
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

// TestRestartWithoutLastStoppedNodeIsReported: nodes leave one by one, so that the last one alone has all.
// Without it the others serve nothing, and the log says why.
func TestRestartWithoutLastStoppedNodeIsReported(t *testing.T) {
	var log strings.Builder
	logger, host := slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn})), hosts(new(disks), durable.Config{Shards: 8})
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		cfg := host(i)
		cfg.Logger = logger
		return cfg
	}, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		bumps(k, 1, 20, 1)
		for i := 1; i <= 3; i++ {
			leave(k, i)
		}
		k.Restart(1)
		k.Restart(2)
		time.Sleep(30 * time.Second)
		k.Restart(3)
		settled(k, 3, 1, 2, 3)
		bumps(k, 1, 20, 2)
	})
	if want := "shards have no primary"; strings.Count(log.String(), want) != 1 || !strings.Contains(log.String(), "shards=8") {
		t.Errorf("want once %q, of 8 shards, in the log:\n%s", want, &log)
	}
}

// TestPrimaryThatLostItsGroup: two of three nodes are gone for good. The third one goes on
// without them, and does not show itself as the primary of what it cannot serve, but as a replica.
func TestPrimaryThatLostItsGroup(t *testing.T) {
	clustertest.Run(t, 3, hosts(new(disks), durable.Config{Shards: 8}), func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		primaries := func() (n int) {
			rows, err := durable.Table(k.Node(1))
			if err != nil {
				t.Fatal(err)
			}
			for _, r := range rows {
				if r.Primary == k.Address(1) {
					n++
				} else if !slices.Contains(r.Replicas, k.Address(1)) {
					t.Errorf("shard %d: got the replicas %v, want node 1 among them", r.Shard, r.Replicas)
				}
			}
			return n
		}
		if err := durable.Transfer(k.T.Context(), k.Node(1), 0, k.Address(1)); err != nil {
			t.Fatal(err)
		}
		k.Kill(2)
		k.Kill(3)
		time.Sleep(20 * time.Second)
		if err := k.Node(1).Recover(k.T.Context()); err != nil {
			t.Fatal(err)
		}
		time.Sleep(20 * time.Second)
		if n := primaries(); n != 0 {
			t.Errorf("node 1 shows itself as the primary of %d shards that have lost most of their copies", n)
		}
	})
}
