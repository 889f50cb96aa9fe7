package replicated_test

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/store"
)

// TestRestartFromTheWorstStore: after the end of all nodes the first one to start has no store,
// or one that it has not written to for long. Once the others are back all have the newest data,
// and what the first one has written meanwhile.
func TestRestartFromTheWorstStore(t *testing.T) {
	longtest.Only(t)
	for name, c := range map[string]struct {
		stores   []*store.Memory
		away     time.Duration // node 1, before the others end
		restarts bool          // the others, in that time
	}{
		"none":                    {stores: []*store.Memory{nil, {}, {}}},
		"none, tombstones gone":   {stores: []*store.Memory{nil, {}, {}}, away: 11 * time.Minute},
		"old, tombstones gone":    {stores: []*store.Memory{{}, {}, {}}, away: 11 * time.Minute},
		"old, others are unknown": {stores: []*store.Memory{{}, {}, {}}, restarts: true},
	} {
		t.Run(name, func(t *testing.T) {
			stored := func(i int) clusterd.Config {
				if c.stores[i-1] == nil {
					return hosts(i)
				}
				return clusterd.Config{Services: []clusterd.Service{replicated.Host(carts, replicated.StoredIn(c.stores[i-1]))}}
			}
			all := func(n *clusterd.Node) string {
				return fmt.Sprint(maps.Collect(names.At(n).All()), hits.At(n).Value(), " ", elements(n), " ", cartOf("ada")(n))
			}
			clustertest.Run(t, 3, crowded(stored), func(k *clustertest.Kit) {
				for _, key := range []string{"deleted", "changed", "same", "late"} {
					must(k, names.At(k.Node(1)).SetAt(k.T.Context(), replicated.All, key, "old"))
				}
				must(k, carts.At(k.Node(1)).Set("ada", []string{"apple"}))
				must(k, online.At(k.Node(1)).Add("ada"))
				time.Sleep(5 * time.Second)
				k.Kill(1)
				k.SettleAmong(2, 3)
				for i := 2; i <= 3 && c.restarts; i++ {
					must(k, k.Node(i).Leave(k.T.Context()))
					k.Restart(i)
					time.Sleep(5 * time.Second)
				}
				must(k, names.At(k.Node(2)).Delete("deleted"))
				must(k, names.At(k.Node(2)).Set("changed", "new"))
				must(k, names.At(k.Node(2)).Set("added", "new"))
				must(k, online.At(k.Node(2)).Remove("ada"))
				must(k, online.At(k.Node(2)).Add("bob"))
				must(k, hits.At(k.Node(2)).Add(7))
				time.Sleep(c.away + time.Second)
				k.Kill(2)
				k.Kill(3)

				k.Restart(1)
				time.Sleep(time.Second)
				must(k, names.At(k.Node(1)).Set("since", "first"))
				must(k, names.At(k.Node(1)).Delete("late"))
				must(k, carts.At(k.Node(1)).Set("ada", []string{"pear"}))
				must(k, hits.At(k.Node(1)).Add(1))
				k.Restart(2)
				k.Restart(3)
				everywhere(k, "map[added:new changed:new same:old since:first] 8 bob apple pear", all, 1, 2, 3)
			})
		})
	}
}

// full is a store that has no room for a text.
type full struct {
	*store.Memory
	text string
}

func (f full) Apply(ops []store.Op, sync bool) error {
	if slices.ContainsFunc(ops, func(op store.Op) bool { return strings.Contains(string(op.Value), f.text) }) {
		return errors.New("no room")
	}
	return f.Memory.Apply(ops, sync)
}

// TestEndWithAFullDisk: a node ends while its store refuses a change. The store must not say that
// it has all up to then, or the next process would never get that change.
func TestEndWithAFullDisk(t *testing.T) {
	disk := &store.Memory{}
	var next store.Store = full{disk, "too much"}
	stored := func(i int) clusterd.Config {
		if i < 3 {
			return hosts(i)
		}
		return clusterd.Config{Services: []clusterd.Service{replicated.Host(replicated.StoredIn(next))}}
	}
	clustertest.Run(t, 3, crowded(stored), func(k *clustertest.Kit) {
		time.Sleep(5 * time.Second)
		must(k, names.At(k.Node(1)).Set("key", "too much"))
		time.Sleep(11 * time.Minute)
		must(k, k.Node(3).Close())
		next = disk
		k.Restart(3)
		everywhere(k, "too much", func(n *clusterd.Node) string { v, _ := names.At(n).Get("key"); return v }, 3)
	})
}

