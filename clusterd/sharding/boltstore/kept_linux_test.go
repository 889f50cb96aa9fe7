package boltstore

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"syscall"
	"testing"

	"github.com/pando-go/pando/clusterd/sharding/store"
)

// applyWithoutRoom applies a batch whose meta page is written and then finds no room, as in a
// file system that looks for room when it is asked to sync. The store keeps such a batch.
func applyWithoutRoom(t *testing.T, s *Store, ops ...store.Op) {
	t.Helper()
	field := reflect.ValueOf(s.db).Elem().FieldByName("ops").FieldByName("writeAt")
	writeAt := (*func([]byte, int64) (int, error))(field.Addr().UnsafePointer())
	defer func() { *writeAt = s.handle.WriteAt }()
	*writeAt = func(b []byte, at int64) (int, error) {
		n, err := s.handle.WriteAt(b, at)
		if at < int64(2*s.pageSize) {
			err = syscall.ENOSPC
		}
		return n, err
	}
	if err := s.Apply(ops, true); !errors.Is(err, store.ErrFull) {
		t.Fatalf("got %v, want ErrFull", err)
	}
}

// TestSnapshotBesideAKeptBatch: bbolt reuses the pages that a kept batch has freed, though a
// snapshot still reads them. That snapshot is right or fails, and the next one is right.
func TestSnapshotBesideAKeptBatch(t *testing.T) {
	s := reopen(t, t.TempDir())
	defer closeStore(t, s)
	value := func(c string) []byte { return bytes.Repeat([]byte(c), 100_000) }
	begin := func() *Snapshot {
		snap, err := s.Snapshot()
		if err != nil {
			t.Fatal(err)
		}
		return snap
	}
	finish := func(snap *Snapshot, want string) error {
		defer snap.Close()
		var file bytes.Buffer
		if _, err := snap.WriteTo(&file); err != nil {
			return err
		}
		path := filepath.Join(t.TempDir(), fileName)
		if err := os.WriteFile(path, file.Bytes(), 0o600); err != nil {
			t.Fatal(err)
		}
		c, err := OpenCopy(path)
		if err != nil {
			t.Fatalf("a copy that was written without an error: %v", err)
		}
		defer closeStore(t, c)
		var got []byte
		if err := c.Range(nil, nil, func(_, v []byte) error { got = bytes.Clone(v); return nil }); err != nil || !bytes.Equal(got, value(want)) {
			t.Errorf("the copy has %.5q and %v, want %.5q", got, err, value(want))
		}
		return nil
	}
	put(t, s, "k", string(value("a")))
	before := begin()
	applyWithoutRoom(t, s, store.Put([]byte("k"), value("b")))
	put(t, s, "k", string(value("c")))
	if err := finish(before, "a"); err != nil && !errors.Is(err, os.ErrClosed) {
		t.Error(err)
	}
	if err := finish(begin(), "c"); err != nil {
		t.Error(err)
	}
}

// TestShrinkBesideAKeptBatch: a batch is kept between two pieces of the copy that is to take the
// place of the file. The store never has half of it.
func TestShrinkBesideAKeptBatch(t *testing.T) {
	s := reopen(t, t.TempDir())
	defer closeStore(t, s)
	put(t, s, "a", "v")
	put(t, s, "z", "v")
	s.trail = new(trail)
	next, err := openFile(s.path()+draft, 0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := next.write([]store.Op{store.Put([]byte("a"), []byte("v"))}); err != nil { // the first piece
		t.Fatal(err)
	}
	applyWithoutRoom(t, s, store.Delete([]byte("a")), store.Delete([]byte("z")))
	if err := s.copyTo(&next); err != nil {
		t.Fatal(err)
	}
	if s.replace(next) != nil {
		defer next.db.Close()
	}
	if count(t, s) == 1 {
		t.Error("got one key, want both or none")
	}
}
