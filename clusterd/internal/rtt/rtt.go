// Package rtt tells how long to wait for an answer before a question is asked again.
//
// With a fixed time-out, a large answer on a slow link is always late. It is asked for again and
// again, and the repeats take all of the link.
package rtt

import "time"

// halfLife is how soon a slow answer is forgotten.
const halfLife = 30 * time.Second

// Estimator keeps the slowest round trip of late. It takes no mean, as TCP does, since small answers
// say nothing of how long the next large one takes. The zero Estimator is ready for use.
type Estimator struct {
	start time.Time // of the first question
	last  uint64    // the number of the last one
	took  time.Duration
	at    time.Time
}

// Ask returns a new number for a question, never 0. It is the time, so that an answer which
// nobody waits for any more tells how long it took (RFC 7323, section 4).
func (e *Estimator) Ask(now time.Time) uint64 {
	if e.last == 0 {
		e.start = now
	}
	e.last = max(e.last+1, uint64(max(0, now.Sub(e.start).Microseconds())))
	return e.last
}

// Answered takes note of the answer to a question. It counts as having taken longest at most:
// what is later has waited for something else than the link.
func (e *Estimator) Answered(now time.Time, number uint64, longest time.Duration) {
	took := min(now.Sub(e.start)-time.Duration(number)*time.Microsecond, longest)
	if number <= e.last && took >= e.slowest(now) {
		e.took, e.at = took, now
	}
}

// Timeout is twice the slowest round trip, or least.
func (e *Estimator) Timeout(now time.Time, least time.Duration) time.Duration {
	return max(least, 2*e.slowest(now))
}

func (e *Estimator) slowest(now time.Time) time.Duration {
	return e.took >> max(0, now.Sub(e.at)/halfLife)
}
