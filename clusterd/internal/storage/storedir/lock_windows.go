package storedir

import (
	"math"
	"os"

	"golang.org/x/sys/windows"

	"github.com/pando-go/pando/clusterd/store"
)

// tryLock locks the last possible byte, so that the file's content stays readable.
func tryLock(f *os.File, exclusive bool) error {
	flags := uint32(windows.LOCKFILE_FAIL_IMMEDIATELY)
	if exclusive {
		flags |= windows.LOCKFILE_EXCLUSIVE_LOCK
	}
	err := windows.LockFileEx(windows.Handle(f.Fd()), flags, 0, 1, 0, &windows.Overlapped{Offset: math.MaxUint32, OffsetHigh: math.MaxUint32})
	if err == windows.ERROR_LOCK_VIOLATION {
		return store.ErrLocked
	}
	return os.NewSyscallError("LockFileEx", err)
}

// unlockToUpgrade releases the shared lock, which Windows cannot convert.
func unlockToUpgrade(f *os.File) {
	_ = windows.UnlockFileEx(windows.Handle(f.Fd()), 0, 1, 0, &windows.Overlapped{Offset: math.MaxUint32, OffsetHigh: math.MaxUint32}) // tryLock fails too
}
