package ring_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/ring"
)

// withLatency runs three nodes whose messages take that long.
func withLatency(t *testing.T, oneWay time.Duration, f func(kit)) {
	run(t, 3, inMemory, func(k kit) {
		k.put(1, "formed", "yes", ring.All)
		k.Slow(1, 2, oneWay)
		k.Slow(1, 3, oneWay)
		k.Slow(2, 3, oneWay)
		f(k)
	})
}

// atOnce makes n concurrent calls, which must all succeed.
func (k kit) atOnce(n int, call func(i int) error) {
	k.T.Helper()
	var wg sync.WaitGroup
	failures := make(chan error, n)
	for i := range n {
		wg.Go(func() {
			if err := call(i); err != nil {
				failures <- err
			}
		})
	}
	wg.Wait()
	if failed := len(failures); failed > 0 {
		k.T.Fatalf("%d of %d calls failed, first: %v", failed, n, <-failures)
	}
}

// TestChangesOfAHotKey: without a fault, contention leaves no outcome unknown.
func TestChangesOfAHotKey(t *testing.T) {
	for oneWay, n := range map[time.Duration]int{time.Millisecond: 300, 20 * time.Millisecond: 30} {
		t.Run(oneWay.String(), func(t *testing.T) {
			withLatency(t, oneWay, func(k kit) {
				k.atOnce(n, func(i int) error { return words.At(k.Node(i%3+1)).Change(k.T.Context(), "log", appendX) })
				k.get(1, "log", strings.Repeat("x", n))
			})
		})
	}
}

func TestMergesOfAHotKey(t *testing.T) {
	const n = 600
	var merges atomic.Int64
	highest := ring.NewTable("highest", ring.Merge(func(a, b *wrapperspb.Int64Value) *wrapperspb.Int64Value {
		merges.Add(1)
		return wrapperspb.Int64(max(a.Value, b.Value))
	}))
	withLatency(t, time.Millisecond, func(k kit) {
		k.atOnce(n, func(i int) error {
			return highest.At(k.Node(i%3+1)).Put(k.T.Context(), "k", wrapperspb.Int64(int64(i)))
		})
		if each := merges.Load() / n; each > 48 {
			k.T.Errorf("a write merged %d values, want at most the 48 that can be in flight", each)
		}
		if v, _, err := highest.At(k.Node(1)).Get(k.T.Context(), "k"); v.GetValue() != n-1 {
			k.T.Errorf("got %v, %v, want %d", v, err, n-1)
		}
	})
}

// TestMergesOfALargeHotKey: the copies have no room for siblings, so concurrent writes conflict.
func TestMergesOfALargeHotKey(t *testing.T) {
	const n = 32
	var tries atomic.Int64
	table := ring.NewTable("large", ring.Merge(func(a, _ *wrapperspb.BytesValue) *wrapperspb.BytesValue {
		tries.Add(1)
		return a
	}))
	large := wrapperspb.Bytes(make([]byte, 600<<10))
	withLatency(t, time.Millisecond, func(k kit) {
		k.atOnce(n, func(int) error { return table.At(k.Node(1)).Put(k.T.Context(), "k", large) })
		if tries.Load() > 4*n {
			k.T.Errorf("%d writes took %d tries, want at most 4 each", n, tries.Load())
		}
	})
}

// TestBurstOfLargeWrites: together they are several times the transport's queue.
func TestBurstOfLargeWrites(t *testing.T) {
	longtest.OrRace(t)
	large := wrapperspb.String(strings.Repeat("x", 1e6))
	withLatency(t, time.Millisecond, func(k kit) {
		k.atOnce(80, func(i int) error { return words.At(k.Node(1)).Put(k.T.Context(), fmt.Sprint(i), large, ring.All) })
	})
}

// TestOverloadKeepsItsThroughput: in a queue that is too long, each call would start just before its
// deadline, and none would finish.
func TestOverloadKeepsItsThroughput(t *testing.T) {
	withLatency(t, 5*time.Millisecond, func(k kit) { // 50 changes a second
		var done atomic.Int64
		k.atOnce(1000, func(i int) error {
			time.Sleep(time.Duration(i) * 5 * time.Millisecond)
			ctx, cancel := context.WithTimeout(k.T.Context(), time.Second)
			defer cancel()
			err := words.At(k.Node(1)).Change(ctx, "log", appendX)
			if err == nil {
				done.Add(1)
			} else if errors.Is(err, ring.ErrTooFew) && errors.Is(err, context.DeadlineExceeded) {
				return nil
			}
			return err
		})
		if k.get(1, "log", strings.Repeat("x", int(done.Load()))); done.Load() < 250 {
			k.T.Errorf("%d changes in over 5 s, want at least 250", done.Load())
		}
	})
}

