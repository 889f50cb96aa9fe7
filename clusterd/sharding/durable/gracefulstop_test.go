package durable_test

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/testsupport/faultydisk"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// copyTime is how long a slowCopyCluster takes to copy one shard. A leave does not wait that long by default.
const copyTime = 5 * time.Second

// slowCopyCluster is a cluster with 20 counters at 1, whose shards are as slow to copy as large ones.
type slowCopyCluster struct {
	nodes        int
	leaveTimeout time.Duration
	kinds        []durable.AnyKind
	standbys     []int

	disks disks
	slow  atomic.Bool
	// copies counts the views that were opened. After a minute, it includes those of the scrubber.
	copies atomic.Int64
}

func (c *slowCopyCluster) run(t *testing.T, f func(*clustertest.Kit)) {
	clustertest.Run(t, c.nodes, func(i int) clusterd.Config {
		cfg := durable.Config{Shards: 8, Expect: c.nodes, Standby: slices.Contains(c.standbys, i), Store: slowCopyStore{c.disks.of(i), c}}
		return clusterd.Config{
			Seeds: []string{"n1:1", "n2:1", "n3:1"}, Timing: engine.Fast(), LeaveTimeout: c.leaveTimeout,
			Services: []clusterd.Service{durable.Host(cfg, append(c.kinds, Counter)...)},
		}
	}, func(k *clustertest.Kit) {
		settled(k, 3, []int{1, 2, 3, 4, 5}[:c.nodes]...)
		time.Sleep(3 * time.Second) // until the shards are in rows
		bumps(k, 1, 20, 1)
		c.slow.Store(true)
		f(k)
		c.slow.Store(false)
		time.Sleep(copyTime)
	})
}

type slowCopyStore struct {
	*store.Memory
	cluster *slowCopyCluster
}

func (s slowCopyStore) ViewOf(store.Store) (store.View, error) {
	v, err := store.OpenView(s.Memory)
	if !s.cluster.slow.Load() {
		return v, err
	}
	s.cluster.copies.Add(1)
	return &slowView{View: v}, err
}

type slowView struct {
	store.View
	delay sync.Once
}

func (v *slowView) Range(from, to []byte, f func(k, v []byte) error) error {
	v.delay.Do(func() { time.Sleep(copyTime) })
	return v.View.Range(from, to, f)
}

func mustLeave(k *clustertest.Kit, node int) {
	k.T.Helper()
	if err := k.Node(node).Leave(k.T.Context()); err != nil {
		k.T.Fatalf("node %d: %v", node, err)
	}
}

func tableOf(k *clustertest.Kit, node int) []durable.Row {
	k.T.Helper()
	rows, err := durable.Table(k.Node(node))
	if err != nil {
		k.T.Fatal(err)
	}
	return rows
}

func wantVoters(k *clustertest.Kit, node, voters int) {
	k.T.Helper()
	for _, r := range tableOf(k, node) {
		if r.Voters != voters {
			k.T.Fatalf("got %+v, want %d voters", r, voters)
		}
	}
}

func holdsReplica(k *clustertest.Kit, r durable.Row, node int) bool {
	return r.Primary == k.Address(node) || slices.Contains(r.Replicas, k.Address(node))
}

func TestRollingRestartCopiesNoShard(t *testing.T) {
	c := &slowCopyCluster{nodes: 5}
	c.run(t, func(k *clustertest.Kit) {
		for i := 1; i <= 5; i++ {
			mustLeave(k, i)
			wantVoters(k, i%5+1, 3)
			bumps(k, i%5+1, 20, int64(i+1))
			k.Restart(i)
			time.Sleep(3 * time.Second)
		}
		if got := c.copies.Load(); got != 0 {
			k.T.Errorf("%d shards were copied, want none", got)
		}
		k.Kill(2)
		bumps(k, 1, 20, 7)
	})
}

func TestHostThatLeftVotesUntilItIsReplaced(t *testing.T) {
	(&slowCopyCluster{nodes: 4}).run(t, func(k *clustertest.Kit) {
		mustLeave(k, 4)
		k.Eventually("node 4 is replaced", func() bool {
			rows := tableOf(k, 1)
			if slices.ContainsFunc(rows, func(r durable.Row) bool { return r.Voters < 3 }) {
				k.T.Fatalf("got %+v, want at least 3 voters each", rows)
			}
			return !slices.ContainsFunc(rows, func(r durable.Row) bool { return holdsReplica(k, r, 4) })
		})
	})
}

func TestSecondLeaveKeepsVotersThatAreNotReplacedInTime(t *testing.T) {
	(&slowCopyCluster{nodes: 5}).run(t, func(k *clustertest.Kit) {
		mustLeave(k, 5)
		mustLeave(k, 4)
		wantVoters(k, 1, 3)
		k.Restart(5)
		bumps(k, 1, 20, 2)
	})
}

func TestLongLeaveTimeoutGivesCopiesTime(t *testing.T) {
	(&slowCopyCluster{nodes: 4, leaveTimeout: 3 * time.Minute}).run(t, func(k *clustertest.Kit) {
		mustLeave(k, 4)
		mustLeave(k, 3)
		wantVoters(k, 1, 3)
		bumps(k, 1, 20, 2)
	})
}

