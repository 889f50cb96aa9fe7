package pebblestore

import (
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/pando-go/pando/clusterd/internal/storage/storedir"
)

// guardedFile is a file or directory whose changes go through a guard.
type guardedFile struct {
	vfs.File
	guard *guard
}

// Write implements vfs.File.
func (f *guardedFile) Write(p []byte) (int, error) {
	return len(p), f.guard.do(func() error { return f.write(p, 0) })
}

// write writes p. On a full disk it uses all but keep bytes of the reserve.
func (f *guardedFile) write(p []byte, keep int64) error {
	return f.guard.reserve.spend(keep, func() error {
		n, err := f.File.Write(p)
		p = p[n:]
		return err
	})
}

// WriteAt implements vfs.File.
func (f *guardedFile) WriteAt(p []byte, offset int64) (int, error) {
	return len(p), f.guard.do(func() error {
		return f.guard.reserve.spend(0, func() error {
			_, err := f.File.WriteAt(p, offset)
			return err
		})
	})
}

// Sync implements vfs.File.
func (f *guardedFile) Sync() error { return f.guard.do(f.File.Sync) }

// SyncData implements vfs.File.
func (f *guardedFile) SyncData() error { return f.guard.do(f.File.SyncData) }

// SyncTo implements vfs.File.
func (f *guardedFile) SyncTo(length int64) (fullSync bool, err error) {
	err = f.guard.do(func() (err error) {
		fullSync, err = f.File.SyncTo(length)
		return err
	})
	return fullSync, err
}

// Preallocate does nothing, because it would take space that the store has not accounted for.
func (f *guardedFile) Preallocate(_, _ int64) error { return nil }

// Stat implements vfs.File.
func (f *guardedFile) Stat() (vfs.FileInfo, error) {
	info, err := f.File.Stat()
	if err != nil {
		f.guard.fail(err)
		return vfs.NewMemFile(nil).Stat()
	}
	return info, nil
}

// Close implements vfs.File.
func (f *guardedFile) Close() error {
	if err := f.File.Close(); err != nil {
		f.guard.fail(err)
	}
	return nil
}

// logFile is a write-ahead log.
type logFile struct {
	*guardedFile
	offset, size int64
}

var zeroPage [4096]byte

// Write extends the file with zeros ahead of small writes. Their syncs then change no metadata,
// which saves a commit of the file system's journal for each batch.
func (f *logFile) Write(p []byte) (int, error) {
	const page = int64(len(zeroPage))
	n, err := f.guardedFile.Write(p)
	f.offset += int64(n)
	if f.offset > f.size && int64(n) < 4*page {
		end := f.offset + f.guard.reserve.unit/64
		for f.size = f.offset; f.size < end; f.size += page - f.size%page {
			_, _ = f.WriteAt(zeroPage[f.size%page:], f.size)
		}
	}
	return n, err
}

// SyncData also fails the session if the log has been deleted.
func (f *logFile) SyncData() error {
	_ = f.guardedFile.SyncData()
	return f.guard.do(func() error {
		if f.Fd() != vfs.InvalidFd && storedir.IsUnlinked(f.Fd()) {
			return errGone
		}
		return nil
	})
}

// manifestFile is Pebble's list of tables.
type manifestFile struct{ *guardedFile }

// Write notes that the manifest may now refer to any existing table.
func (f manifestFile) Write(p []byte) (int, error) {
	return len(p), f.guard.do(func() error {
		f.guard.mu.Lock()
		f.guard.newTables = nil
		f.guard.mu.Unlock()
		return f.write(p, 0)
	})
}

// compactionFile is a table that a compaction writes.
type compactionFile struct{ *guardedFile }

// Write aborts the compaction if the session is ending, or if it would leave no space for the log.
func (f compactionFile) Write(p []byte) (int, error) {
	g := f.guard
	if g.stopped.Err() != nil {
		return 0, errCompactionAborted
	}
	switch err := f.write(p, g.reserve.floor()); {
	case err == nil:
		return len(p), nil
	case storedir.IsFull(err):
		g.mu.Lock()
		g.compactAfter = time.Now().Add(reclaimInterval)
		g.mu.Unlock()
	default:
		g.fail(err)
	}
	return 0, errCompactionAborted
}
