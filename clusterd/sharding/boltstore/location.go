package boltstore

import (
	"bytes"

	bolt "go.etcd.io/bbolt"

	"github.com/pando-go/pando/clusterd/sharding/store"
)

// A file says which file it is. One that says something else is a copy, whoever made
// it, and may lack what the original got afterwards. This stands in a bucket of its own,
// which earlier releases do not look at.

var (
	placeBucket = []byte("place")
	placeKey    = []byte("file")
)

var _ store.Copied = (*Store)(nil)

// locate compares what the file says with where it is. One that says nothing is new, or
// was written by an earlier release.
func (f *file) locate(tx *bolt.Tx, path string) error {
	here, err := placeOf(path)
	if err != nil {
		return err
	}
	f.place = here
	b, err := tx.CreateBucketIfNotExists(placeBucket)
	if err != nil {
		return err
	}
	old, err := outdated(f.handle, f.pageSize)
	if err != nil {
		return err
	}
	if old { // it is a copy of what it was some time ago
		f.copied = true
		return b.Put(placeKey, []byte("nowhere"))
	}
	if said := b.Get(placeKey); said != nil {
		f.copied = !bytes.Equal(said, here)
		return nil
	}
	return b.Put(placeKey, here)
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
	s.writes.Lock()
	defer s.writes.Unlock()
	if err := s.mend(); err != nil {
		return err
	}
	if err := s.commit(func(tx *bolt.Tx) error { return tx.Bucket(placeBucket).Put(placeKey, s.place) }); err != nil {
		return err
	}
	s.copied = false
	return nil
}
