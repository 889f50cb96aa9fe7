// Package recent provides a map of bounded size, for values that can be found again at some cost.
package recent

// entryOverhead is the approximate heap of a map entry with a small key and value.
const entryOverhead = 128

// Map holds the values that were put most recently. It keeps two generations, and drops the older one when
// the newer one has reached half of MaxBytes. It is not safe for concurrent use.
type Map[K comparable, V any] struct {
	// MaxBytes bounds the heap of the map, unless a single entry exceeds half of it.
	MaxBytes int

	newer, older map[K]entry[V]
	newerBytes   int
}

type entry[V any] struct {
	value V
	bytes int
}

// Get returns the value of a key, and whether there is one.
func (m *Map[K, V]) Get(key K) (V, bool) {
	e, ok := m.newer[key]
	if !ok {
		e, ok = m.older[key]
	}
	return e.value, ok
}

// Put sets the value of a key. bytes is the size of the data that the two point to.
func (m *Map[K, V]) Put(key K, value V, bytes int) {
	m.Delete(key)
	bytes += entryOverhead
	if m.newer == nil || m.newerBytes+bytes > m.MaxBytes/2 {
		m.newer, m.older, m.newerBytes = map[K]entry[V]{}, m.newer, 0
	}
	m.newer[key] = entry[V]{value, bytes}
	m.newerBytes += bytes
}

// Delete removes a key.
func (m *Map[K, V]) Delete(key K) {
	m.newerBytes -= m.newer[key].bytes
	delete(m.newer, key)
	delete(m.older, key)
}
