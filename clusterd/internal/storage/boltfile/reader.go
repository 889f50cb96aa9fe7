package boltfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"os"
	"runtime/debug"
	"sync/atomic"
	"time"

	bolt "go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"

	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/store"
)

const (
	lockTimeout = time.Second // how long Open waits for a process that is about to exit
	maxMapped   = 4 << 20     // the bytes that are read between two calls of releasePages
)

var errDamaged = fmt.Errorf("the file is %w", storeformat.ErrDamaged)

// Reader is a read-only store.Store. It never changes its file.
type Reader struct {
	db       *bolt.DB
	file     *os.File // belongs to db
	size     int64
	stale    bool         // the file is a backup, or may have lost its last batch
	original []byte       // the ID of the original file, or nil if none is recorded
	mapped   atomic.Int64 // the bytes read since the pages were last released
}

// Open opens a file with a shared lock, and verifies its whole tree. The error matches
// store.ErrLocked if the file is open for writing, and storeformat.ErrDamaged if it is truncated or
// corrupted. Keys and values have no checksums here, because the services add their own.
func Open(path string) (*Reader, error) { return open(path, os.O_RDONLY) }

// OpenToReplace is like [Open], but its [Reader.File] can take an exclusive lock, for which some file
// systems need write access.
func OpenToReplace(path string) (*Reader, error) { return open(path, os.O_RDWR) }

func open(path string, flag int) (*Reader, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if info.Size() == 0 {
		return nil, errors.New("it is empty")
	}
	r := new(Reader)
	options := &bolt.Options{ReadOnly: true, Timeout: lockTimeout, OpenFile: func(name string, _ int, _ os.FileMode) (_ *os.File, err error) {
		r.file, err = os.OpenFile(name, flag, 0)
		return r.file, err
	}}
	switch r.db, err = bolt.Open(path, 0, options); {
	case errors.Is(err, berrors.ErrTimeout):
		return nil, store.ErrLocked
	case errors.Is(err, berrors.ErrInvalid), errors.Is(err, berrors.ErrChecksum), errors.Is(err, berrors.ErrVersionMismatch),
		err != nil && r.file != nil && info.Size() < metaPages*minPageSize:
		return nil, fmt.Errorf("%w (%w)", errDamaged, err)
	case err != nil:
		return nil, err
	}
	if err := r.view(r.load); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	return r, nil
}

func (r *Reader) load(tx *bolt.Tx) (err error) {
	if r.size, err = verifyTx(tx, r.file); err != nil {
		return err
	}
	switch v := get(tx, formatBucket, formatBucket); {
	case v == nil:
	case len(v) != 4:
		return fmt.Errorf("%w (the version of its format has %d bytes, want 4)", errDamaged, len(v))
	case binary.BigEndian.Uint32(v) > formatVersion:
		return fmt.Errorf("the file has format %d, and this release knows formats up to %d: start a newer one", binary.BigEndian.Uint32(v), formatVersion)
	}
	r.original = bytes.Clone(get(tx, fileIDBucket, fileIDKey))
	r.stale, err = r.mayBeStale()
	return err
}

func get(tx *bolt.Tx, bucket, key []byte) []byte {
	if b := tx.Bucket(bucket); b != nil {
		return b.Get(key)
	}
	return nil
}

// mayBeStale reports whether the file is a backup, or one of its two meta pages has a wrong
// checksum. bbolt then silently uses the other one, which may be that of the batch before the last.
func (r *Reader) mayBeStale() (bool, error) {
	for page := range metaPages {
		var b [snapshotMark + 1]byte
		if _, err := r.file.ReadAt(b[:], int64(page*r.db.Info().PageSize)); err != nil {
			return false, err
		}
		meta, sum := b[headerSize:], fnv.New64a()
		sum.Write(meta[:metaSize])
		if b[snapshotMark] != 0 || sum.Sum64() != native.Uint64(meta[metaSize:]) {
			return true, nil
		}
	}
	return false, nil
}

// File returns the open file, which the Reader closes.
func (r *Reader) File() *os.File { return r.file }

// DataSize returns the approximate size of all keys and values, in bytes.
func (r *Reader) DataSize() int64 { return r.size }

// IsCopy reports whether the file, which has the given ID, may lack writes that its node has
// acknowledged. A file that records no ID counts as the original.
func (r *Reader) IsCopy(fileID []byte) bool {
	return r.stale || r.original != nil && !bytes.Equal(r.original, fileID)
}

// Apply always fails.
func (r *Reader) Apply([]store.Op, bool) error { return errors.New("the copy is read-only") }

// Range implements store.Store. A panic of f is returned as damage of the file.
func (r *Reader) Range(from, to []byte, f func(key, value []byte) error) error {
	return r.view(func(tx *bolt.Tx) error {
		b := tx.Bucket(dataBucket)
		if b == nil { // the file's creation was interrupted
			return nil
		}
		c := b.Cursor()
		for k, v := c.Seek(from); k != nil && (to == nil || bytes.Compare(k, to) < 0); k, v = c.Next() {
			if r.mapped.Add(int64(elementSize+len(k)+len(v))) > maxMapped {
				r.mapped.Store(0)
				releasePages(tx)
			}
			if err := f(k, v); err != nil {
				return err
			}
		}
		return nil
	})
}

// view calls f, and returns a panic or memory fault as errDamaged: bbolt panics at a damaged page.
func (r *Reader) view(f func(*bolt.Tx) error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("%w (%v)", errDamaged, p)
		}
	}()
	return r.db.View(f)
}

// Close implements store.Store. A second call does nothing.
func (r *Reader) Close() error { return r.db.Close() }
