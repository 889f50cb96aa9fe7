package ring_test

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/store"
)

func newStores(n int) (stores []*store.Memory) {
	for range n {
		stores = append(stores, &store.Memory{})
	}
	return stores
}

// keepsKeys writes keys, and reads them at Quorum after something has happened.
func (k kit) keepsKeys(happens func()) {
	k.T.Helper()
	const keys = 100
	for i := range keys {
		k.put(1, fmt.Sprint("k", i), "x")
	}
	happens()
	for i := 0; i < keys && !k.T.Failed(); i++ {
		k.get(1, fmt.Sprint("k", i), "x")
	}
}

// closeAll stops nodes at one time, each within the 10 s that Close has by default.
func (k kit) closeAll(nodes ...int) {
	var wg sync.WaitGroup
	for _, i := range nodes {
		wg.Go(func() {
			if err := k.Node(i).Close(); err != nil {
				k.T.Errorf("node %d: %v", i, err)
			}
		})
	}
	wg.Wait()
}

// TestMajorityLeavesConcurrently: five of eight nodes hand off what they have in memory before their time is up.
func TestMajorityLeavesConcurrently(t *testing.T) {
	longtest.Only(t)
	run(t, 8, inMemory, func(k kit) {
		time.Sleep(15 * time.Second)
		k.keepsKeys(func() { k.closeAll(4, 5, 6, 7, 8) })
	})
}

// TestSequentialRemovalsInLargeRing: each node hears soon that the one before it is replaced, however many there are.
func TestSequentialRemovalsInLargeRing(t *testing.T) {
	longtest.Only(t)
	run(t, 12, onDisks(newStores(12)), func(k kit) {
		time.Sleep(15 * time.Second)
		for i := 12; i > 8; i-- {
			began := time.Now()
			if k.closeAll(i); time.Since(began) > 4*time.Second {
				k.T.Errorf("node %d has left after %v", i, time.Since(began))
			}
		}
	})
}

// TestLeaveAfterACrash: a node that hands off does not leave a ring behind of which half is gone.
func TestLeaveAfterACrash(t *testing.T) {
	longtest.OrRace(t)
	run(t, 3, inMemory, func(k kit) {
		k.keepsKeys(func() {
			k.Kill(3)
			k.SettleAmong(1, 2)
			k.closeAll(2)
			k.Add()
			k.Add()
			time.Sleep(30 * time.Second)
		})
	})
}

// TestRemovingTwoNodesConcurrentlyLosesNoData: as TestRemovingTwoNodesLosesNoData, but the second node does not wait for the end of the first.
func TestRemovingTwoNodesConcurrentlyLosesNoData(t *testing.T) {
	longtest.OrRace(t)
	for _, later := range []time.Duration{0, 50 * time.Millisecond} {
		run(t, 5, onDisks(newStores(5)), func(k kit) {
			time.Sleep(20 * time.Second)
			k.keepsKeys(func() {
				var wg sync.WaitGroup
				wg.Go(func() { k.closeAll(5) })
				time.Sleep(later)
				k.closeAll(4)
				wg.Wait()
			})
		})
	}
}

// TestLeaveWithoutAQuorum: a node with a store does not wait for copies that nobody can make.
func TestLeaveWithoutAQuorum(t *testing.T) {
	stores := newStores(3)
	run(t, 3, func(i int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{ring.Host(ring.Config{Replicas: 2, Expect: 3, Store: stores[i-1]})}}
	}, func(k kit) {
		time.Sleep(5 * time.Second)
		k.closeAll(3)
		k.closeAll(2)
	})
}

// TestPlannerSkipsCrashedNewNodes: two nodes come, and crash before they have their share. They keep their
// place for a while, but get no more copies: a range with both would have no quorum.
func TestPlannerSkipsCrashedNewNodes(t *testing.T) {
	run(t, 3, onDisks(newStores(5)), func(k kit) {
		time.Sleep(5 * time.Second)
		for _, i := range []int{k.Begin(), k.Begin()} {
			k.Eventually("a new node has copies", func() bool { st, _ := ring.StatusOf(k.Node(i)); return st.Ranges > 0 })
		}
		k.Kill(4)
		k.Kill(5)
		time.Sleep(30 * time.Second)
		if st, _ := ring.StatusOf(k.Node(1)); st.NoQuorum > 0 {
			k.T.Errorf("%d ranges have no quorum", st.NoQuorum)
		}
	})
}

// TestSuccessorCrashesToo: a node takes the place of one that has crashed, and is soon gone as well.
// The two that ran throughout have kept their copies.
func TestSuccessorCrashesToo(t *testing.T) {
	run(t, 3, onDisks(newStores(4)), func(k kit) {
		time.Sleep(5 * time.Second)
		k.Kill(3)
		next := k.Begin()
		k.Eventually("the new node has copies", func() bool { st, _ := ring.StatusOf(k.Node(next)); return st.Ranges > 0 })
		time.Sleep(5 * time.Second)
		k.Kill(next)
		time.Sleep(time.Minute)
		if st, _ := ring.StatusOf(k.Node(1)); st.NoQuorum > 0 {
			k.T.Errorf("%d ranges have no quorum", st.NoQuorum)
		}
	})
}

