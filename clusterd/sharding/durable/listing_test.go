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

// TestListingsOfTwoPrimaries: a reader that goes on at the next primary does not get the pages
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

// TestLoopsThatEndEarly: those who want only the first entities leave room for other readers.
func TestLoopsThatEndEarly(t *testing.T) {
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
