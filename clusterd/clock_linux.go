package clusterd

import "golang.org/x/sys/unix"

// bootTime reads the clock that goes on during suspend.
func (m systemClock) bootTime() int64 {
	var t unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_BOOTTIME, &t); err != nil {
		_, running := m.now()
		return running
	}
	return t.Nano()
}
