package boltstore

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"sync/atomic"
	"syscall"

	bolt "go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"

	"github.com/pando-go/pando/clusterd/internal/storeformat"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/internal/storedir"
	"github.com/pando-go/pando/clusterd/wholefile"
)

// file is an open bbolt database.
type file struct {
	db             *bolt.DB      // nil if reopening has failed
	handle         *os.File      // of db, which closes it
	pageSize       int           // in bytes
	id             []byte        // what storedir.FileID returned when it was opened
	copied         bool          // it was not made here, is a snapshot, or has lost a meta page
	metasSynced    bool          // its meta pages are known to be on the disk
	unsyncedBatch  bool          // its last batch is there though its sync has failed
	metas          []byte        // those pages right after a failed write; the operating system may drop them
	preallocated   *atomic.Int64 // the offset up to which disk space is allocated
	abortSnapshots chan struct{} // closed when open snapshots must end
}

// lockTimeout is how long Open waits for a process that is just ending.
const lockTimeout = storedir.LockTimeout

// allocSize is by how much a file grows.
const allocSize = 1 << 20

func openFile(path string, limit int) (f file, err error) {
	if err = verifyFile(path); err == nil {
		err = f.open(path, limit)
	}
	if errors.Is(err, berrors.ErrTimeout) {
		err = store.ErrLocked
	}
	return f, err
}

func (f *file) open(path string, limit int) error {
	err := f.openDB(path, limit)
	if err != nil {
		if f.handle != nil {
			_ = f.handle.Close() // bbolt has done so, unless it panicked
		}
		return err
	}
	f.db.AllocSize, f.pageSize, f.abortSnapshots = allocSize, f.db.Info().PageSize, make(chan struct{})
	f.preallocated = new(atomic.Int64)
	if err := f.initialize(path); err != nil {
		return errors.Join(err, f.db.Close())
	}
	return nil
}

func (f *file) openDB(path string, limit int) error {
	return catchDamage(func() (err error) {
		options := f.options(limit)
		options.InitialMmapSize = mapSize(path, limit)
		if f.db, err = bolt.Open(path, 0o600, options); errors.Is(err, syscall.ENOMEM) { // ulimit -v
			f.db, err = bolt.Open(path, 0o600, f.options(limit))
		}
		return err
	})
}

// mapAhead is how far beyond its end a file is mapped, which takes addresses and no memory.
// To map more bbolt waits for every Snapshot to end, and all writes and reads wait with it.
const mapAhead int64 = 16 << 30

// mapSize is 0 where bbolt would make the file too long: on Windows as long as the map, and
// elsewhere by allocSize at once.
func mapSize(path string, limit int) int {
	size := mapAhead
	if info, err := os.Stat(path); err == nil {
		size += info.Size()
	}
	if runtime.GOOS == "windows" || size > math.MaxInt || 0 < limit && limit < 2*allocSize {
		return 0
	}
	return int(size)
}

func (f *file) options(limit int) *bolt.Options {
	return &bolt.Options{
		Timeout: lockTimeout,
		// The list of free pages follows from the tree; not writing it saves a part
		// of each commit, and costs a walk over the tree at the start.
		NoFreelistSync: true,
		FreelistType:   bolt.FreelistMapType,
		MaxSize:        limit,
		OpenFile: func(name string, flag int, mode os.FileMode) (file *os.File, err error) {
			file, err = os.OpenFile(name, flag, mode)
			f.handle = file
			return file, err
		},
	}
}

var errDamaged = fmt.Errorf("the file is %w", storeformat.ErrDamaged)

// catchDamage calls f and returns a panic or memory fault as errDamaged: bbolt panics at a damaged
// page.
func catchDamage(f func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("%w (%v)", errDamaged, r)
		}
	}()
	return f()
}

// close aborts snapshots and waits for all readers.
func (f *file) close() error {
	close(f.abortSnapshots)
	return f.db.Close()
}

