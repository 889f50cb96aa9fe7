//go:build unix

package endpoint

import (
	"math"
	"syscall"
)

// openFiles returns the limit on open files, 0 if it is unknown.
func openFiles() int {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return 0
	}
	return int(min(uint64(limit.Cur), math.MaxInt32))
}
