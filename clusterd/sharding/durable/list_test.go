package durable_test

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// TestEntities lists 3000 entities in pages, from a node that keeps none of them too, and while
// a primary is killed in the middle.
func TestEntities(t *testing.T) {
	d := new(disks)
	config := func(i int) clusterd.Config {
		cfg := durable.Config{Shards: 2, Store: d.of(i)}
		host := durable.Host(cfg, Counter)
		if i == 4 {
			host = durable.Proxy(durable.Config{Shards: 2}, Counter)
		}
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{host}}
	}
	clustertest.Run(t, 4, config, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		const many = 3000
		for i := range many {
			durable.Ref(k.Node(1), Counter, fmt.Sprint("c", i)).Tell(wrapperspb.Int64(int64(i + 100_000)))
		}
		k.Eventually("all are stored", func() bool {
			n, err := durable.Total(k.Node(2), "counter", true)
			return err == nil && n == many
		})
		list := func(node int, half func()) {
			seen := map[string]bool{}
			for e, err := range durable.Entities(k.T.Context(), k.Node(node), "counter") {
				if err != nil {
					k.T.Fatal(err)
				}
				var v wrapperspb.Int64Value
				if err := e.State(&v); err != nil || e.ID != fmt.Sprint("c", v.Value-100_000) || seen[e.ID] {
					k.T.Fatalf("got %s with %d, %v, seen before: %v", e.ID, v.Value, err, seen[e.ID])
				}
				if seen[e.ID] = true; len(seen) == 500 {
					half()
				}
			}
			if len(seen) != many {
				k.T.Errorf("node %d lists %d entities, want %d", node, len(seen), many)
			}
		}
		list(1, func() {})
		list(4, func() { time.Sleep(2 * time.Minute) })
		row, err := durable.RowOf(k.Node(4), 0)
		if err != nil {
			k.T.Fatal(err)
		}
		list(4, func() {
			for i := 1; i <= 3; i++ {
				if k.Address(i) == row.Primary {
					k.Kill(i)
				}
			}
		})
		ctx, cancel := context.WithCancel(k.T.Context())
		cancel()
		for _, err := range durable.Entities(ctx, k.Node(4), "counter") {
			if err == nil {
				k.T.Error("a context that has ended lists something")
			}
			break
		}
	})
}

// TestEntitiesRejectsUnknownKind: a mistyped kind is an error, not an empty listing.
func TestEntitiesRejectsUnknownKind(t *testing.T) {
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{durable.Host(durable.Config{Shards: 1, Replicas: 1}, Counter)}}
	}, func(k *clustertest.Kit) {
		for e, err := range durable.Entities(k.T.Context(), k.Node(1), "countre") {
			if err == nil || !strings.Contains(err.Error(), `"countre"`) {
				k.T.Errorf("got %q, %v, want an error that names the kind", e.ID, err)
			}
			return
		}
		k.T.Error("got nothing, want an error")
	})
}

// twoPages runs f with one shard, in which each of the kinds "a" and "b" has more than a page
// of entities. Their ids begin with their kinds.
func twoPages(t *testing.T, f func(k *clustertest.Kit)) {
	a, b := Counter, Counter
	a.Name, b.Name = "a", "b"
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{durable.Host(durable.Config{Shards: 1}, a, b)}}
	}, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		for i := range overAPage {
			durable.Ref(k.Node(1), a, fmt.Sprint("a", i)).Tell(wrapperspb.Int64(1))
			durable.Ref(k.Node(1), b, fmt.Sprint("b", i)).Tell(wrapperspb.Int64(1))
		}
		k.Eventually("all are stored", func() bool {
			as, _ := durable.Total(k.Node(2), "a", true)
			bs, _ := durable.Total(k.Node(2), "b", true)
			return as+bs == 2*overAPage
		})
		f(k)
	})
}

const overAPage = 1010

// TestListingsOfTwoPrimaries: a reader that continues at the next primary does not get the pages
// of another reader there.
func TestListingsOfTwoPrimaries(t *testing.T) {
	twoPages(t, func(k *clustertest.Kit) {
		ctx, n := k.T.Context(), k.Node(1)
		own, foreign := 0, 0
		for e, err := range durable.Entities(ctx, n, "a") {
			if err != nil {
				k.T.Fatal(err)
			}
			if !strings.HasPrefix(e.ID, "a") {
				foreign++
			} else if own++; own == 1 {
				row, _ := durable.RowOf(n, 0)
				if err := durable.Transfer(ctx, n, 0, row.Replicas[0]); err != nil {
					k.T.Fatal(err)
				}
				next, stop := iter.Pull2(durable.Entities(ctx, n, "b"))
				defer stop()
				next()
			}
		}
		if own != overAPage || foreign != 0 {
			k.T.Errorf("got %d entities of the kind and %d of another, want %d and none", own, foreign, overAPage)
		}
	})
}

// TestAbandonedListingsAreReleased: those who want only the first entities leave room for other readers.
func TestAbandonedListingsAreReleased(t *testing.T) {
	twoPages(t, func(k *clustertest.Kit) {
		for i := range 200 {
			for _, err := range durable.Entities(k.T.Context(), k.Node(i%3+1), "a") {
				if err != nil {
					k.T.Fatalf("loop %d: %v", i+1, err)
				}
				break
			}
		}
	})
}

// TestListingsCancelledBeforeTheirFirstPage: they leave room for other readers too.
func TestListingsCancelledBeforeTheirFirstPage(t *testing.T) {
	twoPages(t, func(k *clustertest.Kit) {
		if err := durable.Transfer(k.T.Context(), k.Node(1), 0, k.Address(2)); err != nil {
			k.T.Fatal(err)
		}
		k.Slow(1, 2, 5*time.Millisecond)
		for range 100 {
			ctx, cancel := context.WithTimeout(k.T.Context(), time.Millisecond)
			for _, err := range durable.Entities(ctx, k.Node(1), "a") {
				if !errors.Is(err, context.DeadlineExceeded) {
					k.T.Fatalf("got %v, want the context's error", err)
				}
			}
			cancel()
		}
		for _, err := range durable.Entities(k.T.Context(), k.Node(1), "a") {
			if err != nil {
				k.T.Fatal(err)
			}
		}
	})
}

// The page takes longer than the first time-out, and less than Config.MaxWait.
func TestListingOfALargeStateOnASlowLink(t *testing.T) {
	withBalloons(t, func(k *clustertest.Kit) {
		writeBurst(k, 1, 3_000_000)
		for i := 1; i <= 3; i++ {
			k.Slow(i, i%3+1, 150*time.Millisecond)
		}
		for i := 1; i <= 2; i++ { // one of them is not its primary
			for _, err := range durable.Entities(k.T.Context(), k.Node(i), balloons.Name) {
				if err != nil {
					k.T.Error(err)
				}
			}
		}
	})
}

// TestEntitiesEndWithTheirContext: the rest of a page does not come.
func TestEntitiesEndWithTheirContext(t *testing.T) {
	clustertest.Run(t, 1, hosts(new(disks), durable.Config{Shards: 1, Replicas: 1}), func(k *clustertest.Kit) {
		bumps(k, 1, 5, 1)
		ctx, cancel := context.WithCancel(k.T.Context())
		defer cancel()
		var got []error
		for _, err := range durable.Entities(ctx, k.Node(1), Counter.Name) {
			got = append(got, err)
			cancel()
		}
		if len(got) != 2 || !errors.Is(got[1], context.Canceled) {
			k.T.Errorf("got %v, want one entity and then the context's error", got)
		}
	})
}
