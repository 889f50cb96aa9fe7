// Package rtt estimates the retransmission timeout of requests.
//
// With a fixed timeout, a large response on a slow link is always late. It is requested again and
// again, and the retransmissions saturate the link.
package rtt

import "time"

// halfLife is how fast the estimate decays after a slow response.
const halfLife = 30 * time.Second

// Estimator tracks the slowest recent round trip. Unlike TCP it takes no mean, since small
// responses do not predict a large one. The zero Estimator is ready for use.
type Estimator struct {
	start  time.Time // of the first request
	last   uint64    // the ID of the last request
	peak   time.Duration
	peakAt time.Time
}

// NextID returns a new request ID, never 0. The ID is a timestamp, so even a response to an
// abandoned request gives a sample (RFC 7323, section 4).
func (e *Estimator) NextID(now time.Time) uint64 {
	if e.last == 0 {
		e.start = now
	}
	e.last = max(e.last+1, uint64(max(0, now.Sub(e.start).Microseconds())))
	return e.last
}

// Observe records the response to a request. The sample is capped at longest, since a later
// response was delayed by something other than the link.
func (e *Estimator) Observe(now time.Time, id uint64, longest time.Duration) {
	took := min(now.Sub(e.start)-time.Duration(id)*time.Microsecond, longest)
	if id <= e.last && took >= e.slowest(now) {
		e.peak, e.peakAt = took, now
	}
}

// Timeout returns twice the slowest round trip, and no less than least.
func (e *Estimator) Timeout(now time.Time, least time.Duration) time.Duration {
	return max(least, 2*e.slowest(now))
}

func (e *Estimator) slowest(now time.Time) time.Duration {
	return e.peak >> max(0, now.Sub(e.peakAt)/halfLife)
}
