package replicated_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/store"
)

var (
	limits = replicated.NewMap[*wrapperspb.Int64Value]("limits")
	names  = replicated.NewMap[string]("names")
	online = replicated.NewSet("online")
	hits   = replicated.NewCounter("hits")
	carts  = replicated.NewMerged("carts", func(a, b []string) []string {
		all := slices.Concat(a, b)
		slices.Sort(all)
		return slices.Compact(all)
	})
)

func hosts(int) clusterd.Config {
	return clusterd.Config{Services: []clusterd.Service{replicated.Host(carts)}}
}

// everywhere waits until the nodes agree on a text.
func everywhere(k *clustertest.Kit, want string, of func(n *clusterd.Node) string, nodes ...int) {
	k.T.Helper()
	k.Eventually(fmt.Sprintf("%q on nodes %v", want, nodes), func() bool {
		return !slices.ContainsFunc(nodes, func(i int) bool { return of(k.Node(i)) != want })
	})
}

func limit(key string) func(n *clusterd.Node) string {
	return func(n *clusterd.Node) string {
		v, ok := limits.At(n).Get(key)
		return fmt.Sprint(v.GetValue(), ok)
	}
}

func must(k *clustertest.Kit, err error) {
	k.T.Helper()
	if err != nil {
		k.T.Fatal(err)
	}
}

// TestNewestWins: one node changes a value from 1 to 2, and soon it is 2 on all, on one
// that joins later too; a deletion is as good.
func TestNewestWins(t *testing.T) {
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		must(k, limits.At(k.Node(1)).Set("x", wrapperspb.Int64(1)))
		everywhere(k, "1 true", limit("x"), 1, 2, 3)
		began := time.Now()
		must(k, limits.At(k.Node(2)).Set("x", wrapperspb.Int64(2)))
		if got := limit("x")(k.Node(2)); got != "2 true" {
			k.T.Errorf("where it was written: got %s at once, want 2 true", got)
		}
		everywhere(k, "2 true", limit("x"), 1, 2, 3)
		if took := time.Since(began); took > 100*time.Millisecond {
			k.T.Errorf("known everywhere after %v, want less than 100ms", took)
		}
		everywhere(k, "2 true", limit("x"), k.Add())
		must(k, limits.At(k.Node(3)).Delete("x"))
		everywhere(k, "0 false", limit("x"), 1, 2, 3, 4)
	})
}

// TestMapConvergesAfterPartition: both sides of a cut write, and after it all have both; where they wrote the
// same key, the newer value.
func TestMapConvergesAfterPartition(t *testing.T) {
	clustertest.Run(t, 5, hosts, func(k *clustertest.Kit) {
		must(k, limits.At(k.Node(1)).Set("both", wrapperspb.Int64(1)))
		must(k, hits.At(k.Node(5)).Add(10))
		everywhere(k, "1 true", limit("both"), 1, 2, 3, 4, 5)
		k.Split([]int{1, 2, 3}, []int{4, 5})
		time.Sleep(time.Second)
		must(k, limits.At(k.Node(1)).Set("both", wrapperspb.Int64(2)))
		must(k, hits.At(k.Node(1)).Add(1))
		must(k, online.At(k.Node(2)).Add("ada"))
		k.SettleAmong(1, 2, 3)
		must(k, limits.At(k.Node(5)).Set("both", wrapperspb.Int64(3)))
		must(k, limits.At(k.Node(4)).Set("small side", wrapperspb.Int64(4)))
		must(k, hits.At(k.Node(5)).Add(100))
		must(k, online.At(k.Node(4)).Add("grace"))
		everywhere(k, "2 true", limit("both"), 1, 2, 3)
		k.HealAll()
		k.Settle()
		everywhere(k, "3 true", limit("both"), 1, 2, 3, 4, 5)
		everywhere(k, "4 true", limit("small side"), 1, 2, 3, 4, 5)
		everywhere(k, "111", func(n *clusterd.Node) string { return fmt.Sprint(hits.At(n).Value()) }, 1, 2, 3, 4, 5)
		everywhere(k, "ada grace", elements, 1, 2, 3, 4, 5)
	})
}

