package boltstore

import (
	"bytes"
	"errors"
	"os"
	"time"

	"github.com/pando-go/pando/clusterd/sharding/store"
	"github.com/pando-go/pando/clusterd/wholefile"
)

// A file of bbolt never gets shorter. One of which most is not used is copied while it
// goes on being written, and the copy takes its place.

const (
	draft     = ".new"
	shrinkMin = 16 << 20 // a smaller file may be as empty as it likes
	pieceSize = 1 << 20  // of a copy
	trailMax  = 64 << 20 // of what is written while it is made; beyond it, it is given up
	pause     = time.Minute
)

// trail is what was written since a copy was begun.
type trail struct {
	ops    []store.Op
	bytes  int
	broken bool // it lacks something, so the copy is given up
}

func (t *trail) add(ops []store.Op) {
	for _, op := range ops {
		t.bytes += len(op.Key) + len(op.Value) + len(op.To)
	}
	if t.ops = append(t.ops, ops...); t.bytes > trailMax {
		t.ops, t.broken = nil, true
	}
}

// written looks after the file once a batch is in it. Callers hold writes.
func (s *Store) written(ops []store.Op) {
	s.reserve()
	if t := s.trail; t != nil {
		t.add(ops)
		return
	}
	size, idle, err := s.size()
	if err != nil || s.copied || size < shrinkMin || idle < size/4*3 || time.Now().Before(s.rest) {
		return
	}
	s.trail = new(trail)
	s.work.Go(s.shrink)
}

// shrink puts a copy in the place of the file. If that fails the file stays as it is.
func (s *Store) shrink() {
	path := s.path() + draft
	var next file
	err := os.RemoveAll(path) // an earlier try may have left it, on a full disk
	if err == nil {
		next, err = openFile(path, s.limit)
	}
	if err == nil {
		next.db.NoSync = true // until it is complete
		if err = s.copyTo(&next); err == nil {
			err = s.replace(next)
		}
		if err != nil {
			_ = errors.Join(next.db.Close(), os.Remove(path)) // the store does not need it
		}
	}
	s.writes.Lock()
	defer s.writes.Unlock()
	s.trail, s.rest = nil, time.Now().Add(pause)
}

var (
	errPiece = errors.New("enough for one piece")
	errTrail = errors.New("not all is known that was written meanwhile")
)

// copyTo copies piece by piece. What is written meanwhile may be in the copy or not: it
// is on the trail, and all of that is written again in its order.
func (s *Store) copyTo(next *file) error {
	for from := []byte(nil); ; {
		if isClosed(s.quit) {
			return os.ErrClosed
		}
		var ops []store.Op
		n := 0
		err := s.Range(from, nil, func(k, v []byte) error {
			ops = append(ops, store.Put(bytes.Clone(k), bytes.Clone(v)))
			if n += len(k) + len(v); n >= pieceSize {
				return errPiece
			}
			return nil
		})
		if err != nil && !errors.Is(err, errPiece) {
			return err
		}
		if _, err := next.update(batch(ops)); err != nil {
			return err
		}
		if err == nil {
			return next.db.Sync()
		}
		from = append(ops[len(ops)-1].Key, 0)
	}
}

// replace brings the copy up to date and gives it the file's name.
func (s *Store) replace(next file) error {
	s.writes.Lock()
	defer s.writes.Unlock()
	if s.trail.broken {
		return errTrail
	}
	if _, err := next.update(batch(s.trail.ops)); err != nil {
		return err
	}
	next.db.NoSync = false
	if err := next.db.Sync(); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.isAt(s.path()) || !next.isAt(s.path()+draft) {
		return errGone // what has the name may be of another store
	}
	if err := os.Rename(s.path()+draft, s.path()); err != nil {
		return err
	}
	old := s.db
	// Until the folder is synced a power cut may bring the old file back. Opening syncs it too.
	s.file, s.failed = next, wholefile.SyncDir(s.dir) != nil
	s.work.Go(func() { _ = old.Close() }) // it waits for snapshots; nothing of it is needed
	return nil
}
