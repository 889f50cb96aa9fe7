package pebblestore

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/internal/boltfile"
)

var (
	errSnapshotAborted = fmt.Errorf("snapshot aborted because the store was closed or a write failed: %w", os.ErrClosed)
	errSnapshotEvicted = fmt.Errorf("%w for the writes made during the backup", store.ErrFull)
)

type snapshot struct {
	store   *Store
	session *session
	size    int64
	written int64 // session.written when the snapshot was taken

	mu    sync.Mutex // held while view is read, but not while the caller's writer runs
	view  *pebble.Snapshot
	ended error // the reason why view is closed
}

// Snapshot returns a point-in-time view for a backup. It reads the whole store once to compute the
// size. The backup has the same format as boltstore's, and writing it takes no space on the store's
// disk. Any goroutine may call Snapshot; the caller must close the result.
//
// A snapshot never blocks the store, but keeps overwritten data on the disk. It fails with
// store.ErrFull if writes need that space, and with os.ErrClosed if the store is closed or recovers
// from a failed write.
func (s *Store) Snapshot() (store.Snapshot, error) {
	snap := &snapshot{store: s}
	err := s.read(func(se *session) error {
		s.checkFiles(se) // a deleted file that is still open can be backed up
		snap.session, snap.view, snap.written = se, se.db.NewSnapshot(), se.written.Load()
		se.snapshots.Store(snap, nil)
		return nil
	})
	if err != nil {
		return nil, s.wrap(err)
	}
	if snap.size, err = boltfile.Size(snap.scan); err != nil {
		snap.end(err)
		return nil, err
	}
	return snap, nil
}

// Size implements store.Snapshot.
func (s *snapshot) Size() int64 { return s.size }

// WriteTo implements store.Snapshot.
func (s *snapshot) WriteTo(w io.Writer) (int64, error) { return boltfile.Write(w, s.scan, s.size) }

// Close implements store.Snapshot.
func (s *snapshot) Close() error {
	s.end(os.ErrClosed)
	return nil
}

func (s *snapshot) scan(f func(key, value []byte) error) error {
	for from := []byte(nil); ; {
		pairs, err := s.readChunk(from)
		if err != nil || len(pairs) == 0 {
			return s.store.wrap(err)
		}
		for _, p := range pairs {
			if err := f(p.Key, p.Value); err != nil {
				return err
			}
		}
		from = append(pairs[len(pairs)-1].Key, 0)
	}
}

func (s *snapshot) readChunk(from []byte) (pairs []store.Op, err error) {
	const chunkSize = 256 << 10
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended != nil {
		return nil, s.ended
	}
	size := 0
	_, err = s.session.scan(s.view, dataSpan(from, nil), false, func(key, value []byte) error {
		pairs = append(pairs, store.Put(bytes.Clone(key), bytes.Clone(value)))
		if size += len(key) + len(value) + opOverhead; size >= chunkSize {
			return errStop
		}
		return nil
	})
	if err == errSessionFailed {
		err = errSnapshotAborted
	}
	return pairs, err
}

func (s *snapshot) end(reason error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended == nil {
		s.ended = reason
		_ = s.view.Close() // it cannot fail
		s.session.snapshots.Delete(s)
		s.session.reclaimed.Store(false)
	}
}

// endSnapshots ends the snapshots since which at least minWritten bytes were written.
func (se *session) endSnapshots(minWritten int64, reason error) {
	for key := range se.snapshots.Range {
		if s := key.(*snapshot); se.written.Load()-s.written >= minWritten {
			s.end(reason)
		}
	}
}
