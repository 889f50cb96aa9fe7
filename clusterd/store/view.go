package store

import "errors"

// View is the state of a store at one moment. Later batches do not change it. Any goroutine may call
// its methods, but the function passed to a read must not block, or call the view or the store.
//
// A store may end a view early, after which its reads fail: with [ErrFull] if writes need the space
// that it occupies, and with os.ErrClosed if the store is closed or recovers from a failed write.
type View interface {
	// Range is like [Store.Range].
	Range(from, to []byte, f func(key, value []byte) error) error
	// RangeBack is like Range, in descending key order.
	RangeBack(from, to []byte, f func(key, value []byte) error) error
	// Close releases the view. A second call does nothing.
	Close() error
}

// Viewer is a Store that provides views without copying data or blocking writes. With other stores,
// a shard keeps its new writes in memory while it is transferred or backed up.
type Viewer interface {
	Store
	// ViewOf returns a view that includes every batch for which Apply has returned nil. Any goroutine
	// may call it. It returns errors.ErrUnsupported unless s is the receiver: a wrapper that embeds a
	// store inherits this method, but the view would bypass the wrapper's Range.
	ViewOf(s Store) (View, error)
}

// OpenView returns a view of s, which the caller must close. It returns errors.ErrUnsupported if s
// provides none.
func OpenView(s Store) (View, error) {
	if v, ok := s.(Viewer); ok {
		return v.ViewOf(s)
	}
	return nil, errors.ErrUnsupported
}
