package durable

import (
	"testing"

	"github.com/pando-go/pando/clusterd/store"
)

// TestVolatileStoreForgetsDeletions: snapshots are deleted without a sync, and it may get no further
// write. What a simulated crash could bring back is still in memory.
func TestVolatileStoreForgetsDeletions(t *testing.T) {
	var s volatileStore
	if err := writeNow(&s, store.Put([]byte("a"), []byte("snapshot"))); err != nil {
		t.Fatal(err)
	}
	if err := s.Apply([]store.Op{store.DeleteRange([]byte("a"), []byte("b"))}, false); err != nil {
		t.Fatal(err)
	}
	if s.Crash(); s.Size() != 0 {
		t.Errorf("%d deleted bytes were kept", s.Size())
	}
}
