package ring_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/store"
)

var words = ring.NewTable[*wrapperspb.StringValue]("words")

func inMemory(int) clusterd.Config {
	return clusterd.Config{Services: []clusterd.Service{ring.Host(ring.Config{})}}
}

// kit plays a user on nodes of a cluster.
type kit struct{ *clustertest.Kit }

func run(t *testing.T, n int, config func(int) clusterd.Config, f func(k kit)) {
	clustertest.Run(t, n, config, func(k *clustertest.Kit) { f(kit{k}) })
}

func (k kit) put(node int, key, value string, opts ...ring.WriteOption) {
	k.T.Helper()
	if err := words.At(k.Node(node)).Put(k.T.Context(), key, wrapperspb.String(value), opts...); err != nil {
		k.T.Fatalf("node %d writes %s: %v", node, key, err)
	}
}

func (k kit) get(node int, key, want string, opts ...ring.ReadOption) {
	k.T.Helper()
	v, ok, err := words.At(k.Node(node)).Get(k.T.Context(), key, opts...)
	if err != nil || v.GetValue() != want || ok != (want != "") {
		k.T.Errorf("node %d reads %s: got %q, %t, %v, want %q", node, key, v.GetValue(), ok, err, want)
	}
}

func (k kit) scan(node int) (rows []string) {
	k.T.Helper()
	for row, err := range words.At(k.Node(node)).Scan(k.T.Context()) {
		if err != nil {
			k.T.Fatalf("node %d scans: %v", node, err)
		}
		rows = append(rows, row.Key+"="+row.Value.Value)
	}
	slices.Sort(rows)
	return rows
}

// TestTooFewNodes: who uses a ring that is not formed is told what it waits for.
func TestTooFewNodes(t *testing.T) {
	run(t, 1, inMemory, func(k kit) {
		k.Settle()
		if err := words.At(k.Node(1)).Put(k.T.Context(), "a", nil); !errors.Is(err, ring.ErrTooFew) || !strings.Contains(err.Error(), "1 of the 3 nodes") {
			k.T.Errorf("got %v, want ErrTooFew and how many nodes there are", err)
		}
	})
}

// TestTable: what one node writes all others read, until it is deleted or expires.
func TestTable(t *testing.T) {
	run(t, 4, inMemory, func(k kit) {
		for i := range 30 {
			k.put(i%4+1, fmt.Sprint("k", i), fmt.Sprint("v", i))
		}
		for i := range 30 {
			k.get((i+1)%4+1, fmt.Sprint("k", i), fmt.Sprint("v", i))
		}
		if got := k.scan(3); len(got) != 30 || got[0] != "k0=v0" {
			k.T.Errorf("got %q", got)
		}
		if err := words.At(k.Node(2)).Delete(k.T.Context(), "k0"); err != nil {
			k.T.Fatal(err)
		}
		k.get(1, "k0", "")
		k.put(1, "short", "lived", ring.TTL(time.Minute))
		k.get(2, "short", "lived")
		time.Sleep(time.Minute)
		k.get(2, "short", "")
		if got := k.scan(4); len(got) != 29 {
			k.T.Errorf("got %q", got)
		}
	})
}

// TestBothSidesOfPartitionServeAtOne: both sides of a network that is cut for 14 s write and read at One, and afterwards
// all is there, merged where the table merges. At Quorum the smaller side is told at once that
// it cannot.
func TestBothSidesOfPartitionServeAtOne(t *testing.T) {
	run(t, 3, inMemory, func(k kit) {
		k.put(1, "both", "before", ring.All)
		k.Split([]int{1, 2}, []int{3})
		var all []string
		for i := range 28 {
			for node := 2; node <= 3; node++ {
				item := fmt.Sprintf("%02d-%d", i, node)
				all = append(all, item)
				k.put(node, item, "x", ring.One)
				if err := carts.At(k.Node(node)).Put(k.T.Context(), "ada", wrapperspb.String(item), ring.One); err != nil {
					k.T.Fatalf("node %d: %v", node, err)
				}
			}
			time.Sleep(500 * time.Millisecond)
		}
		k.put(1, "both", "large side")
		k.get(3, "both", "before", ring.One)
		began := time.Now()
		err := words.At(k.Node(3)).Put(k.T.Context(), "both", wrapperspb.String("small side"))
		if took := time.Since(began); !errors.Is(err, ring.ErrTooFew) || took > 10*time.Millisecond {
			k.T.Errorf("at Quorum on the smaller side: got %v after %v, want ErrTooFew at once", err, took)
		}
		k.HealAll()
		k.Settle()
		time.Sleep(10 * time.Second)
		for node := 1; node <= 3; node++ {
			k.get(node, "both", "large side", ring.One)
			if got := k.scan(node); len(got) != len(all)+1 {
				k.T.Errorf("node %d has %d keys, want %d: %q", node, len(got), len(all)+1, got)
			}
			cart, _, err := carts.At(k.Node(node)).Get(k.T.Context(), "ada", ring.One)
			if got := strings.Fields(cart.GetValue()); err != nil || !slices.Equal(got, all) {
				k.T.Errorf("node %d: got a cart with %d of %d items, %v: %q", node, len(got), len(all), err, got)
			}
		}
	})
}

