package pebblestore

import (
	"bytes"

	"github.com/pando-go/pando/clusterd/internal/storeformat"
	"github.com/pando-go/pando/clusterd/store/internal/storedir"
)

// engineMarker is an alias, so that embedding it exports no field.
type engineMarker = storeformat.PebbleMarker

var _ storeformat.EngineSnapshot = (*snapshot)(nil)

// Engine returns "pebble". A cluster backup records it, so that a restore uses the same engine.
func (s *snapshot) Engine() string { return string(storedir.Pebble) }

// Has reports whether the snapshot contains a key. A cluster backup uses it to find the store's service.
func (s *snapshot) Has(key []byte) (bool, error) {
	pairs, err := s.readChunk(key)
	return len(pairs) > 0 && bytes.Equal(pairs[0].Key, key), err
}