// The planner chooses no primary among hosts whose disks were full within the last minute.
func TestLeaveHandsOverToHostsWhoseDisksWereFull(t *testing.T) {
	faulty := map[int]*faultydisk.Disk{}
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		faulty[i] = faultydisk.New(new(store.Memory))
		cfg := durable.Config{Shards: 8, Expect: 3, Store: faulty[i]}
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{durable.Host(cfg, Counter)}}
	}, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		bumps(k, 1, 20, 1)
		for _, i := range []int{1, 2} {
			faulty[i].Inject(faultydisk.Fault{Kind: faultydisk.SaysFull, Until: time.Now().Add(3 * time.Second)})
			time.Sleep(6 * time.Second)
		}
		if rows := tableOf(k, 1); slices.ContainsFunc(rows, func(r durable.Row) bool { return r.Primary != k.Address(3) }) {
			k.T.Fatalf("got %+v, want all primaries on node 3", rows)
		}
		mustHandOver(k, 3)
		bumps(k, 1, 20, 2)
	})
}

// The copy takes longer than the part of the leave timeout after which other copies are postponed.
func TestLeaveWaitsForTheOnlyCopyThatCanServe(t *testing.T) {
	(&slowCopyCluster{nodes: 3, standbys: []int{2, 3}, leaveTimeout: 45 * time.Second}).run(t, func(k *clustertest.Kit) {
		added := k.Add()
		mustHandOver(k, 1)
		bumps(k, added, 20, 2)
	})
}

// mustHandOver fails if the node is removed before its leave has finished.
func mustHandOver(k *clustertest.Kit, node int) {
	k.T.Helper()
	mustLeave(k, node)
	if err := k.Node(node).Err(); err != nil {
		k.T.Fatalf("node %d: %v", node, err)
	}
}

func TestReturningHostEndsItsRebuild(t *testing.T) {
	c := &slowCopyCluster{nodes: 5}
	c.run(t, func(k *clustertest.Kit) {
		before := tableOf(k, 1)
		mustLeave(k, 5)
		k.Eventually("the rebuild begins", func() bool { return c.copies.Load() > 0 })
		k.Restart(5)
		time.Sleep(4 * time.Second)
		for i, r := range tableOf(k, 1) {
			if r.Filling > 0 || holdsReplica(k, r, 5) != holdsReplica(k, before[i], 5) {
				k.T.Errorf("got %+v, want the replicas of %+v", r, before[i])
			}
		}
	})
}

func TestRebootedHostStillVotes(t *testing.T) {
	c := &slowCopyCluster{nodes: 3}
	c.run(t, func(k *clustertest.Kit) {
		leave(k, 3)
		wantVoters(k, 1, 3)
		bumps(k, 1, 20, 2)
		k.Restart(3)
		time.Sleep(3 * time.Second)
		k.Kill(2)
		bumps(k, 1, 20, 3)
		if got := c.copies.Load(); got != 0 {
			k.T.Errorf("%d shards were copied, want none", got)
		}
	})
}

// The level is chosen per message, so the coordinator cannot tell it from the kinds.
func TestLevelAllWaitsForAReplacementAfterALeave(t *testing.T) {
	kind := script{receive: func(c *durable.Context, state *int64, m int64) error {
		*state += m
		c.Level(durable.All)
		c.Reply(wrapperspb.Int64(*state))
		return nil
	}}.kind("everywhere")
	for _, nodes := range []int{3, 4} {
		t.Run(fmt.Sprint(nodes, " nodes"), func(t *testing.T) {
			c := &slowCopyCluster{nodes: nodes, kinds: []durable.AnyKind{kind}}
			c.run(t, func(k *clustertest.Kit) {
				mustLeave(k, 3)
				if nodes == 3 {
					if _, err := askNumber(durable.Ref(k.Node(1), kind, "early"), 1, time.Minute); err == nil {
						k.T.Error("two of three replicas have acknowledged a write at All")
					}
					c.slow.Store(false)
					k.Add()
				}
				deadline := time.Now().Add(18 * time.Second)
				for i := range 20 {
					if _, err := askNumber(durable.Ref(k.Node(1), kind, fmt.Sprint(i)), 1, time.Until(deadline)); err != nil {
						k.T.Fatalf("entity %d: %v", i, err)
					}
				}
			})
		})
	}
}

func TestHostWithoutStoreIsReplacedBeforeItLeaves(t *testing.T) {
	d := new(disks)
	clustertest.Run(t, 4, func(i int) clusterd.Config {
		cfg := hosts(d, durable.Config{Shards: 8})(i)
		if i == 4 {
			cfg.Services = []clusterd.Service{durable.Host(durable.Config{Shards: 8}, Counter, Journal)}
		}
		return cfg
	}, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3, 4)
		bumps(k, 1, 20, 1)
		mustLeave(k, 4)
		k.Kill(3)
		bumps(k, 1, 20, 2)
	})
}
