package boltstore

import (
	"bytes"
	"os"

	bolt "go.etcd.io/bbolt"

	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/internal/storedir"
)

// A file stores its own file ID (see storedir.FileID). If the stored ID is not the real one, the file is a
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
	id, err := storedir.FileID(path)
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

// isOriginal is the read-only counterpart of detectCopy. It reports false if it cannot tell.
func isOriginal(tx *bolt.Tx, path string) bool {
	handle, err := os.Open(path)
	if err != nil {
		return false
	}
	defer handle.Close()
	if stale, err := mayBeStale(handle, tx.DB().Info().PageSize); stale || err != nil {
		return false
	}
	id, err := storedir.FileID(path)
	b := tx.Bucket(fileIDBucket)
	return err == nil && (b == nil || bytes.Equal(b.Get(fileIDKey), id))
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
