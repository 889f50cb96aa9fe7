//go:build unix && !aix

package storedir

import (
	"os"

	"golang.org/x/sys/unix"

	"github.com/pando-go/pando/clusterd/store"
)

func tryLock(f *os.File, exclusive bool) error {
	how := unix.LOCK_SH
	if exclusive {
		how = unix.LOCK_EX
	}
	err := unix.Flock(int(f.Fd()), how|unix.LOCK_NB)
	if err == unix.EWOULDBLOCK {
		return store.ErrLocked
	}
	return os.NewSyscallError("flock", err)
}

// unlockToUpgrade does nothing, because flock converts an existing lock.
func unlockToUpgrade(*os.File) {}
