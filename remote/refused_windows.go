package remote

import (
	"errors"
	"syscall"
)

// wsaConnRefused is the error that Windows returns for a refused connection. Package syscall defines
// ECONNREFUSED there too, but no system call returns it.
const wsaConnRefused = syscall.Errno(10061)

// isNobody reports whether a dial failed because nothing listens there.
func isNobody(err error) bool {
	return errors.Is(err, wsaConnRefused) || errors.Is(err, syscall.ECONNREFUSED)
}
