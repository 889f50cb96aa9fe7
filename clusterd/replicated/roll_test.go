package replicated_test

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/store"
)

func slowAll(k *clustertest.Kit, d time.Duration) {
	for a := 1; a <= k.Len(); a++ {
		for b := 1; b < a; b++ {
			k.Slow(a, b, d)
		}
	}
}

func healthy(k *clustertest.Kit, i int) {
	k.T.Helper()
	k.Eventually("the node is healthy", func() bool { return k.Node(i).Healthy() == nil })
}

// TestHealthyNodeHasTheData: a load balancer sends it reads from then on. With a store it has
// what was written while it was away, too.
func TestHealthyNodeHasTheData(t *testing.T) {
	stored := map[int]*store.Memory{1: {}, 2: {}, 3: {}}
	for name, cfg := range map[string]func(int) clusterd.Config{
		"in memory": hosts,
		"stored": func(i int) clusterd.Config {
			return clusterd.Config{Services: []clusterd.Service{replicated.Host(replicated.StoredIn(stored[i]))}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			clustertest.Run(t, 3, cfg, func(k *clustertest.Kit) {
				must(k, names.At(k.Node(1)).SetAt(k.T.Context(), replicated.All, "0", "x"))
				time.Sleep(5 * time.Second)
				must(k, k.Node(3).Close())
				for i := range 1000 {
					must(k, names.At(k.Node(1)).Set(fmt.Sprint(i), "x"))
				}
				time.Sleep(5 * time.Second)
				slowAll(k, 40*time.Millisecond)
				k.Restart(3)
				healthy(k, 3)
				if n := len(maps.Collect(names.At(k.Node(3)).All())); n != 1000 {
					k.T.Errorf("it is healthy with %d values, want 1000", n)
				}
			})
		})
	}
}

// TestQuorumWritesDuringRollingRestart: earlier views count for Quorum, so their members must not all go before
// the views are forgotten.
func TestQuorumWritesDuringRollingRestart(t *testing.T) {
	clustertest.Run(t, 5, hosts, func(k *clustertest.Kit) {
		slowAll(k, 20*time.Millisecond)
		healthy(k, 1)
		var writes sync.WaitGroup
		rolling, rolled := context.WithCancel(k.T.Context())
		here := names.At(k.Node(1))
		writes.Go(func() {
			for ; rolling.Err() == nil; time.Sleep(100 * time.Millisecond) {
				ctx, cancel := context.WithTimeout(k.T.Context(), 3*time.Second)
				if err := here.SetAt(ctx, replicated.Quorum, "key", "x"); err != nil {
					k.T.Error(err)
				}
				cancel()
			}
		})
		defer writes.Wait()
		defer rolled()
		for i := range 8 {
			must(k, k.Node(2+i%4).Close())
			k.Restart(2 + i%4)
			healthy(k, 2+i%4)
		}
	})
}

// TestRollKeepsTheData: the next node is stopped as soon as the one before is Up, which is
// seconds before that one has copied the data.
func TestRollKeepsTheData(t *testing.T) {
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		for i := range 20 {
			must(k, names.At(k.Node(1)).SetAt(k.T.Context(), replicated.All, fmt.Sprint(i), strings.Repeat("x", 200<<10)))
		}
		slowAll(k, 20*time.Millisecond)
		for i := 3; i >= 1; i-- {
			must(k, k.Node(i).Close())
			k.Restart(i)
		}
		time.Sleep(20 * time.Second)
		if n := len(maps.Collect(names.At(k.Node(1)).All())); n != 20 {
			k.T.Errorf("%d values are left, want 20", n)
		}
	})
}

// TestLeavingAsTheLastWithTables: the other one goes while this node waits for the members to
// settle. It ends in time, although no comparison wakes it.
func TestLeavingAsTheLastWithTables(t *testing.T) {
	some := func(i int) clusterd.Config {
		if i <= 2 {
			return clusterd.Config{}
		}
		return hosts(i)
	}
	clustertest.Run(t, 4, some, func(k *clustertest.Kit) {
		time.Sleep(5 * time.Second)
		k.Kill(4)
		k.SettleAmong(1, 2, 3)
		k.Slow(3, 4, 200*time.Millisecond)
		k.Restart(4)
		began, last := time.Now(), k.Node(3)
		var both sync.WaitGroup
		both.Go(func() { _ = k.Node(4).Close() })
		must(k, last.Leave(k.T.Context()))
		if took := time.Since(began); took >= last.Timing().Leave {
			k.T.Errorf("it has left after %v, want less than %v", took, last.Timing().Leave)
		}
		both.Wait()
	})
}

// TestWriteAndLeaveAtOnce: a node writes before it has copied the tables, and leaves.
func TestWriteAndLeaveAtOnce(t *testing.T) {
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		for range 8 { // whether it has the tables by the time it is up is a matter of chance
			n := k.Node(k.Add())
			must(k, hits.At(n).Add(1))
			must(k, n.Leave(k.T.Context()))
			time.Sleep(time.Second)
		}
		if got := hits.At(k.Node(1)).Value(); got != 8 {
			k.T.Errorf("the counter is %d, want 8", got)
		}
	})
}
