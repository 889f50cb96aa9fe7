// Package datadir opens and moves the data directories of nodes.
//
//	stores, err := datadir.OpenAll("/var/lib/bank", "entities", "ring")
//	if err != nil {
//		return err
//	}
//	services := []clusterd.Service{
//		durable.Host(durable.Config{Store: stores["entities"]}, Account),
//		ring.Host(ring.Config{Store: stores["ring"]}),
//	}
//
// Stores use Pebble. [Open] converts a bbolt directory of an older release.
//
// # Concurrency
//
// Any goroutine may call the functions. They lock the stores that they use, and return an error
// that matches store.ErrLocked if one is open elsewhere.
package datadir

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/storage/pebblestore"
	"github.com/pando-go/pando/clusterd/internal/storage/storedir"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote/wholefile"
)

// Store is an open store.
type Store interface {
	store.Copied
	store.SpaceReporter
	store.ReverseRanger
	// Snapshot starts a backup. The method can be used as admin.Config.Backup.
	Snapshot() (store.Snapshot, error)
}

func openPebble(dir string, opts ...pebblestore.Option) (Store, error) {
	s, err := pebblestore.Open(dir, opts...)
	if err != nil {
		return nil, err
	}
	return s, nil
}

func mainFile(dir string) string { return filepath.Join(dir, storedir.MainFile) }

func pebbleDir(dir string) string { return filepath.Join(dir, storedir.PebbleDir) }

// Open opens the store in dir, and creates both if necessary.
//
// It first converts a bbolt directory to Pebble, and reports the progress to [slog.Default]. The data
// is copied, read back and compared, and then replaces the old file atomically, so an error or a crash
// loses nothing. If the disk has no space for the second copy, the error matches store.ErrFull and
// says how much to free. A converted store counts as a copy only if it did before.
func Open(dir string) (Store, error) { return OpenWithLogger(dir, nil) }

// OpenWithLogger is like [Open], but reports the progress of a conversion to log, unless that is nil.
func OpenWithLogger(dir string, log *slog.Logger) (Store, error) {
	return open(context.Background(), dir, cmp.Or(log, slog.Default()))
}

func open(ctx context.Context, dir string, log *slog.Logger) (Store, error) {
	kind, err := storedir.KindOf(mainFile(dir))
	switch kind {
	case storedir.Bolt:
		err = convert(ctx, dir, log)
	case storedir.None:
		err = cmp.Or(err, checkNotStaged(dir), checkNoStoreBelow(dir))
	}
	if err != nil {
		return nil, err
	}
	s, err := openPebble(dir)
	if err != nil {
		return nil, err
	}
	if err := finishConversion(dir); err != nil {
		return nil, errors.Join(fmt.Errorf("datadir: %w", err), s.Close())
	}
	return s, nil
}

// checkNotStaged returns an error if dir, or the directory that contains it, is still being filled.
func checkNotStaged(dir string) error {
	if err := storedir.CheckRestore(dir); err != nil {
		return fmt.Errorf("%s: %w", dir, err)
	}
	return nil
}

// Stores holds the stores of one node by name.
type Stores map[string]Store

var validName = regexp.MustCompile(`^[a-z0-9_-]{1,64}$`)

// OpenAll opens a store for each service of a node, in the subdirectories of dir with the given
// names. A name consists of up to 64 lowercase letters, digits, hyphens and underscores.
func OpenAll(dir string, names ...string) (Stores, error) {
	if dir == "" || len(names) == 0 {
		return nil, errors.New("datadir: OpenAll needs a directory and at least one name")
	}
	for i, name := range names {
		if !validName.MatchString(name) || slices.Contains(names[:i], name) {
			return nil, fmt.Errorf("datadir: store name %q is invalid or repeated", name)
		}
	}
	if storedir.Exists(mainFile(dir)) {
		return nil, fmt.Errorf("datadir: %s is a store itself: move its files into the subdirectory for its service, such as %s", dir, filepath.Join(dir, names[0]))
	}
	stores := Stores{}
	for _, name := range names {
		s, err := Open(filepath.Join(dir, name))
		if err != nil {
			return nil, errors.Join(err, stores.Close())
		}
		stores[name] = s
	}
	_ = wholefile.SyncDir(filepath.Join(dir, "..")) // dir may be new; its parent may not be readable
	return stores, nil
}

// Snapshots returns the value for admin.Config.Stores, which enables backups.
func (s Stores) Snapshots() map[string]func() (store.Snapshot, error) {
	m := map[string]func() (store.Snapshot, error){}
	for name, one := range s {
		m[name] = one.Snapshot
	}
	return m
}

// Close closes all stores. Services close their own stores when the node stops; closing them again
// does nothing.
func (s Stores) Close() (err error) {
	for _, one := range s {
		err = errors.Join(err, one.Close())
	}
	return err
}

// List returns the directories of the stores in or below dir. It fails if there are none. It does
// not follow symbolic links below dir.
func List(dir string) (stores []string, err error) {
	err = fs.WalkDir(os.DirFS(dir), ".", func(path string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return fmt.Errorf("%s: %w", dir, err)
		case e.IsDir() && path != "." && (e.Name() == "lost+found" || strings.HasSuffix(path, ".part")):
			return fs.SkipDir
		case e.Name() == storedir.MainFile:
			stores = append(stores, filepath.Dir(filepath.Join(dir, path)))
		}
		return nil
	})
	if err == nil && len(stores) == 0 {
		err = fmt.Errorf("%s contains no store", dir)
	}
	return stores, err
}

// forEachStore opens all stores in or below dir, so that f changes nothing if one is in use, and then
// calls f for each.
func forEachStore(dir string, f func(dir string, s Store) error) (err error) {
	dirs, err := List(dir)
	if err != nil {
		return err
	}
	stores := Stores{}
	defer func() { err = errors.Join(err, stores.Close()) }()
	for _, dir := range dirs {
		s, err := Open(dir)
		if err != nil {
			return err
		}
		stores[dir] = s
	}
	for _, dir := range dirs {
		if err := f(dir, stores[dir]); err != nil {
			return fmt.Errorf("%s: %w", dir, err)
		}
	}
	return nil
}

// checkNoStoreBelow keeps Open from creating an empty store in a directory that OpenAll has created.
func checkNoStoreBelow(dir string) error {
	entries, _ := os.ReadDir(dir) // opening the store reports any problem with dir
	for _, e := range entries {
		if sub := filepath.Join(dir, e.Name()); e.IsDir() && storedir.Exists(pebbleDir(sub)) {
			return fmt.Errorf("datadir: %s is not a store, but contains the store %s: open that one, or choose an empty directory", dir, sub)
		}
	}
	return nil
}
