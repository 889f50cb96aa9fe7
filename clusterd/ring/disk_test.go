package ring_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/store"
)

// onDisks has nodes with stores that the test can reach, and hardly any memory.
func onDisks(stores []*store.Memory) func(int) clusterd.Config {
	return func(i int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{ring.Host(ring.Config{Store: stores[i-1], Cache: 1000})}}
	}
}

// flip changes one bit of each pair whose key or value has a word in it.
func flip(t *testing.T, s *store.Memory, word string, inKey bool) {
	t.Helper()
	n := 0
	err := s.Range(nil, nil, func(key, value []byte) error {
		k, v := bytes.Clone(key), bytes.Clone(value)
		if at := bytes.Index(k, []byte(word)); inKey && at >= 0 {
			k[at] ^= 4
		} else if at = bytes.Index(v, []byte(word)); !inKey && at >= 0 {
			v[at] ^= 4
		} else {
			return nil
		}
		n++
		return s.Apply([]store.Op{store.Delete(key), store.Put(k, v)}, true)
	})
	if err != nil || n == 0 {
		t.Fatalf("%d pairs changed, %v", n, err)
	}
}

// TestCorruptEntriesAreRepaired: what a disk has changed, in a value or in a key, is found by reading and
// at the start, and replaced from the other nodes.
func TestCorruptEntriesAreRepaired(t *testing.T) {
	for _, inKey := range []bool{false, true} {
		t.Run(fmt.Sprint("in a key: ", inKey), func(t *testing.T) {
			stores := []*store.Memory{{}, {}, {}}
			run(t, 3, onDisks(stores), func(k kit) {
				for i := range 50 {
					k.put(1, fmt.Sprint("key", i), "some value "+strings.Repeat("x", 300), ring.All)
				}
				check := func() {
					time.Sleep(10 * time.Second)
					for i := range 50 {
						k.get(1, fmt.Sprint("key", i), "some value "+strings.Repeat("x", 300), ring.One)
					}
				}
				flip(t, stores[0], "key7", inKey)
				k.get(1, "key7", "some value "+strings.Repeat("x", 300))
				check()
				k.Kill(1)
				flip(t, stores[0], "key8", inKey)
				flip(t, stores[0], "key9", inKey)
				k.Restart(1)
				k.Settle()
				check()
			})
		})
	}
}

// faultyReads is a store that fails, or takes long, when it is read.
type faultyReads struct {
	*store.Memory
	fault func() error
}

func (s *faultyReads) Range(from, to []byte, f func(key, value []byte) error) error {
	if err := s.fault(); err != nil {
		return err
	}
	return s.Memory.Range(from, to, f)
}

// TestNodeCoordinatesWhileItsDiskIsDown: while a node's disk fails or hangs, the other copies serve whoever asks that node, at
// the levels that they can, and at others it says why not. Afterwards it has what it missed.
func TestNodeCoordinatesWhileItsDiskIsDown(t *testing.T) {
	longtest.Only(t)
	fails := func() error { return errors.New("no room") }
	hangs := func() error { time.Sleep(time.Minute); return nil }
	for _, out := range []struct {
		name, why   string
		write, read func() error
	}{
		{"full", "no room", fails, nil},
		{"writes hang", "a write has taken", hangs, nil},
		{"unreadable", "no room", nil, fails},
		{"reads hang", "a read has taken", nil, hangs},
		{"all hangs", "has taken", hangs, hangs},
	} {
		t.Run(out.name, func(t *testing.T) {
			stores := []*store.Memory{{}, {}, {}}
			var is atomic.Bool
			fault := func(f func() error) error {
				if is.Load() && f != nil {
					return f()
				}
				return nil
			}
			stores[0].Fault = func([]store.Op, bool) error { return fault(out.write) }
			config := onDisks(stores)
			run(t, 3, func(i int) clusterd.Config {
				if i > 1 {
					return config(i)
				}
				first := &faultyReads{stores[0], func() error { return fault(out.read) }}
				return clusterd.Config{Services: []clusterd.Service{ring.Host(ring.Config{Store: first, Cache: 1000})}}
			}, func(k kit) {
				k.put(1, "a", "old")
				is.Store(true)
				for i := range 40 {
					began := time.Now()
					k.put(1, "a", fmt.Sprint(i))
					k.get(1, "a", fmt.Sprint(i))
					k.get(1, "a", fmt.Sprint(i), ring.Two)
					if took := time.Since(began); took > 1500*time.Millisecond || i > 0 && took > 100*time.Millisecond {
						t.Errorf("round %d took %v", i, took)
					}
				}
				if err := words.At(k.Node(1)).Put(k.T.Context(), "b", nil, ring.All); !errors.Is(err, ring.ErrUnknownOutcome) || !strings.Contains(err.Error(), out.why) {
					t.Errorf("at All: got %v, want ErrUnknownOutcome and %q", err, out.why)
				}
				if st, err := ring.StatusOf(k.Node(1)); err != nil || !strings.Contains(st.StoreFault, out.why) {
					t.Errorf("got %+v, %v, want the fault %q", st, err, out.why)
				}
				is.Store(false)
				time.Sleep(70 * time.Second)
				k.get(1, "a", "39", ring.All)
				if st, err := ring.StatusOf(k.Node(1)); err != nil || st.StoreFault != "" {
					t.Errorf("got %+v, %v, want no fault", st, err)
				}
			})
		})
	}
}

