// Package meter measures the handlers of a node's entities: calls, errors and latency by method, and the
// busiest and slowest entities. Its memory does not depend on the number of entities.
//
// Each method's first thousand calls in a second are measured. Of the rest, a random one in 64 is measured
// and counts 64 times, which keeps the totals unbiased. Errors are always counted exactly.
//
// All methods are safe for concurrent use.
package meter

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

// Meter holds the measurements of one node.
type Meter struct {
	node    string
	started time.Time
	ranking ranking

	mu    sync.Mutex
	kinds map[string]*Kind
}

// New returns a meter for the node at an address.
func New(node string) *Meter {
	return &Meter{node: node, started: time.Now(), kinds: map[string]*Kind{}}
}

// now returns the meter's age, which needs only the monotonic clock.
func (m *Meter) now() time.Duration { return time.Since(m.started) }

// Kind returns the measurements of a hosted kind, and adds it if necessary.
func (m *Meter) Kind(name string) *Kind {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.kinds[name] == nil {
		m.kinds[name] = newKind(m, name)
	}
	return m.kinds[name]
}

// Kinds returns all kinds, in no order.
func (m *Meter) Kinds() []*Kind {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Collect(maps.Values(m.kinds))
}

// Activity returns the recent calls. It has no backlog.
func (m *Meter) Activity() (sorted inspect.Activity) {
	now := m.now()
	all := m.ranking.read(now)
	for _, k := range m.Kinds() {
		for _, method := range k.Methods() {
			if c := method.recentCounts(now); c.Calls+c.Failed+c.Rejected > 0 {
				all.Methods = append(all.Methods, inspect.Method{Kind: k.Name, Method: method.Name, Counts: c, Rate: perSecond(c.Calls, now)})
			}
		}
	}
	sorted.Merge(all)
	return sorted
}

// period is the length of each half of a window.
const period = 30 * time.Second

// window holds a value for the current period and one for the period before it.
type window[T any] struct {
	number            int64 // of the current period
	current, previous T
}

// advance forgets the periods that are too old, and returns the current value.
func (w *window[T]) advance(now time.Duration) *T {
	switch number := int64(now / period); {
	case number == w.number+1:
		*w = window[T]{number: number, previous: w.current}
	case number > w.number:
		*w = window[T]{number: number}
	}
	return &w.current
}

// perSecond converts the calls in a window to a rate.
func perSecond(calls uint64, now time.Duration) float64 {
	return float64(calls) / max(min(now, period+now%period), time.Second).Seconds()
}
