package ring_test

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/store"
)

var filler = strings.Repeat("x", 8<<10)

// smallDisks gives the nodes disks of so many MiB; 0 = without a limit.
func smallDisks(sizes ...int) func(int) clusterd.Config {
	var stores []*store.Memory
	for _, size := range sizes {
		stores = append(stores, &store.Memory{Limit: size << 20})
	}
	return func(i int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{ring.Host(ring.WithGCGrace(ring.Config{Store: stores[i-1]}, 10*time.Second))}}
	}
}

// fillDisks writes the keys 0, 1, ... until one is refused, and returns that one.
func (k kit) fillDisks(opts ...ring.WriteOption) (n int) {
	k.T.Helper()
	for ; ; n++ {
		// A replica that lags reports its full disk too late: the write has been sent by then, so its
		// outcome is unknown.
		synctest.Wait()
		if err := words.At(k.Node(1)).Put(k.T.Context(), fmt.Sprint(n), wrapperspb.String(filler), opts...); err != nil {
			if !errors.Is(err, ring.ErrDiskFull) || errors.Is(err, ring.ErrUnknownOutcome) {
				k.T.Errorf("write %d: got %v, want ErrDiskFull", n, err)
			}
			return n
		}
	}
}

func (k kit) deleteKeys(from, to int) {
	k.T.Helper()
	for i := from; i < to; i++ {
		if err := words.At(k.Node(1)).Delete(k.T.Context(), fmt.Sprint(i)); err != nil {
			k.T.Fatalf("deletion %d: %v", i, err)
		}
	}
}

func (k kit) wantFull(node int, want bool) {
	k.T.Helper()
	if st, err := ring.StatusOf(k.Node(node)); err != nil || st.DiskFull != want || st.StoreFault != "" {
		k.T.Errorf("node %d: got %+v, %v, want DiskFull %t and no fault", node, st, err, want)
	}
}

// TestFullDisksReadAndDelete: a refused write leaves nothing, the data stays readable, also after a
// restart, and deleting makes room.
func TestFullDisksReadAndDelete(t *testing.T) {
	run(t, 3, smallDisks(2, 2, 2), func(k kit) {
		n := k.fillDisks()
		if n*len(filler) < 1<<20 {
			t.Errorf("2 MiB took only %d values", n)
		}
		time.Sleep(5 * time.Second) // until the third copy has caught up
		k.get(2, fmt.Sprint(n), "", ring.All)
		if err := words.At(k.Node(1)).Put(k.T.Context(), "hint", nil, ring.Any); !errors.Is(err, ring.ErrDiskFull) {
			t.Errorf("an empty value at Any: got %v, want ErrDiskFull", err)
		}
		k.Kill(3)
		k.Restart(3)
		k.Settle()
		if got := len(k.scan(3)); got != n {
			t.Errorf("got %d rows, want %d", got, n)
		}
		k.wantFull(1, true)
		k.deleteKeys(0, n/4)
		time.Sleep(2 * time.Second)
		k.put(3, "again", filler, ring.All)
		k.wantFull(1, false)
	})
}

// TestFullDisksTakeChangesThatDoNotGrow: Change knows what it replaces.
func TestFullDisksTakeChangesThatDoNotGrow(t *testing.T) {
	run(t, 3, smallDisks(2, 2, 2), func(k kit) {
		change := func(to string, a ring.Action) error {
			return words.At(k.Node(1)).Change(k.T.Context(), "lock", func(*wrapperspb.StringValue, bool) (*wrapperspb.StringValue, ring.Action) {
				return wrapperspb.String(to), a
			})
		}
		if err := change("ada", ring.Set); err != nil {
			t.Fatal(err)
		}
		k.fillDisks()
		if err := change("grace", ring.Set); !errors.Is(err, ring.ErrDiskFull) {
			t.Errorf("a longer value: got %v, want ErrDiskFull", err)
		}
		if err := errors.Join(change("", ring.Keep), change("bob", ring.Set), change("", ring.Remove)); err != nil {
			t.Error(err)
		}
	})
}

// TestFullDisksAndExpiry: values that expire make room without anybody's help.
func TestFullDisksAndExpiry(t *testing.T) {
	run(t, 3, smallDisks(2, 2, 2), func(k kit) {
		k.fillDisks(ring.TTL(5 * time.Second))
		time.Sleep(35 * time.Second)
		k.put(3, "again", filler, ring.All)
	})
}

