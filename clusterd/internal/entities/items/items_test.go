package items

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

// model is the obvious version of one map.
type model map[string]string

func (m model) list(reverse bool, keep func(key string) bool) (all []*durablepb.Item) {
	for _, key := range slices.Sorted(maps.Keys(m)) {
		if keep(key) {
			all = append(all, &durablepb.Item{Key: []byte(key), Value: []byte(m[key])})
		}
	}
	if reverse {
		slices.Reverse(all)
	}
	return all
}

func format(list []*durablepb.Item) (text string) {
	for _, item := range list {
		text += fmt.Sprintf("%q=%s ", item.Key, item.Value)
	}
	return text
}

// world is an entity with the map "m", and a store that lags behind it.
type world struct {
	*testing.T
	journal     Journal
	record      shardstate.Record
	want        model
	clears      int
	log         [][]*durablepb.MapChange
	applied     int
	stored      map[string]model // by the map's id
	budget      *Budget
	mu          sync.Mutex // for concurrent reads
	reads, rows int
	failing     bool
	overtake    func() // runs once, during the next read
}

func newWorld(t *testing.T) *world {
	return &world{T: t, want: model{}, stored: map[string]model{}, budget: &Budget{Limit: 8 << 20}}
}

func (w *world) Items(_ context.Context, r shardstate.ItemRange) ([]*durablepb.Item, error) {
	if f := w.overtake; f != nil {
		w.overtake = nil
		f()
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.reads++
	if w.failing {
		return nil, errors.New("the store is down")
	}
	all := w.stored[string(r.Map)].list(r.Reverse, func(key string) bool { return key >= string(r.From) && (r.To == nil || key < string(r.To)) })
	n := 0
	for n < len(all) && !r.Full(n, sizeOf(all[:n])) {
		n++
	}
	w.rows += n
	return all[:n], nil
}

func (w *world) applyUpTo(seq int) {
	for ; w.applied < seq; w.applied++ {
		for _, ch := range w.log[w.applied] {
			id := string(ch.Map.Id)
			if delete(w.stored, string(ch.Dropped.GetId())); w.stored[id] == nil {
				w.stored[id] = model{}
			}
			for _, item := range ch.Items {
				if w.stored[id][string(item.Key)] = string(item.Value); item.Deleted {
					delete(w.stored[id], string(item.Key))
				}
			}
		}
	}
}

type turn struct {
	*Draft
	w        *world
	snapshot *Snapshot
	want     model
	clears   int
}

func (w *world) begin() *turn {
	s := w.journal.Open(w, uint64(w.applied))
	return &turn{NewDraft(w.record.Clone(), s), w, s, maps.Clone(w.want), w.clears}
}

// beginCached begins a turn that uses the cache.
func (w *world) beginCached() *turn {
	t := w.begin()
	t.store = w.journal.Cached(t.snapshot, t.before.Maps, w.budget)
	return t
}

func (w *world) commit(f func(*turn)) {
	t := w.beginCached()
	f(t)
	w.journal.Close(t.snapshot)
	changes := t.Changes()
	w.log, w.want, w.clears, w.record.Maps = append(w.log, changes), t.want, t.clears, shardstate.ApplyMaps(w.record.Maps, changes)
	w.journal.Add(t.Draft, changes, uint64(len(w.log)), uint64(w.applied))
}

func (t *turn) write(key, value string, deleted bool) {
	if err := t.Write(t.w.Context(), "m", false, &durablepb.Item{Key: []byte(key), Value: []byte(value), Deleted: deleted}); err != nil {
		t.w.Fatal(err)
	}
	if t.want[key] = value; deleted {
		delete(t.want, key)
	}
}

func randomKey(rnd *rand.Rand) string {
	return []string{"", "\x00", "a", "a\x00", "aa", "b", "c", "d", "é", string(IntKey(math.MaxInt64))}[rnd.IntN(10)]
}

func (t *turn) change(rnd *rand.Rand) {
	for range rnd.IntN(6) {
		switch n := rnd.IntN(50); {
		case n == 0:
			t.Clear("m")
			t.want, t.clears = model{}, t.clears+1
		case n == 1:
			t.ClearAll()
			t.want, t.clears = model{}, t.clears+1
		case n < 6:
			t.w.failing = n == 2
			t.Prefetch(t.w.Context(), "m", [][]byte{[]byte(randomKey(rnd)), []byte(randomKey(rnd)), []byte(randomKey(rnd))})
			t.w.failing = false
		case n < 8:
			if err := t.TrimHighestKey(t.w.Context(), "m"); err != nil {
				t.w.Fatal(err)
			}
		case n < 10:
			t.w.journal.cache.misses = 100 // the next miss reads a wider range
		case n < 28:
			t.write(randomKey(rnd), "", true)
		default:
			t.write(randomKey(rnd), "xyz"[rnd.IntN(4):], false)
		}
		t.check(rnd)
	}
}

func (t *turn) check(rnd *rand.Rand) {
	key, span := randomKey(rnd), Span{Limit: 1 + rnd.IntN(4), Reverse: rnd.IntN(2) == 0}
	if rnd.IntN(3) > 0 {
		span.After = []byte(randomKey(rnd))
	}
	item, getErr := t.Get(t.w.Context(), "m", []byte(key))
	page, pageErr := t.Page(t.w.Context(), "m", span)
	if err := errors.Join(getErr, pageErr); errors.Is(err, ErrChanged) && t.clears < t.w.clears {
		return
	} else if err != nil {
		t.w.Fatal(err)
	}
	if value, found := t.want[key]; found != (item != nil) || value != string(item.GetValue()) {
		t.w.Fatalf("Get(%q) = %v in %q", key, item, t.want)
	}
	want := t.want.list(span.Reverse, func(k string) bool {
		return span.After == nil || k != string(span.After) && k < string(span.After) == span.Reverse
	})
	if format(page) != format(want[:min(len(want), span.Limit)]) {
		t.w.Fatalf("Page(%+v) = %s in %q", span, format(page), t.want)
	}
	all := t.want.list(false, func(string) bool { return true })
	if m := t.Info("m"); int(m.GetCount()) != len(all) || int(m.GetBytes()) != sizeOf(all) || t.Empty() != (len(all) == 0) {
		t.w.Fatalf("got %v for %q", m, t.want)
	}
}

func TestTurnsAndQueriesMatchModel(t *testing.T) {
	for seed := range longtest.Pick[uint64](24, 240) {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			w, rnd := newWorld(t), rand.New(rand.NewPCG(seed, 0))
			w.budget.Limit = []int64{1, 1500, 4000, 1 << 20}[seed%4]
			step := func() {
				switch rnd.IntN(6) {
				case 0:
					w.journal.Release()
				case 1:
					rejected := w.beginCached()
					rejected.change(rnd)
					w.journal.Close(rejected.snapshot)
				}
				w.commit(func(t *turn) { t.change(rnd) })
				w.applyUpTo(len(w.log) - rnd.IntN(6))
			}
			queries := []*turn{w.begin(), w.begin(), w.begin()}
			for range 100 {
				step()
				i := rnd.IntN(len(queries))
				w.journal.Close(queries[i].snapshot)
				// A cached reader that later turns overtake is like an abandoned handler.
				queries[i], w.overtake = []func() *turn{w.begin, w.beginCached}[rnd.IntN(2)](), step
				for _, q := range queries {
					q.check(rnd)
				}
				w.overtake = nil
			}
			w.journal.Release()
			for _, q := range queries {
				q.check(rnd)
			}
			wantUnused(t, w.budget)
			w.applyUpTo(len(w.log))
			w.begin()
			leaked := w.journal.latest.Len() + len(w.journal.pending) + len(w.journal.created) - len(w.want)
			for _, m := range w.stored {
				leaked += len(m)
			}
			if leaked != 0 {
				t.Errorf("%d entries are left in the journal or the store", leaked)
			}
		})
	}
}

