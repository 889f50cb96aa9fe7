//go:build !unix

package proclimit

import "math"

// Files returns the limit of this process.
func Files() FileLimit { return math.MaxInt32 }
