package boltstore

import (
	"errors"

	bolt "go.etcd.io/bbolt"

	"github.com/pando-go/pando/clusterd/store"
)

// bbolt needs free pages even to delete: it copies the values that share a leaf with a deleted one.
// So large batches must not take the last pages of a full disk. They succeed only together with a
// ballast of zeros, which is dropped when a deletion or a small batch finds no room.

const (
	largeBatch     = 64 << 10 // bytes that it adds to the data; also the size of a value of the ballast
	ballastValues  = 12
	minBallastFile = 8 << 20 // a smaller file gets no ballast
)

var ballastBucket = []byte("ballast")

// commitBatch applies ops, and adds or drops the ballast. Callers hold writeMu.
func (s *Store) commitBatch(ops []store.Op) error {
	canDrop := false
	err := s.commit(func(tx *bolt.Tx) error {
		growth, err := applyOps(tx, ops)
		hasBallast := tx.Bucket(ballastBucket) != nil
		canDrop = hasBallast && growth < largeBatch
		if err != nil || hasBallast || growth < largeBatch || tx.Size() < minBallastFile {
			return err
		}
		return addBallast(tx)
	})
	if errors.Is(err, store.ErrFull) && s.evictSnapshots() {
		return s.commitBatch(ops)
	}
	if !canDrop || !errors.Is(err, store.ErrFull) {
		return err
	}
	// Pages can be reused only after the transaction that frees them.
	if err := s.commit(func(tx *bolt.Tx) error { return tx.DeleteBucket(ballastBucket) }); err != nil {
		return err
	}
	return s.commit(batchTx(ops))
}

func addBallast(tx *bolt.Tx) error {
	b, err := tx.CreateBucket(ballastBucket)
	zeros := make([]byte, largeBatch)
	for i := byte(0); i < ballastValues && err == nil; i++ {
		err = b.Put([]byte{i}, zeros)
	}
	return err
}
