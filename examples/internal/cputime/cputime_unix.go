//go:build unix

// Package cputime reports the CPU time of this process, user plus system.
package cputime

import (
	"syscall"
	"time"
)

// Used returns the CPU time so far.
func Used() time.Duration {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
