package boltstore

import (
	"encoding/binary"
	"fmt"

	bolt "go.etcd.io/bbolt"
)

// formatVersion is the version of the file's layout: its buckets and what their keys mean to
// this package. What a service stores has a version of its own.
const formatVersion = 1

// formatBucket holds it under its own name, beside the bucket of the data, where
// releases that do not know it do not look.
var formatBucket = []byte("format")

// checkFormat refuses a file of a later layout. It records formatVersion in a file that has none,
// if tx is writable.
func checkFormat(tx *bolt.Tx) error {
	var v []byte
	if b := tx.Bucket(formatBucket); b != nil {
		v = b.Get(formatBucket)
	}
	switch {
	case v == nil && tx.Writable():
		b, err := tx.CreateBucketIfNotExists(formatBucket)
		if err != nil {
			return err
		}
		return b.Put(formatBucket, binary.BigEndian.AppendUint32(nil, formatVersion))
	case v == nil:
	case len(v) != 4:
		return fmt.Errorf("the version of the file's format has %d bytes, want 4", len(v))
	case binary.BigEndian.Uint32(v) > formatVersion:
		return fmt.Errorf("the file has format %d, and this release knows formats up to %d: start a newer one", binary.BigEndian.Uint32(v), formatVersion)
	}
	return nil
}
