package durable_test

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// TestPlansCountAfterAClusterIsDissolved: two nodes restart behind a cut, form a cluster, and plan
// there. They join the older cluster later, whose views have lower numbers. Its plans must count.
func TestPlansCountAfterAClusterIsDissolved(t *testing.T) {
	d := new(disks)
	config := func(i int) clusterd.Config {
		cfg := hosts(d, durable.Config{Shards: 8, Rebuild: time.Hour})(i)
		cfg.Seeds = []string{"n4:1"}
		return cfg
	}
	clustertest.Run(t, 0, config, func(k *clustertest.Kit) {
		for range 5 {
			k.Begin()
		}
		k.Settle()
		settled(k, 3, 1, 2, 3, 4, 5)
		bumps(k, 1, 20, 1)
		k.Kill(4)
		k.Kill(5)
		time.Sleep(5 * time.Second)
		k.Split([]int{1, 2, 3}, []int{4, 5})
		k.Restart(4)
		k.Restart(5)
		time.Sleep(5 * time.Second)
		if k.Node(1).View().ClusterID == k.Node(4).View().ClusterID {
			k.T.Fatal("the test is for two clusters")
		}
		k.HealAll()
		k.Settle()
		settled(k, 3, 1, 2, 3, 4, 5, k.Add())
		if err := k.Node(4).Leave(k.T.Context()); err != nil {
			k.T.Error(err)
		}
		settled(k, 3, 1, 2, 3, 5, 6)
		bumps(k, 5, 20, 2)
	})
}

// TestRebuildWhileOthersComeAndGo: a node that keeps no shards restarts more often than
// Config.Rebuild. The replicas of a lost host are made anew all the same.
func TestRebuildWhileOthersComeAndGo(t *testing.T) {
	d := new(disks)
	config := func(i int) clusterd.Config {
		cfg := hosts(d, durable.Config{Shards: 8, Rebuild: 10 * time.Second})(i)
		if i == 5 {
			cfg.Services = []clusterd.Service{durable.Proxy(durable.Config{Shards: 8})}
		}
		return cfg
	}
	clustertest.Run(t, 5, config, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3, 4)
		k.Kill(4)
		for range 6 {
			time.Sleep(5 * time.Second)
			k.Restart(5)
		}
		rows, _ := durable.Table(k.Node(1))
		for _, r := range rows {
			if r.Primary == k.Address(4) || len(r.Replicas) != 2 || r.Replicas[1] == k.Address(4) {
				k.T.Errorf("after 30 s: got %+v, want three copies on the nodes that are left", r)
			}
		}
	})
}
