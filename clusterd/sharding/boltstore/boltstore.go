package boltstore

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	bolt "go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"

	"github.com/pando-go/pando/clusterd/sharding/store"
)

// fileName is the one file in the directory.
const fileName = "shards.db"

// bucket is that of the data.
var bucket = []byte("shards")

// Store is a directory with one file. It implements store.Store, store.Sized and store.Reversed.
type Store struct {
	dir   string
	limit int
	quit  chan struct{}
	once  sync.Once      // of Close
	work  sync.WaitGroup // a copy is being made

	writes sync.Mutex // held by whoever changes the file
	failed bool       // the file must be opened anew; under writes
	trail  *trail     // what was written since a copy was begun, nil if none is; under writes
	rest   time.Time  // no copy before; under writes

	mu sync.RWMutex // held for writing by whoever puts another file in its place
	file
}

var (
	_ store.Sized    = (*Store)(nil)
	_ store.Reversed = (*Store)(nil)
)

// Option changes how a directory is opened.
type Option func(*Store)

// MaxSize bounds the file: a batch that would let it grow beyond n bytes fails
// with store.ErrFull. Default 0: as much as the disk has.
func MaxSize(n int) Option { return func(s *Store) { s.limit = n } }

// Open opens a directory, made if it is not there. The error matches
// store.ErrLocked if another process has it open.
//
// Open reads the whole tree, and refuses a file that is cut short or whose structure is damaged,
// without changing it. A file that is missing or has no bytes is a new store. Keys and values
// have no checksums here: durable entities, the ring and replicated data add their own.
func Open(dir string, opts ...Option) (*Store, error) {
	s := &Store{dir: dir, quit: make(chan struct{})}
	for _, o := range opts {
		o(s)
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("boltstore: %w", err)
	}
	f, err := openFile(s.path(), s.limit)
	if errors.Is(err, errDamaged) {
		err = fmt.Errorf("%w: start with an empty directory, which the other nodes fill, or restore a backup", err)
	}
	if err != nil {
		return nil, s.wrap(err)
	}
	s.file = f
	if err := os.RemoveAll(s.path() + draft); err != nil {
		return nil, errors.Join(s.wrap(err), s.db.Close())
	}
	s.reserve()
	return s, nil
}

func (s *Store) path() string { return filepath.Join(s.dir, fileName) }

func (s *Store) wrap(err error) error { return fmt.Errorf("boltstore: %s: %w", s.dir, err) }

// Apply implements store.Store. Every batch is synced: bbolt knows no other way that
// keeps its file whole. Callers that have several batches put them into one.
func (s *Store) Apply(ops []store.Op, _ bool) error {
	s.writes.Lock()
	defer s.writes.Unlock()
	if err := s.mend(); err != nil {
		return err
	}
	if deleted(s.handle) {
		return s.wrap(errGone) // it can still be read, and copied
	}
	if err := s.commit(batch(ops)); err != nil {
		return err
	}
	s.written(ops)
	return nil
}

// commit carries out a transaction and deals with its failure. Callers hold writes.
func (s *Store) commit(do func(*bolt.Tx) error) error {
	id, err := s.update(func(tx *bolt.Tx) error {
		s.endReads()
		return do(tx)
	})
	if err == nil {
		return nil
	}
	s.failed = !full(err)
	if s.hasMeta(id) {
		s.unsynced(id)
	}
	if !s.failed {
		return fmt.Errorf("boltstore: %w: %w", store.ErrFull, err)
	}
	return fmt.Errorf("boltstore: %w", err)
}

// endReads comes before the first write after a kept batch, which takes the pages that the batch has
// freed. Reads may have begun by the older tree until now, when the batch's meta page is on the disk.
func (s *Store) endReads() {
	if !s.kept {
		return
	}
	s.mu.Lock() // ranges end
	defer s.mu.Unlock()
	close(s.ending)
	s.ending, s.kept = make(chan struct{}), false
}

// metaAt returns where the meta page of a transaction has its content.
func (s *Store) metaAt(id uint64) int64 { return int64(id%2)*int64(s.pageSize) + headerSize }

// hasMeta tells whether the meta page of a transaction is in the file. bbolt then reads by it.
func (s *Store) hasMeta(id uint64) bool {
	var meta [metaSize]byte
	_, err := s.handle.ReadAt(meta[:], s.metaAt(id))
	return err == nil && id != 0 && native.Uint64(meta[metaSize-8:]) == id
}

