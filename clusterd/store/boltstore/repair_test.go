package boltstore

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/pando-go/pando/clusterd/store"
)

func count(t *testing.T, s *Store) (n int) {
	t.Helper()
	if err := s.Range(nil, nil, func(_, _ []byte) error { n++; return nil }); err != nil {
		t.Fatal(err)
	}
	return n
}

func putSized(s *Store, n, size int) error {
	return s.Apply([]store.Op{store.Put(fmt.Appendf(nil, "%06d", n), bytes.Repeat([]byte("v"), size))}, true)
}

// TestFailedWrite: after a write that the operating system refused, or a file that it
// could not map, the store goes on, with all that it had.
func TestFailedWrite(t *testing.T) {
	for name, size := range map[string]int{"write": 10, "map": 4 << 20} {
		for _, next := range []string{"write", "read"} {
			t.Run(name+" then "+next, func(t *testing.T) {
				s, err := Open(t.TempDir())
				if err != nil {
					t.Fatal(err)
				}
				defer s.Close()
				for n := range 10 {
					if err := putSized(s, n, 1000); err != nil {
						t.Fatal(err)
					}
				}
				if err := s.handle.Close(); err != nil { // every call to the system fails from here on
					t.Fatal(err)
				}
				if err := putSized(s, 10, size); err == nil {
					t.Fatal("a write succeeded whose file is closed")
				}
				if next == "read" {
					if got := count(t, s); got != 10 {
						t.Errorf("got %d keys, want 10", got)
					}
				}
				if err := putSized(s, 10, size); err != nil {
					t.Errorf("the next write: %v", err)
				}
				if got := count(t, s); got != 11 {
					t.Errorf("got %d keys, want 11", got)
				}
			})
		}
	}
}

// TestFileShrinks: once most is deleted, the file gets smaller while it is in use, and
// has all that is written meanwhile.
func TestFileShrinks(t *testing.T) {
	dir := t.TempDir()
	s, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	size := func() int64 {
		info, err := os.Stat(filepath.Join(dir, fileName))
		if err != nil {
			t.Fatal(err)
		}
		return info.Size()
	}
	for n := range 40 {
		if err := putSized(s, n, 1<<20); err != nil {
			t.Fatal(err)
		}
	}
	before := size()
	if err := s.Apply([]store.Op{store.DeleteRange(nil, []byte("000039"))}, true); err != nil {
		t.Fatal(err)
	}
	for n := 100; n < 200; n++ {
		if err := putSized(s, n, 100); err != nil {
			t.Fatal(err)
		}
	}
	s.background.Wait()
	if got := size(); got > before/4 {
		t.Errorf("the file has %d bytes after most of %d were deleted", got, before)
	}
	if err := putSized(s, 200, 100); err != nil {
		t.Error(err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if s, err = Open(dir); err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if got := count(t, s); got != 102 || s.Copied() {
		t.Errorf("got %d keys, want 102; counts as a copy: %v", got, s.Copied())
	}
}

// TestSpace: used and free room follow what is stored.
func TestSpace(t *testing.T) {
	s, err := Open(t.TempDir(), MaxSize(20<<20))
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	space := func() store.Space {
		sp, err := s.Space()
		if err != nil {
			t.Fatal(err)
		}
		return sp
	}
	empty := space()
	if empty.Used > 1<<20 || empty.Free < 18<<20 || empty.Free > 20<<20 {
		t.Errorf("empty: %+v", empty)
	}
	n := 0
	for ; err == nil; n++ {
		err = putSized(s, n, 100_000)
	}
	if sp := space(); n < 170 || sp.Used < 17<<20 || sp.Free > 1<<20 {
		t.Errorf("full after %d times 100 KB: %+v", n, sp)
	}
	if err := s.Apply([]store.Op{store.DeleteRange(nil, nil)}, true); err != nil {
		t.Fatal(err)
	}
	if err := putSized(s, 0, 10); err != nil { // what the last batch freed counts from here on
		t.Fatal(err)
	}
	if sp := space(); sp.Used > 1<<20 || sp.Free < 13<<20 {
		t.Errorf("emptied: %+v", sp)
	}
}

// TestFileIsGone: what would be written to a file that was deleted, or beside one whose disk is
// not there, would be lost. The store says so, and can still be read.
func TestFileIsGone(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("other systems do not tell")
	}
	for name, failed := range map[string]bool{"deleted": false, "away after a failed write": true} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			s, err := Open(dir)
			if err != nil {
				t.Fatal(err)
			}
			defer s.Close()
			if err := putSized(s, 0, 10); err != nil {
				t.Fatal(err)
			}
			file := filepath.Join(dir, fileName)
			if failed {
				if err := errors.Join(s.handle.Close(), os.Rename(file, file+".away")); err != nil {
					t.Fatal(err)
				}
				_ = putSized(s, 1, 10) // fails
			} else if err := os.Remove(file); err != nil {
				t.Fatal(err)
			}
			if err := putSized(s, 1, 10); !errors.Is(err, errFileGone) {
				t.Errorf("got %v, want errGone", err)
			}
			if _, err := os.Stat(file); err == nil {
				t.Error("another file was made in its place")
			}
			if failed {
				if err := os.Rename(file+".away", file); err != nil {
					t.Fatal(err)
				}
				if err := putSized(s, 1, 10); err != nil {
					t.Errorf("the file is back: %v", err)
				}
			}
			if got, want := count(t, s), map[bool]int{false: 1, true: 2}[failed]; got != want {
				t.Errorf("got %d keys, want %d", got, want)
			}
		})
	}
}

