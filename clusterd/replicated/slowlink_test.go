package replicated_test

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/replicated"
)

// TestWritesOnSlowLinks: repeats of what waits for its turn do not fill a link of 10 Mbit/s.
func TestWritesOnSlowLinks(t *testing.T) {
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		must(k, names.At(k.Node(1)).SetAt(k.T.Context(), replicated.All, "begun", "yes"))
		k.Slow(1, 2, 50*time.Millisecond)
		k.Slow(1, 3, 50*time.Millisecond)
		ctx, cancel := context.WithTimeout(k.T.Context(), 20*time.Second) // the values take 2.5 s
		defer cancel()
		var users sync.WaitGroup
		for i := range 32 {
			users.Go(func() {
				if err := names.At(k.Node(1)).SetAt(ctx, replicated.Quorum, fmt.Sprint(i), strings.Repeat("x", 100<<10)); err != nil {
					t.Errorf("value %d: %v", i, err)
				}
			})
		}
		users.Wait()
	})
}

// TestJoinBehindASlowLink: a node gets the tables also where each answer takes longer than it
// waits for one at first.
func TestJoinBehindASlowLink(t *testing.T) {
	for name, c := range map[string]struct {
		delay time.Duration
		size  int
	}{
		"far away":     {400 * time.Millisecond, 1},
		"large values": {50 * time.Millisecond, 900 << 10},
	} {
		t.Run(name, func(t *testing.T) {
			clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
				for i := range 4 {
					must(k, names.At(k.Node(1)).SetAt(k.T.Context(), replicated.All, fmt.Sprint(i), strings.Repeat("x", c.size)))
				}
				far := k.Begin()
				for near := 1; near <= 3; near++ {
					k.Slow(near, far, c.delay)
				}
				time.Sleep(20 * time.Second)
				if n := len(maps.Collect(names.At(k.Node(far)).All())); n != 4 {
					t.Errorf("after 20 s it has %d values, want 4", n)
				}
			})
		})
	}
}

// TestBurstOnSlowLinks: the links need 7 to 14 s for the values, many times a push's time-out.
func TestBurstOnSlowLinks(t *testing.T) {
	longtest.OrRace(t)
	for name, c := range map[string]struct{ values, size, writers int }{
		"large values": {18, 500_000, 1}, "more than the send queue": {300, 60_000, 1}, "all write": {300, 60_000, 3},
	} {
		t.Run(name, func(t *testing.T) {
			clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
				must(k, names.At(k.Node(1)).SetAt(k.T.Context(), replicated.All, "begun", "yes"))
				for i := 1; i <= 3; i++ {
					k.Slow(i, i%3+1, 50*time.Millisecond)
				}
				ctx, cancel := context.WithTimeout(k.T.Context(), 30*time.Second)
				defer cancel()
				results := make(chan error, c.values)
				for i := range c.values {
					go func() {
						results <- names.At(k.Node(i%c.writers+1)).SetAt(ctx, replicated.All, fmt.Sprint(i), strings.Repeat("x", c.size))
					}()
				}
				for range c.values {
					must(k, <-results)
				}
			})
		})
	}
}

// TestLargeValuesForALaggingMember: the batches behind them do not hold up those for the others.
func TestLargeValuesForALaggingMember(t *testing.T) {
	for name, fault := range map[string]func(*clustertest.Kit){
		"dead": func(k *clustertest.Kit) { k.Kill(2) },
		"slow": func(k *clustertest.Kit) { k.Slow(1, 2, 150*time.Millisecond) },
	} {
		t.Run(name, func(t *testing.T) {
			clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
				time.Sleep(5 * time.Second)
				at := names.At(k.Node(1))
				must(k, at.SetAt(k.T.Context(), replicated.All, "begun", "yes"))
				fault(k)
				for i := range 4 {
					must(k, at.Set(fmt.Sprint("large", i), strings.Repeat("x", 900_000)))
				}
				for i := range 1000 { // more batches than may be in flight
					begun := time.Now()
					must(k, at.SetAt(k.T.Context(), replicated.Quorum, fmt.Sprint(i), "x"))
					if took := time.Since(begun); took > 500*time.Millisecond {
						k.T.Fatalf("write %d took %v", i, took)
					}
				}
			})
		})
	}
}