// TestSlowDisks: where each write takes long on all nodes, calls take long, and come to their end.
func TestSlowDisks(t *testing.T) {
	stores := []*store.Memory{{}, {}, {}}
	var slow atomic.Bool
	for _, s := range stores {
		s.Fault = func([]store.Op, bool) error {
			if slow.Load() {
				time.Sleep(1500 * time.Millisecond)
			}
			return nil
		}
	}
	run(t, 3, onDisks(stores), func(k kit) {
		k.put(1, "a", "1")
		k.Kill(3)
		slow.Store(true)
		var users sync.WaitGroup
		for i := range 20 {
			users.Go(func() {
				for n := range 10 {
					k.put(1, fmt.Sprint(i), fmt.Sprint(n))
					time.Sleep(time.Duration(i) * 10 * time.Millisecond)
				}
			})
		}
		users.Wait()
		slow.Store(false)
	})
}

// TestAbandonedWritesDoNotAccumulate: what a node was asked for while too few disks took anything, and nobody waits for
// any more, takes little memory meanwhile and does not undo what was written since.
func TestAbandonedWritesDoNotAccumulate(t *testing.T) {
	longtest.Only(t)
	stores := []*store.Memory{{}, {}, {}}
	var full atomic.Bool
	for _, s := range stores[:2] {
		s.Fault = func([]store.Op, bool) error {
			if full.Load() {
				return errors.New("no room")
			}
			return nil
		}
	}
	run(t, 3, onDisks(stores), func(k kit) {
		late := func(value string) error {
			ctx, cancel := context.WithTimeout(k.T.Context(), 10*time.Millisecond)
			defer cancel()
			return words.At(k.Node(1)).Put(ctx, "a", wrapperspb.String(value))
		}
		k.put(1, "a", "old")
		full.Store(true)
		k.put(3, "b", "x", ring.One) // the others store it, too
		time.Sleep(time.Second)
		if err := late("late"); !errors.Is(err, ring.ErrUnknownOutcome) || !strings.Contains(err.Error(), "no room") {
			t.Errorf("got %v, want ErrUnknownOutcome and why", err)
		}
		before := memoryUsed()
		var users sync.WaitGroup
		for range 300 {
			users.Go(func() {
				for range 10 {
					_ = late(strings.Repeat("x", 20_000)) // as above
				}
			})
		}
		users.Wait()
		if took := memoryUsed() - before; took > 20<<20 {
			t.Errorf("3,000 calls that are over hold %d MiB", took>>20)
		}
		full.Store(false)
		time.Sleep(5 * time.Second)
		k.put(2, "a", "new")
		time.Sleep(5 * time.Second)
		k.get(1, "a", "new")
		k.get(3, "a", "new")
	})
}

func memoryUsed() int {
	runtime.GC()
	runtime.GC() // empties the pools
	var now runtime.MemStats
	runtime.ReadMemStats(&now)
	return int(now.HeapAlloc)
}

// TestLeaderMovesRangesWhileItsDiskIsDown: others get copies of what a node had that has gone, although the leader's disk
// takes nothing.
func TestLeaderMovesRangesWhileItsDiskIsDown(t *testing.T) {
	longtest.OrRace(t)
	var full atomic.Bool
	config := func(i int) clusterd.Config {
		s := &store.Memory{Fault: func([]store.Op, bool) error {
			if i == 1 && full.Load() {
				return errors.New("no room")
			}
			return nil
		}}
		return clusterd.Config{Services: []clusterd.Service{ring.Host(ring.Config{Store: s, Replicas: 5})}}
	}
	run(t, 6, config, func(k kit) {
		k.put(1, "a", "1")
		time.Sleep(10 * time.Second)
		full.Store(true)
		k.Kill(6)
		time.Sleep(time.Minute)
		for node := 1; node <= 5; node++ {
			if st, err := ring.StatusOf(k.Node(node)); err != nil || st.Missing > 0 || st.Ranges != 512 {
				t.Errorf("node %d: got %+v, %v, want a copy of each range", node, st, err)
			}
		}
		full.Store(false)
	})
}

// TestStoreOfAnotherService: it is refused unchanged. With a key of the ring in it, its owner would refuse it too.
func TestStoreOfAnotherService(t *testing.T) {
	s := new(store.Memory)
	if err := s.Apply([]store.Op{store.Put([]byte("theirs"), nil)}, true); err != nil {
		t.Fatal(err)
	}
	node, err := clusterd.Start(t.Context(), clusterd.Config{
		Name: "swapped", Listen: "127.0.0.1:0", FoundAlone: true, Services: []clusterd.Service{ring.Host(ring.Config{Store: s})},
	})
	if err == nil {
		_ = node.Close()
	}
	if !strings.Contains(fmt.Sprint(err), "a directory of its own") || ring.IsStore(s) {
		t.Errorf("got %v, written to: %t; want it refused unchanged", err, ring.IsStore(s))
	}
}
