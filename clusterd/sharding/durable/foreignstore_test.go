package durable_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// TestForeignStoreIsRefused: a node whose store has other data than the cluster is
// not let in, and a node with an empty store is.
func TestForeignStoreIsRefused(t *testing.T) {
	var mine, theirs disks
	other := ""
	clustertest.Run(t, 1, hosts(&theirs, durable.Config{Shards: 4, Replicas: 1}), func(k *clustertest.Kit) {
		bumps(k, 1, 5, 1)
		other = dataOf(k, 1)
	})
	mine.m = map[int]*store.Memory{4: theirs.of(1)}
	clustertest.Run(t, 3, hosts(&mine, durable.Config{Shards: 4}), func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		k.Begin()
		refused(k, 4, "another cluster of the same name", dataOf(k, 1), other)
		k.Kill(4)
		mine.lose(4)
		k.Restart(4)
		bumps(k, 4, 20, 1)
	})
}

// dataOf is the identity of what a node keeps, as its log has it.
func dataOf(k *clustertest.Kit, i int) string {
	k.T.Helper()
	s, err := durable.StatusOf(k.Node(i))
	if err != nil {
		k.T.Fatal(err)
	}
	return fmt.Sprintf("%016x", s.Store)
}

// refused holds that node i is not let in, and that Ready says why.
func refused(k *clustertest.Kit, i int, why ...string) {
	k.T.Helper()
	ctx, cancel := context.WithTimeout(k.T.Context(), 20*time.Second)
	defer cancel()
	err := k.Node(i).Ready(ctx)
	if err == nil {
		k.T.Fatalf("node %d was let in", i)
	}
	for _, want := range why {
		if !strings.Contains(err.Error(), want) {
			k.T.Errorf("node %d: got %v, want %q in it", i, err, want)
		}
	}
}

// TestMismatchedConfigIsRefused: what nodes must agree on is compared without being listed
// in Settings, and the one that differs reads both values.
func TestMismatchedConfigIsRefused(t *testing.T) {
	all := Counter
	all.Level = durable.All
	memory := actor.NewKind(Counter.Name, func(string) actor.Behavior[string] { return nil })
	for _, tt := range []struct {
		name    string
		service clusterd.Service
		want    string
	}{
		{"replicas", durable.Host(durable.Config{Shards: 4, Replicas: 2}, Counter, Journal), `durable.replicas is "2" here and "3" in the cluster`},
		{"level", durable.Host(durable.Config{Shards: 4}, all, Journal), `kind.counter is "all" here and "quorum" in the cluster`},
		{"in memory", sharding.Host(memory), `kind.counter is "memory" here and "quorum" in the cluster`},
		{"shards", durable.Host(durable.Config{Shards: 8}, Counter, Journal), `durable.shards is "8" here and "4" in the cluster`},
		{"shards of a proxy", durable.Proxy(durable.Config{}, Counter), `durable.shards is "256" here and "4" in the cluster`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			config := func(i int) clusterd.Config {
				cfg := hosts(new(disks), durable.Config{Shards: 4})(i)
				if i == 3 {
					cfg.Services = []clusterd.Service{tt.service}
				}
				return cfg
			}
			clustertest.Run(t, 2, config, func(k *clustertest.Kit) {
				k.Begin()
				refused(k, 3, tt.want)
			})
		})
	}
}

// TestClustersWithDataStayApart: two clusters of one name that keep data hear of each
// other through a node that has seeds in both, whichever has the lower addresses.
// Neither gives way, and nodes that start again with seeds of both find their own.
func TestClustersWithDataStayApart(t *testing.T) {
	longtest.Only(t)
	for _, hosts := range [][2]string{{"a", "z"}, {"z", "a"}}[:race.Less(2, 1)] {
		t.Run(hosts[0]+" is older", func(t *testing.T) { stayApart(t, hosts) })
	}
}

