package pebblestore

import (
	"context"
	"errors"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// guard is the file system of one session. It hides write errors from Pebble, which would panic
// while holding locks or retry forever. After the first error it discards all changes and reports
// success, so a result from Pebble is valid only if err returns nil afterwards.
//
// Compactions are the exception: Pebble abandons them cleanly, so they do receive errors.
type guard struct {
	vfs.FS
	marker  *marker
	reserve *reserve

	failed  context.Context // canceled by fail, with the first error as its cause
	fail    context.CancelCauseFunc
	stopped context.Context // canceled by fail or stop; ends background work
	stop    context.CancelFunc

	mu           sync.Mutex
	newTables    []string  // tables created since the last write to the manifest
	compactAfter time.Time // compactions pause until then, because one ran out of space
}

// compactionCategory is how Pebble labels the output files of compactions.
const compactionCategory vfs.DiskWriteCategory = "pebble-compaction"

var errCompactionAborted = errors.New("compaction aborted")

func newGuard(fs vfs.FS, m *marker, r *reserve) *guard {
	g := &guard{FS: fs, marker: m, reserve: r}
	g.failed, g.fail = context.WithCancelCause(context.Background())
	g.stopped, g.stop = context.WithCancel(g.failed)
	return g
}

// err returns the first error.
func (g *guard) err() error {
	if g.failed.Err() == nil {
		return nil
	}
	return context.Cause(g.failed)
}

// do runs op unless an operation has failed, and records its error. It always returns nil.
func (g *guard) do(op func() error) error {
	if g.err() == nil {
		if err := op(); err != nil {
			g.fail(err)
		}
	}
	return nil
}

// doByPath is do for operations on paths, which must not change a directory that has replaced ours.
func (g *guard) doByPath(op func() error) error {
	_ = g.do(g.marker.checkPath)
	return g.do(func() error { return g.reserve.spend(0, op) })
}

func (g *guard) openForWrite(open func() (vfs.File, error)) *guardedFile {
	f := &guardedFile{File: vfs.NewMemFile(nil), guard: g}
	_ = g.doByPath(func() error {
		file, err := open()
		if err == nil {
			f.File = file
		}
		return err
	})
	return f
}

// Create implements vfs.FS.
func (g *guard) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if category == compactionCategory && !g.awaitCompaction() {
		return nil, errCompactionAborted
	}
	if strings.HasPrefix(g.PathBase(name), "marker.") {
		// The name of such a file selects the current manifest or format. Pebble creates a manifest,
		// creates its marker and removes the previous marker before it syncs the directory. If a
		// power loss kept one of these changes without the earlier ones, the store would not open.
		g.syncDir(g.PathDir(name))
		defer g.syncDir(g.PathDir(name))
	}
	f := g.openForWrite(func() (vfs.File, error) {
		if isTable(name) {
			g.mu.Lock()
			g.newTables = append(g.newTables, name)
			g.mu.Unlock()
		}
		return g.FS.Create(name, category)
	})
	switch {
	case category == compactionCategory:
		return compactionFile{f}, nil
	case strings.HasSuffix(name, ".log"):
		return &logFile{guardedFile: f}, nil
	case strings.HasPrefix(g.PathBase(name), "MANIFEST"):
		return manifestFile{f}, nil
	}
	return f, nil
}

// syncDir makes the entries of a directory durable, or fails the session. It does not use doByPath,
// because a failed sync must not be retried.
func (g *guard) syncDir(name string) {
	_ = g.do(func() error {
		dir, err := g.FS.OpenDir(name)
		if err != nil {
			return err
		}
		return errors.Join(dir.Sync(), dir.Close())
	})
}

func isTable(name string) bool { return strings.HasSuffix(name, ".sst") }

// awaitCompaction waits until compactions may run, and reports false if the session ends first.
func (g *guard) awaitCompaction() bool {
	g.mu.Lock()
	pause := time.Until(g.compactAfter)
	g.mu.Unlock()
	if !sleep(g.stopped, pause) {
		time.Sleep(time.Millisecond) // Pebble retries immediately until it is closed
		return false
	}
	return true
}

// ReuseForWrite recycles a log, unless a large batch has inflated it.
func (g *guard) ReuseForWrite(oldname, newname string, category vfs.DiskWriteCategory) (vfs.File, error) {
	info, err := g.Stat(oldname)
	if err != nil || info.Size() > 2*g.reserve.unit {
		_ = g.Remove(oldname)
		return g.Create(newname, category)
	}
	f := g.openForWrite(func() (vfs.File, error) { return g.FS.ReuseForWrite(oldname, newname, category) })
	return &logFile{guardedFile: f, size: info.Size()}, nil
}

// OpenReadWrite implements vfs.FS.
func (g *guard) OpenReadWrite(name string, category vfs.DiskWriteCategory, opts ...vfs.OpenOption) (vfs.File, error) {
	return g.openForWrite(func() (vfs.File, error) { return g.FS.OpenReadWrite(name, category, opts...) }), nil
}

// OpenDir implements vfs.FS.
func (g *guard) OpenDir(name string) (vfs.File, error) {
	dir, err := g.FS.OpenDir(name)
	if err != nil {
		return nil, err
	}
	return &guardedFile{File: dir, guard: g}, nil
}

// Open implements vfs.FS. It replaces the error for a missing table, which Pebble considers fatal.
func (g *guard) Open(name string, opts ...vfs.OpenOption) (vfs.File, error) {
	if err := g.marker.checkPath(); err != nil {
		return nil, err
	}
	f, err := g.FS.Open(name, opts...)
	if isTable(name) && errors.Is(err, os.ErrNotExist) {
		return nil, damagedf("%s is missing", name)
	}
	return f, err
}

// List hides its error, such as a lack of file descriptors. pebble.Open lists the directory after it has started
// background work, which panics if Open then fails.
func (g *guard) List(dir string) (names []string, _ error) {
	_ = g.do(func() (err error) {
		names, err = g.FS.List(dir)
		return err
	})
	return names, nil
}

// Remove implements vfs.FS.
func (g *guard) Remove(name string) error {
	return g.doByPath(func() error {
		if err := g.FS.Remove(name); !errors.Is(err, os.ErrNotExist) {
			return err
		}
		return nil
	})
}

// RemoveAll implements vfs.FS.
func (g *guard) RemoveAll(name string) error {
	return g.doByPath(func() error { return g.FS.RemoveAll(name) })
}

// Rename implements vfs.FS.
func (g *guard) Rename(oldname, newname string) error {
	return g.doByPath(func() error { return g.FS.Rename(oldname, newname) })
}

// Link implements vfs.FS.
func (g *guard) Link(oldname, newname string) error {
	return g.doByPath(func() error { return g.FS.Link(oldname, newname) })
}

// MkdirAll creates a directory that only its owner can read.
func (g *guard) MkdirAll(dir string, _ os.FileMode) error {
	return g.doByPath(func() error { return g.FS.MkdirAll(dir, 0o700) })
}

// Lock does nothing, because the marker's lock covers all sessions.
func (g *guard) Lock(string) (io.Closer, error) { return io.NopCloser(nil), nil }

// removeOrphans deletes tables that no manifest can refer to, after Pebble is closed. Pebble would
// delete them only after a successful recovery, which may need their space.
func (g *guard) removeOrphans() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.marker.checkPath() == nil {
		for _, name := range g.newTables {
			_ = g.FS.Remove(name) // the next recovery tries again
		}
	}
}
