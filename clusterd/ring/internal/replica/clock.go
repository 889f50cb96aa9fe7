package replica

import "time"

// clocks holds the notions of time that the roles of one store share.
type clocks struct {
	// now is the monotonic time of the current input.
	now time.Time
	// wallOffset is the wall-clock time minus now. Values expire by the wall clock.
	wallOffset time.Duration
	// clock is the hybrid logical clock. It is at least as high as every stamp issued or observed.
	clock int64
	// node is drawn at random by each process, and distinguishes its stamps, ballots and requests.
	node uint64
}

// stamp advances the hybrid logical clock and returns a unique time.
func (c *clocks) stamp() int64 {
	c.clock = max(c.clock+1, c.now.UnixNano())
	return c.clock
}

// observe makes all later stamps higher than t.
func (c *clocks) observe(t int64) { c.clock = max(c.clock, t) }

// wall returns the time by which values expire.
func (c *clocks) wall() int64 { return c.now.Add(c.wallOffset).UnixNano() }
