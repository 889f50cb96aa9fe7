//go:build unix

package pebblestore

import "syscall"

// hasFewDescriptors reports whether the limit on open files is so low that connections may need most of it.
func hasFewDescriptors() bool {
	var limit syscall.Rlimit
	return syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) == nil && limit.Cur < 16384
}
