package boltstore

import (
	"errors"
	"syscall"
	"testing"
)

// TestCompactionCannotSyncTheFolder: the process is out of file descriptors when the copy has got the
// file's name. The store goes on with the file of that name.
func TestCompactionCannotSyncTheFolder(t *testing.T) {
	s := reopen(t, t.TempDir())
	put(t, s, "before", "v")
	s.replay = new(replayLog)
	next, err := openFile(s.path()+compactSuffix, 0)
	if err != nil {
		t.Fatal(err)
	}
	var limit syscall.Rlimit
	if err := errors.Join(s.copyTo(&next), syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit)); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Max: limit.Max}); err != nil {
		t.Fatal(err)
	}
	if s.replaceFile(next) != nil {
		_ = next.db.Close() // as shrink does
	}
	early := putSized(s, 0, 1)
	if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		t.Fatal(err)
	}
	if early == nil {
		t.Error("a write succeeded that a power cut may undo")
	}
	put(t, s, "after", "v")
	closeStore(t, s)
	s = reopen(t, s.dir)
	defer closeStore(t, s)
	if got := count(t, s); got != 2 || s.Copied() {
		t.Errorf("got %d keys, want 2; counts as a copy: %v", got, s.Copied())
	}
}
