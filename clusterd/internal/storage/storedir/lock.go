package storedir

import (
	"errors"
	"os"
	"time"

	"github.com/pando-go/pando/clusterd/store"
)

// lockTimeout is how long opening a store waits for a process that is about to exit.
const lockTimeout = time.Second

// OpenLocked opens a main file and takes the same lock as bbolt: a shared one if flag is
// os.O_RDONLY, and an exclusive one otherwise. Closing the file releases the lock. The error
// matches store.ErrLocked if the lock is held elsewhere.
func OpenLocked(path string, flag int) (*os.File, error) {
	f, err := os.OpenFile(path, flag, 0o600)
	if err != nil {
		return nil, err
	}
	for start := time.Now(); ; time.Sleep(lockTimeout / 20) {
		if err = tryLock(f, flag != os.O_RDONLY); !errors.Is(err, store.ErrLocked) || time.Since(start) >= lockTimeout {
			break
		}
	}
	if err == nil && !IsAt(f, path) {
		err = store.ErrLocked // the previous holder has replaced the file
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// UpgradeLock makes the shared lock of an open main file exclusive. It does not wait, because the file
// could change meanwhile. The error matches store.ErrLocked if the file has another user, and the
// caller must then close it.
func UpgradeLock(f *os.File) error {
	unlockToUpgrade(f)
	if err := tryLock(f, true); err != nil {
		return err
	}
	if !IsAt(f, f.Name()) {
		return store.ErrLocked // the previous holder has replaced the file
	}
	return nil
}

// IsAt reports whether path names the open file f.
func IsAt(f *os.File, path string) bool {
	opened, err1 := f.Stat()
	named, err2 := os.Stat(path)
	return err1 == nil && err2 == nil && os.SameFile(opened, named)
}
