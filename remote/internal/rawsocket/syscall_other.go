//go:build !linux || race

package rawsocket

import "syscall"

// Both are nil, which disables raw system calls. They are implemented only for Linux, and the race detector
// relies on ordinary reads and writes to see the order of events.
var (
	read  func(fd uintptr, b []byte) (int, syscall.Errno)
	write func(fd uintptr, b []byte) (int, syscall.Errno)
)
