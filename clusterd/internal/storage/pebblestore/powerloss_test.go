package pebblestore

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/pando-go/pando/clusterd/internal/storage/storedir"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

// TestPowerLoss cuts the power at random writes, including those of creation, recovery and
// compactions. None or some of the unsynced blocks survive.
func TestPowerLoss(t *testing.T) {
	longtest.OrRace(t)
	rng := rand.New(rand.NewPCG(1, 2))
	checkPowerLosses(t, 40, func(disk *vfs.MemFS, _ errorfs.Op) []*vfs.MemFS {
		if rng.IntN(8) != 0 {
			return nil
		}
		return []*vfs.MemFS{disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 40 * rng.IntN(3), RNG: rng})}
	})
}

// TestPowerLossReordersDirectory cuts the power before each sync of Pebble's directory. Of the files
// that were created or removed since the last sync, each in turn is the only change that survives,
// and the only one that is lost.
func TestPowerLossReordersDirectory(t *testing.T) {
	checkPowerLosses(t, longtest.Pick(3, 40), func(disk *vfs.MemFS, op errorfs.Op) (images []*vfs.MemFS) {
		if !isSync(op) || filepath.Base(op.Path) != storedir.PebbleDir {
			return nil
		}
		// A clone with all unsynced data also has the files that were removed.
		before, after, all := fileNames(disk.CrashClone(vfs.CrashCloneCfg{}), op.Path), fileNames(disk, op.Path), syncedCopy(disk)
		for _, changed := range fileNames(all, op.Path) {
			if slices.Contains(before, changed) == slices.Contains(after, changed) {
				continue
			}
			for _, others := range [][]string{before, after} {
				image := syncedCopy(all)
				for _, name := range fileNames(all, op.Path) {
					if keep := slices.Contains(others, name) != (name == changed); !keep {
						if err := image.Remove(filepath.Join(op.Path, name)); err != nil {
							t.Error(err)
						}
					}
				}
				images = append(images, image)
			}
		}
		return images
	})
}

// fileNames lists dir. A directory that does not exist has no files.
func fileNames(disk vfs.FS, dir string) []string {
	names, _ := disk.List(dir)
	return names
}

// checkPowerLosses opens a store three times, and writes the given number of batches each time.
// Before each change of the disk, cut returns what a power loss could leave. Each such disk must
// open with all acknowledged batches.
func checkPowerLosses(t *testing.T, batches int, cut func(*vfs.MemFS, errorfs.Op) []*vfs.MemFS) {
	type image struct {
		disk   *vfs.MemFS
		marker []byte
		acked  int
	}
	var (
		dir    = t.TempDir()
		path   = filepath.Join(dir, storedir.MainFile)
		disk   = memoryDisk(t, dir)
		acked  atomic.Int64
		mu     sync.Mutex
		images []image
	)
	record := onDisk(disk, func(op errorfs.Op) (err error) {
		mu.Lock()
		defer mu.Unlock()
		i := image{acked: int(acked.Load())}
		// The marker is being written concurrently, so read it until two results agree.
		for previous := "none"; err == nil && previous != string(i.marker); {
			previous = string(i.marker)
			i.marker, err = os.ReadFile(path)
		}
		for _, i.disk = range cut(disk, op) {
			images = append(images, i)
		}
		return err
	})
	for n := 1; n <= 3*batches; {
		s := open(t, dir, record)
		for end := n + batches; n < end; n++ {
			sync := n%5 < 2
			if must(t, s.Apply(batch(n), sync)); sync {
				acked.Store(int64(n))
			}
		}
		must(t, s.Close())
	}
	if len(images) == 0 {
		t.Fatal("the power was never cut")
	}
	for _, i := range images {
		must(t, os.WriteFile(path, i.marker, 0o600))
		s, err := Open(dir, onDisk(i.disk, nil))
		if err != nil {
			t.Errorf("%v; the files are %v", err, fileNames(i.disk, filepath.Join(dir, storedir.PebbleDir)))
			continue
		}
		if checkBatches(t, s, i.acked); s.Copied() {
			t.Error("the store counts as a copy after a power loss")
		}
		must(t, s.Close())
	}
	t.Logf("checked %d power losses", len(images))
}
