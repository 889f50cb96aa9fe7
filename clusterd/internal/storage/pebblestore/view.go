package pebblestore

import (
	"errors"
	"fmt"
	"os"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pando-go/pando/clusterd/store"
)

var (
	errViewAborted = fmt.Errorf("snapshot aborted because the store was closed or a write failed: %w", os.ErrClosed)
	errViewEvicted = fmt.Errorf("%w for the writes made during the backup or transfer", store.ErrFull)
)

// view is a Pebble snapshot that the store can end.
type view struct {
	store   *Store
	session *session
	written int64 // session.written when the view was opened

	mu       sync.RWMutex // held by readers while they use snapshot
	snapshot *pebble.Snapshot
	ended    error // the reason why snapshot is closed
}

// ViewOf implements store.Viewer. A view keeps overwritten data on the disk, but none in memory.
func (s *Store) ViewOf(outer store.Store) (store.View, error) {
	if outer != s {
		return nil, errors.ErrUnsupported
	}
	var v store.View
	err := s.read(func(se *session) error {
		v = s.newView(se)
		return nil
	})
	return v, s.wrap(err)
}

func (s *Store) newView(se *session) *view {
	v := &view{store: s, session: se, snapshot: se.db.NewSnapshot(), written: se.written.Load()}
	se.views.Store(v, nil)
	return v
}

// Range implements store.View.
func (v *view) Range(from, to []byte, f func(key, value []byte) error) error {
	return v.scan(dataSpan(from, to), false, f)
}

// RangeBack implements store.View.
func (v *view) RangeBack(from, to []byte, f func(key, value []byte) error) error {
	return v.scan(dataSpan(from, to), true, f)
}

// Close implements store.View.
func (v *view) Close() error {
	v.end(os.ErrClosed)
	return nil
}

func (v *view) scan(keys span, reverse bool, f func(key, value []byte) error) error {
	v.mu.RLock()
	defer v.mu.RUnlock()
	if v.ended != nil {
		return v.store.wrap(v.ended)
	}
	stopped, err := v.session.scan(v.snapshot, keys, reverse, f)
	if err == errSessionFailed {
		err = errViewAborted
	}
	return v.store.scanResult(stopped, err)
}

func (v *view) end(reason error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.ended == nil {
		v.ended = reason
		_ = v.snapshot.Close() // it cannot fail
		v.session.views.Delete(v)
		v.session.reclaimed.Store(false)
	}
}

// endViews ends the views since which at least minWritten bytes were written.
func (se *session) endViews(minWritten int64, reason error) {
	for key := range se.views.Range {
		if v := key.(*view); se.written.Load()-v.written >= minWritten {
			v.end(reason)
		}
	}
}
