package pebblestore

import (
	"os"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pando-go/pando/clusterd/internal/storage/storedir"
)

const (
	reserveFile = "RESERVE"
	// Memtables, tables and the reserve are sized in units, so that they also fit a small disk.
	unitsPerDisk     = 128
	minUnit, maxUnit = 128 << 10, 16 << 20
	// reserveUnits covers flushing all memtables and running a compaction.
	reserveUnits = 12
)

// reserve is the disk space that the store keeps for flushes, compactions and deletions. Where the
// file system can, the space is allocated to a file, which shrinks when a write finds the disk full.
type reserve struct {
	dir  string
	unit int64        // the size of a memtable, in bytes
	used atomic.Int64 // the approximate size of Pebble's files
	// backlog is the input of the largest compaction that may be due, beyond what reserveUnits covers.
	backlog atomic.Int64

	mu        sync.Mutex
	file      *os.File // nil until open succeeds
	allocated int64
}

func unitFor(dir string) int64 {
	usage, err := vfs.Default.GetDiskUsage(dir)
	if err != nil || usage.TotalBytes == 0 {
		return maxUnit
	}
	return int64(min(max(usage.TotalBytes/unitsPerDisk, minUnit), maxUnit))
}

// open opens the reserve's file. The store also works without one.
func (r *reserve) open(path string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.file != nil {
		return
	}
	if f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600); err == nil {
		r.file = f
		// A copy of the file may be sparse.
		if info, err := f.Stat(); err == nil && storedir.Allocate(f, 0, info.Size()) == nil {
			r.allocated = info.Size()
		}
	}
}

func (r *reserve) close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.file != nil {
		_ = r.file.Close() // it has no content
		r.file, r.allocated = nil, 0
	}
}

// target returns the intended size of the reserve. No compaction writes more than the store holds.
func (r *reserve) target() int64 {
	return min(r.used.Load()+1<<20, reserveUnits*r.unit+r.backlog.Load())
}

// floor returns the part of the reserve that only the log, flushes and recovery may use.
func (r *reserve) floor() int64 { return min(r.target()/8, 2*r.unit) }

// available returns the bytes that the store can still write, including the reserve. It also
// brings the reserve's file to its target size, as far as the disk allows.
func (r *reserve) available() (int64, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	usage, err := vfs.Default.GetDiskUsage(r.dir)
	if err != nil {
		return 0, err
	}
	const unlimited = 1 << 60
	if usage.TotalBytes == 0 { // the file system does not report its size
		return unlimited, nil
	}
	total := int64(min(usage.AvailBytes, unlimited)) + r.allocated
	if want := min(r.target(), total-spendStep); want > r.allocated+r.allocated/16 || want < r.allocated/2 {
		r.resize(max(want, 0))
	}
	return total, nil
}

// spendStep is how much of the reserve is released at a time.
const spendStep = 64 << 10

// spend calls write until it no longer finds the disk full, and releases a part of the reserve
// before each retry. It gives up when only keep bytes are left.
func (r *reserve) spend(keep int64, write func() error) error {
	err := write()
	if !storedir.IsFull(err) {
		return err
	}
	r.mu.Lock() // the released space must not be allocated again before the retry
	defer r.mu.Unlock()
	err = write()
	for storedir.IsFull(err) && r.allocated > keep && r.resize(max(keep, r.allocated-spendStep)) {
		err = write()
	}
	return err
}

// resize changes the size of the file and reports whether it succeeded. Callers hold mu.
func (r *reserve) resize(size int64) bool {
	if r.file == nil {
		return false
	}
	if size > r.allocated && storedir.Allocate(r.file, r.allocated, size-r.allocated) != nil {
		_ = r.file.Truncate(r.allocated) // release a partial allocation
		return false
	}
	if r.file.Truncate(size) != nil {
		return false
	}
	r.allocated = size
	return true
}