func stayApart(t *testing.T, names [2]string) {
	d, mixed := new(disks), false
	heads := [2]string{names[0] + "1:1", names[1] + "4:1"}
	config := func(i int) clusterd.Config {
		side := min((i-1)/3, 1)
		cfg := hosts(d, durable.Config{Shards: 4})(i)
		cfg.Listen = fmt.Sprintf("%s%d:1", names[side], i)
		cfg.Seeds = []string{heads[side]}
		if mixed || i == 7 {
			cfg.Seeds = append(cfg.Seeds, heads[1-side])
		}
		return cfg
	}
	clustertest.Run(t, 3, config, func(k *clustertest.Kit) {
		for range 3 {
			k.Add()
		}
		sides := [][]int{{1, 2, 3}, {4, 5, 6}}
		untouched := func(when string) {
			t.Helper()
			for n, side := range sides {
				settled(k, 3, side...)
				for _, i := range side {
					if got, err := add(k, i, "c3", 0); err != nil || got != int64(n+1) {
						t.Errorf("%s: node %d has %d, %v, want %d", when, i, got, err, n+1)
					}
				}
			}
		}
		bumps(k, 1, 20, 1)
		bumps(k, 4, 20, 1)
		bumps(k, 5, 20, 2)
		untouched("at first")
		k.Begin()
		refused(k, 7, "two clusters of the same name", heads[0], heads[1])
		time.Sleep(time.Minute)
		untouched("beside a node with seeds of both")
		k.Kill(7)
		mixed = true
		for i := 1; i <= 6; i++ {
			k.Restart(i)
			untouched(fmt.Sprintf("after the restart of node %d", i))
		}
		for _, side := range sides { // one is down, and the other answers
			for _, i := range side {
				k.Kill(i)
			}
			time.Sleep(30 * time.Second)
			for _, i := range side {
				k.Restart(i)
			}
			untouched("after a cluster was down")
		}
	})
}

// twoClusters has node 1 form a cluster, and nodes 2 and 3 another. Node 4 joins that, and makes them meet.
func twoClusters(d *disks) func(int) clusterd.Config {
	return func(i int) clusterd.Config {
		cfg := hosts(d, durable.Config{Shards: 4, Replicas: 1})(i)
		cfg.Seeds = [][]string{{"n1:1"}, {"n2:1"}, {"n2:1"}, {"n2:1", "n3:1", "n1:1"}}[i-1]
		return cfg
	}
}

// TestDissolvedClusterGivesUpItsStore: of two clusters with different data the larger one dissolves on
// an operator's word. Its nodes join the other, whose data holds, and take part in that
// once they have started with empty disks.
func TestDissolvedClusterGivesUpItsStore(t *testing.T) {
	d := new(disks)
	clustertest.Run(t, 3, twoClusters(d), func(k *clustertest.Kit) {
		bumps(k, 1, 20, 1)
		bumps(k, 1, 20, 2)
		bumps(k, 2, 20, 1)
		k.Add()
		settled(k, 1, 2, 3, 4)
		time.Sleep(10 * time.Second)
		if err := k.Node(4).Yield(k.T.Context()); err != nil {
			t.Fatal(err)
		}
		k.Eventually("one cluster", func() bool { return len(k.Up(1)) == 4 && len(k.Up(4)) == 4 })
		time.Sleep(10 * time.Second)
		bumps(k, 4, 20, 3)
		for i := 1; i <= 4; i++ {
			if s, err := durable.StatusOf(k.Node(i)); err != nil || errors.Is(s.Fault, durable.ErrForeignStore) != (i > 1) {
				t.Errorf("node %d: got %+v, %v", i, s, err)
			}
		}
		k.Kill(4)
		d.lose(4)
		k.Restart(4)
		settled(k, 1, 1, 4)
		bumps(k, 4, 20, 4)
	})
}

