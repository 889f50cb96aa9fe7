package boltstore

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	bolt "go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"

	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/internal/storedir"
)

// Snapshot is a point-in-time view of a store that stays in use. It takes space in the store's file
// until it is closed. A write waits for it to close only if the file has grown by 16 GiB since it
// was opened; on Windows and 32-bit systems, whenever it doubles.
//
// Meanwhile the file reuses no pages, and grows by 16 KiB or more with each batch. If that fills the
// disk, the writes continue and the snapshot fails with store.ErrFull.
type Snapshot struct {
	tx      *bolt.Tx
	size    int64
	release func() error  // ends tx; further calls do nothing
	abort   chan struct{} // of its file
	quit    chan struct{} // of the store, which may have another file by then
	mu      sync.Mutex    // held while WriteTo uses tx, but not while it calls its writer
	evicted bool          // writes needed its pages; under mu
}

// Snapshot takes a snapshot. Any goroutine may call it. Close the snapshot before the store.
func (s *Store) Snapshot() (*Snapshot, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.db == nil {
		return nil, s.wrap(berrors.ErrDatabaseNotOpen)
	}
	tx, err := s.db.Begin(false)
	if err != nil {
		return nil, fmt.Errorf("boltstore: %w", err)
	}
	snap := &Snapshot{tx: tx, size: tx.Size(), abort: s.abortSnapshots, quit: s.quit}
	snap.release = sync.OnceValue(func() error {
		s.snapshots.Delete(snap)
		return tx.Rollback()
	})
	s.snapshots.Store(snap, nil)
	return snap, nil
}

var errEvicted = fmt.Errorf("%w for the writes made during the backup", store.ErrFull)

// evictSnapshots ends the open snapshots if they keep many freed pages from being reused, and reports
// whether it did. A store that is full anyway can still be copied. Callers hold writeMu.
func (s *Store) evictSnapshots() (evicted bool) {
	if s.db.Stats().PendingPageN < allocSize/s.pageSize {
		return false
	}
	for key := range s.snapshots.Range {
		snap := key.(*Snapshot)
		snap.mu.Lock()
		snap.evicted, evicted = true, true
		_ = snap.release() // Close returns its error
		snap.mu.Unlock()
	}
	return evicted
}

// Size returns the number of bytes that WriteTo writes.
func (s *Snapshot) Size() int64 { return s.size }

// WriteTo writes a file that [OpenCopy] opens. It fails if the store is closed meanwhile,
// and may fail after a write of the store has failed. A slow w does not block the store.
func (s *Snapshot) WriteTo(w io.Writer) (int64, error) {
	s.mu.Lock()
	stop := s.releaseOnAbort()
	defer stop()
	defer s.mu.Unlock()
	if err := s.aborted(); err != nil { // tx may be released
		return 0, fmt.Errorf("boltstore: copy: %w", err)
	}
	var ended error // bbolt does not wrap the writer's error
	first := true
	n, err := s.tx.WriteTo(writerFunc(func(b []byte) (n int, err error) {
		if first { // a meta page
			b, first = bytes.Clone(b), false
			b[snapshotMark] = 1
		}
		if s.aborted() == nil { // else b may have pages that were reused
			n, err = s.writeUnlocked(w, b)
		}
		ended = s.aborted()
		if ended != nil { // after an error bbolt no longer uses tx
			return n, ended
		}
		return n, err
	}))
	if ended != nil {
		err = ended
	}
	if err != nil {
		return n, fmt.Errorf("boltstore: copy: %w", err)
	}
	return n, nil
}

// releaseOnAbort releases the snapshot as soon as it is aborted, until stop is called. Closing or
// reopening the file waits for that, and must not wait for a writer that blocks.
func (s *Snapshot) releaseOnAbort() (stop func()) {
	stopped := make(chan struct{})
	var watcher sync.WaitGroup
	watcher.Go(func() {
		select {
		case <-stopped:
			return
		case <-s.abort:
		case <-s.quit:
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		_ = s.release() // Close returns its error
	})
	return func() { close(stopped); watcher.Wait() }
}

// aborted returns why the snapshot can no longer be read, or nil. Callers hold mu.
func (s *Snapshot) aborted() error {
	switch {
	case s.evicted:
		return errEvicted
	case isClosed(s.abort) || isClosed(s.quit):
		return os.ErrClosed
	}
	return nil
}

// writeUnlocked calls w without mu, which callers hold.
func (s *Snapshot) writeUnlocked(w io.Writer, b []byte) (int, error) {
	s.mu.Unlock()
	defer s.mu.Lock()
	return w.Write(b)
}

type writerFunc func([]byte) (int, error)

// Write calls w.
func (w writerFunc) Write(b []byte) (int, error) { return w(b) }

// Close releases the snapshot.
func (s *Snapshot) Close() error { return s.release() }

// Copy is a backup or a store that is open read-only. It implements store.Store.
type Copy struct {
	db     *bolt.DB
	copied bool
	mapped atomic.Int64 // the bytes read since the pages were last released
}

var _ store.Store = (*Copy)(nil)

// OpenCopy opens a backup file or the directory of a store without changing it. The error matches
// store.ErrLocked if the store is open for writing.
func OpenCopy(path string) (*Copy, error) {
	info, err := os.Stat(path)
	if err == nil && info.IsDir() {
		path = filepath.Join(path, fileName)
		info, err = os.Stat(path)
	}
	if err == nil && info.Size() == 0 {
		err = errors.New("it is empty")
	}
	if err == nil {
		err = storedir.Expect(path, storedir.Bolt)
	}
	if err == nil {
		err = verifyFile(path)
	}
	var db *bolt.DB
	if err == nil {
		db, err = bolt.Open(path, 0o600, &bolt.Options{Timeout: lockTimeout, ReadOnly: true})
	}
	if errors.Is(err, berrors.ErrTimeout) {
		err = store.ErrLocked
	}
	if err != nil {
		return nil, fmt.Errorf("boltstore: copy %s: %w", path, err)
	}
	c := &Copy{db: db}
	err = db.View(func(tx *bolt.Tx) error {
		if tx.Bucket(dataBucket) == nil {
			return errors.New("the file is not a Pando store")
		}
		c.copied = !isOriginal(tx, path)
		return checkFormat(tx)
	})
	if err != nil {
		return nil, fmt.Errorf("boltstore: copy %s: %w", path, errors.Join(err, c.Close()))
	}
	return c, nil
}

// Copied reports whether [Store.Copied] would be true for this file.
func (c *Copy) Copied() bool { return c.copied }

// Apply always fails.
func (c *Copy) Apply([]store.Op, bool) error {
	return errors.New("boltstore: the copy is read-only")
}

// Range implements store.Store.
func (c *Copy) Range(from, to []byte, f func(key, value []byte) error) error {
	const maxMapped = 16 << 20
	if c.mapped.Load() > maxMapped { // otherwise the whole file ends up in the process's resident memory
		c.mapped.Store(0)
		releasePages(c.db)
	}
	return catchDamage(func() error {
		return rangeOf(c.db, from, to, func(key, value []byte) error {
			c.mapped.Add(int64(len(key) + len(value)))
			return f(key, value)
		})
	})
}

// Close implements store.Store.
func (c *Copy) Close() error { return c.db.Close() }