func elements(n *clusterd.Node) string {
	return strings.Join(slices.Collect(online.At(n).All()), " ")
}

// TestCounterOutlivesItsNodes: what a node counted stays after its end, once, however
// often it starts again.
func TestCounterOutlivesItsNodes(t *testing.T) {
	value := func(n *clusterd.Node) string { return fmt.Sprint(hits.At(n).Value()) }
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		for i := range 3 {
			must(k, hits.At(k.Node(3)).Add(2))
			must(k, hits.At(k.Node(3)).Add(-1))
			everywhere(k, fmt.Sprint(i+1), value, 1, 2, 3)
			k.Kill(3)
			k.Restart(3)
			k.Settle()
		}
		everywhere(k, "3", value, 1, 2, 3)
	})
}

// TestSetAdditionWins: who removes an element takes away the additions that he knew of.
func TestSetAdditionWins(t *testing.T) {
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		must(k, online.At(k.Node(1)).Add("ada"))
		everywhere(k, "ada", elements, 1, 2)
		k.Cut(1, 2)
		must(k, online.At(k.Node(1)).Add("ada"))
		must(k, online.At(k.Node(2)).Remove("ada"))
		if online.At(k.Node(2)).Has("ada") || online.At(k.Node(2)).Len() != 0 {
			k.T.Error("removed, and still there")
		}
		k.HealAll()
		everywhere(k, "ada", elements, 1, 2)
		must(k, online.At(k.Node(2)).Remove("ada"))
		everywhere(k, "", elements, 1, 2)
	})
}

// TestMerged: two carts become one; after a deletion there is a new one.
func TestMerged(t *testing.T) {
	cart := func(n *clusterd.Node) string {
		list, _ := carts.At(n).Get("ada")
		return strings.Join(list, " ")
	}
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		k.Cut(1, 2)
		must(k, carts.At(k.Node(1)).Set("ada", []string{"apple"}))
		k.HealAll()
		everywhere(k, "apple", cart, 1, 2)
		k.Cut(1, 2)
		must(k, carts.At(k.Node(1)).Set("ada", []string{"pear"}))
		must(k, carts.At(k.Node(2)).Set("ada", []string{"bread"}))
		k.HealAll()
		everywhere(k, "apple bread pear", cart, 1, 2)
		must(k, carts.At(k.Node(1)).Delete("ada"))
		everywhere(k, "", cart, 1, 2)
		must(k, carts.At(k.Node(2)).Set("ada", []string{"milk"}))
		everywhere(k, "milk", cart, 1, 2)
	})
}

// TestLevels: a write at Quorum or All returns once as many have it, and says so when they
// cannot be reached; a read at Quorum sees it from anywhere.
func TestLevels(t *testing.T) {
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		k.Settle()
		within := func(d time.Duration) context.Context {
			ctx, cancel := context.WithTimeout(k.T.Context(), d)
			k.T.Cleanup(cancel)
			return ctx
		}
		must(k, names.At(k.Node(1)).SetAt(within(time.Second), replicated.All, "k", "first"))
		for i := 1; i <= 3; i++ {
			if got, _ := names.At(k.Node(i)).Get("k"); got != "first" {
				k.T.Errorf("node %d after a write at All: got %q", i, got)
			}
		}
		time.Sleep(10 * time.Second) // while members have just joined, most of those before count too
		k.Cut(1, 3)
		must(k, names.At(k.Node(1)).SetAt(within(time.Second), replicated.Quorum, "k", "second"))
		if got, ok, err := names.At(k.Node(3)).GetAt(within(time.Second), replicated.Quorum, "k"); got != "second" || !ok || err != nil {
			k.T.Errorf("read at Quorum: got %q, %t, %v", got, ok, err)
		}
		k.Cut(1, 2)
		if err := names.At(k.Node(1)).SetAt(within(time.Second), replicated.Quorum, "k", "third"); !errors.Is(err, context.DeadlineExceeded) {
			k.T.Errorf("alone: got %v, want %v", err, context.DeadlineExceeded)
		}
	})
}