// TestLeaveWaitsWhileUnderReplicated: one of two nodes with stores goes as soon as a third has come. It waits
// for the third copies, without which the other one has no quorum.
func TestLeaveWaitsWhileUnderReplicated(t *testing.T) {
	stores := newStores(3)
	run(t, 2, func(i int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{ring.Host(ring.Config{Expect: 2, Store: stores[i-1]})}}
	}, func(k kit) {
		time.Sleep(5 * time.Second)
		k.keepsKeys(func() {
			k.Add()
			k.closeAll(2)
		})
	})
}

// TestHandOffHasPriorityOverJoins: a node that has its copies in memory has little time to hand them off,
// and does not wait behind the moves for nodes that have just joined.
func TestHandOffHasPriorityOverJoins(t *testing.T) {
	longtest.Only(t)
	config := func(int) clusterd.Config {
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{ring.Host(ring.Config{Replicas: 5, Expect: 3})}}
	}
	run(t, 3, config, func(k kit) {
		time.Sleep(2 * time.Second)
		k.keepsKeys(func() {
			for range 4 {
				k.Add()
			}
			k.closeAll(2, 3)
		})
	})
}

// TestEndangeredQuorumsHavePriorityOverJoins: two of three nodes with stores stop while more ranges move to new nodes
// than there is time for. Those that need them for a quorum move first.
func TestEndangeredQuorumsHavePriorityOverJoins(t *testing.T) {
	longtest.Only(t)
	stores := newStores(7)
	config := func(i int) clusterd.Config {
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{ring.Host(ring.Config{Replicas: 5, Expect: 3, Store: stores[i-1]})}}
	}
	run(t, 3, config, func(k kit) {
		time.Sleep(2 * time.Second)
		for range 4 {
			k.Add()
		}
		var wg sync.WaitGroup
		for _, i := range []int{2, 3} {
			wg.Go(func() { _ = k.Node(i).Close() }) // it may be cut short
		}
		wg.Wait()
		time.Sleep(10 * time.Second)
		if st, _ := ring.StatusOf(k.Node(1)); st.NoQuorum > 0 {
			k.T.Errorf("%d ranges have no quorum", st.NoQuorum)
		}
	})
}

// neverMended has broken links stay, instead of costing one end its membership.
func neverMended(cfg clusterd.Config) clusterd.Config {
	cfg.Timing = engine.Lan()
	cfg.Timing.Mend = 0
	return cfg
}

// TestLeaveWhileLeaderCannotReachAMember: the link between the first member and another one is broken. A third
// one hands off all the same.
func TestLeaveWhileLeaderCannotReachAMember(t *testing.T) {
	run(t, 5, func(i int) clusterd.Config { return neverMended(inMemory(i)) }, func(k kit) {
		time.Sleep(10 * time.Second)
		k.keepsKeys(func() {
			k.Cut(1, 2)
			k.closeAll(3)
			k.HealAll()
		})
	})
}

// TestLeaveLogsBlockingMembers: a node does not hear a copy of its ranges, which may need it as a source.
func TestLeaveLogsBlockingMembers(t *testing.T) {
	for _, config := range []func(int) clusterd.Config{inMemory, onDisks(newStores(3))} {
		var log bytes.Buffer
		var silent string
		run(t, 3, func(i int) clusterd.Config {
			cfg := neverMended(config(i))
			if i == 3 {
				cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
			}
			return cfg
		}, func(k kit) {
			time.Sleep(5 * time.Second)
			k.Cut(2, 3)
			if silent = k.Address(2); k.Node(3).Close() == nil {
				k.T.Error("node 3 has not waited")
			}
			k.HealAll()
		})
		if !strings.Contains(log.String(), "members=["+silent+"]") {
			t.Errorf("the log does not name %s:\n%s", silent, &log)
		}
	}
}

// TestRestartsWithSlowCopiesKeepAllReplicas: copying a node's ranges takes longer than a leave or Config.Rebuild.
func TestRestartsWithSlowCopiesKeepAllReplicas(t *testing.T) {
	longtest.OrRace(t)
	stores := []*slowStore{{}, {}, {}, {}}
	setReadDelay := func(d time.Duration) {
		for _, s := range stores[:3] {
			s.readDelay.Store(int64(d))
		}
	}
	run(t, 4, func(i int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{ring.Host(ring.Config{Expect: 4, Store: stores[i-1]})}}
	}, func(k kit) {
		time.Sleep(10 * time.Second)
		k.keepsKeys(func() {
			time.Sleep(time.Second)
			setReadDelay(500 * time.Millisecond)
			before, _ := ring.StatusOf(k.Node(4))
			k.closeAll(4)
			k.Restart(4)
			time.Sleep(3 * time.Second)
			if st, err := ring.StatusOf(k.Node(4)); err != nil || st.Ranges != before.Ranges || st.Entries != before.Entries || st.Filling+st.Missing > 0 {
				k.T.Errorf("after a restart: got %+v, %v, want %+v", st, err, before)
			}
			k.closeAll(4)
			k.Eventually("the rebuild begins", func() bool { st, _ := ring.StatusOf(k.Node(1)); return st.Filling > 0 })
			k.Restart(4)
			k.Settle()
			k.Kill(3)
			time.Sleep(5 * time.Second)
			setReadDelay(0)
		})
	})
}
