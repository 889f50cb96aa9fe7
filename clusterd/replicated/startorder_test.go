package replicated_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/store"
)

// storedIn configures node i with stores[i-1].
func storedIn(stores []*store.Memory) func(int) clusterd.Config {
	return func(i int) clusterd.Config {
		return clusterd.Config{Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{replicated.Host(carts, replicated.StoredIn(stores[i-1]))}}
	}
}

func wantData(k *clustertest.Kit, want string, nodes ...int) {
	k.T.Helper()
	time.Sleep(10 * time.Second)
	for _, i := range nodes {
		n := k.Node(i)
		if got := fmt.Sprint(maps.Collect(names.At(n).All()), hits.At(n).Value(), " ", elements(n), " ", cartOf("ada")(n)); got != want {
			k.T.Errorf("node %d has %q, want %q", i, got, want)
		}
	}
}

// TestSeedStartsLongBeforeTheOthers: all nodes are down, and the seed has a stale or an empty store.
func TestSeedStartsLongBeforeTheOthers(t *testing.T) {
	longtest.Only(t)
	for name, c := range map[string]struct {
		missed, alone   time.Duration // how long the others run without the seed, and then the seed without them
		empty, restarts bool          // the seed has a new disk; it restarts just before the others come
	}{
		"stale":                 {alone: 6 * time.Minute},
		"empty":                 {alone: 6 * time.Minute, empty: true},
		"tombstones are purged": {missed: 11 * time.Minute, alone: 11 * time.Minute},
		"counters are folded":   {missed: 40 * time.Minute, alone: 40 * time.Minute},
		"empty and restarted":   {alone: 25 * time.Minute, empty: true, restarts: true},
	} {
		t.Run(name, func(t *testing.T) {
			stores := []*store.Memory{{}, {}, {}}
			clustertest.Run(t, 3, crowded(storedIn(stores)), func(k *clustertest.Kit) {
				n := k.Node(1)
				must(k, errors.Join(names.At(n).Set("deleted", "old"), names.At(n).Set("changed", "old"), names.At(n).Set("same", "old")))
				must(k, errors.Join(carts.At(n).Set("ada", []string{"apple"}), online.At(n).Add("ada"), hits.At(n).Add(100)))
				must(k, n.Leave(k.T.Context()))
				n = k.Node(2)
				must(k, errors.Join(names.At(n).Delete("deleted"), names.At(n).Set("changed", "new"), names.At(n).Set("added", "new")))
				must(k, errors.Join(carts.At(n).Set("ada", []string{"fig"}), online.At(n).Remove("ada"), online.At(n).Add("bob"), hits.At(n).Add(10)))
				time.Sleep(c.missed + time.Second)
				k.Kill(2)
				if k.Kill(3); c.empty {
					stores[0] = &store.Memory{}
				}
				k.Restart(1)
				n = k.Node(1)
				must(k, errors.Join(names.At(n).Set("since", "seed"), carts.At(n).Set("ada", []string{"pear"}), hits.At(n).Add(1)))
				for range c.alone / time.Minute { // a lone node compacts only while it is in use
					time.Sleep(time.Minute)
					must(k, hits.At(n).Add(0))
				}
				if c.restarts {
					k.Restart(1)
				}
				k.Restart(2)
				k.Restart(3)
				wantData(k, "map[added:new changed:new same:old since:seed] 111 bob apple fig pear", 1, 2, 3)
			})
		})
	}
}

// TestLateStoreRestoresNoDeletedKey: the seed has deleted the key and purged its tombstone.
func TestLateStoreRestoresNoDeletedKey(t *testing.T) {
	clustertest.Run(t, 2, crowded(storedIn([]*store.Memory{{}, {}})), func(k *clustertest.Kit) {
		must(k, names.At(k.Node(2)).Set("key", "value"))
		time.Sleep(5 * time.Second)
		k.Kill(1)
		k.Kill(2)
		k.Restart(1)
		must(k, names.At(k.Node(1)).Delete("key"))
		for range 15 { // a lone node purges only while it is in use
			time.Sleep(time.Minute)
			must(k, names.At(k.Node(1)).Set("other", "value"))
		}
		time.Sleep(time.Second)
		wantKeys(k, 1, 1)
		k.Restart(2)
		wantData(k, "map[other:value] 0  ", 1, 2)
	})
}

// failWhile makes the stores refuse writes while the returned flag is set.
func failWhile(stores ...*store.Memory) *atomic.Bool {
	failing := new(atomic.Bool)
	for _, s := range stores {
		s.Fault = func([]store.Op, bool) error {
			if failing.Load() {
				return errors.New("no power")
			}
			return nil
		}
	}
	return failing
}

func TestAcknowledgedWriteSurvivesPowerLoss(t *testing.T) {
	for name, c := range map[string]struct {
		level     replicated.Level
		lostDisks int
	}{"Quorum": {replicated.Quorum, 1}, "All": {replicated.All, 2}} {
		t.Run(name, func(t *testing.T) {
			stores := []*store.Memory{{}, {}, {}}
			off := failWhile(stores...)
			clustertest.Run(t, 3, storedIn(stores), func(k *clustertest.Kit) {
				m := names.At(k.Node(1))
				must(k, m.Set("deleted", "value"))
				time.Sleep(5 * time.Second)
				began := time.Now()
				must(k, errors.Join(m.DeleteAt(k.T.Context(), c.level, "deleted"), m.SetAt(k.T.Context(), c.level, "key", "value")))
				if took := time.Since(began); took > 50*time.Millisecond {
					k.T.Errorf("two writes took %v, want no wait for the periodic save", took)
				}
				off.Store(true)
				for i, s := range stores {
					k.Kill(i + 1)
					if s.Crash(); i < c.lostDisks {
						stores[i] = &store.Memory{}
					}
				}
				off.Store(false)
				for i := range stores {
					k.Restart(i + 1)
				}
				wantData(k, "map[key:value] 0  ", 1, 2, 3)
			})
		})
	}
}

func TestFailingStoreDoesNotAcknowledge(t *testing.T) {
	stores := []*store.Memory{{}, {}, {}}
	failing := failWhile(stores[2])
	clustertest.Run(t, 3, storedIn(stores), func(k *clustertest.Kit) {
		set := func(node int, level replicated.Level) error {
			ctx, cancel := context.WithTimeout(k.T.Context(), 5*time.Second)
			defer cancel()
			return names.At(k.Node(node)).SetAt(ctx, level, "key", "value")
		}
		failing.Store(true)
		for _, node := range []int{1, 3} {
			must(k, set(node, replicated.Quorum))
			if err := set(node, replicated.All); !errors.Is(err, context.DeadlineExceeded) {
				k.T.Errorf("All on node %d: got %v, want a timeout", node, err)
			}
		}
		time.AfterFunc(time.Second, func() { failing.Store(false) })
		must(k, set(1, replicated.All))
	})
}
