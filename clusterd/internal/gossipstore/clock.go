package gossipstore

import "time"

// clock is the cluster's hybrid logical clock (Kulkarni et al., 2014). Only the member that
// bootstraps the tables takes it from its wall clock. A joining node adopts the time of the member it
// copies from, so a wall clock that is a year off neither wins nor loses conflicts.
type clock struct {
	offset int64 // cluster time minus local time
	last   int64 // the highest time issued or observed
}

// read returns the time, which never goes back.
func (c *clock) read(now time.Time) int64 {
	c.last = max(c.last, now.UnixNano()+c.offset)
	return c.last
}

// next returns a time later than any that was issued or observed.
func (c *clock) next(now time.Time) int64 {
	c.last = max(c.last+1, now.UnixNano()+c.offset)
	return c.last
}

// observe advances the clock to another member's time. If that is over a second ahead, it also changes the
// offset. Otherwise the clock would stand still until the local time caught up, and no pull round would
// begin meanwhile.
func (c *clock) observe(now time.Time, t int64) {
	if t > now.UnixNano()+c.offset+int64(time.Second) {
		c.offset = t - now.UnixNano()
	}
	c.last = max(c.last, t)
}

// adopt resets the clock to another member's time, even if that is earlier.
func (c *clock) adopt(now time.Time, t int64) {
	c.offset, c.last = t-now.UnixNano(), t
}
