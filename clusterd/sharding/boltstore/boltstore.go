// Package boltstore is the former location of [github.com/pando-go/pando/clusterd/store/boltstore].
// The names here are aliases, so the two packages can be mixed in one program.
//
// Deprecated: Import github.com/pando-go/pando/clusterd/store/boltstore instead.
package boltstore

import "github.com/pando-go/pando/clusterd/store/boltstore"

// These types are aliases of the types in the new package.
type (
	Copy     = boltstore.Copy
	Option   = boltstore.Option
	Snapshot = boltstore.Snapshot
	Store    = boltstore.Store
)

// Open calls [boltstore.Open].
func Open(dir string, opts ...Option) (*Store, error) { return boltstore.Open(dir, opts...) }

// OpenCopy calls [boltstore.OpenCopy].
func OpenCopy(path string) (*Copy, error) { return boltstore.OpenCopy(path) }

// MaxSize calls [boltstore.MaxSize].
func MaxSize(n int) Option { return boltstore.MaxSize(n) }

// CheckRestore calls [boltstore.CheckRestore].
func CheckRestore(dir string) error { return boltstore.CheckRestore(dir) }
