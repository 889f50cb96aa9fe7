package boltstore

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"sync"
	"time"

	bolt "go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"

	"github.com/pando-go/pando/clusterd/internal/storeformat"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/internal/boltfile"
	"github.com/pando-go/pando/clusterd/store/internal/storedir"
)

// fileName is the one file in the directory.
const fileName = storedir.MainFile

// dataBucket holds the store's keys and values.
var dataBucket = []byte(boltfile.DataBucket)

// Store is a directory with one file. It implements store.Store, store.SpaceReporter,
// store.DamageReporter and store.ReverseRanger.
type Store struct {
	dir        string
	maxSize    int
	quit       chan struct{}
	closeOnce  sync.Once
	background sync.WaitGroup // the goroutines of a compaction
	snapshots  sync.Map       // the open ones, as keys
	alarm      storeformat.Alarm

	writeMu       sync.Mutex // held to change the file; guards the next three fields
	needsReopen   bool       // a write has failed
	replay        *replayLog // nil unless a compaction is running
	nextCompactAt time.Time  // the earliest start of the next compaction

	mu sync.RWMutex // held for writing to replace the file
	file
}

var (
	_ store.SpaceReporter  = (*Store)(nil)
	_ store.DamageReporter = (*Store)(nil)
	_ store.ReverseRanger  = (*Store)(nil)
)

// Option changes how a directory is opened.
type Option func(*Store)

// MaxSize limits the size of the file. A batch that would grow it beyond n bytes fails with
// store.ErrFull. The default, 0, means no limit.
func MaxSize(n int) Option { return func(s *Store) { s.maxSize = n } }

// Open opens the store in dir, and creates both if necessary. The error matches
// store.ErrLocked if another process has it open, and wholefile.ErrStaged if a restore into it is
// unfinished. A directory of another engine is refused.
//
// Open reads the whole tree, and refuses a file that is truncated or whose structure is damaged,
// without changing it. A file that is missing or empty is a new store. Keys and values
// have no checksums here: durable entities, the ring and replicated data add their own.
func Open(dir string, opts ...Option) (*Store, error) {
	s := &Store{dir: dir, quit: make(chan struct{})}
	for _, o := range opts {
		o(s)
	}
	if err := CheckRestore(dir); err != nil {
		return nil, s.wrap(err)
	}
	if err := storedir.Expect(s.path(), storedir.Bolt); err != nil {
		return nil, s.wrap(err)
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("boltstore: %w", err)
	}
	f, err := openFile(s.path(), s.maxSize)
	if err != nil {
		return nil, s.wrap(storeformat.NodeError(err))
	}
	s.file = f
	if err := os.RemoveAll(s.path() + compactSuffix); err != nil {
		return nil, errors.Join(s.wrap(err), s.db.Close())
	}
	s.preallocate()
	return s, nil
}

// CheckRestore returns an error if a restore into a directory is unfinished. [Open] checks that too.
// A program calls it before it writes files of its own there, which would make the restore fail.
func CheckRestore(dir string) error { return storedir.CheckRestore(dir) }

func (s *Store) path() string { return filepath.Join(s.dir, fileName) }

func (s *Store) wrap(err error) error { return fmt.Errorf("boltstore: %s: %w", s.dir, err) }

// OnDamage implements store.DamageReporter.
func (s *Store) OnDamage(f func(error)) { s.alarm.Notify(f) }

// observe raises the alarm if err is damage, and returns err.
func (s *Store) observe(err error) error {
	if errors.Is(err, storeformat.ErrDamaged) {
		s.alarm.Observe(s.wrap(err))
	}
	return err
}

// Apply implements store.Store. Every batch is synced, because bbolt needs that to keep its
// file consistent. Combine small batches for better throughput.
func (s *Store) Apply(ops []store.Op, _ bool) error {
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	if err := s.reopenIfNeeded(); err != nil {
		return err
	}
	if storedir.IsUnlinked(s.handle.Fd()) {
		return s.wrap(errFileGone) // it can still be read, and copied
	}
	if err := s.commitBatch(ops); err != nil {
		return err
	}
	s.afterApply(ops)
	return nil
}

