package store

import (
	"bytes"
	"math"
	"slices"
	"strings"
	"sync"
)

// Memory is a Store in memory, whose data is lost when the process exits. The zero
// Memory is empty and ready for use.
//
// It also simulates a disk in tests: [Memory.Crash] discards batches applied without
// sync, and Fault decides which batch fails.
type Memory struct {
	// Fault, if set, is called before each Apply. If it returns an error, Apply fails
	// and changes nothing. Set it before the first call.
	Fault func(ops []Op, sync bool) error

	// Limit bounds the bytes of all keys and values: a batch that goes beyond it fails
	// with ErrFull, unless it deletes as much. Zero means no limit. Set it before the first call.
	Limit int

	mu      sync.RWMutex
	copied  bool
	buckets []*bucket // sorted by prefix
	bytes   int
	undo    []undoRecord // what was changed since the last sync
}

// bucket holds the pairs whose keys share a prefix. Appending keys, as a log does, is then cheap
// however many other keys there are.
type bucket struct {
	prefix string
	keys   []string // sorted
	values map[string][]byte
}

// prefixLen is how many bytes of a key select its bucket. A shorter key has a bucket of its own.
const prefixLen = 5

// undoRecord is what a key was before a change.
type undoRecord struct {
	key     string
	value   []byte
	existed bool
}

var (
	_ Copied        = (*Memory)(nil)
	_ SpaceReporter = (*Memory)(nil)
)

// Apply implements Store.
func (m *Memory) Apply(ops []Op, sync bool) error {
	if m.Fault != nil {
		if err := m.Fault(ops, sync); err != nil {
			return err
		}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	before, kept := m.bytes, len(m.undo)
	for _, op := range ops {
		if op.To == nil {
			m.set(string(op.Key), op.Value)
			continue
		}
		m.deleteRange(string(op.Key), string(op.To), len(op.To) == 0)
	}
	if m.Limit > 0 && m.bytes > max(m.Limit, before) {
		m.revert(kept)
		return ErrFull
	}
	if sync {
		m.undo = nil
	}
	return nil
}

// Space implements SpaceReporter.
func (m *Memory) Space() (Space, error) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if m.Limit == 0 {
		return Space{Used: int64(m.bytes), Free: math.MaxInt64}, nil
	}
	return Space{Used: int64(m.bytes), Free: int64(max(0, m.Limit-m.bytes))}, nil
}

// set changes one key and remembers what it was. Callers hold the lock.
func (m *Memory) set(key string, value []byte) {
	b := m.ensureBucket(key)
	old, existed := b.values[key]
	m.undo = append(m.undo, undoRecord{key, old, existed})
	m.put(b, key, value, true)
}

func (m *Memory) put(b *bucket, key string, value []byte, exists bool) {
	if old, existed := b.values[key]; existed {
		m.bytes -= len(key) + len(old)
		if !exists {
			at, _ := slices.BinarySearch(b.keys, key)
			b.keys = slices.Delete(b.keys, at, at+1)
			delete(b.values, key)
		}
	} else if exists {
		at, _ := slices.BinarySearch(b.keys, key)
		b.keys = slices.Insert(b.keys, at, key)
	}
	if exists {
		b.values[key] = value
		m.bytes += len(key) + len(value)
	}
}

// ensureBucket returns the bucket of a key, and creates it if needed. Callers hold the lock.
func (m *Memory) ensureBucket(key string) *bucket {
	at, exists := m.bucketIndex(key)
	if !exists {
		prefix := key[:min(len(key), prefixLen)]
		m.buckets = slices.Insert(m.buckets, at, &bucket{prefix: prefix, values: map[string][]byte{}})
	}
	return m.buckets[at]
}

// bucketIndex returns the index of a key's bucket, or where to insert it.
func (m *Memory) bucketIndex(key string) (at int, exists bool) {
	prefix := key[:min(len(key), prefixLen)]
	return slices.BinarySearchFunc(m.buckets, prefix, func(s *bucket, p string) int { return strings.Compare(s.prefix, p) })
}

// deleteRange deletes a range of keys, records them for undo, and removes empty buckets. Callers
// hold the lock.
func (m *Memory) deleteRange(from, to string, unbounded bool) {
	m.eachBucket(from, to, unbounded, func(b *bucket, at, end int) {
		for _, k := range b.keys[at:end] {
			old := b.values[k]
			m.undo = append(m.undo, undoRecord{k, old, true})
			m.bytes -= len(k) + len(old)
			delete(b.values, k)
		}
		b.keys = slices.Delete(b.keys, at, end)
	})
	first, _ := m.bucketIndex(from)
	end := first
	for end < len(m.buckets) && (unbounded || m.buckets[end].prefix < to) {
		end++
	}
	kept := slices.DeleteFunc(m.buckets[first:end], func(b *bucket) bool { return len(b.keys) == 0 })
	m.buckets = slices.Delete(m.buckets, first+len(kept), end)
}

// eachBucket calls f for each bucket with keys in the range, which are b.keys[at:end]. Callers hold
// the lock.
func (m *Memory) eachBucket(from, to string, unbounded bool, f func(b *bucket, at, end int)) {
	first, _ := m.bucketIndex(from) // all keys of earlier buckets are smaller
	for _, b := range m.buckets[first:] {
		if !unbounded && b.prefix >= to {
			break
		}
		at, _ := slices.BinarySearch(b.keys, from)
		end := len(b.keys)
		if !unbounded {
			end, _ = slices.BinarySearch(b.keys, to)
		}
		if at < end {
			f(b, at, end)
		}
	}
}

// Range implements Store.
func (m *Memory) Range(from, to []byte, f func(key, value []byte) error) error {
	m.mu.RLock()
	var list []string
	var values [][]byte
	m.eachBucket(string(from), string(to), to == nil, func(b *bucket, at, end int) {
		for _, k := range b.keys[at:end] {
			list, values = append(list, k), append(values, b.values[k])
		}
	})
	m.mu.RUnlock()
	for i, k := range list {
		if err := f([]byte(k), values[i]); err != nil {
			return err
		}
	}
	return nil
}

// Close implements Store. The data is kept, so that m can be used again.
func (m *Memory) Close() error { return nil }

// Crash simulates a power loss: it undoes the batches applied since the last sync.
func (m *Memory) Crash() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.revert(0)
}

// revert undoes the changes in m.undo[to:]. Callers hold the lock.
func (m *Memory) revert(to int) {
	for _, u := range slices.Backward(m.undo[to:]) {
		m.put(m.ensureBucket(u.key), u.key, u.value, u.existed)
	}
	m.undo = m.undo[:to]
}

// Copy returns a copy of m whose Copied method reports true.
func (m *Memory) Copy() *Memory {
	c := new(Memory)
	_ = m.Range(nil, nil, func(k, v []byte) error { // nothing fails in memory
		return c.Apply([]Op{Put(k, bytes.Clone(v))}, true)
	})
	c.copied = true
	return c
}

// Copied implements [Copied].
func (m *Memory) Copied() bool {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.copied
}

// Adopt implements [Copied].
func (m *Memory) Adopt() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.copied = false
	return nil
}

// Size returns the bytes of all keys and values.
func (m *Memory) Size() int {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.bytes
}
