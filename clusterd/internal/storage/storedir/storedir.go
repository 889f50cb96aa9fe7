// Package storedir defines the layout of a store's directory, and provides the file system
// operations that packages pebblestore and datadir need. All functions are safe for concurrent use.
//
// Every store has a main file, which is locked while the store is open and whose [FileID] reveals
// a copied directory. It starts with a line of text, except in a directory that is not yet converted
// to Pebble, where it is a bbolt database.
package storedir

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"syscall"

	"github.com/pando-go/pando/remote/wholefile"
)

const (
	// MainFile is the name of the main file.
	MainFile = "shards.db"
	// PebbleDir is the subdirectory with Pebble's files. It sorts before MainFile, so
	// wholefile.CommitDir moves the main file last.
	PebbleDir = "data.pebble"

	// PebbleMagic starts the main file of a Pebble store.
	PebbleMagic = "pando pebblestore "
	// MovedMagic starts the main file that a move leaves behind.
	MovedMagic = "pando store moved "
)

// Kind is what a directory contains.
type Kind string

// The kinds of directories.
const (
	None   Kind = ""
	Bolt   Kind = "bolt"
	Pebble Kind = "pebble"
	Moved  Kind = "moved"
)

// KindOf classifies a store by its main file. Unknown content counts as Bolt, whose checks reject it.
func KindOf(mainFile string) (Kind, error) {
	head, err := readHead(mainFile)
	switch {
	case err != nil && !errors.Is(err, os.ErrNotExist) && !errors.Is(err, syscall.ENOTDIR):
		return None, err
	case bytes.HasPrefix(head, []byte(PebbleMagic)):
		return Pebble, nil
	case bytes.HasPrefix(head, []byte(MovedMagic)):
		return Moved, nil
	case len(head) > 0:
		return Bolt, nil
	case Exists(filepath.Join(filepath.Dir(mainFile), PebbleDir)):
		return Pebble, nil // it has lost its main file, and must not pass for a new store
	}
	return None, nil
}

func readHead(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, 64))
}

// MovedError returns the error for a main file of the kind [Moved].
func MovedError(mainFile string) error {
	return fmt.Errorf("the store was moved: use its new directory, which the text file %s names", mainFile)
}

// CheckRestore returns an error that matches wholefile.ErrStaged if a restore or move into dir, or
// into the directory that contains it, is unfinished.
func CheckRestore(dir string) error {
	if staging := stagingOf(filepath.Clean(dir)); staging != "" && !Exists(filepath.Join(dir, MainFile)) {
		return fmt.Errorf("a restore or move into it is unfinished: %s: %w, and repeat that command", staging, wholefile.ErrStaged)
	}
	return nil
}

// stagingOf returns the staging directory in which the store of dir is being created, or "". That
// directory is empty until the restore writes. One with only other files has an unrelated purpose.
func stagingOf(dir string) string {
	if staging := wholefile.Staged(dir); staging != "" {
		entries, err := os.ReadDir(staging)
		unreadable := errors.Is(err, os.ErrPermission) // another user has run the restore
		if unreadable || err == nil && len(entries) == 0 || Exists(filepath.Join(staging, MainFile)) || Exists(filepath.Join(staging, PebbleDir)) {
			return staging
		}
	}
	if staging := wholefile.Staged(filepath.Dir(dir)); staging != "" {
		if _, err := os.Lstat(filepath.Join(staging, filepath.Base(dir))); err == nil || errors.Is(err, os.ErrPermission) {
			return staging
		}
	}
	return ""
}

// Exists reports whether path exists.
func Exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// IsFull reports whether a write failed for lack of space.
func IsFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EFBIG) || errors.Is(err, syscall.EDQUOT)
}
