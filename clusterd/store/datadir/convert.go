package datadir

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"github.com/pando-go/pando/clusterd/internal/storage/boltfile"
	"github.com/pando-go/pando/clusterd/internal/storage/pebblestore"
	"github.com/pando-go/pando/clusterd/internal/storage/storedir"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote/wholefile"
)

// conversionDir is the subdirectory of a bbolt store in which its Pebble replacement is built.
const conversionDir = "migration.part"

// conversion replaces a bbolt store with a Pebble store. The bbolt file is never written, and stays
// the main file until one atomic rename. After a crash, the next conversion starts over.
type conversion struct {
	dir    string
	log    *slog.Logger
	source boltStore
}

// convert converts the bbolt store in dir. The caller must call finishConversion.
func convert(ctx context.Context, dir string, log *slog.Logger) error {
	start, c := time.Now(), conversion{dir: dir, log: log.With("dir", dir)}
	c.log.Info("converting store from bbolt to Pebble")
	if err := c.run(ctx); err != nil {
		return fmt.Errorf("datadir: convert %s from bbolt to Pebble: %w", dir, err)
	}
	c.log.Info("converted store from bbolt to Pebble", "bytes", c.source.DataSize(), "took", time.Since(start).Round(time.Millisecond))
	return nil
}

func (c *conversion) run(ctx context.Context) error {
	if err := c.lock(); err != nil {
		return err
	}
	defer c.source.Close()
	if err := c.removeCopy(); err != nil {
		return err
	}
	err := runSteps(ctx, func() error { return c.build(ctx) }, c.placeData, c.commit)
	if err != nil {
		cleanupErr := c.removeCopy()
		return errors.Join(c.explain(err), cleanupErr)
	}
	return ctx.Err()
}

// lock opens the bbolt file, and excludes all other users.
func (c *conversion) lock() (err error) {
	if c.source, err = openBolt(mainFile(c.dir), boltfile.OpenToReplace); err != nil {
		if kind, _ := storedir.KindOf(mainFile(c.dir)); kind == storedir.Pebble {
			return store.ErrLocked // another process has just converted it
		}
		return storeformat.NodeError(err)
	}
	if err := storedir.UpgradeLock(c.source.File()); err != nil {
		return errors.Join(err, c.source.Close())
	}
	return nil
}

func (c *conversion) staging() string { return filepath.Join(c.dir, conversionDir) }

// removeCopy deletes what an unfinished conversion has written. The staging directory goes last,
// because it shows that Pebble's files are such a copy.
func (c *conversion) removeCopy() error {
	if kind, err := storedir.KindOf(mainFile(c.dir)); kind != storedir.Bolt {
		return err // the commit has taken effect
	}
	if data := pebbleDir(c.dir); storedir.Exists(data) {
		if !storedir.Exists(c.staging()) {
			return fmt.Errorf("the directory has both a bbolt file and Pebble's files: if %s is the store that you want, move %s elsewhere; otherwise restore a backup", mainFile(c.dir), data)
		}
		if err := cmp.Or(os.RemoveAll(data), wholefile.SyncDir(c.dir)); err != nil {
			return err
		}
	}
	return os.RemoveAll(c.staging())
}

// build creates the new store in the staging directory, and reads it back.
func (c *conversion) build(ctx context.Context) error {
	target, err := pebblestore.Open(c.staging())
	if err != nil {
		return err
	}
	defer target.Close()
	want, err := copyPairs(ctx, c.withProgress("copy", c.source), target)
	if err := cmp.Or(err, target.Close()); err != nil {
		return err
	}
	if c.source.Copied() { // copying the main file makes the new store a copy too
		file := mainFile(c.staging())
		if err := copyFile(ctx, file, file+".copy"); err != nil {
			return err
		}
		if err := os.Rename(file+".copy", file); err != nil {
			return err
		}
	}
	written, err := openCopy(c.staging())
	if err != nil {
		return err
	}
	defer written.Close()
	return compare(ctx, c.withProgress("verify", written), c.staging(), want)
}

func (c *conversion) withProgress(step string, s store.Store) store.Store {
	return progressStore{Store: s, log: c.log.With("step", step), size: c.source.DataSize()}
}

// placeData moves Pebble's files next to the bbolt file, where they have no effect yet.
func (c *conversion) placeData() error {
	return wholefile.Rename(pebbleDir(c.staging()), pebbleDir(c.dir))
}

// commit replaces the main file, which switches the engine. The rename keeps the new file's ID, so
// the store does not become a copy. The bbolt file stays locked until then, except on Windows, where
// an open file cannot be replaced.
func (c *conversion) commit() error {
	if runtime.GOOS == "windows" {
		if err := c.source.Close(); err != nil {
			return err
		}
	}
	return wholefile.Rename(mainFile(c.staging()), mainFile(c.dir))
}

// explain adds the remedy to the error for a full disk.
func (c *conversion) explain(err error) error {
	if !errors.Is(err, store.ErrFull) && !storedir.IsFull(err) {
		return err
	}
	const mib = 1 << 20
	need := spaceToConvert(c.source.DataSize())/mib + 1
	remedy := "raise the disk quota or the limit on file sizes"
	if available, err := storedir.Available(c.dir); err == nil && available/mib < need {
		remedy = fmt.Sprintf("free %d MiB more on its disk", need-available/mib)
	}
	return fmt.Errorf("%w: the store is unchanged, and converting it needs up to %d MiB: %s, and start again (%w)", store.ErrFull, need, remedy, err)
}

// spaceToConvert returns the bytes that suffice for a Pebble store with its logs, even if the data
// cannot be compressed. While compactions lag behind, its reserve can be as large as its files.
func spaceToConvert(data int64) int64 { return 2*data + min(3*data, 320<<20) + 8<<20 }

// finishConversion removes the staging directory that a commit leaves behind. Callers have opened
// the Pebble store in dir.
func finishConversion(dir string) error {
	staging := filepath.Join(dir, conversionDir)
	if !storedir.Exists(staging) {
		return nil
	}
	if err := wholefile.SyncDir(dir); err != nil { // a crash may have come between the rename and its sync
		return err
	}
	return os.RemoveAll(staging)
}
