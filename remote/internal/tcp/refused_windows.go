package tcp

import (
	"errors"
	"syscall"
)

// wsaConnRefused is the error that Windows returns for a refused connection. Package syscall defines
// ECONNREFUSED there too, but no system call returns it.
const wsaConnRefused = syscall.Errno(10061)

// IsNobody reports whether a dial failed because nothing listens there.
func IsNobody(err error) bool {
	return errors.Is(err, wsaConnRefused) || errors.Is(err, syscall.ECONNREFUSED)
}
