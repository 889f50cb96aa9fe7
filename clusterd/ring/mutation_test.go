package ring_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/ring/wide"
	"github.com/pando-go/pando/clusterd/store"
)

var events = ring.NewTable[*wide.Row]("events")

// shortGrace configures nodes that soon purge tombstones. Without stores they keep their data in memory.
func shortGrace(stores ...store.Store) func(int) clusterd.Config {
	return func(i int) clusterd.Config {
		var own ring.Config
		if len(stores) > 0 {
			own = ring.Config{Store: stores[i-1], Expect: len(stores)}
		}
		return clusterd.Config{Services: []clusterd.Service{ring.Host(ring.WithGCGrace(own, 10*time.Second))}}
	}
}

// setCell writes one column of some rows, at timestamp 1.
func setCell(column uint32, value string, keys ...string) ring.Mutation {
	m := ring.Mutation{Partition: "p", Rows: map[string]*wide.Row{}}
	for _, key := range keys {
		m.Rows[key] = &wide.Row{Cells: []*wide.Cell{{Column: column, Written: 1, Value: []byte(value)}}}
	}
	return m
}

func deleteRange(from, to string) ring.Mutation {
	return ring.Mutation{Partition: "p", Deletions: []ring.Deletion{{From: from, To: to, Written: 1}}}
}

func (k kit) tryApply(m ring.Mutation) error {
	return ring.Apply(k.T.Context(), events.At(k.Node(1)), m, ring.Quorum)
}

func (k kit) apply(m ring.Mutation, want error) {
	k.T.Helper()
	if err := k.tryApply(m); !errors.Is(err, want) || errors.Is(err, ring.ErrUnknownOutcome) {
		k.T.Fatalf("apply: got %v, want %v", err, want)
	}
}

func (k kit) wantEvents(want ...string) {
	k.T.Helper()
	var got []string
	for row, err := range events.At(k.Node(1)).Rows(k.T.Context(), ring.Range{Partition: "p"}) {
		if err != nil {
			k.T.Fatal(err)
		}
		got = append(got, row.Key)
	}
	if !slices.Equal(got, want) {
		k.T.Errorf("got rows %q, want %q", got, want)
	}
}

func TestValidateMutation(t *testing.T) {
	long := strings.Repeat("k", 1025)
	for name, m := range map[string]ring.Mutation{
		"no partition":   {},
		"long key":       setCell(1, "", long),
		"long bound":     deleteRange("", long),
		"large":          setCell(1, strings.Repeat("x", 900<<10), "a", "b", "c", "d"),
		"many deletions": {Partition: "p", Deletions: make([]ring.Deletion, 1001)},
		"nil row":        {Partition: "p", Rows: map[string]*wide.Row{"k": nil}},
		"unsorted":       {Partition: "p", Rows: map[string]*wide.Row{"k": {Cells: []*wide.Cell{{Column: 2}, {Column: 1}}}}},
	} {
		if m.Validate() == nil {
			t.Errorf("%s: got no error", name)
		}
	}
}

func TestRangeDeletionAndDropFreeAFullDisk(t *testing.T) {
	run(t, 1, shortGrace(&store.Memory{Limit: 4 << 20}), func(k kit) {
		fill := func(prefix string) {
			for i := 0; k.tryApply(setCell(1, filler, fmt.Sprint(prefix, i))) == nil; i++ {
			}
			k.apply(setCell(1, filler, "z"), ring.ErrDiskFull)
		}
		k.apply(setCell(1, "x", "a"), nil)
		fill("b")
		k.apply(deleteRange("b", "c"), nil)
		k.wantEvents("a")
		time.Sleep(3 * time.Second)
		k.wantFull(1, false)
		k.Eventually("the tombstones are purged", func() bool { s, _ := ring.StatusOf(k.Node(1)); return s.Entries == 1 })
		k.wantEvents("a")
		fill("c")
		if err := events.At(k.Node(1)).Drop(k.T.Context()); err != nil {
			k.T.Fatal(err)
		}
		time.Sleep(3 * time.Second)
		k.put(1, "other table", filler)
	})
}

// TestRestoreKeepsDeletions: range tombstones and drop markers survive a restore.
func TestRestoreKeepsDeletions(t *testing.T) {
	old, restored := emptyStores(3), emptyStores(1)
	run(t, 3, shortGrace(asStores(old...)...), func(k kit) {
		k.apply(setCell(1, "x", "a", "b"), nil)
		k.put(1, "dropped", "x", ring.All)
		k.Kill(3)
		k.apply(deleteRange("b", ""), nil)
		if err := words.At(k.Node(1)).Drop(k.T.Context()); err != nil {
			k.T.Fatal(err)
		}
		k.Kill(1)
		k.Kill(2)
	})
	if err := readBackup(t, old[1:]...).Restore(t.Context(), asStores(restored...), nil); err != nil {
		t.Fatal(err)
	}
	run(t, 1, shortGrace(restored[0]), func(k kit) {
		k.apply(setCell(1, "x", "c"), nil)
		k.wantEvents("a")
		if _, _, err := words.At(k.Node(1)).Get(k.T.Context(), "dropped"); !errors.Is(err, ring.ErrDropped) {
			k.T.Errorf("got %v, want ErrDropped", err)
		}
	})
}

// batchMeter records the size of the largest batch.
type batchMeter struct {
	store.Memory
	largest atomic.Int64
}

func (s *batchMeter) Apply(ops []store.Op, sync bool) error {
	size := 0
	for _, op := range ops {
		size += len(op.Value)
	}
	s.largest.Store(max(s.largest.Load(), int64(size)))
	time.Sleep(time.Millisecond) // lets requests queue up
	return s.Memory.Apply(ops, sync)
}

func TestSmallWritesToLargeRowsTakeBoundedMemory(t *testing.T) {
	disk := &batchMeter{}
	run(t, 1, shortGrace(disk), func(k kit) {
		keys := strings.Split("abcdefghijklmnopqrst", "")
		for _, key := range keys {
			k.apply(setCell(1, strings.Repeat("x", 900<<10), key), nil)
		}
		k.atOnce(len(keys), func(i int) error { return k.tryApply(setCell(2, "x", keys[i])) })
		k.apply(setCell(3, "x", keys...), ring.ErrTooLarge)
		if got := disk.largest.Load() >> 20; got > 5 {
			k.T.Errorf("the largest batch had %d MiB, want at most 5", got)
		}
	})
}