// TestQuorumWritesSurviveSequentialCrashes: nothing that was acknowledged at Quorum is lost by nodes that crash one after
// another, each with what it had in memory, and writing goes on meanwhile.
func TestQuorumWritesSurviveSequentialCrashes(t *testing.T) {
	run(t, 4, inMemory, func(k kit) {
		written := 0
		write := func() {
			for range 10 {
				k.put(1, fmt.Sprint("k", written), "x")
				written++
			}
		}
		write()
		for _, node := range []int{2, 3} {
			k.Kill(node)
			write()
			time.Sleep(30 * time.Second)
			write()
		}
		k.Restart(2)
		write()
		k.Restart(3)
		if got := k.scan(3); len(got) != written {
			k.T.Errorf("%d of %d keys are left", len(got), written)
		}
	})
}

// TestRingRecoversAfterMajorityCrashes: when most nodes crash at once, the ring continues with what is left as
// soon as others run in their places.
func TestRingRecoversAfterMajorityCrashes(t *testing.T) {
	run(t, 3, inMemory, func(k kit) {
		k.put(1, "a", "1", ring.All)
		k.Kill(2)
		k.Kill(3)
		k.get(1, "a", "1", ring.One)
		k.Restart(2)
		k.Restart(3)
		k.Settle()
		time.Sleep(5 * time.Second)
		k.get(3, "a", "1")
		k.put(2, "a", "2", ring.All)
		k.get(1, "a", "2")
	})
}

// TestShutdown: the whole cluster ends at once; nothing is handed off.
func TestShutdown(t *testing.T) {
	run(t, 3, inMemory, func(k kit) {
		k.put(1, "a", "1")
		began := time.Now()
		if err := k.Node(1).Shutdown(k.T.Context()); err != nil {
			k.T.Fatal(err)
		}
		for i := range 3 {
			<-k.Node(i + 1).Done()
		}
		if took := time.Since(began); took > 5*time.Second {
			k.T.Errorf("the cluster took %v to end", took)
		}
	})
}

// TestRestartOfAll: with stores the ring survives the end of all nodes.
func TestRestartOfAll(t *testing.T) {
	stores := []*store.Memory{{}, {}, {}}
	config := func(i int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{ring.Host(ring.Config{Store: stores[i-1]})}}
	}
	run(t, 3, config, func(k kit) {
		k.put(1, "a", "1")
		k.put(2, "b", "2")
		if err := words.At(k.Node(3)).Delete(k.T.Context(), "b"); err != nil {
			k.T.Fatal(err)
		}
	})
	for _, s := range stores {
		s.Crash()
	}
	run(t, 3, config, func(k kit) {
		k.get(3, "a", "1")
		k.get(3, "b", "")
		k.put(3, "b", "3")
		k.get(1, "b", "3")
	})
}

// TestStatusReportsMissingNodes: a ring that shrinks below its copies tells that nodes are missing, not copies
// which nobody could make, until another node comes.
func TestStatusReportsMissingNodes(t *testing.T) {
	stores := []*store.Memory{{}, {}, {}}
	run(t, 3, onDisks(stores), func(k kit) {
		check := func(when string, nodes int) {
			k.T.Helper()
			for _, node := range []int{1, 2} {
				if st, err := ring.StatusOf(k.Node(node)); err != nil || st.NodesMissing != nodes || st.Missing != 0 {
					k.T.Errorf("%s node %d tells %+v, %v; want %d nodes missing and no copies", when, node, st, err, nodes)
				}
			}
		}
		k.put(1, "a", "1")
		time.Sleep(5 * time.Second)
		check("at first", 0)
		k.Kill(3)
		time.Sleep(time.Minute)
		check("after a crash", 1)
		k.put(1, "a", "2")
		k.Restart(3)
		time.Sleep(10 * time.Second)
		check("at last", 0)
		k.get(3, "a", "2", ring.One)
	})
}

