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