// TestLateStore: a store that comes late after a restart of all nodes is merged. A warning names the
// keys that an operator should check.
func TestLateStore(t *testing.T) {
	longtest.Only(t)
	for name, c := range map[string]struct {
		late          time.Duration
		empty, delete bool // the first node has lost its store; it has missed a deletion
		overwrite     bool // it writes the key while it is alone
		has, told     bool
	}{
		"in time":           {late: 4 * time.Minute, empty: true, has: true},
		"late":              {late: 6 * time.Minute, empty: true, has: true},
		"much later":        {late: 65 * time.Minute, empty: true, has: true, told: true},
		"overwritten":       {late: 6 * time.Minute, empty: true, overwrite: true, has: true, told: true},
		"with a deletion":   {late: 6 * time.Minute, delete: true},
		"with nothing more": {late: 6 * time.Minute, has: true},
	} {
		t.Run(name, func(t *testing.T) {
			var told atomic.Bool
			log := slog.New(hook(func(message string) { told.CompareAndSwap(false, strings.Contains(message, "stored replicated data ")) }))
			stores := []*store.Memory{{}, {}}
			clustertest.Run(t, 2, crowded(func(i int) clusterd.Config {
				return clusterd.Config{Logger: log, Services: []clusterd.Service{replicated.Host(replicated.StoredIn(stores[i-1]))}}
			}), func(k *clustertest.Kit) {
				must(k, names.At(k.Node(1)).Set("key", "value"))
				time.Sleep(time.Minute)
				if k.Kill(1); c.delete {
					must(k, names.At(k.Node(2)).Delete("key"))
				}
				time.Sleep(time.Second)
				if k.Kill(2); c.empty {
					stores[0] = &store.Memory{}
				}
				if k.Restart(1); c.overwrite {
					must(k, names.At(k.Node(1)).Set("key", "other"))
				}
				time.Sleep(c.late)
				k.Restart(2)
				time.Sleep(10 * time.Second)
				if _, has := names.At(k.Node(2)).Get("key"); has != c.has || told.Load() != c.told {
					k.T.Errorf("got the key: %t, a warning: %t; want %t, %t", has, told.Load(), c.has, c.told)
				}
			})
		})
	}
}

// TestOutdatedStore: no loss is logged for a store that has merely missed changes of a running cluster.
func TestOutdatedStore(t *testing.T) {
	log, stores := slog.New(hook(func(message string) {
		if strings.Contains(message, "was discarded") || strings.Contains(message, "discarded local replicated writes") {
			t.Errorf("got %q", message)
		}
	})), []*store.Memory{{}, {}}
	clustertest.Run(t, 2, crowded(func(i int) clusterd.Config {
		return clusterd.Config{Logger: log, Services: []clusterd.Service{replicated.Host(replicated.StoredIn(stores[i-1]))}}
	}), func(k *clustertest.Kit) {
		m := names.At(k.Node(1))
		must(k, errors.Join(m.Set("changed", "old"), m.Set("deleted", "old")))
		time.Sleep(time.Minute)
		must(k, k.Node(2).Leave(k.T.Context()))
		must(k, errors.Join(m.Set("changed", "new"), m.Delete("deleted")))
		time.Sleep(12 * time.Minute)
		k.Restart(2)
		everywhere(k, "map[changed:new]", func(n *clusterd.Node) string { return fmt.Sprint(maps.Collect(names.At(n).All())) }, 2)
	})
}

