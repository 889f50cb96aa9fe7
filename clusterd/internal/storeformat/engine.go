package storeformat

import "github.com/pando-go/pando/clusterd/store"

// PebbleMarker is embedded in the Pebble store, so that [EngineOf] recognizes it without linking Pebble.
type PebbleMarker struct{}

func (PebbleMarker) engine() string { return "pebble" }

// EngineOf returns the engine with which a backup of s should be restored, or "" for the default, bbolt.
func EngineOf(s store.Store) string {
	if marked, ok := s.(interface{ engine() string }); ok {
		return marked.engine()
	}
	return ""
}

// Host is a service that lets backups read its store.
type Host interface {
	HostedStore() store.Store
}

// Snapshotter is a store that can be backed up while it is in use.
type Snapshotter interface {
	Snapshot() (store.Snapshot, error)
}

// EngineSnapshot is a snapshot of one of Pando's storage engines.
type EngineSnapshot interface {
	store.Snapshot
	Engine() string
	Has(key []byte) (bool, error)
}
