//go:build !unix

// Package cputime reports the CPU time of this process, on Unix only.
package cputime

import "time"

// Used returns 0 here.
func Used() time.Duration { return 0 }
