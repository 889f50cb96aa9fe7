//go:build darwin || dragonfly || freebsd || linux || netbsd || openbsd

package lease

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// TestFileLockIsWaitedFor: an exchange waits while another process has the lock, as
// long as its context lasts. The test takes the lock with the system call, as other releases do.
func TestFileLockIsWaitedFor(t *testing.T) {
	path := filepath.Join(t.TempDir(), "lease")
	lock, err := os.Create(path + ".lock")
	if err != nil {
		t.Fatal(err)
	}
	defer lock.Close()
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		t.Skipf("no file locks here: %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := New(&File{Path: path}).Acquire(ctx, "a", ttl); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want %v", err, context.Canceled)
	}
}
