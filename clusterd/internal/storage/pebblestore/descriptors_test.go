package pebblestore

import (
	"errors"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
)

// withDescriptors puts Pebble's files on disk, where only as many more can be opened as left says.
func withDescriptors(disk vfs.FS, left *atomic.Int64) Option {
	return func(s *Store) {
		smallTables(s)
		s.fs = errorfs.Wrap(reuseInSteps{disk}, errorfs.InjectorFunc(func(op errorfs.Op) error {
			switch op.Kind {
			case errorfs.OpCreate, errorfs.OpOpen, errorfs.OpOpenDir, errorfs.OpList, errorfs.OpReuseForWrite:
				if left.Add(-1) < 0 {
					return syscall.EMFILE
				}
			}
			return nil
		}))
	}
}

// The descriptors run out at each step of opening a store, recovering its log and writing to it.
func TestStoreWithoutDescriptorsDoesNotPanic(t *testing.T) {
	const stored, more = 30, 5
	for allowed, enough := int64(0), false; !enough; allowed++ {
		dir, left := t.TempDir(), new(atomic.Int64)
		disk := memoryDisk(t, dir)
		first := open(t, dir, onDisk(disk, nil))
		applyBatches(t, first, 1, stored)
		must(t, first.Close())
		left.Store(allowed)
		s, err := Open(dir, withDescriptors(disk, left))
		last := stored
		for ; err == nil && last < stored+more; last++ {
			if err = s.Apply(batch(last+1), true); err != nil {
				break
			}
		}
		if err != nil && !errors.Is(err, syscall.EMFILE) {
			t.Fatalf("with %d descriptors: got %v, want EMFILE", allowed, err)
		}
		enough = left.Swap(1<<40) >= 0
		if s == nil {
			s = open(t, dir, withDescriptors(disk, left))
		}
		applyBatches(t, s, last+1, stored+more+1)
		checkBatches(t, s, stored+more+1)
		must(t, s.Close())
	}
}