// commit runs a transaction and handles its failure. Callers hold writeMu.
func (s *Store) commit(do func(*bolt.Tx) error) error {
	id, err := s.update(func(tx *bolt.Tx) error {
		s.endStaleReads()
		return do(tx)
	})
	if err == nil {
		return nil
	}
	s.needsReopen = !isDiskFull(s.observe(err))
	if s.hasMeta(id) {
		s.handleFailedSync(id)
	}
	if !s.needsReopen {
		return fmt.Errorf("boltstore: %w: %w", store.ErrFull, err)
	}
	return fmt.Errorf("boltstore: %w", err)
}

// endStaleReads ends all reads before the first write after an unsynced batch, since that write
// reuses the pages that the batch has freed. Reads may have started on the older tree until now,
// when the batch's meta page is on the disk.
func (s *Store) endStaleReads() {
	if !s.unsyncedBatch {
		return
	}
	s.mu.Lock() // waits for running ranges
	defer s.mu.Unlock()
	close(s.abortSnapshots)
	s.abortSnapshots, s.unsyncedBatch = make(chan struct{}), false
}

// metaOffset returns where the meta page of a transaction has its content.
func (s *Store) metaOffset(id uint64) int64 { return int64(id%2)*int64(s.pageSize) + headerSize }

// hasMeta reports whether the meta page of a transaction is in the file. bbolt then uses its tree.
func (s *Store) hasMeta(id uint64) bool {
	var meta [metaSize]byte
	_, err := s.handle.ReadAt(meta[:], s.metaOffset(id))
	return err == nil && id != 0 && native.Uint64(meta[metaSize-8:]) == id
}

// handleFailedSync rolls back a transaction of which only the last sync has failed. It overwrites
// the transaction's meta page with the other one, whose tree is intact until the next write. The
// file must be reopened before that write, which needs disk space. So on a full disk the whole
// batch is kept instead, and the store stays readable. Callers hold writeMu.
func (s *Store) handleFailedSync(id uint64) {
	if s.replay != nil {
		s.replay.incomplete = true // the compaction may have copied a part of the batch
	}
	if !s.needsReopen {
		s.unsyncedBatch = true
		return
	}
	s.mu.Lock() // no read may see a half-written meta page
	defer s.mu.Unlock()
	var meta [metaSize + 8]byte // with its checksum
	if _, err := s.handle.ReadAt(meta[:], s.metaOffset(id-1)); err == nil {
		_, _ = s.handle.WriteAt(meta[:], s.metaOffset(id)) // a disk that refuses this too keeps the batch, whole
		_ = s.handle.Sync()
	}
}

// isDiskFull reports whether a write failed for lack of space.
func isDiskFull(err error) bool {
	return errors.Is(err, berrors.ErrMaxSizeReached) || storedir.IsFull(err)
}

// errFileGone means that a write would not survive a restart.
var errFileGone = errors.New("the file was deleted, moved or replaced, or its disk is not mounted")

