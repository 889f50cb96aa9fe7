//go:build !unix

package fdlimit

import "math"

// Process returns the limit of this process.
func Process() Limit { return math.MaxInt32 }