// TestLeave: nodes that leave hand off what they have in memory, down to the last one.
func TestLeave(t *testing.T) {
	run(t, 3, inMemory, func(k kit) {
		k.put(1, "a", "1", ring.One)
		for _, node := range []int{2, 3} {
			if err := k.Node(node).Close(); err != nil { // there are 10 s for it by default
				k.T.Fatal(err)
			}
		}
		k.get(1, "a", "1", ring.All)
		k.put(1, "a", "2", ring.All)
		k.get(1, "a", "2")
	})
}

// TestRemovingTwoNodesLosesNoData: nodes that are stopped for good one right after the other, with their disks, take
// nothing along that was acknowledged.
func TestRemovingTwoNodesLosesNoData(t *testing.T) {
	stores := []*store.Memory{{}, {}, {}, {}, {}}
	run(t, 5, onDisks(stores), func(k kit) {
		const keys = 50
		for i := range keys {
			k.put(1, fmt.Sprint("k", i), "x")
		}
		time.Sleep(10 * time.Second)
		for _, node := range []int{4, 5} {
			began := time.Now()
			if err := k.Node(node).Close(); err != nil {
				k.T.Fatal(err)
			}
			if took := time.Since(began); node == 4 && took > time.Second {
				k.T.Errorf("the first one left in %v, want at once: it may come back", took)
			}
		}
		for i := range keys {
			k.get(1, fmt.Sprint("k", i), "x")
		}
	})
}

// TestBadInput: what cannot be done is said at once.
func TestBadInput(t *testing.T) {
	run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{ring.Host(ring.Config{Replicas: 1})}}
	}, func(k kit) {
		k.put(1, "a", "1")
		at, ctx := words.At(k.Node(1)), k.T.Context()
		if err := at.Put(ctx, "", nil); !errors.Is(err, ring.ErrTooLarge) {
			k.T.Errorf("no key: got %v", err)
		}
		if err := at.Put(ctx, "a", wrapperspb.String(strings.Repeat("x", 1<<20))); !errors.Is(err, ring.ErrTooLarge) {
			k.T.Errorf("a large value: got %v", err)
		}
		if err := at.Put(ctx, "a", nil, ring.Two); !errors.Is(err, ring.ErrTooFew) {
			k.T.Errorf("two of one copy: got %v", err)
		}
		if err := ring.NewTable[*wrapperspb.StringValue]("").At(k.Node(1)).Put(ctx, "a", nil); !errors.Is(err, ring.ErrTooLarge) {
			k.T.Errorf("no table: got %v", err)
		}
		ended, cancel := context.WithCancel(ctx)
		cancel()
		if _, _, err := at.Get(ended, "a"); !errors.Is(err, context.Canceled) {
			k.T.Errorf("an ended context: got %v", err)
		}
		k.Kill(1)
		if err := at.Put(ctx, "a", nil); !errors.Is(err, clusterd.ErrStopped) {
			k.T.Errorf("a killed node: got %v", err)
		}
	})
	run(t, 1, func(int) clusterd.Config { return clusterd.Config{} }, func(k kit) {
		if _, _, err := words.At(k.Node(1)).Get(k.T.Context(), "a"); !errors.Is(err, ring.ErrNotInstalled) {
			k.T.Errorf("not installed: got %v", err)
		}
		missing := events.At(k.Node(1))
		errs := []error{k.tryApply(setCell(1, "x", "a")), missing.Drop(k.T.Context())}
		for _, err := range missing.GetMany(k.T.Context(), "p", []string{"a"}) {
			errs = append(errs, err)
		}
		if len(errs) != 3 || slices.ContainsFunc(errs, func(err error) bool { return !errors.Is(err, ring.ErrNotInstalled) }) {
			k.T.Errorf("Apply, Drop and GetMany: got %v, want ErrNotInstalled from each", errs)
		}
	})
}

// TestStartRejectsSmallMaxMessage: a service whose messages would not get through does not start.
func TestStartRejectsSmallMaxMessage(t *testing.T) {
	for name, service := range map[string]clusterd.Service{"ring": ring.Host(ring.Config{InMemory: true}), "replicated": replicated.Host(), "pubsub": pubsub.Host()} {
		cfg := clusterd.Config{Name: "small", Listen: "127.0.0.1:0", FoundAlone: true, Services: []clusterd.Service{service}}
		cfg.Transport.MaxMessage = 128 << 10
		node, err := clusterd.Start(t.Context(), cfg)
		if err == nil {
			_ = node.Close()
		}
		if err == nil || !strings.Contains(err.Error(), "MaxMessage is 131072") {
			t.Errorf("%s: got %v, want an error that names the limit", name, err)
		}
	}
}