// TestDeleteOverridesOlderWriteInTransit: a deletion takes an older value that its node has not heard of yet.
func TestDeleteOverridesOlderWriteInTransit(t *testing.T) {
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		ctx := k.T.Context()
		k.Settle()
		time.Sleep(10 * time.Second) // until Quorum is two of the three
		k.Slow(1, 3, 200*time.Millisecond)
		k.Slow(2, 3, 200*time.Millisecond)
		for range 2 { // without a tombstone, and with an older one
			must(k, names.At(k.Node(1)).SetAt(ctx, replicated.Quorum, "k", "v"))
			time.Sleep(10 * time.Millisecond)
			must(k, names.At(k.Node(3)).DeleteAt(ctx, replicated.All, "k"))
			if v, ok, err := names.At(k.Node(2)).GetAt(ctx, replicated.Quorum, "k"); ok || err != nil {
				k.T.Errorf("after a deletion at All: got %q, %t, %v", v, ok, err)
			}
		}
	})
}

// TestChanges: a reader gets what there is, then the newest value of each key.
func TestChanges(t *testing.T) {
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		must(k, names.At(k.Node(1)).SetAt(k.T.Context(), replicated.All, "a", "1"))
		ctx, cancel := context.WithCancel(k.T.Context())
		defer cancel()
		var got []string
		for ch := range names.At(k.Node(1)).Changes(ctx) {
			got = append(got, fmt.Sprintf("%s=%s %t", ch.Key, ch.Value, ch.Deleted))
			switch len(got) {
			case 1:
				for i := range 10 {
					must(k, names.At(k.Node(2)).Set("b", fmt.Sprint(i)))
				}
				everywhere(k, "9", func(n *clusterd.Node) string { v, _ := names.At(n).Get("b"); return v }, 1)
			case 2:
				must(k, names.At(k.Node(2)).Delete("a"))
			case 3:
				cancel()
			}
		}
		if want := []string{"a=1 false", "b=9 false", "a= true"}; !slices.Equal(got, want) {
			k.T.Errorf("got %q, want %q", got, want)
		}
	})
}

// TestEarlyWrites: what a program writes before its node is a member counts as written
// when it becomes one.
func TestEarlyWrites(t *testing.T) {
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		must(k, names.At(k.Node(1)).Set("k", "old"))
		i := k.Begin()
		must(k, names.At(k.Node(i)).Set("k", "new"))
		must(k, hits.At(k.Node(i)).Add(1))
		k.Settle()
		everywhere(k, "new 1", func(n *clusterd.Node) string {
			v, _ := names.At(n).Get("k")
			return fmt.Sprint(v, " ", hits.At(n).Value())
		}, 1, 2, 3)
	})
}

