package ring_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/store"
)

func emptyStores(n int) (all []*store.Memory) {
	for range n {
		all = append(all, new(store.Memory))
	}
	return all
}

func asStores(some ...*store.Memory) (all []store.Store) {
	for _, s := range some {
		all = append(all, s)
	}
	return all
}

// usedStores returns the stores of a ring that has ended, and its rows and id. The last node has
// missed a write and a deletion. There is more than a restore writes at a time.
func usedStores(t *testing.T, n int) (stores []*store.Memory, rows []string, id string) {
	stores = emptyStores(n)
	run(t, n, func(i int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{ring.Host(ring.Config{Store: stores[i-1], Expect: n})}}
	}, func(k kit) {
		for i := range 40 {
			k.put(1, fmt.Sprint("key", i), strings.Repeat("x", 30_000), ring.All)
		}
		k.Kill(n)
		k.put(1, "key0", "newer")
		if err := words.At(k.Node(1)).Delete(k.T.Context(), "key1"); err != nil {
			k.T.Fatal(err)
		}
		rows = k.scan(1)
		status, _ := ring.StatusOf(k.Node(1))
		id = status.ID
		for i := 1; i < n; i++ {
			k.Kill(i)
		}
	})
	return stores, rows, id
}

func readBackup(t *testing.T, copies ...*store.Memory) *ring.Backup {
	t.Helper()
	b, err := ring.ReadBackup(t.Context(), asStores(copies...), nil)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// TestRestore: a new ring, which begins with one store or with more than a key has copies, has the
// newest of all stores, although one lags and another is damaged. It then outlives its first node.
func TestRestore(t *testing.T) {
	old, rows, id := usedStores(t, 3)
	flip(t, old[0], "key7", true)
	flip(t, old[0], "key8", false)
	if b := readBackup(t, old[0], old[1]); b.Uncertain != 3 { // the changed value names a key of a third range
		t.Errorf("with a damaged copy and one other: got %d uncertain", b.Uncertain)
	}
	b := readBackup(t, old[2], old[0], old[1])
	if b.Lost+b.Uncertain > 0 {
		t.Errorf("got %d lost and %d uncertain", b.Lost, b.Uncertain)
	}
	for _, first := range []int{1, 4} {
		stores, percent := emptyStores(max(first, 3)), 0
		if err := b.Restore(t.Context(), asStores(stores[:first]...), func(done, all int) { percent = 100 * done / all }); err != nil || percent < 90 || percent > 100 {
			t.Fatalf("got %v at %d %%", err, percent)
		}
		run(t, len(stores), onDisks(stores), func(k kit) {
			time.Sleep(15 * time.Second)
			if s, _ := ring.StatusOf(k.Node(3)); s.ID == id || s.Ranges != 3*512/len(stores) || s.Filling > 0 {
				k.T.Errorf("%d first stores: got %+v after ring %s", first, s, id)
			}
			k.Kill(1)
			if got := k.scan(2); !slices.Equal(got, rows) {
				k.T.Errorf("%d first stores: got %.12q, want %.12q", first, got, rows)
			}
			k.put(2, "key0", "newest")
			k.get(3, "key0", "newest")
		})
	}
}

// TestRestoreOfTooFewStoresNeedsAcceptLoss: one store of four makes a ring only if the loss of the rest is accepted.
func TestRestoreOfTooFewStoresNeedsAcceptLoss(t *testing.T) {
	old, rows, _ := usedStores(t, 4)
	b, into := readBackup(t, old[0]), emptyStores(1)
	if err := b.Restore(t.Context(), asStores(into...), nil); !errors.Is(err, ring.ErrRangesLost) || b.Lost != 128 || b.Uncertain != 384 {
		t.Errorf("got %v with %d lost and %d uncertain", err, b.Lost, b.Uncertain)
	}
	b.AcceptLoss = true
	if err := b.Restore(t.Context(), asStores(into...), nil); err != nil {
		t.Fatal(err)
	}
	run(t, 1, onDisks(into), func(k kit) {
		got := k.scan(1)
		if len(got) < len(rows)/2 || len(got) == len(rows) || slices.ContainsFunc(got, func(r string) bool { return !slices.Contains(rows, r) }) {
			k.T.Errorf("got %.12q, want most of %.12q", got, rows)
		}
	})
}

func TestRestoreRejectsInvalidInput(t *testing.T) {
	old, _, _ := usedStores(t, 3)
	b, other, half := readBackup(t, old...), new(store.Memory), new(store.Memory)
	check := func(err error, want string) {
		t.Helper()
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	read := func(ctx context.Context, copies ...*store.Memory) error {
		_, err := ring.ReadBackup(ctx, asStores(copies...), nil)
		return err
	}
	ctx, cancel := context.WithCancel(t.Context())
	check(b.Restore(ctx, asStores(other), nil), "<nil>")
	check(b.Restore(ctx, asStores(other), nil), "store 1: it is not empty")
	check(b.Restore(ctx, nil, nil), "no store")
	check(read(ctx), "none of the copies")
	check(read(ctx, old[0], other), "copies 1 and 2 are of different rings")
	check(read(ctx, old[0], half), "copy 2: ring: it is not the store of a ring")

	var fault error
	failing, err := ring.ReadBackup(ctx, []store.Store{old[0], &faultyReads{old[1], func() error { return fault }}}, nil)
	check(err, "<nil>")
	fault = errors.New("unplugged")
	check(failing.Restore(ctx, asStores(new(store.Memory)), nil), "copy 2: unplugged")

	check(b.Restore(ctx, asStores(half), func(int, int) { cancel() }), "canceled")
	check(read(ctx, old...), "canceled")
	check(read(t.Context(), half), "did not finish")
}

// TestRestoredStoreIsCopied: nothing in the copy tells whether its original has run since, so it is
// refused. The error names a way that works: one node restores from it, and the others start empty.
func TestRestoredStoreIsCopied(t *testing.T) {
	old, rows, _ := usedStores(t, 3)
	elsewhere, stores := new(store.Memory), emptyStores(3)
	if err := readBackup(t, old...).Restore(t.Context(), asStores(elsewhere), nil); err != nil {
		t.Fatal(err)
	}
	copied := elsewhere.Copy()
	node, err := clusterd.Start(t.Context(), clusterd.Config{
		Name: "copied", Listen: "127.0.0.1:0", FoundAlone: true, Services: []clusterd.Service{ring.Host(ring.Config{Store: copied})},
	})
	if err == nil {
		_ = node.Close()
	}
	if !errors.Is(err, ring.ErrCopiedStore) || !strings.Contains(err.Error(), "on one node") || !strings.Contains(err.Error(), "pandoctl relocate") {
		t.Errorf("got %v, want ErrCopiedStore, and where to restore", err)
	}
	b := readBackup(t, copied)
	if err := b.Restore(t.Context(), asStores(stores[0]), nil); err != nil || b.Uncertain > 0 {
		t.Fatalf("got %v with %d uncertain", err, b.Uncertain)
	}
	run(t, 3, onDisks(stores), func(k kit) {
		if got := k.scan(3); !slices.Equal(got, rows) {
			k.T.Errorf("got %.12q, want %.12q", got, rows)
		}
	})
}
