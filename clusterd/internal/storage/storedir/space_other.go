//go:build !linux

package storedir

import (
	"errors"
	"math"
	"os"
)

// Available reports unlimited space on this system.
func Available(string) (int64, error) { return math.MaxInt64, nil }

// Allocate is not supported on this system.
func Allocate(*os.File, int64, int64) error { return errors.ErrUnsupported }