// TestErrors: what cannot be done is refused at once.
func TestErrors(t *testing.T) {
	clustertest.Run(t, 1, func(int) clusterd.Config { return clusterd.Config{} }, func(k *clustertest.Kit) {
		if err := names.At(k.Node(1)).Set("k", "v"); !errors.Is(err, replicated.ErrNotInstalled) {
			k.T.Errorf("without the service: got %v", err)
		}
	})
	clustertest.Run(t, 1, hosts, func(k *clustertest.Kit) {
		unknown := replicated.NewMerged("unknown", func(a, b int) int { return max(a, b) })
		if err := unknown.At(k.Node(1)).Set("k", 1); !errors.Is(err, replicated.ErrNotInstalled) {
			k.T.Errorf("a merged map that Host does not know: got %v", err)
		}
		if err := names.At(k.Node(1)).Set("k", strings.Repeat("x", 1<<20+1)); !errors.Is(err, replicated.ErrTooLarge) {
			k.T.Errorf("a value of more than 1 MiB: got %v", err)
		}
		longest := strings.Repeat("x", 1<<10)
		if err := errors.Join(names.At(k.Node(1)).Set(longest, "v"), online.At(k.Node(1)).Add(longest)); err != nil {
			k.T.Errorf("a key of 1 KiB: got %v", err)
		}
		for what, err := range map[string]error{
			"key":     names.At(k.Node(1)).Set(longest+"x", "v"),
			"element": online.At(k.Node(1)).Add(longest + "x"),
			"name":    replicated.NewCounter(longest + longest).At(k.Node(1)).Add(1),
		} {
			if !errors.Is(err, replicated.ErrTooLarge) {
				k.T.Errorf("a longer %s: got %v", what, err)
			}
		}
		k.Kill(1)
		if err := names.At(k.Node(1)).Set("k", "v"); !errors.Is(err, clusterd.ErrStopped) {
			k.T.Errorf("after the end: got %v", err)
		}
	})
}

// TestMixedCluster: nodes without replicated data are left alone, and the others have it all the same.
func TestMixedCluster(t *testing.T) {
	mixed := func(i int) clusterd.Config {
		cfg := hosts(i)
		if i == 2 {
			cfg.Services = nil
		}
		return cfg
	}
	clustertest.Run(t, 3, mixed, func(k *clustertest.Kit) {
		k.Settle()
		must(k, names.At(k.Node(1)).SetAt(k.T.Context(), replicated.All, "k", "v"))
		if got, _ := names.At(k.Node(3)).Get("k"); got != "v" {
			k.T.Errorf("got %q, want v", got)
		}
		if dead := k.Node(2).System().DeadLetters(); fmt.Sprint(dead) != fmt.Sprint(k.Node(3).System().DeadLetters()) {
			k.T.Errorf("the node without it has dead letters: %v", dead)
		}
	})
}

// TestFullRestart: with stores the data outlives the end of all nodes, and the next write
// wins over what was there. What was deleted stays away.
func TestFullRestart(t *testing.T) {
	stores := []*store.Memory{{}, {}, {}}
	stored := func(i int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{replicated.Host(replicated.StoredIn(stores[i-1]))}}
	}
	value := func(n *clusterd.Node) string {
		v, _ := names.At(n).Get("k")
		_, deleted := names.At(n).Get("deleted")
		return fmt.Sprintf("%s %t %d %s", v, deleted, hits.At(n).Value(), elements(n))
	}
	clustertest.Run(t, 3, stored, func(k *clustertest.Kit) {
		k.Settle()
		must(k, names.At(k.Node(1)).Set("deleted", "x"))
		must(k, names.At(k.Node(2)).Set("k", "old"))
		must(k, hits.At(k.Node(2)).Add(7))
		must(k, online.At(k.Node(3)).Add("ada"))
		everywhere(k, "old true 7 ada", value, 1, 2, 3)
		must(k, names.At(k.Node(1)).Delete("deleted"))
		everywhere(k, "old false 7 ada", value, 1, 2, 3)
		time.Sleep(time.Second)
		for round := range 2 {
			for i := 1; i <= 3; i++ {
				k.Kill(i)
			}
			time.Sleep(time.Hour)
			for i := 1; i <= 3; i++ {
				k.Restart(i)
			}
			k.Settle()
			want := []string{"old false 7 ada", "new false 8 ada"}
			everywhere(k, want[round], value, 1, 2, 3)
			must(k, names.At(k.Node(3)).Set("k", "new"))
			must(k, hits.At(k.Node(1)).Add(1))
			everywhere(k, fmt.Sprintf("new false %d ada", 8+round), value, 1, 2, 3)
			time.Sleep(time.Second)
		}
	})
}

