// Package wholefile is support code for Pando's own packages, and applications do not need it.
// It writes files and directories atomically, even if the process crashes or the power fails, and
// decodes the files that people edit.
package wholefile

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
)

// Write atomically replaces a file's content. It uses the temporary file PATH.new, so only one
// writer may run at a time.
func Write(path string, data []byte, perm os.FileMode) error {
	draft := path + ".new"
	if err := writeSynced(draft, data, perm); err != nil {
		if gone := os.Remove(draft); !errors.Is(gone, os.ErrNotExist) {
			err = errors.Join(err, gone)
		}
		return err
	}
	return Rename(draft, path)
}

func writeSynced(path string, data []byte, perm os.FileMode) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, perm)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Sync(), f.Close())
}

// Rename durably renames a file that is already synced.
func Rename(from, to string) error {
	if err := os.Rename(from, to); err != nil {
		return err
	}
	return SyncDir(filepath.Dir(to))
}

// SyncDir makes a directory's entries durable. Without it a power cut may lose a new file whose
// content was synced.
func SyncDir(dir string) error {
	if runtime.GOOS == "windows" {
		return nil // it knows no such call
	}
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
