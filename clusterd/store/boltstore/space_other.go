//go:build !linux

package boltstore

import (
	"errors"
	"math"
	"os"
)

// available is not known here.
func available(string) (int64, error) { return math.MaxInt64, nil }

func allocate(*os.File, int64, int64) error { return errors.ErrUnsupported }
