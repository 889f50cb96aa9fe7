package boltstore

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"

	bolt "go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"

	"github.com/pando-go/pando/clusterd/sharding/store"
)

// Snapshot is a point-in-time view of a store that stays in use. It takes space in the store's file
// until it is closed. A write waits for it to close only if the file has grown by 16 GiB since it
// was opened; on Windows and 32-bit systems, whenever it doubles.
type Snapshot struct {
	tx      *bolt.Tx
	size    int64
	release func() error  // ends tx; further calls do nothing
	abort   chan struct{} // of its file
	quit    chan struct{} // of the store, which may have another file by then
	mu      sync.Mutex    // held while WriteTo uses tx, but not while it calls its writer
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
	return &Snapshot{tx: tx, size: tx.Size(), release: sync.OnceValue(tx.Rollback), abort: s.abortSnapshots, quit: s.quit}, nil
}

// Size is how many bytes WriteTo writes.
func (s *Snapshot) Size() int64 { return s.size }

// WriteTo writes a file that [OpenCopy] opens. It fails if the store is closed meanwhile,
// and may fail after a write of the store has failed: nobody waits for a slow w.
func (s *Snapshot) WriteTo(w io.Writer) (int64, error) {
	s.mu.Lock()
	stop := s.releaseOnAbort()
	defer stop()
	defer s.mu.Unlock()
	if s.aborted() { // an earlier call may have released tx
		return 0, fmt.Errorf("boltstore: copy: %w", os.ErrClosed)
	}
	var ended error // bbolt does not wrap the writer's error
	first := true
	n, err := s.tx.WriteTo(writerFunc(func(b []byte) (n int, err error) {
		if first { // a meta page
			b, first = bytes.Clone(b), false
			b[snapshotMark] = 1
		}
		if !s.aborted() { // else b may have pages that were reused
			n, err = s.writeUnlocked(w, b)
		}
		if s.aborted() { // after an error bbolt no longer uses tx
			ended = os.ErrClosed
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

func (s *Snapshot) aborted() bool { return isClosed(s.abort) || isClosed(s.quit) }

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

// Copy is a copy of a store, to be read only. It implements store.Store.
type Copy struct{ db *bolt.DB }

var _ store.Store = (*Copy)(nil)

// OpenCopy opens what [Snapshot.WriteTo] wrote, or the directory of a store that no
// process has open; else the error matches store.ErrLocked. Nothing in it changes.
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
	c := &Copy{db}
	err = db.View(func(tx *bolt.Tx) error {
		if tx.Bucket(dataBucket) == nil {
			return errors.New("it has no shards")
		}
		return checkFormat(tx)
	})
	if err != nil {
		return nil, fmt.Errorf("boltstore: copy %s: %w", path, errors.Join(err, c.Close()))
	}
	return c, nil
}

// Apply fails.
func (c *Copy) Apply([]store.Op, bool) error {
	return errors.New("boltstore: a copy is to be read only")
}

// Range implements store.Store.
func (c *Copy) Range(from, to []byte, f func(key, value []byte) error) error {
	return catchDamage(func() error { return rangeOf(c.db, from, to, f) })
}

// Close implements store.Store.
func (c *Copy) Close() error { return c.db.Close() }
