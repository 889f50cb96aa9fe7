package durable_test

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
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

// slowWrites has each write to the disks of nodes 1 to n take as long as the result says.
func slowWrites(d *disks, n int) *atomic.Int64 {
	takes := new(atomic.Int64)
	for i := 1; i <= n; i++ {
		d.of(i).Fault = func([]store.Op, bool) error {
			time.Sleep(time.Duration(takes.Load()))
			return nil
		}
	}
	return takes
}

// TestLeaveIsNotLateByAnEarlierOne: node 2 was the coordinator when a host began to leave, and not
// when that ended. At the next leave it is again, and must wait for new copies as ever.
func TestLeaveIsNotLateByAnEarlierOne(t *testing.T) {
	d := new(disks)
	takes := slowWrites(d, 5)
	clustertest.Run(t, 5, hosts(d, durable.Config{Shards: 8, Rebuild: time.Hour}, counterAtAll()), func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3, 4, 5)
		k.Kill(1)
		k.SettleAmong(2, 3, 4, 5)
		takes.Store(int64(100 * time.Millisecond))
		left := make(chan error, 1)
		go func(n *clusterd.Node) { left <- n.Leave(k.T.Context()) }(k.Node(5))
		time.Sleep(200 * time.Millisecond)
		k.Restart(1)
		<-left
		takes.Store(0)
		time.Sleep(time.Minute)
		settled(k, 3, 1, 2, 3, 4)
		takes.Store(int64(20 * time.Millisecond))
		if err := k.Node(1).Leave(k.T.Context()); err != nil {
			k.T.Fatal(err)
		}
		rows, _ := durable.Table(k.Node(2))
		for _, r := range rows {
			if len(r.Replicas) < 2 || len(r.Replicas) == 2 && slices.Contains(r.Replicas, k.Address(1)) {
				k.T.Errorf("after the leave: got %+v, want three copies on the hosts that stay", r)
			}
		}
	})
}

// TestPlanStandsWhileOthersComeAndGo: a host is being filled, and a node that keeps no shards
// restarts. The new host begins no copy that it does not keep, and no other host begins any.
func TestPlanStandsWhileOthersComeAndGo(t *testing.T) {
	longtest.Only(t)
	const shards = 64
	d := new(disks)
	takes := slowWrites(d, 6)
	config := func(i int) clusterd.Config {
		cfg := hosts(d, durable.Config{Shards: shards})(i)
		if i == 5 {
			cfg.Services = []clusterd.Service{durable.Proxy(durable.Config{Shards: shards})}
		}
		return cfg
	}
	clustertest.Run(t, 5, config, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3, 4)
		time.Sleep(10 * time.Second)
		takes.Store(int64(100 * time.Millisecond))
		k.Add()
		begun, copies, done := 0, make([]int, shards), make(chan struct{})
		go func(n *clusterd.Node) {
			defer close(done)
			for range 3000 {
				rows, _ := durable.Table(n)
				for i, r := range rows {
					begun += max(0, r.Voters+r.Filling-max(3, copies[i]))
					copies[i] = r.Voters + r.Filling
				}
				time.Sleep(10 * time.Millisecond)
			}
		}(k.Node(1))
		for range 10 {
			time.Sleep(300 * time.Millisecond)
			k.Restart(5)
		}
		<-done
		settled(k, 3, 1, 2, 3, 4, 6)
		if share := shards*3/5 + 1; begun > share {
			k.T.Errorf("%d copies were begun, want at most the %d of the new host", begun, share)
		}
	})
}

// TestNewCoordinatorLearnsOfReplacedDisks: no host can take the place of a lost disk, and only other hosts
// than the coordinator have seen it go. It must lose its vote, or writes at All would wait forever.
func TestNewCoordinatorLearnsOfReplacedDisks(t *testing.T) {
	d := new(disks)
	clustertest.Run(t, 4, func(i int) clusterd.Config {
		cfg := hosts(d, durable.Config{Shards: 4, Replicas: 5, Expect: 4})(i)
		cfg.Seeds = []string{"n1:1", "n2:1"}
		return cfg
	}, func(k *clustertest.Kit) {
		settled(k, 4, 1, 2, 3, 4)
		k.Kill(1)
		d.lose(1)
		k.Restart(1)
		time.Sleep(20 * time.Second)
		wantVoters(k, 2, 4)
	})
}

func TestSecondCrashDoesNotDelayRebuild(t *testing.T) {
	longtest.Only(t)
	const first, observer, rebuild = 7, 6, 10 * time.Second
	for second := 1; second < observer; second++ { // node 1 is the coordinator
		t.Run(fmt.Sprint("node ", second), func(t *testing.T) {
			clustertest.Run(t, 7, hosts(new(disks), durable.Config{Shards: 64, Expect: 7, Rebuild: rebuild}), func(k *clustertest.Kit) {
				settled(k, 3, 1, 2, 3, 4, 5, 6, 7)
				holds := func(r durable.Row, node int) bool {
					return r.Primary == k.Address(node) || slices.Contains(r.Replicas, k.Address(node))
				}
				rows, err := durable.Table(k.Node(observer))
				rows = slices.DeleteFunc(rows, func(r durable.Row) bool { return !holds(r, first) || holds(r, second) })
				if len(rows) == 0 {
					k.T.Fatalf("no shard loses only the first node: %v", err)
				}
				k.Kill(first)
				time.Sleep(rebuild - 2*time.Second)
				k.Kill(second)
				time.Sleep(8 * time.Second)
				for _, r := range rows {
					if r, err := durable.RowOf(k.Node(observer), r.First); holds(r, first) || holds(r, second) || len(r.Replicas) != 2 {
						k.T.Errorf("got %+v, %v; want three replicas on running nodes", r, err)
					}
				}
			})
		})
	}
}

// TestCoordinatorDoesNotGuessAZone: the coordinator restarts while a host is down, and so does not
// know that host's zone. No copy moves for it, and those of a lost disk are made again.
func TestCoordinatorDoesNotGuessAZone(t *testing.T) {
	longtest.OrRace(t)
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

// TestFullRestartMovesNoCopy: the coordinator hears of some shards before the others, which are no
// longer where they were created.
func TestFullRestartMovesNoCopy(t *testing.T) {
	longtest.Only(t)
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