// initialize creates the buckets. It commits twice to replace both meta pages: one may be damaged,
// or carry snapshotMark.
func (f *file) initialize(path string) error {
	if !f.isAt(path) {
		return store.ErrLocked // another process has just put a copy in its place
	}
	// The file may be new, or just renamed, and bbolt does not sync the folders that have it.
	dir := filepath.Dir(path)
	if err := wholefile.SyncDir(dir); err != nil {
		return err
	}
	_ = wholefile.SyncDir(filepath.Dir(dir)) // it may not be ours to open
	for range 2 {
		_, err := f.update(func(tx *bolt.Tx) error {
			if err := checkFormat(tx); err != nil {
				return err
			}
			_, err := tx.CreateBucketIfNotExists(dataBucket)
			return errors.Join(err, f.detectCopy(tx, path))
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// isAt reports whether path names this file.
func (f *file) isAt(path string) bool { return storedir.IsAt(f.handle, path) }

// update carries out a transaction, all or nothing. It returns its id, 0 if none began.
func (f *file) update(do func(*bolt.Tx) error) (id uint64, err error) {
	if !f.metasSynced {
		if err := f.syncMetas(); err != nil {
			return 0, err
		}
	}
	err = catchDamage(func() error {
		return f.db.Update(func(tx *bolt.Tx) error {
			id = uint64(tx.ID())
			return do(tx)
		})
	})
	f.metasSynced, f.metas = err == nil, nil
	if !f.metasSynced {
		f.metas, _ = f.readMetas() // syncMetas tries again
	}
	return id, err
}

// syncMetas puts both meta pages on the disk, since a transaction overwrites pages that older ones
// refer to. It writes them anew: after a sync that failed, the operating system may take for
// written what is not on the disk.
func (f *file) syncMetas() (err error) {
	if f.metas == nil {
		if f.metas, err = f.readMetas(); err != nil {
			return err
		}
	}
	if _, err := f.handle.WriteAt(f.metas, 0); err != nil {
		return err
	}
	return f.handle.Sync()
}

func (f *file) readMetas() ([]byte, error) {
	metas := make([]byte, 2*f.pageSize)
	if _, err := f.handle.ReadAt(metas, 0); err != nil {
		return nil, err
	}
	return metas, nil
}

// batchTx returns the transaction that applies ops.
func batchTx(ops []store.Op) func(*bolt.Tx) error {
	return func(tx *bolt.Tx) error {
		_, err := applyOps(tx, ops)
		return err
	}
}

// applyOps returns the bytes of the values that ops put, less those that they delete.
func applyOps(tx *bolt.Tx, ops []store.Op) (growth int, err error) {
	b := tx.Bucket(dataBucket)
	if isBulkLoad(ops) {
		b.FillPercent = 0.9 // by default, sequential keys leave all pages half empty
	}
	for _, op := range ops {
		n, err := applyOp(b, op)
		if err != nil {
			return 0, err
		}
		growth += n
	}
	return growth, nil
}

// isBulkLoad reports whether a batch consists of many puts in key order, as in a backup or a transfer.
func isBulkLoad(ops []store.Op) bool {
	const minPuts = 256
	return len(ops) >= minPuts && !slices.ContainsFunc(ops, func(op store.Op) bool { return op.To != nil }) &&
		slices.IsSortedFunc(ops, func(a, b store.Op) int { return bytes.Compare(a.Key, b.Key) })
}

func applyOp(b *bolt.Bucket, op store.Op) (growth int, err error) {
	if op.To == nil {
		return len(op.Value), b.Put(op.Key, op.Value)
	}
	// Next may skip a key after Delete, and a search for op.Key would walk over every leaf
	// that is empty by then. So the search is for the key that was just deleted.
	c := b.Cursor()
	for k, v := c.Seek(op.Key); k != nil && (len(op.To) == 0 || bytes.Compare(k, op.To) < 0); k, v = c.Seek(k) {
		if err := c.Delete(); err != nil {
			return 0, err
		}
		growth -= len(v)
	}
	return growth, nil
}

// size returns the bytes that the file has, and how many of them are not used.
func (f *file) size() (size, idle int64, err error) {
	err = f.db.View(func(tx *bolt.Tx) error {
		size = tx.Size()
		return nil
	})
	return size, int64(f.db.Stats().FreeAlloc), err
}

// preallocate reserves disk space so that the file can grow a little even if others fill the disk.
// Deleting data needs a write too.
func (f *file) preallocate() {
	size, _, err := f.size()
	room := min(max(size/8, 1<<20), 64<<20)
	if err == nil && size+room/2 > f.preallocated.Load() && storedir.Allocate(f.handle, size, room) == nil {
		f.preallocated.Store(size + room)
	}
}
