package pebblestore

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/store"
)

const tmpfsSize = 32 << 20

// onTmpfs runs a test in a child process that has a small tmpfs in a private mount namespace.
func onTmpfs(t *testing.T, test func(disk string)) {
	if dir := os.Getenv(childDir); dir != "" {
		if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, fmt.Sprint("size=", tmpfsSize)); err != nil {
			t.Skip(err)
		}
		test(dir)
		return
	}
	t.Parallel()
	cmd := child(t, t.TempDir())
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNS,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
	}
	out, err := cmd.CombinedOutput()
	t.Logf("%s", out)
	if _, exited := errors.AsType[*exec.ExitError](err); exited {
		t.Fatal(err)
	}
	if err != nil || strings.Contains(string(out), "--- SKIP") {
		t.Skip("cannot mount a tmpfs:", err)
	}
}

const valueSize = 4000

// scattered spreads consecutive numbers over the key space, which is the worst case for compactions.
func scattered(n int) []byte { return key(n * 7919 % 100_003) }

// fill writes values from first on, until limit or until the store is full, and returns the next number.
func fill(t *testing.T, s *Store, first, limit int) int {
	for n := first; n < limit; n++ {
		if err := s.Apply([]store.Op{store.Put(scattered(n), noise(n, valueSize))}, true); err != nil {
			wantError(t, err, store.ErrFull)
			return n
		}
	}
	return limit
}

func checkValues(t *testing.T, s *Store, first, end int) {
	t.Helper()
	got := content(t, s)
	for n := first; n < end; n++ {
		if got[string(scattered(n))] != string(noise(n, valueSize)) {
			t.Fatalf("value %d is lost", n)
		}
	}
}

func eventually(t *testing.T, s *Store, what string, done func() bool) {
	t.Helper()
	for start := time.Now(); !done(); time.Sleep(50 * time.Millisecond) {
		if time.Since(start) > 4*time.Minute {
			space, err := s.Space()
			t.Fatalf("timed out waiting for %s; space: %+v, %v", what, space, err)
		}
	}
}

// recoverSpace restarts a full store with count values, backs it up, deletes half of the values
// and expects to be able to write again.
func recoverSpace(t *testing.T, s *Store, count int) {
	t.Logf("full with %d%% of the disk in values", 100*count*valueSize/tmpfsSize)
	must(t, s.Close())
	s = open(t, s.dir)
	checkValues(t, s, 0, count)
	snap, err := s.Snapshot()
	must(t, err)
	_, err = snap.WriteTo(io.Discard)
	must(t, errors.Join(err, snap.Close()))
	for n := range count / 2 {
		op := store.Put(scattered(n), nil) // the ring deletes by overwriting
		if n%2 == 0 {
			op = store.Delete(op.Key)
		}
		eventually(t, s, "a deletion", func() bool { return s.Apply([]store.Op{op}, true) == nil })
	}
	eventually(t, s, "free space", func() bool {
		space, _ := s.Space()
		return space.Free > int64(count*valueSize/4)
	})
	next, end := count, count+count/8
	eventually(t, s, "new writes", func() bool { next = fill(t, s, next, end); return next == end })
	must(t, s.Close())
	checkValues(t, open(t, s.dir), count/2, end)
}

func TestSystemStoreFillsDisk(t *testing.T) {
	longtest.Only(t)
	onTmpfs(t, func(disk string) {
		s := open(t, disk)
		snap, err := s.Snapshot()
		must(t, err)
		count := 0
		eventually(t, s, "three quarters of the disk to be used", func() bool {
			count = fill(t, s, count, tmpfsSize)
			return count*valueSize > tmpfsSize/4*3
		})
		_, err = snap.WriteTo(io.Discard)
		wantError(t, err, store.ErrFull)
		recoverSpace(t, s, count)
	})
}

func fillDisk(t *testing.T, disk string) (file string) {
	file = filepath.Join(disk, "other")
	wantError(t, os.WriteFile(file, make([]byte, tmpfsSize), 0o600), syscall.ENOSPC)
	return file
}

func TestSystemOtherProgramFillsDisk(t *testing.T) {
	longtest.Only(t)
	onTmpfs(t, func(disk string) {
		s := open(t, disk)
		count := fill(t, s, 0, 3000)
		fillDisk(t, disk)
		recoverSpace(t, s, fill(t, s, count, tmpfsSize))
	})
}

func TestSystemFullDiskWithoutReserve(t *testing.T) {
	longtest.Only(t)
	onTmpfs(t, func(disk string) {
		s := open(t, disk)
		count := fill(t, s, 0, 500)
		must(t, errors.Join(s.Close(), os.Remove(filepath.Join(s.pebbleDir(), reserveFile))))
		other := fillDisk(t, disk)
		s = open(t, disk)
		wantError(t, s.Apply(batch(1), true), store.ErrFull)
		checkValues(t, s, 0, count)
		must(t, os.Remove(other))
		fill(t, s, count, 2*count)
		checkValues(t, s, 0, 2*count)
	})
}