// reopenIfNeeded reopens the file after a write that failed for another reason than a full disk:
// bbolt may have lost its memory map. Callers hold writeMu.
func (s *Store) reopenIfNeeded() error {
	if isClosed(s.quit) {
		return s.wrap(berrors.ErrDatabaseNotOpen)
	}
	if !s.needsReopen {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.db != nil {
		_ = s.file.close() // it has failed already
		s.db = nil
	}
	if id, err := storedir.FileID(s.path()); err != nil || !bytes.Equal(id, s.id) {
		return s.wrap(errFileGone) // opening it would make a new one
	}
	f, err := openFile(s.path(), s.maxSize)
	if err != nil {
		return s.wrap(s.observe(err))
	}
	s.file, s.needsReopen = f, false
	return nil
}

// Range implements store.Store. A panic of f is returned as damage of the file.
func (s *Store) Range(from, to []byte, f func(key, value []byte) error) error {
	return s.read(func(db *bolt.DB) error { return rangeOf(db, from, to, f) })
}

// RangeBack implements store.ReverseRanger.
func (s *Store) RangeBack(from, to []byte, f func(key, value []byte) error) error {
	return s.read(func(db *bolt.DB) error { return rangeBack(db, from, to, f) })
}

func (s *Store) read(f func(*bolt.DB) error) error {
	err := s.view(f)
	if !errors.Is(err, berrors.ErrInvalidMapping) && !errors.Is(err, berrors.ErrDatabaseNotOpen) {
		return err
	}
	s.writeMu.Lock()
	err = s.reopenIfNeeded()
	s.writeMu.Unlock()
	if err != nil {
		return err
	}
	return s.view(f)
}

func (s *Store) view(f func(*bolt.DB) error) error {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.db == nil {
		return berrors.ErrDatabaseNotOpen
	}
	return s.observe(catchDamage(func() error { return f(s.db) }))
}

func rangeOf(db *bolt.DB, from, to []byte, f func(key, value []byte) error) error {
	return db.View(func(tx *bolt.Tx) error {
		c := tx.Bucket(dataBucket).Cursor()
		for k, v := c.Seek(from); k != nil && (to == nil || bytes.Compare(k, to) < 0); k, v = c.Next() {
			if err := f(k, v); err != nil {
				return err
			}
		}
		return nil
	})
}

func rangeBack(db *bolt.DB, from, to []byte, f func(key, value []byte) error) error {
	return db.View(func(tx *bolt.Tx) error {
		c := tx.Bucket(dataBucket).Cursor()
		k, v := c.Last()
		if to != nil {
			if at, _ := c.Seek(to); at != nil {
				k, v = c.Prev()
			} else {
				k, v = c.Last()
			}
		}
		for ; k != nil && bytes.Compare(k, from) >= 0; k, v = c.Prev() {
			if err := f(k, v); err != nil {
				return err
			}
		}
		return nil
	})
}

// Close implements store.Store. A second call does nothing; other calls after it fail.
func (s *Store) Close() (err error) {
	s.closeOnce.Do(func() { err = s.close() })
	return err
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

func (s *Store) close() error {
	close(s.quit)
	s.background.Wait()
	if s.db == nil {
		return nil
	}
	if err := s.file.close(); err != nil {
		return fmt.Errorf("boltstore: %w", err)
	}
	return nil
}

// Space implements store.SpaceReporter. Free is the free space of the disk, or that below MaxSize,
// plus those of the file's unused pages that can be relied on.
func (s *Store) Space() (store.Space, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.db == nil {
		return store.Space{}, s.wrap(berrors.ErrDatabaseNotOpen)
	}
	size, idle, err := s.size()
	if err != nil {
		return store.Space{}, s.wrap(err)
	}
	free, err := storedir.Available(s.dir)
	if err != nil {
		return store.Space{}, s.wrap(err)
	}
	free = max(free, min((s.preallocated.Load()-size)/2, size/16)) // others may have filled the disk
	if s.maxSize > 0 {
		free = min(free, max(0, int64(s.maxSize)-size-allocSize))
	}
	usable := reusable(size, idle, free)
	return store.Space{Used: size - idle, Free: free + min(usable, math.MaxInt64-free), Fragmented: idle - usable}, nil
}

// reusable estimates how many of a file's idle bytes can take large values, which need long runs of
// pages. Up to a quarter of the file may be too fragmented, and up to half after the disk was full.
// A value that finds no run makes the file grow, so the second quarter counts only while it can.
// A little always counts if it cannot, so that the user continues to free space.
func reusable(size, idle, canGrow int64) int64 {
	return max(0, (idle-size/2)*3/2, min(idle-size/4, 2*min(canGrow, size)), min(idle/16, 32<<20)-canGrow)
}
