package datadir

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"runtime"

	"github.com/pando-go/pando/clusterd/store/internal/storedir"
	"github.com/pando-go/pando/clusterd/wholefile"
)

// migrationDir is the subdirectory of a store in which its replacement is built.
const migrationDir = "migration.part"

// Migrate converts all stores in or below dir to an engine, in place. The node must be stopped, and
// the disk needs space for a second copy of the largest store.
//
// Each store is copied, read back and compared, and then replaced by one atomic rename. After an
// error or a crash every store is intact in one of the engines; call Migrate again to finish. A
// store that counts as a copy still does afterwards.
func Migrate(ctx context.Context, dir string, to Engine) error {
	if err := to.Validate(); err != nil {
		return err
	}
	return forEachStore(dir, func(dir string, s Store) error {
		if err := removeLeftovers(dir); err != nil {
			return err
		}
		if kind, err := storedir.KindOf(mainFile(dir)); err != nil || Engine(kind) == to {
			return err
		}
		m := migration{dir: dir, staging: filepath.Join(dir, migrationDir), source: s, to: to}
		err := runSteps(ctx, func() error { return m.build(ctx) }, m.placeData, m.commit)
		return errors.Join(err, removeLeftovers(dir))
	})
}

// migration converts one store.
type migration struct {
	dir, staging string
	source       Store
	to           Engine
}

// build creates and verifies the new store in the staging directory.
func (m migration) build(ctx context.Context) error {
	want, err := digestOf(ctx, m.source)
	if err != nil {
		return err
	}
	target, err := m.to.Open(m.staging)
	if err != nil {
		return err
	}
	defer target.Close()
	if err := errors.Join(copyPairs(ctx, m.source, target), target.Close()); err != nil {
		return err
	}
	if m.source.Copied() { // copying the main file makes the new store a copy too
		file := mainFile(m.staging)
		if err := copyFile(ctx, file, file+".copy"); err != nil {
			return err
		}
		if err := os.Rename(file+".copy", file); err != nil {
			return err
		}
	}
	return verify(ctx, m.staging, want)
}

// placeData moves Pebble's files next to the old store, which ignores them.
func (m migration) placeData() error {
	if m.to != Pebble {
		return nil
	}
	return wholefile.Rename(filepath.Join(m.staging, storedir.PebbleDir), filepath.Join(m.dir, storedir.PebbleDir))
}

// commit replaces the main file, which switches the engine. The old store stays locked until then,
// except on Windows, where an open file cannot be replaced.
func (m migration) commit() error {
	if runtime.GOOS == "windows" {
		if err := m.source.Close(); err != nil {
			return err
		}
	}
	if err := wholefile.Rename(mainFile(m.staging), mainFile(m.dir)); err != nil {
		return err
	}
	return m.source.Close()
}

// removeLeftovers deletes the files of a migration that the store's current engine does not use.
func removeLeftovers(dir string) error {
	kind, err := storedir.KindOf(mainFile(dir))
	if err := errors.Join(err, wholefile.SyncDir(dir)); err != nil { // the switch must be durable first
		return err
	}
	if kind == storedir.Bolt {
		err = os.RemoveAll(filepath.Join(dir, storedir.PebbleDir))
	}
	return errors.Join(err, os.RemoveAll(filepath.Join(dir, migrationDir)))
}
