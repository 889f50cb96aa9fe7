//go:build linux && !race

package rawsocket

import (
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// read reads from a non-blocking socket once.
var read = func(fd uintptr, b []byte) (int, syscall.Errno) { return call(unix.SYS_RECVFROM, unix.SYS_READ, fd, b) }

// write writes to a non-blocking socket once.
var write = func(fd uintptr, b []byte) (int, syscall.Errno) { return call(unix.SYS_SENDTO, unix.SYS_WRITE, fd, b) }

// call prefers the socket call, which skips the kernel's file layer and so takes less CPU time.
// fileTrap serves pipes, and kernels without the other.
func call(trap, fileTrap, fd uintptr, b []byte) (int, syscall.Errno) {
	for {
		n, _, errno := syscall.RawSyscall6(trap, fd, uintptr(unsafe.Pointer(unsafe.SliceData(b))), uintptr(len(b)), 0, 0, 0)
		switch {
		case errno == 0:
			return int(n), 0
		case errno == syscall.EINTR:
		case trap != fileTrap && (errno == syscall.ENOTSOCK || errno == syscall.ENOSYS):
			trap = fileTrap
		default:
			return 0, errno
		}
	}
}
