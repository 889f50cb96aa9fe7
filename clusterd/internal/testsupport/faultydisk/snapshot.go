package faultydisk

import (
	"bytes"

	"github.com/pando-go/pando/clusterd/internal/storage/boltfile"
	"github.com/pando-go/pando/clusterd/store"
)

// Snapshotter is a store in memory that writes backup files, as Pebble does.
type Snapshotter struct{ *store.Memory }

// Snapshot returns the store's current content as a backup file.
func (s Snapshotter) Snapshot() (store.Snapshot, error) {
	frozen := s.Copy()
	scan := func(f func(key, value []byte) error) error { return frozen.Range(nil, nil, f) }
	size, err := boltfile.Size(scan)
	if err != nil {
		return nil, err
	}
	var file bytes.Buffer
	_, err = boltfile.Write(&file, scan, size)
	return snapshot{bytes.NewReader(file.Bytes())}, err
}

type snapshot struct{ *bytes.Reader }

// Close does nothing.
func (snapshot) Close() error { return nil }
