package datadir

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/pando-go/pando/clusterd/internal/storage/storedir"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
	"github.com/pando-go/pando/clusterd/store"
)

// onTmpfs runs a test in a child process that has a small tmpfs in a private mount namespace.
func onTmpfs(t *testing.T, test func(disk string)) {
	if dir := os.Getenv(childDir); dir != "" {
		if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=64m"); err != nil {
			t.Skip(err)
		}
		test(dir)
		return
	}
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

// A full disk must be left as it was, and the space that the error asks for must be enough.
func TestSystemConversionOnFullDisk(t *testing.T) {
	onTmpfs(t, func(disk string) {
		dir, filler, want := filepath.Join(disk, "store"), filepath.Join(disk, "filler"), pairs(0, 1500, 4000)
		for _, free := range []int64{0, 32 << 10, 2 << 20, 5 << 20} {
			putOld(t, dir, want...)
			available, err := storedir.Available(disk)
			must(t, err)
			must(t, os.WriteFile(filler, make([]byte, available-free), 0o600))

			refusal := checkRefused(t, dir)
			t.Log(refusal)
			var mib int64
			_, remedy, _ := strings.Cut(refusal.Error(), ": free ")
			if _, err := fmt.Sscanf(remedy, "%d MiB more", &mib); err != nil || !errors.Is(refusal, store.ErrFull) {
				t.Fatalf("got %v, want ErrFull with the space to free", refusal)
			}
			if left, err := storedir.Available(disk); left != free {
				t.Fatalf("got %d free bytes, %v, want %d as before", left, err, free)
			}
			must(t, os.Truncate(filler, available-free-mib<<20))
			checkConverts(t, dir, false, want)
			must(t, errors.Join(os.RemoveAll(dir), os.Remove(filler)))
		}
	})
}

func TestSystemConversionUsesBoundedMemory(t *testing.T) {
	longtest.Only(t)
	const count, size, perBatch, limit = 1_000_000, 300, 10_000, 200 << 20
	if race.Enabled {
		t.Skip("the race detector multiplies the memory")
	}
	if dir := os.Getenv(childDir); dir != "" {
		start := time.Now()
		put(t, dir)
		status, err := os.ReadFile("/proc/self/status")
		must(t, err)
		_, peak, _ := strings.Cut(string(status), "VmHWM:")
		var kib int
		if _, err := fmt.Sscan(peak, &kib); err != nil || kib<<10 > limit {
			t.Errorf("want at most %d MiB: %v", limit>>20, err)
		}
		t.Logf("converted %d values of %d bytes in %v, with a peak of %d MiB", count, size, time.Since(start), kib>>10)
		return
	}
	dir := t.TempDir()
	db := openOld(t, dir)
	for first := 0; first < count; first += perBatch {
		must(t, db.Update(func(tx *bolt.Tx) error { return putAll(tx, "shards", pairs(first, perBatch, size)) }))
	}
	must(t, db.Close())
	cmd := child(t, dir)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	t.Logf("%sCPU time: %v", out, cmd.ProcessState.UserTime()+cmd.ProcessState.SystemTime())
}
