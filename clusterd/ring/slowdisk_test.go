package ring_test

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/store"
)

// slowStore delays writes and reads by adjustable amounts of virtual time.
type slowStore struct {
	store.Memory
	writeDelay, readDelay atomic.Int64
	syncs                 atomic.Int64
}

func (s *slowStore) Apply(ops []store.Op, sync bool) error {
	time.Sleep(time.Duration(s.writeDelay.Load()))
	s.syncs.Add(1)
	return s.Memory.Apply(ops, sync)
}

func (s *slowStore) Range(from, to []byte, f func(key, value []byte) error) error {
	time.Sleep(time.Duration(s.readDelay.Load()))
	return s.Memory.Range(from, to, f)
}

// runOnSlowStores runs f on a settled ring of three nodes, whose stores have no delay yet.
func runOnSlowStores(t *testing.T, f func(k kit, stores []*slowStore)) {
	stores := []*slowStore{{}, {}, {}}
	run(t, 3, func(i int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{ring.Host(ring.Config{Store: stores[i-1]})}}
	}, func(k kit) {
		time.Sleep(10 * time.Second)
		f(k, stores)
	})
}

// takes checks the virtual time that f takes.
func (k kit) takes(what string, want time.Duration, f func()) {
	k.T.Helper()
	start := time.Now()
	if f(); time.Since(start) != want {
		k.T.Errorf("%s took %v, want %v", what, time.Since(start), want)
	}
}

// TestSlowDiskDoesNotBlockCoordinator: only node 1 has a slow disk. The other two form a quorum, so no
// request waits for it.
func TestSlowDiskDoesNotBlockCoordinator(t *testing.T) {
	for _, slow := range []string{"writes", "reads"} {
		t.Run(slow, func(t *testing.T) {
			runOnSlowStores(t, func(k kit, stores []*slowStore) {
				k.put(1, "old", "v", ring.All, ring.Part("p"))
				delay := map[string]*atomic.Int64{"writes": &stores[0].writeDelay, "reads": &stores[0].readDelay}[slow]
				delay.Store(int64(500 * time.Millisecond))
				defer delay.Store(0)
				for _, node := range []int{2, 1} {
					key := fmt.Sprint("new", node)
					k.takes("a quorum write", 0, func() { k.put(node, key, "v", ring.Part("p")) })
					time.Sleep(10 * time.Millisecond)
					k.takes("a quorum read of that key", 0, func() { k.get(node, key, "v", ring.Part("p")) })
					k.takes("a read of a cached neighbor at All", 0, func() { k.get(node, "old", "v", ring.All, ring.Part("p")) })
					time.Sleep(5 * time.Second)
				}
			})
		})
	}
}

func TestQuorumWriteTakesOneSync(t *testing.T) {
	runOnSlowStores(t, func(k kit, stores []*slowStore) {
		const syncTime = 10 * time.Millisecond
		for _, s := range stores {
			s.writeDelay.Store(int64(syncTime))
		}
		k.takes("a quorum write", syncTime, func() { k.put(1, "a", "v") })
	})
}

func TestWritesDuringASyncShareTheNextOne(t *testing.T) {
	runOnSlowStores(t, func(k kit, stores []*slowStore) {
		stores[0].writeDelay.Store(int64(100 * time.Millisecond))
		before := stores[0].syncs.Load()
		var writers sync.WaitGroup
		for i := range 50 {
			writers.Go(func() {
				if err := words.At(k.Node(1)).Put(k.T.Context(), fmt.Sprint(i), wrapperspb.String("v"), ring.All); err != nil {
					t.Error(err)
				}
			})
			time.Sleep(time.Millisecond)
		}
		if writers.Wait(); stores[0].syncs.Load() != before+2 {
			t.Errorf("got %d syncs, want 2", stores[0].syncs.Load()-before)
		}
	})
}