// TestQueuedCallsAreNotBegun: a call that ends in the queue has a known outcome.
func TestQueuedCallsAreNotBegun(t *testing.T) {
	withLatency(t, 400*time.Millisecond, func(k kit) {
		ctx, cancel := context.WithTimeout(k.T.Context(), 200*time.Millisecond)
		defer cancel()
		var unknown atomic.Int64
		k.atOnce(2000, func(i int) error {
			if err := words.At(k.Node(1)).Put(ctx, fmt.Sprint(i), wrapperspb.String("x")); !errors.Is(err, ring.ErrTooFew) {
				unknown.Add(1)
			}
			return nil
		})
		time.Sleep(2 * time.Second)
		if s, err := ring.StatusOf(k.Node(1)); unknown.Load() != 1024 || s.Entries != 1+1024 {
			k.T.Errorf("%d outcomes are unknown, %d writes stored, %v, want 1024 of each", unknown.Load(), s.Entries-1, err)
		}
	})
}

// TestStuckCallsBlockNoOthers: some wait for a silent copy, and one for its own function.
func TestStuckCallsBlockNoOthers(t *testing.T) {
	large := strings.Repeat("x", 1e6)
	withLatency(t, time.Millisecond, func(k kit) {
		at, hang := words.At(k.Node(1)), make(chan struct{})
		ctx, cancel := context.WithTimeout(k.T.Context(), 2*time.Second)
		var stuck sync.WaitGroup
		defer func() { cancel(); close(hang); stuck.Wait() }()
		k.Split([]int{1, 2}, []int{3})
		for i := range 12 {
			stuck.Go(func() { _ = at.Put(ctx, fmt.Sprint(i), wrapperspb.String(large), ring.All) })
		}
		stuck.Go(func() {
			_ = at.Change(ctx, "log", func(v *wrapperspb.StringValue, ok bool) (*wrapperspb.StringValue, ring.Action) {
				<-hang
				return appendX(v, ok)
			})
		})
		time.Sleep(200 * time.Millisecond)
		begun := time.Now()
		if k.put(1, "other", large, ring.Quorum); time.Since(begun) > 200*time.Millisecond {
			k.T.Errorf("a write at Quorum took %v", time.Since(begun))
		}
		if err := at.Change(k.T.Context(), "log", appendX); err != nil {
			k.T.Error(err)
		}
	})
}

// TestChangesOfAHotPartition: writes of different keys do not preempt each other.
func TestChangesOfAHotPartition(t *testing.T) {
	const keys = 900
	withLatency(t, 20*time.Millisecond, func(k kit) {
		var runs atomic.Int64
		for round := range int64(2) { // the second finds the ballots forgotten
			k.atOnce(keys, func(i int) error {
				return words.At(k.Node(i%3+1)).Change(k.T.Context(), fmt.Sprint(i), func(v *wrapperspb.StringValue, ok bool) (*wrapperspb.StringValue, ring.Action) {
					runs.Add(1)
					return appendX(v, ok)
				}, ring.Part("p"))
			})
			if want := (round + 1) * keys; runs.Load() != want {
				k.T.Fatalf("%d changes took %d tries", want, runs.Load())
			}
			time.Sleep(5 * time.Second)
		}
	})
}

// TestWritesOutliveARestart: the answer to one repeat does not cost the later writes their turn.
func TestWritesOutliveARestart(t *testing.T) {
	run(t, 3, onDisks(newStores(3)), func(k kit) {
		time.Sleep(20 * time.Second)
		k.Kill(3)
		var restart sync.WaitGroup
		defer restart.Wait()
		restart.Go(func() { time.Sleep(500 * time.Millisecond); k.Restart(3) })
		k.atOnce(20, func(i int) error {
			time.Sleep(time.Duration(i) * 25 * time.Millisecond)
			return words.At(k.Node(1)).Put(k.T.Context(), fmt.Sprint(i), wrapperspb.String("x"), ring.All)
		})
	})
}
