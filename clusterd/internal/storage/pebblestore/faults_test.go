package pebblestore

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/store"
)

// memoryDisk returns a file system that can lose power, in which dir exists durably.
func memoryDisk(t *testing.T, dir string) *vfs.MemFS {
	if filepath.Separator != '/' {
		t.Skip("the simulated disk needs slash-separated paths")
	}
	disk := vfs.NewCrashableMem()
	must(t, disk.MkdirAll(dir, 0o700))
	return syncedCopy(disk)
}

// syncedCopy returns a copy of disk on which all that was written is durable.
func syncedCopy(disk *vfs.MemFS) *vfs.MemFS {
	return disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: rand.New(rand.NewPCG(0, 0))})
}

// onDisk puts Pebble's files on disk. beforeWrite, if not nil, is called before each change.
func onDisk(disk vfs.FS, beforeWrite func(errorfs.Op) error) Option {
	return func(s *Store) {
		smallTables(s)
		s.fs = errorfs.Wrap(reuseInSteps{disk}, errorfs.InjectorFunc(func(op errorfs.Op) error {
			if beforeWrite == nil || op.Kind.ReadOrWrite() == errorfs.OpIsRead {
				return nil
			}
			return beforeWrite(op)
		}))
	}
}

// reuseInSteps avoids MemFS.ReuseForWrite, which takes a read lock twice, and so can deadlock with CrashClone.
type reuseInSteps struct{ vfs.FS }

func (d reuseInSteps) ReuseForWrite(oldname, newname string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if err := d.Rename(oldname, newname); err != nil {
		return nil, err
	}
	return d.OpenReadWrite(newname, category)
}

func isSync(op errorfs.Op) bool {
	return op.Kind == errorfs.OpFileSync || op.Kind == errorfs.OpFileSyncData
}

// TestFailingDisk fails random operations while a reader runs, and cuts the power at the end.
func TestFailingDisk(t *testing.T) {
	for name, c := range map[string]struct {
		err   error
		oneIn int
		match func(errorfs.Op) bool
	}{
		"syncs":         {syscall.EIO, 20, isSync},
		"syncs on full": {syscall.ENOSPC, 20, isSync},
		"tables":        {syscall.EIO, 25, func(op errorfs.Op) bool { return isTable(op.Path) }},
		"manifest":      {syscall.EIO, 8, func(op errorfs.Op) bool { return strings.Contains(op.Path, "MANIFEST") }},
		"anything":      {syscall.EIO, 50, func(errorfs.Op) bool { return true }},
	} {
		t.Run(name, func(t *testing.T) {
			const batches = 150
			var (
				dir    = t.TempDir()
				disk   = memoryDisk(t, dir)
				faulty atomic.Bool
				mu     sync.Mutex
				rng    = rand.New(rand.NewPCG(3, 4))
				faults int
				reader sync.WaitGroup
			)
			s := open(t, dir, onDisk(disk, func(op errorfs.Op) error {
				mu.Lock()
				defer mu.Unlock()
				if faulty.Load() && c.match(op) && rng.IntN(c.oneIn) == 0 {
					faults++
					return c.err
				}
				return nil
			}))
			defer reader.Wait()
			faulty.Store(true)
			for n := 1; n <= batches; {
				if err := s.Apply(batch(n), n%3 == 0); err != nil {
					if wantError(t, err, c.err); errors.Is(err, store.ErrFull) != (c.err == syscall.ENOSPC) {
						t.Fatalf("got %v, want ErrFull exactly for a full disk", err)
					}
					continue
				}
				reader.Wait()
				newest := key(n)
				reader.Go(func() {
					if err := s.Range(newest, []byte("l"), func(_, _ []byte) error { return errStop }); err != errStop && !errors.Is(err, c.err) {
						t.Errorf("reading %s: got %v, want the key or the disk's error", newest, err)
					}
				})
				n++
			}
			reader.Wait()
			must(t, s.Close())
			checkBatches(t, open(t, dir, onDisk(disk.CrashClone(vfs.CrashCloneCfg{}), nil)), batches)
			if faults == 0 {
				t.Error("no fault was injected")
			}
		})
	}
}

func TestReadsAndBackupsContinueWhileSyncsFail(t *testing.T) {
	var broken atomic.Bool
	s := open(t, t.TempDir(), onDisk(vfs.Default, func(op errorfs.Op) error {
		if broken.Load() && isSync(op) {
			return syscall.EIO
		}
		return nil
	}))
	applyBatches(t, s, 1, 20)
	broken.Store(true)
	wantError(t, s.Apply(batch(21), true), syscall.EIO)
	snap, err := s.Snapshot()
	must(t, err)
	wantError(t, s.Apply(batch(21), true), syscall.EIO)
	checkBatches(t, s, 20)
	_, err = snap.WriteTo(io.Discard)
	must(t, err)
	broken.Store(false)
	applyBatches(t, s, 21, 30)
	checkBatches(t, s, 30)
}

// childDir is the environment variable that gives a child process its directory.
const childDir = "PEBBLESTORE_TEST_DIR"

// child returns a command that runs the current test in another process.
func child(t *testing.T, dir string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.timeout=9m", "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), childDir+"="+dir)
	return cmd
}

// TestSystemUnguardedPebbleExits records why the guard exists.
func TestSystemUnguardedPebbleExits(t *testing.T) {
	longtest.Only(t)
	if os.Getenv(childDir) != "" {
		var broken atomic.Bool
		db, err := pebble.Open("db", &pebble.Options{FS: errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
			if broken.Load() && isSync(op) {
				return syscall.EIO
			}
			return nil
		}))})
		must(t, err)
		broken.Store(true)
		t.Fatal("Set returned", db.Set(key(1), nil, pebble.Sync))
	}
	if out, _ := child(t, t.TempDir()).CombinedOutput(); !strings.Contains(string(out), "fatal commit error") {
		t.Errorf("got %s, want a fatal error", out)
	}
}

func TestSystemKillsUnderLoad(t *testing.T) {
	longtest.Only(t)
	if dir := os.Getenv(childDir); dir != "" {
		s := open(t, dir, smallTables)
		for n := checkBatches(t, s, 0) + 1; ; n++ {
			must(t, s.Apply(batch(n), true))
			fmt.Println("acked", n)
		}
	}
	dir, rng, acked := t.TempDir(), rand.New(rand.NewPCG(5, 6)), 0
	for round := range 20 {
		cmd := child(t, dir)
		out, err := cmd.StdoutPipe()
		must(t, errors.Join(err, cmd.Start()))
		left := 1 + rng.IntN(60)
		for lines := bufio.NewScanner(out); lines.Scan(); {
			if _, err := fmt.Sscanf(lines.Text(), "acked %d", &acked); err != nil {
				continue
			}
			if left--; left != 0 {
				continue
			}
			if round == 0 {
				_, err := Open(dir)
				wantError(t, err, store.ErrLocked)
			}
			must(t, cmd.Process.Kill())
		}
		if err := cmd.Wait(); left > 0 {
			t.Fatalf("the writer exited by itself: %v", err)
		}
		s := open(t, dir, ReadOnly())
		if checkBatches(t, s, acked); s.Copied() {
			t.Fatal("the store counts as a copy after a kill")
		}
		must(t, s.Close())
	}
}
