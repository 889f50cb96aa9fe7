package durable_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/testsupport/faultydisk"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// TestStandbyIsNeverAPrimary: a node that only keeps replicas. The others share its
// part of the primaries, and what it has is there when one of them is lost.
func TestStandbyIsNeverAPrimary(t *testing.T) {
	d := new(disks)
	config := func(i int) clusterd.Config { return hosts(d, durable.Config{Shards: 8, Standby: i == 1})(i) }
	clustertest.Run(t, 3, config, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		primaries := func() map[string]int {
			rows, err := durable.Table(k.Node(1))
			if err != nil {
				k.T.Fatal(err)
			}
			leads := map[string]int{}
			for _, r := range rows {
				leads[r.Primary]++
			}
			return leads
		}
		k.Eventually("nodes 2 and 3 share the primaries", func() bool {
			p := primaries()
			return p[k.Address(1)] == 0 && p[k.Address(2)] == 4 && p[k.Address(3)] == 4
		})
		if err := durable.Transfer(k.T.Context(), k.Node(2), 77, k.Address(1)); !errors.Is(err, durable.ErrStandby) {
			k.T.Errorf("transfer to the standby: got %v, want ErrStandby", err)
		}
		bumps(k, 1, 20, 1)
		k.Kill(3)
		bumps(k, 1, 20, 2)
		k.Eventually("node 2 has all primaries", func() bool { return primaries()[k.Address(2)] == 8 })
	})
}

// withStandbys makes standbys of the nodes after the first n.
func withStandbys(n int, cfg durable.Config) func(int) clusterd.Config {
	d := new(disks)
	return func(i int) clusterd.Config {
		cfg := cfg
		cfg.Standby = i > n
		return hosts(d, cfg)(i)
	}
}

// ledBy waits until these nodes lead all shards, by the table of the first, and none is moving.
func ledBy(k *clustertest.Kit, nodes ...int) {
	k.T.Helper()
	k.Eventually(fmt.Sprint("nodes ", nodes, " lead all shards"), func() bool {
		rows, err := durable.Table(k.Node(nodes[0]))
		return err == nil && !slices.ContainsFunc(rows, func(r durable.Row) bool {
			return r.To != "" || r.Filling > 0 || !slices.ContainsFunc(nodes, func(i int) bool { return k.Address(i) == r.Primary })
		})
	})
}

// TestNoShardIsLeftToStandbys: there are as many standbys as a shard has copies, or more.
func TestNoShardIsLeftToStandbys(t *testing.T) {
	longtest.OrRace(t)
	for replicas := 1; replicas <= 3; replicas++ {
		t.Run(fmt.Sprint(replicas, " copies, from the start"), func(t *testing.T) {
			clustertest.Run(t, 6, withStandbys(1, durable.Config{Shards: 16, Replicas: replicas, Expect: 6}), func(k *clustertest.Kit) {
				ledBy(k, 1)
				bumps(k, 2, 40, 1)
			})
		})
		t.Run(fmt.Sprint(replicas, " copies, joining"), func(t *testing.T) {
			clustertest.Run(t, 3, withStandbys(3, durable.Config{Shards: 32, Replicas: replicas}), func(k *clustertest.Kit) {
				bumps(k, 1, 40, 1)
				for range 4 {
					k.Add()
				}
				time.Sleep(10 * time.Second)
				ledBy(k, 1, 2, 3)
				before, _ := durable.Table(k.Node(1))
				time.Sleep(10 * time.Second)
				if after, _ := durable.Table(k.Node(1)); fmt.Sprint(after) != fmt.Sprint(before) {
					k.T.Errorf("the table does not rest:\n%v\n%v", before, after)
				}
				bumps(k, 4, 40, 2)
			})
		})
	}
}

// TestStandbysPassAShardOn: its only other copy is lost for good, and is built anew from theirs.
func TestStandbysPassAShardOn(t *testing.T) {
	clustertest.Run(t, 5, withStandbys(2, durable.Config{Shards: 16, Expect: 5, Rebuild: 5 * time.Second}), func(k *clustertest.Kit) {
		ledBy(k, 1, 2)
		bumps(k, 1, 40, 1)
		k.Kill(2)
		ledBy(k, 1)
		bumps(k, 1, 40, 2)
	})
}

// TestFullDiskGoesBeforeStandbys: beside a standby only a host is left whose disk was full a moment
// ago. It gets the shards, which would else have no primary.
func TestFullDiskGoesBeforeStandbys(t *testing.T) {
	disk := faultydisk.New(new(store.Memory))
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		cfg := durable.Config{Shards: 4, Replicas: 1, Expect: 3, Standby: i == 1}
		if i == 3 {
			cfg.Store = disk
		}
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{durable.Host(cfg, Counter)}}
	}, func(k *clustertest.Kit) {
		time.Sleep(5 * time.Second)
		bumps(k, 1, 20, 1)
		disk.Inject(faultydisk.Fault{Kind: faultydisk.SaysFull, Until: time.Now().Add(2 * time.Second)})
		time.Sleep(5 * time.Second)
		if err := errors.Join(k.Node(2).Leave(k.T.Context()), k.Node(2).Err()); err != nil {
			k.T.Fatal(err)
		}
		bumps(k, 1, 20, 2)
	})
}

// TestStandbyReportsItsShardsAfterARejoin: a standby has the only replica of some shards, and is removed before
// any host can take them. The other nodes then restart, so only the standby knows where those shards are.
func TestStandbyReportsItsShardsAfterARejoin(t *testing.T) {
	d, standby := new(disks), false
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		cfg := durable.Config{Shards: 8, Replicas: 1, Expect: 3, Standby: standby, Store: d.of(i)}
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{durable.Host(cfg, Counter)}}
	}, func(k *clustertest.Kit) {
		restart := func(nodes ...int) {
			for _, i := range nodes {
				k.Kill(i)
			}
			for _, i := range nodes {
				k.Restart(i)
			}
			k.Settle()
			time.Sleep(5 * time.Second)
		}
		settled(k, 1, 1, 2, 3)
		bumps(k, 1, 20, 1)
		standby = true
		restart(1, 2, 3)
		k.Split([]int{3}, []int{1, 2})
		time.Sleep(5 * time.Second)
		k.HealAll()
		k.Settle()
		standby = false
		restart(1)
		restart(2)
		k.Eventually("all shards have a primary", func() bool {
			return !slices.ContainsFunc(tableOf(k, 1), func(r durable.Row) bool { return r.Primary == "" })
		})
		bumps(k, 1, 20, 2)
	})
}
