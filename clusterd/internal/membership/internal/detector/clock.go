package detector

import "time"

// Clock is a node's clock. Beside the time of day it provides monotonic stamps, which only this
// node can interpret, and the awake time. That excludes this node's own stalls, so they do not
// count as silence of a peer.
type Clock struct {
	start   time.Time     // of the first input: stamps count from here
	now     time.Time     // of the newest input
	elapsed time.Duration // now, since start
	stalled time.Duration
}

// Advance moves the clock, which never goes back, and returns its time.
func (c *Clock) Advance(now time.Time) time.Time {
	if c.start.IsZero() {
		c.start, c.now = now, now
	}
	if now.After(c.now) {
		c.now = now
	}
	c.elapsed = c.now.Sub(c.start)
	return c.now
}

// Now returns the time of the newest input.
func (c *Clock) Now() time.Time { return c.now }

// AddStall records that the node ran d later than it had asked for.
func (c *Clock) AddStall(d time.Duration) { c.stalled += d }

// Stamp returns what heartbeats are stamped with; it is never 0.
func (c *Clock) Stamp() int64 { return int64(c.elapsed) + 1 }

// Time returns when a stamp was made.
func (c *Clock) Time(stamp int64) time.Time { return c.start.Add(time.Duration(stamp - 1)) }

// AwakeTime returns the time since the first input, without stalls.
func (c *Clock) AwakeTime() time.Duration { return c.elapsed - c.stalled }
