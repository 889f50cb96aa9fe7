package items

import (
	"fmt"
	"strings"
	"testing"
)

func wantUnused(t *testing.T, b *Budget) {
	t.Helper()
	if bytes, caches, prefetches := b.bytes.Load(), b.caches.Load(), b.prefetches.Load(); bytes != 0 || caches != 0 || prefetches != 0 {
		t.Errorf("the budget still counts %d bytes, %d caches and %d prefetches", bytes, caches, prefetches)
	}
}

func numberedKey(i int) string { return fmt.Sprintf("%04d", i) }

// newIdleWorld returns an entity whose items are only in the store.
func newIdleWorld(t *testing.T, count int, value string) *world {
	w := newWorld(t)
	w.commit(func(t *turn) {
		for i := range count {
			t.write(numberedKey(i), value, false)
		}
	})
	w.applyUpTo(1)
	w.journal.Release()
	return w
}

func TestOnlyBusyEntityReadsMoreThanItNeeds(t *testing.T) {
	const count = 300
	put := func(t *turn, i int) { t.write(numberedKey(i*7%count), "new", false) }
	pop := func(t *turn, _ int) {
		page, _ := t.Page(t.w.Context(), "m", Span{Limit: 1})
		t.write(string(page[0].Key), "", true)
	}
	for name, c := range map[string]struct {
		turns, reads, rows int
		do                 func(*turn, int)
	}{
		"few puts":  {20, 20, 20, put},
		"many puts": {count, 50, count + 50, put},
		"few pops":  {3, 3, 3, pop},
		"many pops": {count, 6, count, pop},
		"trims": {count, 7, 2 * count, func(t *turn, i int) {
			t.write(numberedKey(count-1-i), "", true)
			t.TrimHighestKey(t.w.Context(), "m")
		}},
	} {
		w := newIdleWorld(t, count, "")
		for i := range c.turns {
			w.commit(func(t *turn) { c.do(t, i) })
			w.applyUpTo(len(w.log))
		}
		if w.reads > c.reads || w.rows > c.rows {
			t.Errorf("%s: got %d reads of %d rows, want at most %d of %d", name, w.reads, w.rows, c.reads, c.rows)
		}
	}
}

func TestCachesShareTheirBudget(t *testing.T) {
	budget, value := &Budget{Limit: 100 << 10}, strings.Repeat("x", 1<<10)
	var worlds []*world
	var keys [][]byte
	for i := range 100 {
		keys = append(keys, []byte(numberedKey(i)))
	}
	for range 20 {
		w := newIdleWorld(t, len(keys), value)
		w.budget, worlds = budget, append(worlds, w)
		w.commit(func(t *turn) { t.Prefetch(t.w.Context(), "m", keys) })
		if read := int64(w.rows * len(value)); read > budget.Limit/4 {
			t.Fatalf("prefetched %d bytes with a budget of %d", read, budget.Limit)
		}
	}
	for _, key := range keys[:40] {
		for _, w := range worlds {
			w.commit(func(t *turn) { t.write(string(key), value+"y", false) })
			if got := budget.bytes.Load(); got > budget.Limit {
				t.Fatalf("the caches have %d bytes, want at most %d", got, budget.Limit)
			}
		}
	}
	newcomer := newIdleWorld(t, 1, value)
	newcomer.budget = budget
	for range 3 {
		newcomer.commit(func(t *turn) { t.Get(t.w.Context(), "m", keys[0]) })
	}
	if newcomer.reads != 1 {
		t.Errorf("a small entity has read its item %d times, want once", newcomer.reads)
	}
	for _, w := range append(worlds, newcomer) {
		w.journal.Release()
	}
	wantUnused(t, budget)
}