// TestFullStore: a store that takes nothing is reported, and deleting makes room in it.
func TestFullStore(t *testing.T) {
	s := &store.Memory{Limit: 100 << 10}
	stored := func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{replicated.Host(replicated.StoredIn(s))}}
	}
	clustertest.Run(t, 1, stored, func(k *clustertest.Kit) {
		wantFault := func(want string) {
			time.Sleep(3 * time.Second)
			if got, err := replicated.StatsOf(k.Node(1)); err != nil || got.StoreFault != want {
				k.T.Errorf("got %+v, %v, want the fault %q", got, err, want)
			}
		}
		large := strings.Repeat("x", 60<<10)
		must(k, names.At(k.Node(1)).Set("first", large))
		wantFault("")
		must(k, names.At(k.Node(1)).Set("second", large))
		wantFault(store.ErrFull.Error())
		must(k, names.At(k.Node(1)).Delete("first"))
		wantFault("")
		k.Kill(1)
		k.Restart(1)
		k.Settle()
		if got := slices.Sorted(maps.Keys(maps.Collect(names.At(k.Node(1)).All()))); !slices.Equal(got, []string{"second"}) {
			k.T.Errorf("after a restart: got %q, want only the second key", got)
		}
	})
}

// TestFullStoreForgetsKeysThatCameAndWent: what waits for the store does not grow with time.
func TestFullStoreForgetsKeysThatCameAndWent(t *testing.T) {
	var waiting atomic.Int64
	s := &store.Memory{Limit: 1000, Fault: func(ops []store.Op, _ bool) error { waiting.Store(int64(len(ops))); return nil }}
	stores := []*store.Memory{s, {}} // a lone node purges only once an hour
	clustertest.Run(t, 2, crowded(func(i int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{replicated.Host(replicated.StoredIn(stores[i-1]))}, Logger: slog.New(slog.DiscardHandler)}
	}), func(k *clustertest.Kit) {
		m := names.At(k.Node(1))
		time.Sleep(time.Second) // until the empty tables are stored
		must(k, m.Set("large", strings.Repeat("x", 1000)))
		for i := range 20 {
			must(k, errors.Join(m.Set(fmt.Sprint(i), "x"), m.Delete(fmt.Sprint(i))))
		}
		time.Sleep(12 * time.Minute) // until the tombstones are purged
		if got := waiting.Load(); got != 2 {
			k.T.Errorf("%d changes wait, want the large value and the checkpoint", got)
		}
	})
}

// TestCounterAfterACutAndARestart: the node discards its store before the program uses the counter.
func TestCounterAfterACutAndARestart(t *testing.T) {
	longtest.OrRace(t)
	var stores [4]store.Memory
	clustertest.Run(t, 3, crowded(func(i int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{replicated.Host(replicated.StoredIn(&stores[i]))}}
	}), func(k *clustertest.Kit) {
		time.Sleep(6 * time.Minute)
		k.Split([]int{1, 2}, []int{3})
		time.Sleep(7 * time.Minute)
		must(k, hits.At(k.Node(3)).Add(5))
		time.Sleep(5 * time.Second)
		k.Kill(3)
		k.HealAll()
		k.Restart(3)
		if time.Sleep(time.Minute); hits.At(k.Node(1)).Value() != 5 {
			k.T.Errorf("got %d, want 5", hits.At(k.Node(1)).Value())
		}
	})
}

// TestMergedValueOutlivesItsWriters: the node that stays does not know the merge function.
func TestMergedValueOutlivesItsWriters(t *testing.T) {
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		if i == 1 {
			return clusterd.Config{Services: []clusterd.Service{replicated.Host()}}
		}
		return hosts(i)
	}, func(k *clustertest.Kit) {
		time.Sleep(5 * time.Second)
		for i := 1; i <= 3; i++ {
			k.Slow(i, i%3+1, 5*time.Millisecond)
		}
		for i := range 20 {
			must(k, carts.At(k.Node(2+i%2)).Set(fmt.Sprint(i/2), []string{fmt.Sprint(i)}))
		}
		time.Sleep(10 * time.Second)
		must(k, errors.Join(k.Node(2).Close(), k.Node(3).Close()))
		k.Restart(2)
		time.Sleep(10 * time.Second)
		for i := range 10 {
			if cart, _ := carts.At(k.Node(2)).Get(fmt.Sprint(i)); len(cart) != 2 {
				k.T.Errorf("cart %d has %q, want both items", i, cart)
			}
		}
	})
}
