package ring

import (
	"testing"
	"testing/synctest"
	"time"
)

// TestIOTimeoutAdaptsToSlowDisk: with a fixed timeout, every operation of a slow disk would be a fault.
func TestIOTimeoutAdaptsToSlowDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		reports := 0
		m := ioMonitor{kind: "a read", report: func(string) { reports++ }}
		for i, seconds := range []time.Duration{1, 2, 4, 5, 5} {
			m.begin()
			time.Sleep(seconds*time.Second - 1)
			early := m.fault()
			if time.Sleep(time.Nanosecond); early != "" || m.fault() == "" || reports != i+1 {
				t.Errorf("timeout of %d s: got %q before it, %q at it, and %d reports in all", seconds, early, m.fault(), reports)
			}
			if m.succeed(); m.fault() != "" {
				t.Errorf("got the fault %q after a success", m.fault())
			}
		}
	})
}
