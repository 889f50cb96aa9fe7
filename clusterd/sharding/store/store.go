// Package store is the former location of [github.com/pando-go/pando/clusterd/store].
// The names here are aliases, so the two packages can be mixed in one program.
//
// Deprecated: Import github.com/pando-go/pando/clusterd/store instead.
package store

import "github.com/pando-go/pando/clusterd/store"

// These types are aliases of the types in the new package.
type (
	Copied        = store.Copied
	Memory        = store.Memory
	Op            = store.Op
	ReverseRanger = store.ReverseRanger
	Space         = store.Space
	SpaceReporter = store.SpaceReporter
	Store         = store.Store
	Volatile      = store.Volatile
)

// These errors are identical to the errors in the new package.
var (
	ErrFull   = store.ErrFull
	ErrLocked = store.ErrLocked
)

// Put calls [store.Put].
func Put(key, value []byte) Op { return store.Put(key, value) }

// Delete calls [store.Delete].
func Delete(key []byte) Op { return store.Delete(key) }

// DeleteRange calls [store.DeleteRange].
func DeleteRange(from, to []byte) Op { return store.DeleteRange(from, to) }

// RangeBack calls [store.RangeBack].
func RangeBack(s Store, from, to []byte, f func(key, value []byte) error) error {
	return store.RangeBack(s, from, to, f)
}
