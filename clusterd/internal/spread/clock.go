package spread

import "time"

// clock is the cluster's: a hybrid logical clock (Kulkarni et al., 2014). Only the
// member that begins the tables reads it off its own wall clock. A joining node takes over
// the time of whom it copies from, so a machine whose clock is wrong by a year neither
// wins over the others nor loses to them.
type clock struct {
	ahead int64 // of the cluster's time to that of this machine
	last  int64 // given or heard of
}

// read returns the time, which never goes back.
func (c *clock) read(now time.Time) int64 {
	c.last = max(c.last, now.UnixNano()+c.ahead)
	return c.last
}

// next returns a time that was never given before.
func (c *clock) next(now time.Time) int64 {
	c.last = max(c.last+1, now.UnixNano()+c.ahead)
	return c.last
}

// observe takes note of another member's time. If that is far ahead, the time goes on from
// there: waiting for this machine's clock could take a year, without any comparison.
func (c *clock) observe(now time.Time, t int64) {
	if t > now.UnixNano()+c.ahead+int64(time.Second) {
		c.ahead = t - now.UnixNano()
	}
	c.last = max(c.last, t)
}

// adopt begins anew with another member's time.
func (c *clock) adopt(now time.Time, t int64) {
	c.ahead, c.last = t-now.UnixNano(), t
}