func TestSlowQueryKeepsBoundedMemory(t *testing.T) {
	w, large := newWorld(t), string(make([]byte, 1<<20))
	const count = maxPreservedBytes >> 20
	for i := range count {
		w.commit(func(t *turn) { t.write(fmt.Sprint(i), large, false) })
	}
	w.applyUpTo(count)
	query := w.begin()
	for i := range count {
		w.commit(func(t *turn) { t.write(fmt.Sprint(i), "", true) })
	}
	if _, err := query.Get(t.Context(), "m", []byte("0")); !errors.Is(err, ErrChanged) || query.snapshot.known.Len() > 0 {
		t.Errorf("got %v, and %d preserved items", err, query.snapshot.known.Len())
	}
}

func TestCommonTurnsNeedFewReads(t *testing.T) {
	for name, c := range map[string]struct {
		reads int
		do    func(*turn)
	}{
		"append":       {0, func(t *turn) { t.write("d", "", false) }},
		"clear":        {0, func(t *turn) { t.Clear("m"); t.write("a", "", false) }},
		"get and put":  {1, func(t *turn) { t.Get(t.w.Context(), "m", []byte("b")); t.write("b", "", false) }},
		"page and pop": {1, func(t *turn) { t.Page(t.w.Context(), "m", Span{}); t.write("a", "", true); t.write("c", "", true) }},
	} {
		w := newWorld(t)
		w.commit(func(t *turn) { t.write("a", "", false); t.write("c", "", false) })
		w.applyUpTo(1)
		w.journal.Release()
		if w.commit(c.do); w.reads != c.reads {
			t.Errorf("%s: got %d reads, want %d", name, w.reads, c.reads)
		}
	}
}
