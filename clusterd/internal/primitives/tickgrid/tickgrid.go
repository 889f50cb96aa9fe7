// Package tickgrid schedules periodic work at multiples of its interval on the wall clock.
//
// An idle node spends most of its CPU time on waking up. On a common grid, one wake-up serves several of its
// loops, and also the packets of its peers as far as their clocks agree. Nothing else depends on the wall
// clock: if it is set, one interval is shorter than usual, and none is longer.
package tickgrid

import "time"

// Wait returns the time from now to the next multiple of interval. It is positive, and at most interval.
func Wait(now time.Time, interval time.Duration) time.Duration {
	return interval - now.Sub(now.Truncate(interval))
}

// Next returns the first multiple of interval after now. It keeps the monotonic reading of now.
func Next(now time.Time, interval time.Duration) time.Time { return now.Add(Wait(now, interval)) }
