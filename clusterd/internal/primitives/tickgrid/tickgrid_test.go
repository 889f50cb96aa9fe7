package tickgrid

import (
	"strings"
	"testing"
	"time"
)

func TestWaitIsWithinOneIntervalAtAnyWallTime(t *testing.T) {
	const interval = 250 * time.Millisecond
	for _, second := range []time.Time{{}, time.Unix(-1e9, 0), time.Unix(0, 0), time.Unix(1.8e9, 0), time.Unix(1e11, 0)} {
		for offset, want := range map[time.Duration]time.Duration{0: interval, 1: interval - 1, interval - 1: 1, -1: 1, 3*interval + 7: interval - 7} {
			if got := Wait(second.Add(offset), interval); got != want {
				t.Errorf("Wait at %v + %v = %v, want %v", second, offset, got, want)
			}
		}
	}
}

// Without that reading, a wall clock that is set back would postpone the work.
func TestNextKeepsMonotonicReading(t *testing.T) {
	if next := Next(time.Now(), time.Second); !strings.Contains(next.String(), " m=") {
		t.Errorf("Next = %v, want a monotonic reading", next)
	}
}
