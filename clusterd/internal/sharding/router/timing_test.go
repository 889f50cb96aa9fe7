package router

import (
	"testing"
	"time"
)

func TestDurations(t *testing.T) {
	var w DurationRecorder
	for _, d := range []time.Duration{-1, 0, time.Microsecond, time.Microsecond + 1, 4 * time.Microsecond, 4*time.Microsecond + 1, time.Hour} {
		w.Add(d)
	}
	count, sum, upTo := w.Durations().Histogram()
	if count != 7 || sum < 3600 || len(upTo) != durationBuckets-1 {
		t.Errorf("got %d, %v, %v", count, sum, upTo)
	}
	for bound, want := range map[time.Duration]uint64{time.Microsecond: 3, 4 * time.Microsecond: 5, 16 * time.Microsecond: 6, 1 << 24 * time.Microsecond: 6} {
		if got := upTo[bound.Seconds()]; got != want {
			t.Errorf("up to %v: got %d, want %d", bound, got, want)
		}
	}
}
