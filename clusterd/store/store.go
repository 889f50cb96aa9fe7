package store

import (
	"bytes"
	"errors"
	"io"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/node/sentinel"
)

// Store holds key-value pairs, ordered bytewise by key.
type Store interface {
	// Apply applies ops atomically and in order. If sync is true and Apply returns nil, this batch
	// and all earlier ones are durable. After an error the batch is either absent or, if it was
	// written but not confirmed, present in full. The caller may retry it, for example once the disk
	// has space. The store may retain the keys and values, so the caller must not modify them.
	Apply(ops []Op, sync bool) error
	// Range calls f for each pair with from ≤ key < to, in order, until f returns
	// an error, which it returns. A nil to means no upper bound. It sees whole batches
	// only. Key and value are valid during the call, and must not be modified. The range from key to
	// key+"\x00" is a point read; these are frequent, so a store should make them cheap. It should also read
	// lazily, because f often ends a large range early. Keys can have a few kilobytes, and contain entity IDs.
	Range(from, to []byte, f func(key, value []byte) error) error
	// Close releases the store's resources. It is called once, after all other calls.
	Close() error
}

// Copied is a Store that knows whether it is a copy of another store or of its own earlier state. A
// copy may lack writes that its node has acknowledged. The goroutine that calls Apply also calls
// these two methods.
type Copied interface {
	Store
	// Copied reports whether the store is a copy. It stays true across restarts until Adopt.
	Copied() bool
	// Adopt makes the copy an original, durably.
	Adopt() error
}

// Volatile is a Store that is discarded when its node stops. Services omit the records that only a
// restarted node would read.
type Volatile interface {
	Store
	// Volatile is a marker method and does nothing.
	Volatile()
}

// SpaceReporter is a Store that reports its used and free space.
type SpaceReporter interface {
	Store
	// Space returns the current usage. Any goroutine may call it at any time.
	Space() (Space, error)
}

// DamageReporter is a Store that reports corrupted or missing files. Its node logs the damage and
// raises an alert.
type DamageReporter interface {
	Store
	// OnDamage arranges for f to be called once, with the first damage that the store finds or has
	// already found. It replaces an earlier f. Any goroutine may call f, which must not call the store.
	OnDamage(f func(error))
}

// ReverseRanger is a Store that can also iterate in descending key order.
type ReverseRanger interface {
	Store
	// RangeBack is like Range, in descending key order.
	RangeBack(from, to []byte, f func(key, value []byte) error) error
}

// RangeBack is like Range, in descending key order. Unless s is a [ReverseRanger] or a [Memory], it
// reads the range twice: once whole, and then in parts.
func RangeBack(s Store, from, to []byte, f func(key, value []byte) error) error {
	if r, ok := s.(ReverseRanger); ok {
		return r.RangeBack(from, to, f)
	}
	if m, ok := s.(*Memory); ok {
		return m.view().RangeBack(from, to, f)
	}
	const part = 1 << 18 // bytes that are remembered at a time, and one pair more
	var parts [][]byte   // the first key of each
	size := part
	err := s.Range(from, to, func(key, value []byte) error {
		if size >= part {
			parts, size = append(parts, bytes.Clone(key)), 0
		}
		size += len(key) + len(value)
		return nil
	})
	for _, first := range slices.Backward(parts) {
		if err != nil {
			return err
		}
		var pairs []Op
		err = s.Range(first, to, func(key, value []byte) error {
			pairs = append(pairs, Put(bytes.Clone(key), bytes.Clone(value)))
			return nil
		})
		for i := len(pairs) - 1; i >= 0 && err == nil; i-- {
			err = f(pairs[i].Key, pairs[i].Value)
		}
		to = first
	}
	return err
}

// Space is a store's used and free space in bytes. Free may include space that other programs on the same
// disk can take first.
type Space struct {
	Used, Free int64
}

// Snapshot is a point-in-time view of a store, from which a backup file is written.
type Snapshot interface {
	// Size returns the number of bytes that WriteTo writes.
	Size() int64
	io.WriterTo
	io.Closer
}

// Op is one change; see [Put], [Delete] and [DeleteRange].
type Op struct {
	Key   []byte
	Value []byte
	// To, if not nil, makes the Op delete all keys with Key ≤ key < To.
	To []byte
}

// Put sets a key. A nil value is stored as an empty one.
func Put(key, value []byte) Op { return Op{Key: key, Value: value} }

// Delete deletes a key, if it exists.
func Delete(key []byte) Op { return DeleteRange(key, append(append([]byte(nil), key...), 0)) }

// DeleteRange deletes all keys from ≤ key < to. A nil or empty to means no upper bound.
func DeleteRange(from, to []byte) Op {
	if to == nil {
		to = []byte{}
	}
	return Op{Key: from, To: to}
}

var (
	// ErrFull is matched by an error of Apply if there is no space for the batch. Deletions still work.
	ErrFull = sentinel.Match(sentinel.ErrDiskFull, errors.New("store: no room"))
	// ErrLocked is matched by the error from opening a store that another
	// process has open. Stop that process, or use another directory.
	ErrLocked = errors.New("store: in use by another process")
)