// unsynced deals with a transaction of which only the last sync has failed. It is taken back: the
// other meta page, whose tree is whole until the next write, takes the place of its own. The file
// must be opened anew before that write, which takes room; so on a full disk the batch is left
// there, whole, and the store can still be read. Callers hold writes.
func (s *Store) unsynced(id uint64) {
	if s.trail != nil {
		s.trail.broken = true // the copy may have a part of the batch
	}
	if !s.failed {
		s.kept = true
		return
	}
	s.mu.Lock() // no read begins by half a meta page
	defer s.mu.Unlock()
	var meta [metaSize + 8]byte // with its checksum
	if _, err := s.handle.ReadAt(meta[:], s.metaAt(id-1)); err == nil {
		_, _ = s.handle.WriteAt(meta[:], s.metaAt(id)) // a disk that refuses this too keeps the batch, whole
		_ = s.handle.Sync()
	}
}

// full tells whether a write failed for lack of room. bbolt passes some errors of the
// operating system on as text.
func full(err error) bool {
	if errors.Is(err, berrors.ErrMaxSizeReached) {
		return true
	}
	for _, errno := range []syscall.Errno{syscall.ENOSPC, syscall.EFBIG, syscall.EDQUOT} {
		if errors.Is(err, errno) || strings.Contains(err.Error(), errno.Error()) {
			return true
		}
	}
	return false
}

// errGone: what is written now would not be there after a restart.
var errGone = errors.New("the file was deleted, moved or replaced, or its disk is not mounted")

// mend opens the file anew after a write that failed for another reason than room:
// bbolt has then perhaps nothing of it in its memory. Callers hold writes.
func (s *Store) mend() error {
	if isClosed(s.quit) {
		return s.wrap(berrors.ErrDatabaseNotOpen)
	}
	if !s.failed {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.db != nil {
		_ = s.file.close() // it has failed already
		s.db = nil
	}
	if here, err := placeOf(s.path()); err != nil || !bytes.Equal(here, s.place) {
		return s.wrap(errGone) // opening it would make a new one
	}
	f, err := openFile(s.path(), s.limit)
	if err != nil {
		return s.wrap(err)
	}
	s.file, s.failed = f, false
	return nil
}

// Range implements store.Store. A panic of f is returned as damage of the file.
func (s *Store) Range(from, to []byte, f func(key, value []byte) error) error {
	return s.read(func(db *bolt.DB) error { return rangeOf(db, from, to, f) })
}

// RangeBack implements store.Reversed.
func (s *Store) RangeBack(from, to []byte, f func(key, value []byte) error) error {
	return s.read(func(db *bolt.DB) error { return rangeBack(db, from, to, f) })
}

func (s *Store) read(f func(*bolt.DB) error) error {
	err := s.view(f)
	if !errors.Is(err, berrors.ErrInvalidMapping) && !errors.Is(err, berrors.ErrDatabaseNotOpen) {
		return err
	}
	s.writes.Lock()
	err = s.mend()
	s.writes.Unlock()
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
	return guarded(func() error { return f(s.db) })
}

func rangeOf(db *bolt.DB, from, to []byte, f func(key, value []byte) error) error {
	return db.View(func(tx *bolt.Tx) error {
		c := tx.Bucket(bucket).Cursor()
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
		c := tx.Bucket(bucket).Cursor()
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
	s.once.Do(func() { err = s.close() })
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
	s.work.Wait()
	if s.db == nil {
		return nil
	}
	if err := s.file.close(); err != nil {
		return fmt.Errorf("boltstore: %w", err)
	}
	return nil
}

// Space implements store.Sized: what is free is that of the disk, or below MaxSize, and
// what the file has that is not used, but for a quarter of it: that is in pieces, too
// small for what is large.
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
	free, err := available(s.dir)
	if err != nil {
		return store.Space{}, s.wrap(err)
	}
	if s.limit > 0 {
		free = min(free, max(0, int64(s.limit)-size-allocSize))
	}
	whole := max(0, idle-size/4)
	return store.Space{Used: size - idle, Free: free + min(whole, math.MaxInt64-free)}, nil
}
