package wholefile

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

// A directory is filled in a staging directory, which is DIR.part. If DIR is there and empty, it is
// DIR/incomplete.part instead: DIR may be a mount point or a link, and has its own owner and mode.
const (
	stagingSuffix = ".part"
	innerStaging  = "incomplete" + stagingSuffix
)

// ErrStaged is matched by the error for a directory that is being filled, or whose filling did not end.
var ErrStaged = errors.New("is another command at work? If not, delete it")

// StageDir creates a staging directory for the content of dir, which must be new or empty. The caller
// fills it and calls [CommitDir], or removes it.
func StageDir(dir string) (staging string, err error) {
	if err := CheckDir(dir); err != nil {
		return "", err
	}
	staging = filepath.Clean(dir) + stagingSuffix
	if _, err := os.Lstat(dir); err == nil {
		staging = filepath.Join(dir, innerStaging)
	}
	if err := os.MkdirAll(filepath.Dir(staging), 0o700); err != nil {
		return "", err
	}
	if err = os.Mkdir(staging, 0o700); errors.Is(err, os.ErrExist) {
		err = fmt.Errorf("%s: %w", staging, ErrStaged)
	}
	return staging, err
}

// CheckDir returns why [StageDir] would refuse dir, or nil. It changes nothing.
func CheckDir(dir string) error {
	if _, err := os.Lstat(dir); !errors.Is(err, os.ErrNotExist) {
		if err := checkEmpty(dir); err != nil {
			return err
		}
	}
	if staging := Staged(dir); staging != "" {
		return fmt.Errorf("%s: %w", staging, ErrStaged)
	}
	return nil
}

// Staged returns the staging directory of dir if there is one, else "".
func Staged(dir string) string {
	for _, staging := range []string{filepath.Join(dir, innerStaging), filepath.Clean(dir) + stagingSuffix} {
		if _, err := os.Lstat(staging); err == nil {
			return staging
		}
	}
	return ""
}

// checkEmpty refuses a directory that holds anything but its staging directory or lost+found.
func checkEmpty(dir string) error {
	list, err := os.ReadDir(dir)
	if slices.ContainsFunc(list, func(e os.DirEntry) bool { return e.Name() != innerStaging && e.Name() != "lost+found" }) {
		return fmt.Errorf("%s is not empty; refusing to overwrite it", dir)
	}
	return err
}

// CommitDir durably makes a staging directory, whose files are synced, the content of dir. If dir
// exists, the files move one by one in the order of their names. A crash may then leave the later
// ones in the staging directory, which [Staged] reports.
func CommitDir(staging, dir string) error { return commitDir(staging, dir, SyncDir) }

func commitDir(staging, dir string, syncDir func(string) error) error {
	dir = filepath.Clean(dir)
	if filepath.Dir(staging) != dir {
		if err := syncDir(staging); err != nil {
			return err
		}
		return Rename(staging, dir)
	}
	files, err := os.ReadDir(staging)
	if err = errors.Join(err, checkEmpty(dir)); err != nil {
		return err
	}
	for _, f := range files {
		if err := os.Rename(filepath.Join(staging, f.Name()), filepath.Join(dir, f.Name())); err != nil {
			return err
		}
		if err := syncDir(dir); err != nil {
			return err
		}
	}
	return errors.Join(os.Remove(staging), syncDir(dir))
}
