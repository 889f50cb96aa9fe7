package pebblestore

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
)

// Callers of the methods in this file hold writeMu.

// ensureReadable replaces a failed session with a read-only one.
func (s *Store) ensureReadable() error {
	if s.closed.Load() {
		return os.ErrClosed
	}
	if s.session != nil && s.session.guard.err() == nil {
		return nil
	}
	s.dropSession()
	se, err := s.openSession(false)
	if err != nil {
		return err
	}
	last, err := se.lastBatch(s.syncedBatch())
	if err != nil {
		return errors.Join(err, se.close())
	}
	if last < s.lastBatch {
		_ = se.close() // it has written nothing
		if err := s.ensureWritable(); err != nil {
			return fmt.Errorf("cannot read until unsynced batches are written: %w", err)
		}
		return nil
	}
	s.setSession(se)
	return nil
}

// syncedBatch returns the number of the last batch that was synced.
func (s *Store) syncedBatch() uint64 { return s.lastBatch - uint64(len(s.unsynced)) }

// ensureWritable replaces a failed or read-only session with a writable one.
func (s *Store) ensureWritable() error {
	if s.session != nil && s.session.guard.err() != nil {
		s.dropSession()
	}
	switch {
	case s.closed.Load():
		return os.ErrClosed
	case s.readOnly:
		return errReadOnly
	case s.damage != nil:
		return s.damage
	case s.session != nil && s.session.writable:
		return nil
	}
	if err := s.probe(); err != nil {
		return err
	}
	s.dropSession()
	se, err := s.openSession(true)
	if err != nil {
		return err
	}
	if err := s.resume(se); err != nil {
		_ = se.close() // it would repeat err
		return err
	}
	s.setSession(se)
	s.watchers.Go(func() { s.dropOnFailure(se) })
	return nil
}

// probe tests whether the disk accepts writes. While it does not, retries leave the read-only
// session and its snapshots undisturbed.
func (s *Store) probe() error {
	g := newGuard(s.fs, s.marker, &s.reserve) // it collects the errors
	_ = g.MkdirAll(s.pebbleDir(), 0)
	if g.err() != nil {
		return g.err()
	}
	s.reserve.open(filepath.Join(s.pebbleDir(), reserveFile))
	name := filepath.Join(s.pebbleDir(), "PROBE")
	f, _ := g.Create(name, vfs.WriteCategoryUnspecified)
	_, _ = f.Write(make([]byte, spendStep))
	return errors.Join(f.Sync(), f.Close(), g.Remove(name), g.err())
}

// resume rewrites the unsynced batches that a failure has lost, because the next sync promises that
// they are durable. It then records whether the store is a copy.
func (s *Store) resume(se *session) error {
	synced := s.syncedBatch()
	last, err := se.lastBatch(synced)
	if err != nil {
		return err
	}
	for ; last < s.lastBatch; last++ {
		b := se.db.NewBatch()
		if err = b.SetRepr(bytes.Clone(s.unsynced[last-synced])); err == nil {
			err = se.commit(b, false)
		}
		if err := errors.Join(err, b.Close()); err != nil {
			return err
		}
	}
	if last > s.lastBatch { // a failed batch has survived, and recovery has synced it
		if err := se.guard.err(); err != nil {
			return err
		}
		s.lastBatch, s.unsynced, s.unsyncedSize = last, nil, 0
	}
	return s.commitIdentity(se, s.copied.Load())
}

func (s *Store) commitIdentity(se *session, copied bool) error {
	id := s.marker.id
	if copied {
		id = []byte("copy")
	}
	b := se.db.NewBatch()
	defer b.Close()
	if err := b.Set(fileIDKey, id, nil); err != nil {
		return err
	}
	return s.commit(se, b, true)
}

// dropOnFailure closes a session as soon as it fails, because Pebble would keep retrying its
// background work. It runs on its own goroutine and acquires writeMu.
func (s *Store) dropOnFailure(se *session) {
	<-se.guard.stopped.Done()
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	if s.session == se {
		s.dropSession()
	}
}

// dropSession closes the session, if there is one, after its readers have finished.
func (s *Store) dropSession() {
	se := s.session
	if se == nil {
		return
	}
	s.setSession(nil)
	if err := se.close(); isDamage(err) {
		s.reportDamage(err)
		s.damage = storeformat.NodeError(asDamage(err))
	}
}

func (s *Store) setSession(se *session) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.session = se
}
