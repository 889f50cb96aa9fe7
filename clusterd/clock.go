package clusterd

import (
	"sync/atomic"
	"time"
)

// clock is the time source of the membership and the fence. Go's monotonic clock stops while the
// machine is suspended, so a lease would still look valid hours later. This clock keeps running: to
// the protocol a suspended machine is a paused process.
//
// Reading the boot time, which includes suspension, costs a system call. So the clock compares the
// wall clock with the monotonic one, which is free, and reads the boot time only when they diverge.
type clock struct {
	source     clockSource
	start      time.Time    // with a monotonic reading
	bootOffset int64        // boot time minus running time, at start
	wallOffset atomic.Int64 // wall time minus running time, when slept was last measured
	slept      atomic.Int64 // time suspended since start; never decreases
}

// clockSource provides the machine's clocks, in nanoseconds since arbitrary origins. Tests fake it.
type clockSource interface {
	now() (wall, running int64) // running stands still while the machine sleeps
	bootTime() int64            // like running, but includes sleep
}

// skewTolerance is how far wall and running time may diverge before the boot time is read.
const skewTolerance = 10 * time.Millisecond

func newClock() *clock {
	start := time.Now()
	return newClockFrom(systemClock{start}, start)
}

func newClockFrom(s clockSource, start time.Time) *clock {
	c := &clock{source: s, start: start}
	wall, running := s.now()
	c.bootOffset = s.bootTime() - running
	c.wallOffset.Store(wall - running)
	return c
}

// elapsed is how long the clock has run. Any goroutine.
func (c *clock) elapsed() time.Duration {
	wall, running := c.source.now()
	if moved := time.Duration(wall - running - c.wallOffset.Load()); moved > skewTolerance || moved < -skewTolerance {
		c.measureSleep()
	}
	return time.Duration(running + c.slept.Load())
}

// now is the time for the core. Only its differences mean something, and only to
// other times of this clock.
func (c *clock) now() time.Time { return c.start.Add(c.elapsed()) }

// measureSleep updates slept. If the goroutine stalls between two readings, the result is too low,
// never too high, and it tries again.
func (c *clock) measureSleep() {
	for range 4 {
		wall, before := c.source.now()
		boot := c.source.bootTime()
		_, after := c.source.now()
		slept := boot - after - c.bootOffset
		for old := c.slept.Load(); slept > old && !c.slept.CompareAndSwap(old, slept); {
			old = c.slept.Load()
		}
		if time.Duration(after-before) < skewTolerance {
			c.wallOffset.Store(wall - before)
			return
		}
	}
}

// systemClock is the clockSource of the machine that this process runs on.
type systemClock struct{ start time.Time }

func (m systemClock) now() (wall, running int64) {
	now := time.Now()
	return now.UnixNano(), int64(now.Sub(m.start))
}
