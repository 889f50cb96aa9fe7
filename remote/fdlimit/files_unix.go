//go:build unix

package fdlimit

import (
	"math"
	"syscall"
)

// Process returns the limit of this process.
func Process() Limit {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return math.MaxInt32
	}
	return Limit(min(uint64(limit.Cur), math.MaxInt32))
}
