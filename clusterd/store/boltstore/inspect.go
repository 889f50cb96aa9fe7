package boltstore

import (
	"github.com/pando-go/pando/clusterd/internal/storeformat"
	"github.com/pando-go/pando/clusterd/store/internal/storedir"
)

var _ storeformat.EngineSnapshot = (*Snapshot)(nil)

// Engine returns "bolt". A cluster backup records it, so that a restore uses the same engine.
func (s *Snapshot) Engine() string { return string(storedir.Bolt) }

// Has reports whether the snapshot contains a key. A cluster backup uses it to find the store's service.
func (s *Snapshot) Has(key []byte) (found bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.aborted(); err != nil {
		return false, err
	}
	err = catchDamage(func() error {
		found = s.tx.Bucket(dataBucket).Get(key) != nil
		return nil
	})
	return found, err
}