// TestCompactionSparesAnotherStore: the folder was moved while in use, and another store has its path.
func TestCompactionSparesAnotherStore(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("a folder that is in use cannot be moved")
	}
	dir := filepath.Join(t.TempDir(), "data")
	s := reopen(t, dir)
	defer closeStore(t, s)
	if err := os.Rename(dir, dir+".old"); err != nil {
		t.Fatal(err)
	}
	other := reopen(t, dir)
	put(t, other, "k", "v")
	closeStore(t, other)
	s.replay = new(replayLog)
	s.compact()
	if c, err := OpenCopy(dir); err != nil {
		t.Errorf("the other store: %v", err)
	} else {
		closeStore(t, c)
	}
}

// TestCompactionAfterOneThatFailed: the disk was full when a new file was begun, and a part of it is left.
func TestCompactionAfterOneThatFailed(t *testing.T) {
	s := reopen(t, t.TempDir())
	put(t, s, "before", "1")
	overwrite(t, s.path()+compactSuffix, make([]byte, 4096))
	old := s.db
	s.replay = new(replayLog)
	if s.compact(); s.db == old {
		t.Error("the file was not replaced")
	}
	put(t, s, "after", "2")
	closeStore(t, s)
	s = reopen(t, s.dir)
	defer closeStore(t, s)
	var got string
	err := s.Range(nil, nil, func(key, value []byte) error {
		got += fmt.Sprintf("%s=%s ", key, value)
		return nil
	})
	if want := "after=2 before=1 "; got != want || err != nil {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}

// TestCompactionTakesNoFileOfAnother: a store whose folder was moved has begun a new file at the path of
// this one's, which must not get the name of this one's file.
func TestCompactionTakesNoFileOfAnother(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("a file that is in use cannot be deleted")
	}
	s := reopen(t, t.TempDir())
	put(t, s, "k", "v")
	s.replay = new(replayLog)
	next, err := openFile(s.path()+compactSuffix, 0)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(s.copyTo(&next), os.Remove(s.path()+compactSuffix)); err != nil {
		t.Fatal(err)
	}
	overwrite(t, s.path()+compactSuffix, nil)
	if s.replaceFile(next) != nil {
		_ = next.db.Close() // as shrink does
	}
	closeStore(t, s)
	s = reopen(t, s.dir)
	defer closeStore(t, s)
	if got := count(t, s); got != 1 {
		t.Errorf("got %d keys, want 1", got)
	}
}
