package boltstore

import (
	"bytes"

	bolt "go.etcd.io/bbolt"

	"github.com/pando-go/pando/clusterd/store"
)

// A file stores its own file ID (see fileIDOf). If the stored ID is not the real one, the file is a
// copy and may lack later writes to the original. The ID has a bucket of its own, which earlier
// releases ignore.

var (
	fileIDBucket = []byte("place")
	fileIDKey    = []byte("file")
)

var _ store.Copied = (*Store)(nil)

// detectCopy compares the stored file ID with the real one. A file without a stored ID is new, or
// was written by an earlier release.
func (f *file) detectCopy(tx *bolt.Tx, path string) error {
	id, err := fileIDOf(path)
	if err != nil {
		return err
	}
	f.id = id
	b, err := tx.CreateBucketIfNotExists(fileIDBucket)
	if err != nil {
		return err
	}
	stale, err := mayBeStale(f.handle, f.pageSize)
	if err != nil {
		return err
	}
	if stale { // it is a copy of what it was some time ago
		f.copied = true
		return b.Put(fileIDKey, []byte("nowhere"))
	}
	if stored := b.Get(fileIDKey); stored != nil {
		f.copied = !bytes.Equal(stored, id)
		return nil
	}
	return b.Put(fileIDKey, id)
}

// Copied implements store.Copied. A file counts as a copy too if damage may have cost it its
// last batch.
func (s *Store) Copied() bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.copied
}

// Adopt implements store.Copied.
func (s *Store) Adopt() error {
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	if err := s.reopenIfNeeded(); err != nil {
		return err
	}
	if err := s.commit(func(tx *bolt.Tx) error { return tx.Bucket(fileIDBucket).Put(fileIDKey, s.id) }); err != nil {
		return err
	}
	s.copied = false
	return nil
}
