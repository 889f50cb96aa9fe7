//go:build unix

package main

import (
	"runtime"
	"syscall"
	"time"
)

// processorTime returns the CPU time that this process has used, or 0 if it is unknown. On a shared
// machine, it is more meaningful than elapsed time.
func processorTime() time.Duration {
	var used syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &used) != nil {
		return 0
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// peakMemory is how many bytes of memory this process has had at most; 0 =
// unknown.
func peakMemory() int64 {
	var used syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &used) != nil {
		return 0
	}
	if runtime.GOOS == "darwin" {
		return int64(used.Maxrss)
	}
	return int64(used.Maxrss) << 10 // other systems report KiB
}
