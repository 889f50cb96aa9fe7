package tables

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/spread"
)

// Watcher hears of all changes of one table, in order. Its functions are called under the
// lock of the tables: they are quick and call nothing of them.
type Watcher struct {
	Changed func(old, new *spread.Entry) // nil = there is none
	// Lost returns what to write at once in the place of a lost entry; may be nil.
	Lost func(m *spread.Machine, l spread.Lost) []spread.Write
	// Tidy is asked once a minute for changes that make the table smaller; may be nil.
	Tidy func(m *spread.Machine) []spread.Write

	index int // its index among those of its table
}

// tidy applies the watchers' Tidy functions once a minute.
func (t *Tables) tidy() {
	if t.Now().Sub(t.tidiedAt) < time.Minute {
		return
	}
	t.tidiedAt = t.Now()
	t.do(func(now time.Time, m *spread.Machine) {
		for _, table := range slices.Sorted(maps.Keys(t.watchers)) {
			for _, w := range t.watchers[table] {
				if w.Tidy == nil {
					continue
				}
				if changes := w.Tidy(m); len(changes) > 0 {
					_ = m.Write(now, changes...) // without room for them they come again
				}
			}
		}
	})
}

// Watch has w hear of all that a table has, and of each change from then on. Call cancel once.
func (t *Tables) Watch(table string, w *Watcher) (cancel func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.watch(table, w)
	return func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		list := t.watchers[table]
		last := len(list) - 1 // gets its place, since thousands may end at once
		list[w.index], list[last].index = list[last], w.index
		if t.watchers[table] = slices.Delete(list, last, last+1); last == 0 {
			delete(t.watchers, table)
		}
	}
}

// watch adds a watcher. Callers hold the lock.
func (t *Tables) watch(table string, w *Watcher) {
	tell := func(e *spread.Entry) { w.Changed(nil, e) }
	t.machine.All(table, tell)
	if !strings.Contains(table, "/") {
		for name := range t.machine.Sizes() { // order: each by itself
			if strings.HasPrefix(name, table+"/") {
				t.machine.All(name, tell)
			}
		}
	}
	w.index = len(t.watchers[table])
	t.watchers[table] = append(t.watchers[table], w)
}

// Shared returns what the first call for a table has made: one view of it for the whole
// node, with the watcher that keeps it. It is read and changed in [Tables.Read] and
// [Tables.Update]. It stays for good, so where names come and go their tables share one:
// that of "set" hears of the changes of every "set/NAME".
func Shared[V any](t *Tables, table string, make func() (V, *Watcher)) V {
	if t == nil {
		v, _ := make()
		return v
	}
	if v, ok := Existing[V](t, table); ok {
		return v
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if v, ok := Existing[V](t, table); ok {
		return v
	}
	v, w := make()
	t.watch(table, w)
	t.views.Store(table, v)
	return v
}

// Existing returns what [Shared] has for a table, if there is any.
func Existing[V any](t *Tables, table string) (V, bool) {
	view, _ := t.views.Load(table)
	v, ok := view.(V)
	return v, ok
}
