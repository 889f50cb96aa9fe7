package boltstore

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"syscall"
	"testing"

	"github.com/pando-go/pando/clusterd/store"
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

// keepMetas returns what puts the present meta pages back, as an operating system does that drops
// a page which it could not write.
func keepMetas(t *testing.T, s *Store) (drop func()) {
	t.Helper()
	metas, err := s.readMetas()
	if err != nil {
		t.Fatal(err)
	}
	return func() {
		if _, err := s.handle.WriteAt(metas, 0); err != nil {
			t.Fatal(err)
		}
	}
}

// TestSnapshotBesideAnUnsyncedBatch: bbolt reuses the pages that an unsynced batch has freed, though a
// snapshot still reads them: one from before the batch, or from while the operating system has dropped
// its meta page. That snapshot is right or fails, and the next one is right.
func TestSnapshotBesideAnUnsyncedBatch(t *testing.T) {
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
	before, drop := begin(), keepMetas(t, s)
	applyWithoutRoom(t, s, store.Put([]byte("k"), value("b")))
	drop()
	dropped := begin()
	put(t, s, "k", string(value("c")))
	for _, snap := range []*Snapshot{before, dropped} {
		if err := finish(snap, "a"); err != nil && !errors.Is(err, os.ErrClosed) {
			t.Error(err)
		}
	}
	if err := finish(begin(), "c"); err != nil {
		t.Error(err)
	}
}

// TestCompactionBesideAnUnsyncedBatch: a batch is kept between two chunks of the copy that is to take the
// place of the file. The store never has half of it.
func TestCompactionBesideAnUnsyncedBatch(t *testing.T) {
	s := reopen(t, t.TempDir())
	defer closeStore(t, s)
	put(t, s, "a", "v")
	put(t, s, "z", "v")
	s.replay = new(replayLog)
	next, err := openFile(s.path()+compactSuffix, 0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := next.update(batchTx([]store.Op{store.Put([]byte("a"), []byte("v"))})); err != nil { // the first piece
		t.Fatal(err)
	}
	applyWithoutRoom(t, s, store.Delete([]byte("a")), store.Delete([]byte("z")))
	if err := s.copyTo(&next); err != nil {
		t.Fatal(err)
	}
	if s.replaceFile(next) != nil {
		defer next.db.Close()
	}
	if count(t, s) == 1 {
		t.Error("got one key, want both or none")
	}
}

// refuseMetas stands for a disk on which the store cannot put a meta page a second time.
func refuseMetas(t *testing.T, f *file, path string) (undo func()) {
	t.Helper()
	readOnly, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	handle := f.handle
	f.handle = readOnly
	return func() { f.handle = handle; _ = readOnly.Close() }
}

// TestPowerCutAfterAnUnsyncedBatch: the meta page of an unsynced batch never reaches the disk, and the power
// is cut just before the next write has its own. The disk has a whole tree by its old meta pages.
func TestPowerCutAfterAnUnsyncedBatch(t *testing.T) {
	value := func(c string) []byte { return bytes.Repeat([]byte(c), 100_000) }
	for name, next := range map[string]func(*Store) error{
		"write": func(s *Store) error { return s.Apply([]store.Op{store.Put([]byte("k"), value("c"))}, true) },
		"adopt": (*Store).Adopt,
		"open":  func(s *Store) error { return s.initialize(s.path()) },
	} {
		t.Run(name, func(t *testing.T) {
			s := reopen(t, t.TempDir())
			defer closeStore(t, s)
			put(t, s, "k", string(value("a")))
			before, err := os.ReadFile(s.path())
			if err != nil {
				t.Fatal(err)
			}
			applyWithoutRoom(t, s, store.Put([]byte("k"), value("b")))
			undo := refuseMetas(t, &s.file, s.path())
			if next(s) == nil {
				t.Error("it has written before the meta page was on the disk")
			}
			undo()
			disk, err := os.ReadFile(s.path())
			if err != nil {
				t.Fatal(err)
			}
			copy(disk, before[:2*s.pageSize])
			dir := t.TempDir()
			if err := os.WriteFile(filepath.Join(dir, fileName), disk, 0o600); err != nil {
				t.Fatal(err)
			}
			after, err := Open(dir)
			if err != nil {
				t.Fatal(err)
			}
			defer closeStore(t, after)
			var got []byte
			if err := after.Range(nil, nil, func(_, v []byte) error { got = bytes.Clone(v); return nil }); err != nil || !bytes.Equal(got, value("a")) {
				t.Errorf("got %.5q and %v, want %.5q", got, err, value("a"))
			}
			if err := next(s); err != nil {
				t.Errorf("when the disk works again: %v", err)
			}
		})
	}
}

// TestUnsyncedBatchLeavesTheCache: the operating system drops the meta page that it could not write, and
// reads the old one again. bbolt still counts the pages of the old tree as free.
func TestUnsyncedBatchLeavesTheCache(t *testing.T) {
	s := reopen(t, t.TempDir())
	defer closeStore(t, s)
	value := func(c string) []byte { return bytes.Repeat([]byte(c), 100_000) }
	put(t, s, "k", string(value("a")))
	drop := keepMetas(t, s)
	applyWithoutRoom(t, s, store.Put([]byte("k"), value("b")))
	drop()
	for _, key := range []string{"x", "y", "z"} {
		put(t, s, key, string(value(key)))
	}
	var got string
	err := s.Range(nil, nil, func(k, v []byte) error { got += string(k) + string(v[:1]); return nil })
	if err != nil || got != "kaxxyyzz" && got != "kbxxyyzz" {
		t.Errorf("got %q and %v, want k with a or b, and the other keys with their own names", got, err)
	}
}

// TestRangeBesideAnUnsyncedBatch: a read begins while the meta page of an unsynced batch is dropped. The
// next write changes nothing under it.
func TestRangeBesideAnUnsyncedBatch(t *testing.T) {
	s := reopen(t, t.TempDir())
	defer closeStore(t, s)
	value := func(c string) []byte { return bytes.Repeat([]byte(c), 100_000) }
	put(t, s, "k", string(value("a")))
	drop := keepMetas(t, s)
	applyWithoutRoom(t, s, store.Put([]byte("k"), value("b")))
	drop()
	written := make(chan error, 1)
	err := s.Range(nil, nil, func(_, v []byte) error {
		go func() { written <- s.Apply([]store.Op{store.Put([]byte("k"), value("c"))}, true) }()
		for len(written) == 0 && s.mu.TryRLock() { // until the write is done, or waits for this read
			s.mu.RUnlock()
			runtime.Gosched()
		}
		if !bytes.Equal(v, value("a")) {
			t.Errorf("got %.5q, want %.5q", v, value("a"))
		}
		return nil
	})
	if err := errors.Join(err, <-written); err != nil {
		t.Error(err)
	}
}
