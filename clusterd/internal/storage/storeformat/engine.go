package storeformat

import "github.com/pando-go/pando/clusterd/store"

// Host is a service that lets backups read its store.
type Host interface {
	HostedStore() store.Store
}

// Snapshotter is a store that can be backed up while it is in use.
type Snapshotter interface {
	Snapshot() (store.Snapshot, error)
}

// EngineSnapshot is a snapshot of Pando's storage engine.
type EngineSnapshot interface {
	store.Snapshot
	// Has reports whether the snapshot contains a key. A cluster backup uses it to find the store's service.
	Has(key []byte) (bool, error)
}
