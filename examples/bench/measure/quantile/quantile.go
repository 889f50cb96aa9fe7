// Package quantile computes quantiles of durations.
package quantile

import (
	"slices"
	"time"
)

// Of sorts list and returns its q-quantile, for q from 0 to 1. An empty list gives 0.
func Of(list []time.Duration, q float64) time.Duration {
	if len(list) == 0 {
		return 0
	}
	slices.Sort(list)
	return list[min(len(list)-1, int(q*float64(len(list))))]
}
