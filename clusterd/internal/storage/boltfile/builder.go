package boltfile

import (
	"bytes"
	"errors"
	"slices"

	bolt "go.etcd.io/bbolt"

	"github.com/pando-go/pando/clusterd/store"
)

const (
	batchSize    = 8 << 20 // the memory for pairs that are not yet written
	pairOverhead = 128
)

// Builder creates a backup file from pairs in any order. The file is usable only after [Builder.Finish].
type Builder struct {
	db    *bolt.DB
	batch []store.Op
	size  int
}

// Create starts a new file. The caller must close the Builder.
func Create(path string) (*Builder, error) {
	db, err := bolt.Open(path, 0o600, &bolt.Options{NoSync: true, NoFreelistSync: true, FreelistType: bolt.FreelistMapType})
	if err != nil {
		return nil, err
	}
	db.AllocSize = 1 << 20
	return &Builder{db: db}, nil
}

// Put sets a key, and retains both arguments. A later value replaces an earlier one.
func (b *Builder) Put(key, value []byte) error {
	b.batch, b.size = append(b.batch, store.Put(key, value)), b.size+len(key)+len(value)+pairOverhead
	if b.size < batchSize {
		return nil
	}
	return b.db.Update(b.flush)
}

// flush writes the batch in key order, so that it can fill the pages.
func (b *Builder) flush(tx *bolt.Tx) error {
	bucket, err := tx.CreateBucketIfNotExists(dataBucket)
	if err != nil {
		return err
	}
	bucket.FillPercent = 0.9
	slices.SortStableFunc(b.batch, func(a, b store.Op) int { return bytes.Compare(a.Key, b.Key) })
	for _, op := range b.batch {
		if err := bucket.Put(op.Key, op.Value); err != nil {
			return err
		}
	}
	b.batch, b.size = nil, 0
	return nil
}

// Finish writes the remaining pairs, marks the file as a copy, and syncs it.
func (b *Builder) Finish() error {
	err := b.db.Update(func(tx *bolt.Tx) error {
		ids, err := tx.CreateBucket(fileIDBucket)
		if err != nil {
			return err
		}
		return errors.Join(ids.Put(fileIDKey, []byte("nowhere")), b.flush(tx))
	})
	if err != nil {
		return err
	}
	return b.db.Sync()
}

// Close closes the file.
func (b *Builder) Close() error { return b.db.Close() }
