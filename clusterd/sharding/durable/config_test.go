package durable

import (
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/store"
)

// TestVolatileStoreForgetsDeletions: snapshots are deleted without a sync, and it may get no further
// write. What a simulated crash could bring back is still in memory.
func TestVolatileStoreForgetsDeletions(t *testing.T) {
	var s volatileStore
	if err := s.Apply([]store.Op{store.Put([]byte("a"), []byte("snapshot"))}, true); err != nil {
		t.Fatal(err)
	}
	if err := s.Apply([]store.Op{store.DeleteRange([]byte("a"), []byte("b"))}, false); err != nil {
		t.Fatal(err)
	}
	if s.Crash(); s.Size() != 0 {
		t.Errorf("%d deleted bytes were kept", s.Size())
	}
}

// TestStoreOfNewerProtocolIsRefused: it says so before anything else of it is read.
func TestStoreOfNewerProtocolIsRefused(t *testing.T) {
	k := clusterd.Config{
		Name: "test", Listen: "127.0.0.1:0", FoundAlone: true,
		Services: []clusterd.Service{Host(Config{Store: storeWith(t, layout.ProtocolOp(9), store.Put([]byte("a new kind of key"), nil))})},
	}
	_, err := clusterd.Start(t.Context(), k)
	if want := "needs protocol version 9, and this release speaks versions up to 5"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

func storeWith(t *testing.T, ops ...store.Op) store.Store {
	t.Helper()
	m := new(store.Memory)
	if err := m.Apply(ops, true); err != nil {
		t.Fatal(err)
	}
	return m
}
