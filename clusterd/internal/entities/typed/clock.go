package typed

import (
	"sync/atomic"
	"time"
)

// Clock is the wall clock of an actor system, as a caller and as a primary. It is safe for concurrent use.
type Clock struct {
	// Skew is added to each reading. Tests set it.
	Skew atomic.Int64
}

// Now returns the local time in nanoseconds since 1970.
func (c *Clock) Now() int64 { return time.Now().UnixNano() + c.Skew.Load() }

// Wall adds the skew to a reading of the clock.
func (c *Clock) Wall(t time.Time) time.Time { return t.Add(time.Duration(c.Skew.Load())) }
