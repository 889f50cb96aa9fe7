//go:build unix

package proclimit

import (
	"math"
	"syscall"
)

// Files returns the limit of this process.
func Files() FileLimit {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return math.MaxInt32
	}
	return FileLimit(min(uint64(limit.Cur), math.MaxInt32))
}
