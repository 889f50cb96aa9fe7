package boltstore

import (
	"bytes"
	"errors"
	"os"
	"time"

	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/wholefile"
)

// A bbolt file never shrinks. One that is mostly unused is compacted: its data is copied to a new
// file while writes go on, and the new file replaces it.

const (
	compactSuffix    = ".new"
	minCompactSize   = 16 << 20 // a smaller file is never compacted
	compactChunkSize = 1 << 20  // bytes copied in one transaction
	maxReplayBytes   = 64 << 20 // a compaction is given up if more is written meanwhile
	compactInterval  = time.Minute
)

// replayLog holds the writes made since a compaction started.
type replayLog struct {
	ops        []store.Op
	bytes      int
	incomplete bool // the compaction must be given up
}

func (r *replayLog) add(ops []store.Op) {
	for _, op := range ops {
		r.bytes += len(op.Key) + len(op.Value) + len(op.To)
	}
	r.ops = append(r.ops, ops...)
	if r.bytes > maxReplayBytes {
		r.ops, r.incomplete = nil, true
	}
}

// afterApply preallocates space, and logs the batch for a running compaction or starts one that is
// due. Callers hold writeMu.
func (s *Store) afterApply(ops []store.Op) {
	s.preallocate()
	if r := s.replay; r != nil {
		r.add(ops)
		return
	}
	size, idle, err := s.size()
	if err != nil || s.copied || size < minCompactSize || idle < size/4*3 || time.Now().Before(s.nextCompactAt) {
		return
	}
	s.replay = new(replayLog)
	s.background.Go(s.compact)
}

// compact replaces the file with a compacted copy. If that fails the file stays as it is.
func (s *Store) compact() {
	path := s.path() + compactSuffix
	var next file
	err := os.RemoveAll(path) // an earlier try may have left it, on a full disk
	if err == nil {
		next, err = openFile(path, s.maxSize)
	}
	if err == nil {
		next.db.NoSync = true // until it is complete
		if err = s.copyTo(&next); err == nil {
			err = s.replaceFile(next)
		}
		if err != nil {
			_ = errors.Join(next.db.Close(), os.Remove(path)) // the store does not need it
		}
	}
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	s.replay, s.nextCompactAt = nil, time.Now().Add(compactInterval)
}

var (
	errChunkFull        = errors.New("chunk is full")
	errReplayIncomplete = errors.New("replay log is incomplete")
)

// copyTo copies the data in chunks. Concurrent writes may or may not be copied: replaceFile applies
// all of them again from the replay log, in order.
func (s *Store) copyTo(next *file) error {
	for from := []byte(nil); ; {
		if isClosed(s.quit) {
			return os.ErrClosed
		}
		var ops []store.Op
		n := 0
		err := s.Range(from, nil, func(k, v []byte) error {
			ops = append(ops, store.Put(bytes.Clone(k), bytes.Clone(v)))
			n += len(k) + len(v)
			if n >= compactChunkSize {
				return errChunkFull
			}
			return nil
		})
		if err != nil && !errors.Is(err, errChunkFull) {
			return err
		}
		if _, err := next.update(batchTx(ops)); err != nil {
			return err
		}
		if err == nil {
			return next.db.Sync()
		}
		from = append(ops[len(ops)-1].Key, 0)
	}
}

// replaceFile brings the copy up to date and gives it the file's name.
func (s *Store) replaceFile(next file) error {
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	if s.replay.incomplete {
		return errReplayIncomplete
	}
	if _, err := next.update(batchTx(s.replay.ops)); err != nil {
		return err
	}
	next.db.NoSync = false
	if err := next.db.Sync(); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.isAt(s.path()) || !next.isAt(s.path()+compactSuffix) {
		return errFileGone // what has the name may be of another store
	}
	if err := os.Rename(s.path()+compactSuffix, s.path()); err != nil {
		return err
	}
	old := s.db
	// Until the folder is synced a power cut may bring the old file back. Opening syncs it too.
	s.file, s.needsReopen = next, wholefile.SyncDir(s.dir) != nil
	s.background.Go(func() { _ = old.Close() }) // it waits for snapshots; nothing of it is needed
	return nil
}
