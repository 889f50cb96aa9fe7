package boltstore

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/store"
)

func put(t *testing.T, s *Store, key, value string) {
	t.Helper()
	if err := s.Apply([]store.Op{store.Put([]byte(key), []byte(value))}, true); err != nil {
		t.Fatal(err)
	}
}

func closeStore(t *testing.T, s store.Store) {
	t.Helper()
	if err := s.Close(); err != nil {
		t.Error(err)
	}
}

func reopen(t *testing.T, dir string) *Store {
	t.Helper()
	s, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// TestSnapshot: a copy has what there was when it was begun, and is told from the
// original wherever it is put.
func TestSnapshot(t *testing.T) {
	dir := t.TempDir()
	s := reopen(t, filepath.Join(dir, "a"))
	put(t, s, "k", "old")
	snap, err := s.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	put(t, s, "k", "new")
	var file bytes.Buffer
	if n, err := snap.WriteTo(&file); err != nil || n != snap.Size() || int(n) != file.Len() {
		t.Errorf("got %d, %v, and %d bytes, want %d", n, err, file.Len(), snap.Size())
	}
	if err := snap.Close(); err != nil {
		t.Error(err)
	}
	closeStore(t, s)
	if err := os.MkdirAll(filepath.Join(dir, "b"), 0o700); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, "b", fileName)
	if err := os.WriteFile(path, file.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{path, filepath.Dir(path)} {
		c, err := OpenCopy(path)
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		if err := c.Range(nil, nil, func(k, v []byte) error { got += string(k) + "=" + string(v); return nil }); err != nil || got != "k=old" {
			t.Errorf("%s: got %q, %v", path, got, err)
		}
		closeStore(t, c)
	}
	for _, c := range []struct {
		dir    string
		copied bool
	}{{"a", false}, {"b", true}, {"b", true}} {
		s := reopen(t, filepath.Join(dir, c.dir))
		if s.Copied() != c.copied {
			t.Errorf("%s is a copy: got %v", c.dir, s.Copied())
		}
		closeStore(t, s)
	}
	s = reopen(t, filepath.Join(dir, "b"))
	if err := s.Adopt(); err != nil || s.Copied() {
		t.Errorf("adopted: %v, still a copy: %v", err, s.Copied())
	}
	closeStore(t, s)
	if s = reopen(t, filepath.Join(dir, "b")); s.Copied() {
		t.Error("an adopted copy is one again")
	}
	closeStore(t, s)
}

// TestSnapshotLetsTheStoreEnd: who makes a copy is in the middle of it.
func TestSnapshotLetsTheStoreEnd(t *testing.T) {
	s := reopen(t, t.TempDir())
	put(t, s, "k", strings.Repeat("v", 1<<20))
	snap, err := s.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	var closed sync.WaitGroup
	_, err = snap.WriteTo(writerFunc(func(b []byte) (int, error) {
		closed.Go(func() { closeStore(t, s) }) // once: the next piece fails
		<-snap.abort
		return len(b), nil
	}))
	if !errors.Is(err, os.ErrClosed) {
		t.Errorf("got %v, want ErrClosed", err)
	}
	if err := snap.Close(); err != nil {
		t.Error(err)
	}
	closed.Wait()
}

// TestMovedIsNoCopy: a directory that has another name has what it had.
func TestMovedIsNoCopy(t *testing.T) {
	dir := t.TempDir()
	closeStore(t, reopen(t, filepath.Join(dir, "a")))
	if err := os.Rename(filepath.Join(dir, "a"), filepath.Join(dir, "b")); err != nil {
		t.Fatal(err)
	}
	s := reopen(t, filepath.Join(dir, "b"))
	if s.Copied() {
		t.Error("it counts as a copy")
	}
	closeStore(t, s)
}

func TestOpenCopyRefuses(t *testing.T) {
	dir := t.TempDir()
	s := reopen(t, filepath.Join(dir, "used"))
	defer closeStore(t, s)
	text := filepath.Join(dir, "text")
	if err := os.WriteFile(text, []byte(strings.Repeat("no store ", 1000)), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := OpenCopy(filepath.Join(dir, "used")); !errors.Is(err, store.ErrLocked) {
		t.Errorf("in use: got %v, want ErrLocked", err)
	}
	empty := filepath.Join(dir, "empty")
	if err := os.WriteFile(empty, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := OpenCopy(empty); err == nil || !strings.Contains(err.Error(), "it is empty") {
		t.Errorf("an empty file: got %v", err)
	}
	for _, path := range []string{filepath.Join(dir, "missing"), dir, text} {
		if _, err := OpenCopy(path); err == nil || !strings.Contains(err.Error(), path) {
			t.Errorf("%s: got %v, want an error that names it", path, err)
		}
	}
	if _, err := os.Stat(filepath.Join(dir, fileName)); err == nil {
		t.Error("a copy that was not there was made")
	}
}

// TestFileGrowsDuringSnapshot: a backup that is read slowly holds up no write.
func TestFileGrowsDuringSnapshot(t *testing.T) {
	if runtime.GOOS == "windows" || strconv.IntSize < 64 {
		t.Skip("the file is mapped no further than it goes")
	}
	s := reopen(t, t.TempDir())
	defer closeStore(t, s)
	snap, err := s.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	late := time.AfterFunc(20*time.Second, func() { _ = snap.Close() })
	if err := putSized(s, 0, 4<<20); err != nil {
		t.Error(err)
	}
	if !late.Stop() {
		t.Fatal("the write waited for the end of the snapshot")
	}
	if err := snap.Close(); err != nil {
		t.Error(err)
	}
}

// TestSnapshotOfShrunkFileLetsTheStoreEnd: the snapshot reads a file that another has replaced.
func TestSnapshotOfShrunkFileLetsTheStoreEnd(t *testing.T) {
	s := reopen(t, t.TempDir())
	put(t, s, "k", "v")
	snap, err := s.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	s.replay = new(replayLog)
	s.compact()
	if _, err := snap.WriteTo(io.Discard); err != nil {
		t.Errorf("while the store is open: %v", err)
	}
	var closed sync.WaitGroup
	closed.Go(func() { closeStore(t, s) })
	<-s.quit
	if _, err := snap.WriteTo(io.Discard); !errors.Is(err, os.ErrClosed) {
		t.Errorf("got %v, want ErrClosed", err)
	}
	if err := snap.Close(); err != nil {
		t.Error(err)
	}
	closed.Wait()
}

// TestSnapshotWrittenOverItsFile: as with cp, the file keeps its inode.
func TestSnapshotWrittenOverItsFile(t *testing.T) {
	for writes := range 2 { // either meta page is the next to be written
		s := reopen(t, t.TempDir())
		for range writes {
			put(t, s, "k", "old")
		}
		snap, err := s.Snapshot()
		if err != nil {
			t.Fatal(err)
		}
		var file bytes.Buffer
		_, err = snap.WriteTo(&file)
		if err := errors.Join(err, snap.Close()); err != nil {
			t.Fatal(err)
		}
		put(t, s, "k", "new")
		closeStore(t, s)
		overwrite(t, s.path(), file.Bytes())
		for start, want := range []bool{true, true, false} {
			s = reopen(t, s.dir)
			if s.Copied() != want {
				t.Errorf("start %d: counts as a copy: got %v, want %v", start, !want, want)
			}
			if start == 1 {
				if err := s.Adopt(); err != nil {
					t.Error(err)
				}
			}
			closeStore(t, s)
		}
	}
}

// TestStalledSnapshotHoldsNothingUp: the file is closed or reopened while the writer of a snapshot blocks.
func TestStalledSnapshotHoldsNothingUp(t *testing.T) {
	for name, call := range map[string]func(*Store) error{
		"close":                    (*Store).Close,
		"close after a compaction": func(s *Store) error { s.replay = new(replayLog); s.compact(); return s.Close() },
		"write after a failed one": func(s *Store) error { s.needsReopen = true; return putSized(s, 0, 1) },
	} {
		t.Run(name, func(t *testing.T) {
			s := reopen(t, t.TempDir())
			defer closeStore(t, s)
			snap, err := s.Snapshot()
			if err != nil {
				t.Fatal(err)
			}
			size, done := snap.Size(), make(chan struct{})
			var callErr error
			_, err = snap.WriteTo(writerFunc(func(b []byte) (int, error) {
				go func() { defer close(done); callErr = call(s) }() // once: the copy fails then
				select {
				case <-done:
				case <-time.After(10 * time.Second):
					t.Error("the store waits for the writer")
				}
				return len(b), nil
			}))
			if !errors.Is(err, os.ErrClosed) || snap.Size() != size {
				t.Errorf("got %v and size %d, want ErrClosed and %d", err, snap.Size(), size)
			}
			err = snap.Close()
			<-done
			if err := errors.Join(err, callErr); err != nil {
				t.Error(err)
			}
		})
	}
}

// TestWritesGoBeforeASnapshot: no page is reused while a snapshot is open, so overwrites fill the disk.
func TestWritesGoBeforeASnapshot(t *testing.T) {
	s, err := Open(t.TempDir(), MaxSize(8<<20))
	if err != nil {
		t.Fatal(err)
	}
	defer closeStore(t, s)
	snap, err := s.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	defer snap.Close()
	if err := putSized(s, 0, 9<<20); !errors.Is(err, store.ErrFull) {
		t.Fatalf("got %v, want ErrFull", err)
	}
	if _, err := snap.WriteTo(io.Discard); err != nil {
		t.Fatalf("a snapshot that is not in the way: %v", err)
	}
	for i := range 40 {
		if err := putSized(s, 0, 256<<10); err != nil {
			t.Fatalf("write %d: %v", i, err)
		}
	}
	if _, err := snap.WriteTo(io.Discard); !errors.Is(err, store.ErrFull) {
		t.Errorf("the snapshot: got %v, want ErrFull", err)
	}
}
