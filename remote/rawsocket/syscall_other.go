//go:build !linux || race

package rawsocket

import "syscall"

// Both are nil: there is no way. The race detector learns from the plain way what happened
// before what.
var (
	read  func(fd uintptr, b []byte) (int, syscall.Errno)
	write func(fd uintptr, b []byte) (int, syscall.Errno)
)
