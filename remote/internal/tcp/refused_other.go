//go:build !windows

package tcp

import (
	"errors"
	"syscall"
)

// IsNobody reports whether a dial failed because nothing listens there.
func IsNobody(err error) bool { return errors.Is(err, syscall.ECONNREFUSED) }
