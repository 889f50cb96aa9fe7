package backup

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/storage/pebblestore"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote/wholefile"
)

// Options configures [Cluster.Restore] and [Set.Restore]. The zero value is valid.
type Options struct {
	// AcceptLoss restores the backup even if data may be missing.
	AcceptLoss bool
	// DryRun performs all checks but creates nothing.
	DryRun bool
	// Progress, if not nil, is called as shards or ranges are written. The work is done/all complete.
	Progress func(done, all int)
}

// Restore creates the directories of the first nodes of a new cluster. One directory is enough if
// its disk can hold all data; further nodes start empty and replicate from it. The error matches
// [ErrIncomplete] if data may be missing.
//
// The stores are written to staging directories, which are renamed once all are written. If a
// rename fails, that staging directory is kept and the error names it.
func (s *Set) Restore(ctx context.Context, dirs []string, o Options) error {
	switch err := CheckDirs(dirs); {
	case err != nil:
		return err
	case s.service == Replicated && len(dirs) > 1:
		return errMergeReplicated
	}
	if err := checkLosses(s.losses, o.AcceptLoss); err != nil || o.DryRun {
		return err
	}
	return fillDirs(dirs, func(staged []string) error { return s.write(ctx, staged, o) })
}

// write creates the restored stores directly in dirs.
func (s *Set) write(ctx context.Context, dirs []string, o Options) error {
	return fillStores(dirs, func(into []store.Store) error { return s.fill(ctx, into, o.Progress) })
}

func checkLosses(losses []string, accept bool) error {
	if len(losses) == 0 || accept {
		return nil
	}
	return fmt.Errorf("%w: %s", ErrIncomplete, strings.Join(losses, "; "))
}

// fillDirs calls fill with a staging directory for each of dirs. It renames them if fill succeeds, and
// removes them otherwise.
func fillDirs(dirs []string, fill func(staged []string) error) error {
	staged, err := stageDirs(dirs)
	if err == nil {
		err = fill(staged)
	}
	if err != nil {
		for _, staging := range staged {
			err = errors.Join(err, os.RemoveAll(staging))
		}
		return err
	}
	for i, staging := range staged {
		if failed := wholefile.CommitDir(staging, dirs[i]); failed != nil {
			err = errors.Join(err, fmt.Errorf("%s is written, but cannot be renamed: %w", staging, failed))
		}
	}
	return err
}

// stageDirs returns the staging directories that it has created, even on error.
func stageDirs(dirs []string) (staged []string, err error) {
	for _, dir := range dirs {
		staging, err := wholefile.StageDir(dir)
		if err != nil {
			return staged, invalidError{err}
		}
		staged = append(staged, staging)
	}
	return staged, nil
}

// fillStores creates a store in each of dirs, calls fill, and closes the stores.
func fillStores(dirs []string, fill func([]store.Store) error) (err error) {
	var into []store.Store
	defer func() { err = errors.Join(err, closeAll(into)) }()
	for _, dir := range dirs {
		target, err := pebblestore.Open(dir) // datadir.Open would refuse the parent of another store
		if err != nil {
			return err
		}
		into = append(into, target)
	}
	return fill(into)
}

// CheckDirs returns an error that matches [ErrInvalid] unless dirs are separate directories that are
// new or empty. [Set.Restore] checks this too; call it first to fail before large backups are read.
func CheckDirs(dirs []string) error {
	if len(dirs) == 0 {
		return invalidError{errors.New("no target directory was given")}
	}
	for i, dir := range dirs {
		if dir == "" || slices.ContainsFunc(dirs[:i], func(other string) bool { return contains(other, dir) || contains(dir, other) }) {
			return invalidError{fmt.Errorf("%q: want different directories, none inside another", dirs)}
		}
		if err := wholefile.CheckDir(filepath.Clean(dir)); err != nil {
			return invalidError{err}
		}
	}
	return nil
}

// contains reports whether path is dir or below it.
func contains(dir, path string) bool {
	dir, _ = filepath.Abs(dir) // without a working directory, creating dir fails anyway
	path, _ = filepath.Abs(path)
	rel, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(rel)
}
