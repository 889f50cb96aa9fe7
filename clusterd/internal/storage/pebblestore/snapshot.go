package pebblestore

import (
	"bytes"
	"io"

	"github.com/pando-go/pando/clusterd/internal/storage/boltfile"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/store"
)

// snapshot writes a view as a backup file.
type snapshot struct {
	view *view
	size int64
}

var (
	_ storeformat.Snapshotter    = (*Store)(nil)
	_ storeformat.EngineSnapshot = (*snapshot)(nil)
)

// Snapshot returns a point-in-time view for a backup. It reads the whole store once to compute the
// size. The backup is a bbolt file, and writing it takes no space on the store's
// disk. Any goroutine may call Snapshot; the caller must close the result.
//
// A snapshot never blocks the store, but keeps overwritten data on the disk. It fails with
// store.ErrFull if writes need that space, and with os.ErrClosed if the store is closed or recovers
// from a failed write.
func (s *Store) Snapshot() (store.Snapshot, error) {
	snap := new(snapshot)
	err := s.read(func(se *session) error {
		s.checkFiles(se) // a deleted file that is still open can be backed up
		snap.view = s.newView(se)
		return nil
	})
	if err != nil {
		return nil, s.wrap(err)
	}
	if snap.size, err = boltfile.Size(snap.scan); err != nil {
		snap.view.end(err)
		return nil, err
	}
	return snap, nil
}

// Size implements store.Snapshot.
func (s *snapshot) Size() int64 { return s.size }

// WriteTo implements store.Snapshot.
func (s *snapshot) WriteTo(w io.Writer) (int64, error) { return boltfile.Write(w, s.scan, s.size) }

// Close implements store.Snapshot.
func (s *snapshot) Close() error { return s.view.Close() }

// Has implements storeformat.EngineSnapshot.
func (s *snapshot) Has(key []byte) (bool, error) {
	pairs, err := s.readChunk(key)
	return len(pairs) > 0 && bytes.Equal(pairs[0].Key, key), err
}

// scan reads in chunks, so that a slow f cannot keep the store from ending the view.
func (s *snapshot) scan(f func(key, value []byte) error) error {
	for from := []byte(nil); ; {
		pairs, err := s.readChunk(from)
		if err != nil || len(pairs) == 0 {
			return err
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
	size := 0
	err = s.view.Range(from, nil, func(key, value []byte) error {
		pairs = append(pairs, store.Put(bytes.Clone(key), bytes.Clone(value)))
		size += len(key) + len(value) + opOverhead
		if size >= chunkSize {
			return errStop
		}
		return nil
	})
	if err == errStop {
		err = nil
	}
	return pairs, err
}
