package tables

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/gossipstore"
)

// Watcher receives all changes of one table, in order. Its functions run under the tables' lock, so
// they must be quick and must not call [Tables].
type Watcher struct {
	Changed func(old, new *gossipstore.Entry) // nil stands for a missing or deleted entry
	// Lost returns what to write at once in the place of a lost entry; may be nil.
	Lost func(m *gossipstore.Machine, l gossipstore.WriteLost) []gossipstore.Write
	// Compact is asked once a minute for changes that make the table smaller; may be nil.
	Compact func(m *gossipstore.Machine) []gossipstore.Write
	// Garbage is asked as often for the size of the rows that Compact has yet to remove; may be nil.
	Garbage func(m *gossipstore.Machine) (bytes int)

	index int // its position among the watchers of its table
}

// compact applies the watchers' Compact functions once a minute.
func (t *Tables) compact() {
	if t.Now().Sub(t.compactedAt) < time.Minute {
		return
	}
	t.compactedAt = t.Now()
	t.do(func(now time.Time, m *gossipstore.Machine) {
		garbage := 0
		for _, table := range slices.Sorted(maps.Keys(t.watchers)) {
			for _, w := range t.watchers[table] {
				if w.Garbage != nil {
					garbage += w.Garbage(m)
				}
				if w.Compact == nil {
					continue
				}
				if changes := w.Compact(m); len(changes) > 0 {
					_ = m.Write(now, changes...) // if the tables are full, the next call retries
				}
			}
		}
		m.SetGarbage(garbage)
	})
}

// Watch passes w the current entries of a table, and then each change. Call cancel once.
func (t *Tables) Watch(table string, w *Watcher) (cancel func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.watch(table, w)
	return func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		list := t.watchers[table]
		last := len(list) - 1 // move the last one into the gap, since thousands may cancel together
		list[w.index], list[last].index = list[last], w.index
		t.watchers[table] = slices.Delete(list, last, last+1)
		if last == 0 {
			delete(t.watchers, table)
		}
	}
}

// watch adds a watcher. Callers hold the lock.
func (t *Tables) watch(table string, w *Watcher) {
	tell := func(e *gossipstore.Entry) { w.Changed(nil, e) }
	t.machine.All(table, tell)
	if !strings.Contains(table, "/") {
		for name := range t.machine.Sizes() { // order: the tables are independent
			if strings.HasPrefix(name, table+"/") {
				t.machine.All(name, tell)
			}
		}
	}
	w.index = len(t.watchers[table])
	t.watchers[table] = append(t.watchers[table], w)
}

// SharedView returns the node's materialized view of a table. The first call makes the view and the
// watcher that maintains it. Use it inside [Tables.Read] and [Tables.Update]. A view is never freed, so
// short-lived tables share one: the view of "set" watches every "set/NAME".
func SharedView[V any](t *Tables, table string, make func() (V, *Watcher)) V {
	if t == nil {
		v, _ := make()
		return v
	}
	if v, ok := LookupView[V](t, table); ok {
		return v
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if v, ok := LookupView[V](t, table); ok {
		return v
	}
	v, w := make()
	t.watch(table, w)
	t.views.Store(table, v)
	return v
}

// LookupView returns a table's [SharedView], if it has been made.
func LookupView[V any](t *Tables, table string) (V, bool) {
	view, _ := t.views.Load(table)
	v, ok := view.(V)
	return v, ok
}