// TestUnusedStoreIsNotPlannedFor: also by a coordinator that starts after the merge. The node
// with that store shows no move of the cluster that has ended.
func TestUnusedStoreIsNotPlannedFor(t *testing.T) {
	d := new(disks)
	config := func(i int) clusterd.Config {
		cfg := hosts(d, durable.Config{Shards: 4})(i)
		cfg.ReportIslands = true
		return cfg
	}
	clustertest.Run(t, 4, config, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3, 4)
		k.Split([]int{1, 2, 3}, []int{4})
		time.Sleep(10 * time.Second)
		if err := k.Node(4).Recover(k.T.Context()); err != nil {
			k.T.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		k.HealAll()
		time.Sleep(20 * time.Second)
		if err := k.Node(4).Yield(k.T.Context()); err != nil {
			k.T.Fatal(err)
		}
		k.Eventually("one cluster", func() bool { return len(k.Up(1)) == 4 && len(k.Up(4)) == 4 })
		for _, when := range []string{"after the yield", "with a new coordinator"} {
			time.Sleep(20 * time.Second)
			for i := 1; i <= 4; i++ {
				rows, err := durable.Table(k.Node(i))
				if err != nil || slices.ContainsFunc(rows, func(r durable.Row) bool { return r.To != "" || r.Filling > 0 }) {
					k.T.Errorf("%s: node %d has %+v, %v, want no move", when, i, rows, err)
				}
			}
			k.Restart(1)
		}
	})
}

// TestUnusedStoreAfterARejoin: the node with the lowest address has yielded, and comes back under
// another UID. It is not taken for the coordinator, and does not tell the others of its identity.
func TestUnusedStoreAfterARejoin(t *testing.T) {
	d := new(disks)
	clustertest.Run(t, 3, twoClusters(d), func(k *clustertest.Kit) {
		bumps(k, 1, 20, 1)
		bumps(k, 2, 20, 1)
		k.Add()
		settled(k, 1, 2, 3, 4)
		time.Sleep(10 * time.Second)
		if err := k.Node(1).Yield(k.T.Context()); err != nil {
			k.T.Fatal(err)
		}
		one := func() bool { return len(k.Up(1)) == 4 && len(k.Up(2)) == 4 }
		k.Eventually("one cluster", one)
		time.Sleep(5 * time.Second)
		k.Split([]int{1}, []int{2, 3, 4})
		k.Eventually("node 1 is removed", func() bool { return len(k.Up(2)) == 3 })
		time.Sleep(5 * time.Second)
		k.HealAll()
		k.Eventually("node 1 is back", one)
		time.Sleep(10 * time.Second)
		for i := 1; i <= 4; i++ {
			if s, err := durable.StatusOf(k.Node(i)); err != nil || errors.Is(s.Fault, durable.ErrForeignStore) != (i == 1) {
				k.T.Fatalf("node %d: got %v, %v, want a fault on node 1 alone", i, s.Fault, err)
			}
		}
		bumps(k, 1, 20, 2)
	})
}

// TestDissolveWithoutAStore: hosts that have no data dissolve. The store that is formed afterwards is
// not what was given up.
func TestDissolveWithoutAStore(t *testing.T) {
	d := new(disks)
	config := func(i int) clusterd.Config {
		cfg := hosts(d, durable.Config{Shards: 4, Replicas: 3, Expect: 4})(i)
		cfg.Seeds = [][]string{{"n1:1"}, {"n2:1"}, {"n2:1"}, {"n2:1", "n3:1", "n1:1"}, {"n1:1"}}[i-1]
		cfg.ReportIslands = true
		return cfg
	}
	clustertest.Run(t, 3, config, func(k *clustertest.Kit) {
		for i, id := range []string{"stays", "goes", "goes"} {
			if err := k.Node(i+1).ServiceHandle().KeepsData("other", id); err != nil {
				t.Fatal(err)
			}
		}
		k.Add()
		time.Sleep(10 * time.Second)
		if err := k.Node(4).Yield(k.T.Context()); err != nil {
			t.Fatal(err)
		}
		k.Eventually("one cluster", func() bool { return len(k.Up(1)) == 4 && len(k.Up(4)) == 4 })
		time.Sleep(10 * time.Second)
		bumps(k, 4, 20, 1)
		k.Add() // another view
		time.Sleep(10 * time.Second)
		for i := 1; i <= 5; i++ {
			if s, err := durable.StatusOf(k.Node(i)); err != nil || s.Fault != nil {
				t.Errorf("node %d: got %v, %v", i, s.Fault, err)
			}
		}
		bumps(k, 1, 20, 2)
		for _, m := range k.Node(1).View().Members {
			if !strings.Contains(fmt.Sprint(m.Info.Meta), "durable=") {
				t.Errorf("%s tells %v, want the store among it", m.Address, m.Info.Meta)
			}
		}
	})
}