// TestStatusReportsLostQuorum: an operator learns that calls fail, not only that they soon may.
func TestStatusReportsLostQuorum(t *testing.T) {
	run(t, 3, onDisks([]*store.Memory{{}, {}, {}}), func(k kit) {
		k.put(1, "a", "1", ring.All)
		for gone, want := range []int{0, 512} {
			k.Kill(3 - gone)
			time.Sleep(time.Minute)
			if st, err := ring.StatusOf(k.Node(1)); err != nil || st.NoQuorum != want {
				k.T.Errorf("with %d nodes gone: %+v, %v; want %d ranges without a quorum", gone+1, st, err, want)
			}
		}
	})
}

// TestHealthyNodeServesImmediately: there may be nodes enough, and no ring yet.
func TestHealthyNodeServesImmediately(t *testing.T) {
	run(t, 3, inMemory, func(k kit) {
		k.Eventually("node 3 is healthy", func() bool { return k.Node(3).Healthy() == nil })
		if st, err := ring.StatusOf(k.Node(3)); err != nil || st.ID == "" {
			k.T.Errorf("it is healthy with the status %+v, %v, want a ring", st, err)
		}
		began := time.Now()
		k.put(3, "a", "1")
		if took := time.Since(began); took > 200*time.Millisecond {
			k.T.Errorf("the first write took %v", took)
		}
	})
}

// TestUnstartedWriteReportsNothingWritten: a write says that nothing was written if its node has not joined, or if
// it has waited in vain behind others. It is not done later either.
func TestUnstartedWriteReportsNothingWritten(t *testing.T) {
	run(t, 3, inMemory, func(k kit) {
		notDone := func(when string, n *clusterd.Node) {
			for name, write := range map[string]func(ctx context.Context) error{
				"Put":               func(ctx context.Context) error { return words.At(n).Put(ctx, "a", wrapperspb.String("late")) },
				"Delete":            func(ctx context.Context) error { return words.At(n).Delete(ctx, "a") },
				"Change":            func(ctx context.Context) error { return words.At(n).Change(ctx, "b", appendX) },
				"merged Put":        func(ctx context.Context) error { return carts.At(n).Put(ctx, "a", wrapperspb.String("x")) },
				"merged Put at Any": func(ctx context.Context) error { return carts.At(n).Put(ctx, "a", wrapperspb.String("x"), ring.Any) },
			} {
				ctx, cancel := context.WithTimeout(k.T.Context(), 500*time.Millisecond)
				err := write(ctx)
				cancel()
				if !errors.Is(err, ring.ErrTooFew) || errors.Is(err, ring.ErrUnknownOutcome) || !errors.Is(err, context.DeadlineExceeded) {
					k.T.Errorf("%s %s: got %v, want ErrTooFew and the end of its context", name, when, err)
				}
			}
		}
		k.put(1, "a", "1", ring.All)
		resume := make(chan struct{})
		ring.Hold(k.Node(1), resume)
		notDone("behind others", k.Node(1))
		close(resume)

		k.Freeze(1) // the seeds must not admit it before the cut
		k.Freeze(2)
		joiner := k.Begin()
		k.Split([]int{1, 2, 3}, []int{joiner})
		k.Thaw(1)
		k.Thaw(2)
		notDone("before the node has joined", k.Node(joiner))
		k.HealAll()
		k.Settle()
		time.Sleep(5 * time.Second)
		k.get(joiner, "a", "1", ring.All)
	})
}

// TestDeadlineIsInTheError: the machine and the context time out at the same moment. The error
// must not depend on which of them is first.
func TestDeadlineIsInTheError(t *testing.T) {
	run(t, 3, inMemory, func(k kit) {
		k.put(1, "a", "1", ring.All)
		for i := range 200 {
			k.Cut(1, 3)
			ctx, cancel := context.WithTimeout(k.T.Context(), 100*time.Millisecond)
			err := words.At(k.Node(1)).Put(ctx, "a", wrapperspb.String("2"), ring.All)
			cancel()
			if !errors.Is(err, ring.ErrUnknownOutcome) || !errors.Is(err, context.DeadlineExceeded) {
				k.T.Fatalf("write %d: got %v, want ErrUnknownOutcome and the end of its context", i, err)
			}
			k.Heal(1, 3)
			time.Sleep(100 * time.Millisecond)
		}
	})
}
