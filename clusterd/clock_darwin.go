package clusterd

import "golang.org/x/sys/unix"

// bootTime reads the clock that goes on while the system sleeps, which here is the one
// called monotonic: clock_gettime(3). Go's own is another.
func (m systemClock) bootTime() int64 {
	var t unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_MONOTONIC, &t); err != nil {
		_, running := m.now()
		return running
	}
	return t.Nano()
}
