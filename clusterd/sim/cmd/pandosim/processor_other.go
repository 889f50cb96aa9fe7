//go:build !unix

package main

import "time"

// processorTime returns 0, since CPU time is not available on this platform.
func processorTime() time.Duration { return 0 }

// peakMemory returns 0, since it is not available on this platform.
func peakMemory() int64 { return 0 }
