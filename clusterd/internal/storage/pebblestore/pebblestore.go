package pebblestore

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pando-go/pando/clusterd/internal/storage/storedir"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/store"
)

// Store is an open directory. It implements store.Store, store.Copied, store.SpaceReporter,
// store.DamageReporter, store.ReverseRanger and store.Viewer.
type Store struct {
	dir       string
	fs        vfs.FS // holds Pebble's files; tests replace it
	cacheSize int64
	readOnly  bool
	marker    *marker
	reserve   reserve
	copied    atomic.Bool
	closed    atomic.Bool
	watchers  sync.WaitGroup
	alarm     storeformat.Alarm

	writeMu      sync.Mutex
	lastBatch    uint64   // the number of the last batch that succeeded
	unsynced     [][]byte // the encoded batches since the last sync, ending with lastBatch
	unsyncedSize int64
	damage       error // corruption that a compaction has found; it fails all later writes

	mu      sync.RWMutex // held by readers while they use the session
	session *session     // nil after a failure; changed with both mutexes held
}

var (
	_ store.Copied         = (*Store)(nil)
	_ store.SpaceReporter  = (*Store)(nil)
	_ store.DamageReporter = (*Store)(nil)
	_ store.ReverseRanger  = (*Store)(nil)
	_ store.Viewer         = (*Store)(nil)
)

// Option configures [Open].
type Option func(*Store)

// CacheSize sets the size of the read cache in bytes. The default is 32 MiB. Write buffers take up
// to 64 MiB in addition.
func CacheSize(n int64) Option { return func(s *Store) { s.cacheSize = n } }

// ReadOnly opens an existing directory without changing it. Apply and Adopt fail. Several readers
// can share a directory, but not with a writer.
func ReadOnly() Option { return func(s *Store) { s.readOnly = true } }

// Open opens the store in dir, and creates both if necessary. The error matches store.ErrLocked if
// the store is already open, and wholefile.ErrStaged if a restore into dir is unfinished.
//
// Open refuses a bbolt directory, or one with missing or truncated files, without
// changing it. An existing store opens even if its disk is full.
func Open(dir string, opts ...Option) (*Store, error) {
	s := &Store{dir: dir, fs: vfs.Default, cacheSize: 32 << 20}
	for _, o := range opts {
		o(s)
	}
	if err := s.lock(); err != nil {
		return nil, s.openError(err)
	}
	start := s.load
	if s.marker.watermark == 0 {
		start = s.create
	}
	s.writeMu.Lock()
	err := start()
	s.writeMu.Unlock()
	if err != nil {
		_ = s.Close() // it would repeat err
		return nil, s.openError(err)
	}
	return s, nil
}

func (s *Store) openError(err error) error {
	if s.readOnly {
		return s.wrap(err)
	}
	return storeformat.NodeError(s.wrap(err))
}

func (s *Store) pebbleDir() string { return filepath.Join(s.dir, storedir.PebbleDir) }

// lock validates the options and locks the directory.
func (s *Store) lock() error {
	if s.cacheSize < 0 || s.cacheSize > 1<<50 {
		return fmt.Errorf("invalid cache size %d", s.cacheSize)
	}
	if err := storedir.CheckRestore(s.dir); err != nil {
		return err
	}
	if !s.readOnly {
		if err := os.MkdirAll(s.dir, 0o700); err != nil {
			return err
		}
	}
	dir, err := filepath.Abs(s.dir) // the working directory may change
	if err != nil {
		return err
	}
	s.dir, s.reserve.dir = dir, dir
	if s.reserve.unit == 0 {
		s.reserve.unit = unitFor(dir)
	}
	s.marker, err = openMarker(dir, s.readOnly)
	return err
}

// create initializes a store that is new, or whose creation was interrupted.
func (s *Store) create() error {
	if s.readOnly {
		return errors.New("the store is empty")
	}
	if err := s.marker.create(); err != nil {
		return err
	}
	if err := s.ensureWritable(); err != nil {
		return err
	}
	return errors.Join(s.marker.setWatermark(s.lastBatch), s.marker.file.Sync())
}

// load verifies an existing store before it opens it for writing, because Pebble's recovery deletes
// the files that a damaged manifest does not mention.
func (s *Store) load() error {
	se, err := s.openSession(false)
	if err != nil {
		if errno, ok := errors.AsType[syscall.Errno](err); !isDamage(err) && (!ok || errno.Is(os.ErrNotExist)) {
			return damagedf("%w", err) // Pebble does not mark all inconsistencies as corruption
		}
		return err
	}
	s.setSession(se)
	if s.lastBatch, err = se.lastBatch(max(s.marker.watermark-1, 1)); err != nil {
		return err
	}
	id, err := se.get(fileIDKey)
	if err != nil {
		return err
	}
	s.copied.Store(!bytes.Equal(id, s.marker.id) || s.marker.torn || s.lastBatch < s.marker.watermark)
	if s.readOnly {
		return nil
	}
	if err := s.ensureWritable(); !storedir.IsFull(err) {
		return err
	}
	return nil
}

// Copied implements store.Copied. A store also counts as a copy if damage may have cost it its last
// batch. Copied directories are detected only on Linux.
func (s *Store) Copied() bool { return s.copied.Load() }

// Adopt implements store.Copied.
func (s *Store) Adopt() error {
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	if err := s.ensureWritable(); err != nil {
		return s.wrap(err)
	}
	if err := s.commitIdentity(s.session, false); err != nil {
		return s.wrap(err)
	}
	s.copied.Store(false)
	return nil
}

// Close syncs all batches and releases the directory. A second call does nothing; other methods
// fail after it.
func (s *Store) Close() (err error) {
	defer s.watchers.Wait()
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	if s.closed.Load() {
		return nil
	}
	if len(s.unsynced) > 0 {
		if err = s.ensureWritable(); err == nil {
			err = s.commitIdentity(s.session, s.copied.Load())
		}
	}
	s.closed.Store(true)
	s.dropSession()
	s.reserve.close()
	return s.wrap(errors.Join(err, s.marker.file.Close()))
}