// TestLongPartitionReportsLostWrites: a node that was cut off for longer than the retention copies the others' data,
// where nothing deleted returns, and reports what only it had. Its increments count.
func TestLongPartitionReportsLostWrites(t *testing.T) {
	clustertest.Run(t, 3, crowded(hosts), func(k *clustertest.Kit) {
		k.Settle()
		get := func(n *clusterd.Node) string {
			_, old := names.At(n).Get("deleted")
			_, own := names.At(n).Get("own")
			v, _ := names.At(n).Get("k")
			return fmt.Sprint(old, own, " ", v)
		}
		must(k, names.At(k.Node(1)).Set("deleted", "x"))
		must(k, names.At(k.Node(1)).Set("k", "old"))
		must(k, hits.At(k.Node(3)).Add(2))
		everywhere(k, "true false old", get, 1, 2, 3)
		k.Split([]int{1, 2}, []int{3})
		k.SettleAmong(1, 2)
		must(k, names.At(k.Node(1)).Delete("deleted"))
		must(k, names.At(k.Node(1)).Set("k", "new"))
		must(k, names.At(k.Node(3)).Set("own", "mine"))
		must(k, hits.At(k.Node(3)).Add(5))
		time.Sleep(12 * time.Minute)
		lost := make(chan string, 1)
		go func() {
			for ch := range names.At(k.Node(3)).Changes(k.T.Context()) {
				if ch.Lost {
					lost <- ch.Key + "=" + ch.Value
					return
				}
			}
		}()
		k.HealAll()
		k.Settle()
		everywhere(k, "false false new", get, 1, 2, 3)
		if got := hits.At(k.Node(3)).Value(); got != 7 {
			k.T.Errorf("the node that is back counts %d, want 7 at once", got)
		}
		everywhere(k, "7", func(n *clusterd.Node) string { return fmt.Sprint(hits.At(n).Value()) }, 1, 2, 3)
		select {
		case got := <-lost:
			if got != "own=mine" {
				k.T.Errorf("lost: got %s, want own=mine", got)
			}
		case <-time.After(time.Minute):
			k.T.Error("nobody was told what was lost")
		}
	})
}

// TestFirstCountInALongCut: what a node counts while it is cut off counts also if the others
// have never heard it count.
func TestFirstCountInALongCut(t *testing.T) {
	clustertest.Run(t, 3, crowded(hosts), func(k *clustertest.Kit) {
		k.Settle()
		time.Sleep(5 * time.Second)
		k.Split([]int{1, 2}, []int{3})
		must(k, hits.At(k.Node(3)).Add(5))
		time.Sleep(12 * time.Minute)
		k.HealAll()
		everywhere(k, "5", func(n *clusterd.Node) string { return fmt.Sprint(hits.At(n).Value()) }, 1, 2, 3)
	})
}

// TestGetDecodesOnce: reading costs a look into a table, whatever the value is.
func TestGetDecodesOnce(t *testing.T) {
	clustertest.Run(t, 1, hosts, func(k *clustertest.Kit) {
		at := limits.At(k.Node(1))
		must(k, at.Set("x", wrapperspb.Int64(1)))
		at.Get("x")
		synctest.Wait() // what others allocate would count
		if n := testing.AllocsPerRun(100, func() { at.Get("x") }); n != 0 {
			k.T.Errorf("Get allocates %v times", n)
		}
		must(k, at.Set("x", wrapperspb.Int64(2)))
		if v, _ := at.Get("x"); v.GetValue() != 2 {
			k.T.Errorf("after a change: got %v, want 2", v)
		}
	})
}

func BenchmarkGet(b *testing.B) {
	node, err := clusterd.Start(b.Context(), clusterd.Config{
		Name: "bench", Listen: "127.0.0.1:0", FoundAlone: true, Services: []clusterd.Service{replicated.Host()}, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		b.Fatal(err)
	}
	defer node.Close()
	at := replicated.NewMap[map[string]int]("limits").At(node)
	for i := range 1000 {
		if err := at.Set(fmt.Sprint(i), map[string]int{"a": 1, "b": 2}); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportAllocs()
	for b.Loop() {
		at.Get("500")
	}
}
