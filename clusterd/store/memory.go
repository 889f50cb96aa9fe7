package store

import (
	"bytes"
	"errors"
	"math"
	"slices"
	"sync"

	"github.com/tidwall/btree"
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

	mu     sync.RWMutex
	copied bool
	pairs  pairTree // nil before the first Apply
	bytes  int
	undo   []undoRecord // what was changed since the last sync
}

// pairTree is a *pairMap. It is an interface so that importers do not compile that type again.
type pairTree interface {
	Get(key string) ([]byte, bool)
	Set(key string, value []byte) ([]byte, bool)
	Delete(key string) ([]byte, bool)
	Ascend(from string, yield func(key string, value []byte) bool)
	Descend(from string, yield func(key string, value []byte) bool)
	Reverse(yield func(key string, value []byte) bool)
}

type pairMap = btree.Map[string, []byte]

// undoRecord is what a key was before a change.
type undoRecord struct {
	key     string
	value   []byte
	existed bool
}

var (
	_ Copied        = (*Memory)(nil)
	_ SpaceReporter = (*Memory)(nil)
	_ Viewer        = (*Memory)(nil)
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
	if m.pairs == nil {
		m.pairs = new(pairMap)
	}
	before, kept := m.bytes, len(m.undo)
	for _, op := range ops {
		if op.To == nil {
			m.undo = append(m.undo, m.change(string(op.Key), op.Value, true))
			continue
		}
		m.deleteRange(string(op.Key), string(op.To))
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

// change sets or deletes a key, and returns what it was. Callers hold the lock.
func (m *Memory) change(key string, value []byte, exists bool) undoRecord {
	old := undoRecord{key: key}
	if exists {
		old.value, old.existed = m.pairs.Set(key, value)
		m.bytes += len(key) + len(value)
	} else {
		old.value, old.existed = m.pairs.Delete(key)
	}
	if old.existed {
		m.bytes -= len(key) + len(old.value)
	}
	return old
}

// deleteRange deletes a range of keys, and records them for undo. An empty to means no upper bound.
// Callers hold the lock.
func (m *Memory) deleteRange(from, to string) {
	first := len(m.undo)
	m.pairs.Ascend(from, func(key string, value []byte) bool {
		if to != "" && key >= to {
			return false
		}
		m.undo = append(m.undo, undoRecord{key, value, true})
		return true
	})
	for _, u := range m.undo[first:] {
		m.change(u.key, nil, false)
	}
}

// Range implements Store.
func (m *Memory) Range(from, to []byte, f func(key, value []byte) error) error {
	if rest, ok := bytes.CutPrefix(to, from); !ok || string(rest) != "\x00" {
		return m.view().Range(from, to, f)
	}
	// A point read avoids the view, after which writes must copy the nodes that they change.
	value, ok := m.get(string(from))
	if !ok {
		return nil
	}
	return f(bytes.Clone(from), value)
}

func (m *Memory) get(key string) (value []byte, ok bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if m.pairs == nil {
		return nil, false
	}
	return m.pairs.Get(key)
}

// ViewOf implements [Viewer].
func (m *Memory) ViewOf(s Store) (View, error) {
	if s != m {
		return nil, errors.ErrUnsupported
	}
	return m.view(), nil
}

func (m *Memory) view() memoryView {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.pairs == nil {
		return memoryView{new(pairMap)}
	}
	return memoryView{m.pairs.(*pairMap).Copy()}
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
		m.change(u.key, u.value, u.existed)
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

// memoryView is a copy-on-write copy of a Memory's tree.
type memoryView struct{ pairs pairTree }

// Range implements View.
func (v memoryView) Range(from, to []byte, f func(key, value []byte) error) (err error) {
	v.pairs.Ascend(string(from), func(key string, value []byte) bool {
		if to != nil && key >= string(to) {
			return false
		}
		err = f([]byte(key), value)
		return err == nil
	})
	return err
}

// RangeBack implements View.
func (v memoryView) RangeBack(from, to []byte, f func(key, value []byte) error) (err error) {
	visit := func(key string, value []byte) bool {
		if key < string(from) {
			return false
		}
		if to == nil || key < string(to) {
			err = f([]byte(key), value)
		}
		return err == nil
	}
	if to == nil {
		v.pairs.Reverse(visit)
	} else {
		v.pairs.Descend(string(to), visit)
	}
	return err
}

// Close implements View.
func (memoryView) Close() error { return nil }
