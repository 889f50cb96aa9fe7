package detector

import "time"

// Clock is a node's sense of time. Beside the time of day it counts stamps, which only
// this node can read and which never go back, and attention: for how long the node was
// able to listen. What it slept through counts against nobody.
type Clock struct {
	start time.Time     // of the first input: stamps count from here
	now   time.Time     // of the newest input
	since time.Duration // now, since start
	slept time.Duration
}

// Advance moves the clock, which never goes back, and returns its time.
func (c *Clock) Advance(now time.Time) time.Time {
	if c.start.IsZero() {
		c.start, c.now = now, now
	}
	if now.After(c.now) {
		c.now = now
	}
	c.since = c.now.Sub(c.start)
	return c.now
}

// Now returns the time of the newest input.
func (c *Clock) Now() time.Time { return c.now }

// Slept tells that the node was called so much later than it had asked for.
func (c *Clock) Slept(d time.Duration) { c.slept += d }

// Stamp returns what heartbeats are stamped with; it is never 0.
func (c *Clock) Stamp() int64 { return int64(c.since) + 1 }

// Time returns when a stamp was made.
func (c *Clock) Time(stamp int64) time.Time { return c.start.Add(time.Duration(stamp - 1)) }

// Attention returns for how long this node was able to listen.
func (c *Clock) Attention() time.Duration { return c.since - c.slept }