// TestFullDisksAndANewNode: it takes ranges over, which makes room on the others.
func TestFullDisksAndANewNode(t *testing.T) {
	run(t, 3, smallDisks(2, 2, 2, 2), func(k kit) {
		n := k.fillDisks()
		k.Add()
		time.Sleep(20 * time.Second)
		k.put(3, "again", filler, ring.All)
		if got := len(k.scan(4)); got != n+1 {
			t.Errorf("got %d rows, want %d", got, n+1)
		}
	})
}

// TestFullDisksAndALostNode: its copies are not rebuilt where there is no room, but once there is.
func TestFullDisksAndALostNode(t *testing.T) {
	longtest.OrRace(t)
	run(t, 4, smallDisks(2, 0, 0, 0), func(k kit) {
		time.Sleep(10 * time.Second)
		n := k.fillDisks(ring.All)
		k.Kill(4)
		time.Sleep(40 * time.Second)
		if st, err := ring.StatusOf(k.Node(1)); err != nil || st.Ranges != 384 || st.Filling != 0 {
			t.Errorf("got %+v, %v, want the 384 ranges that it had", st, err)
		}
		if got := len(k.scan(1)); got != n {
			t.Errorf("got %d rows, want %d", got, n)
		}
		k.deleteKeys(0, n/2)
		time.Sleep(20 * time.Second)
		for i := n / 2; i < n; i++ {
			k.get(1, fmt.Sprint(i), filler, ring.Three)
		}
	})
}

// TestOneFullDisk: the other copies go on, and reads at One avoid the full one. It catches up once
// the data fits.
func TestOneFullDisk(t *testing.T) {
	run(t, 3, smallDisks(1, 0, 0), func(k kit) {
		const n = 200
		for i := range n {
			k.put(1, fmt.Sprint(i), filler)
		}
		time.Sleep(5 * time.Second)
		k.wantFull(1, true)
		k.get(1, fmt.Sprint(n-1), filler, ring.One)
		k.deleteKeys(0, n-40)
		time.Sleep(10 * time.Second)
		k.wantFull(1, false)
		k.Split([]int{1}, []int{2, 3})
		for i := n - 40; i < n && !t.Failed(); i++ {
			k.get(1, fmt.Sprint(i), filler, ring.One)
		}
	})
}

// copyOnWrite is a store that does not report its space, and that refuses large batches when it is
// nearly full, even those that only delete.
type copyOnWrite struct{ store.Store }

func newCopyOnWrite() copyOnWrite {
	s := &store.Memory{Limit: 1 << 20}
	s.Fault = func(ops []store.Op, _ bool) error {
		time.Sleep(time.Millisecond) // so that requests share a batch
		if len(ops) > 4 && s.Size() > s.Limit/4*3 {
			return store.ErrFull
		}
		return nil
	}
	return copyOnWrite{s}
}

// TestFullDisksWithoutWarning: a batch that does not fit holds up neither reads nor deletions.
func TestFullDisksWithoutWarning(t *testing.T) {
	run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{ring.Host(ring.Config{Store: newCopyOnWrite()})}}
	}, func(k kit) {
		n := 0
		for words.At(k.Node(1)).Put(k.T.Context(), fmt.Sprint(n), wrapperspb.String(filler)) == nil {
			n++
		}
		if got := len(k.scan(2)); got != n {
			t.Errorf("got %d rows, want %d", got, n)
		}
		var users sync.WaitGroup
		for i := range n / 2 {
			users.Go(func() { k.deleteKeys(i, i+1) })
		}
		users.Wait()
		time.Sleep(10 * time.Second)
		k.put(3, "again", filler, ring.All)
	})
}

// TestFullDisksAndPartialWrites: a value that only one copy had room for does not block reads at Quorum.
func TestFullDisksAndPartialWrites(t *testing.T) {
	run(t, 3, smallDisks(0, 1, 1), func(k kit) {
		n := k.fillDisks()
		for i := n; i < 2*n; i++ {
			k.put(1, fmt.Sprint(i), filler, ring.One)
		}
		if got := len(k.scan(1)); got < n {
			t.Errorf("got %d rows, want at least %d", got, n)
		}
		if _, _, err := words.At(k.Node(1)).Get(k.T.Context(), fmt.Sprint(2*n-1), ring.All); !errors.Is(err, ring.ErrDiskFull) {
			t.Errorf("at All: got %v, want ErrDiskFull", err)
		}
	})
}
