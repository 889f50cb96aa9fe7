package main

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/internal/storage/pebblestore"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/store"
)

// reopenedStore is a Pebble store whose blocks a test can corrupt while none is cached.
type reopenedStore struct {
	mu        sync.Mutex
	disk      *blobDisk
	onDamage  func(error)
	corrupted bool
}

func (s *reopenedStore) Apply(ops []store.Op, sync bool) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.corrupted {
		return nil
	}
	return s.disk.data.Apply(ops, sync)
}

func (s *reopenedStore) Range(from, to []byte, f func(key, value []byte) error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.disk.data.Range(from, to, f)
}

func (s *reopenedStore) OnDamage(f func(error)) { s.onDamage = f }
func (s *reopenedStore) Close() error           { return nil }

// corrupt overwrites the first occurrence of some bytes in each table. The store then discards writes,
// so that a read of the ring finds the damage, and not a compaction.
func (s *reopenedStore) corrupt(part []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	must(s.disk.T, s.disk.data.Close())
	s.disk.open() // moves the log into a table
	must(s.disk.T, s.disk.data.Close())
	s.disk.damageTables(func(path string) error {
		data, err := os.ReadFile(path)
		must(s.disk.T, err)
		return os.WriteFile(path, bytes.Replace(data, part, make([]byte, len(part)), 1), 0o600)
	})
	s.disk.open(pebblestore.ReadOnly())
	s.corrupted = true
	s.disk.data.OnDamage(s.onDamage)
}

func TestSystemRingReportsADamagedBlock(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	var seeds []string
	start := func(s store.Store) (*clusterd.Node, console) {
		node, err := clusterd.Start(t.Context(), clusterd.Config{
			Name: "blobs", Listen: "127.0.0.1:0", FoundAlone: seeds == nil, Seeds: seeds, Logger: slog.New(slog.DiscardHandler),
			Services: []clusterd.Service{ring.Host(ring.Config{Store: s, Cache: 1, Rebuild: time.Second})},
		})
		must(t, err)
		seeds = append(seeds, node.System().Address())
		return node, newConsole(t, node, admin.Config{})
	}
	disk := &blobDisk{T: t, dir: t.TempDir()}
	disk.open()
	first, c := start(new(store.Memory))
	start(new(store.Memory))
	data := &reopenedStore{disk: disk}
	faulty, _ := start(data)
	c.await("status", 0)

	table := ring.NewTable[*wrapperspb.BytesValue]("blobs").At(first)
	noise := make([]byte, 32<<10)
	_, _ = rand.NewChaCha8([32]byte{}).Read(noise)
	const keys = 16
	for i := range keys {
		eventually(t, func() error { return table.Put(t.Context(), fmt.Sprint(i), wrapperspb.Bytes(noise), ring.All) })
	}
	readAll := func(level ring.Level) error {
		for i := range keys {
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
			got, _, err := table.Get(ctx, fmt.Sprint(i), level)
			if cancel(); err != nil {
				return err
			} else if !bytes.Equal(got.GetValue(), noise) {
				t.Fatalf("key %d: got %d wrong bytes", i, len(got.GetValue()))
			}
		}
		return nil
	}
	data.corrupt(noise[1000:1016])
	if readAll(ring.All) == nil {
		t.Fatal("the damaged replica has replied")
	}
	c.await("status", 1, `damaged \(.*checksum.* -> .*start this node with an empty directory`, "!free disk space")
	eventually(t, func() error { return readAll(ring.Quorum) })

	_ = faulty.Close() // it may report the damage again
	start(new(store.Memory))
	c.await("status", 0)
	eventually(t, func() error { return readAll(ring.All) })
}
