package actor

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestLateTickDoesNotDelayTheNext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var ticks []time.Duration
		began, every := time.Now(), &timer{interval: time.Second}
		every.post = func() { ticks = append(ticks, time.Since(began)); every.dequeue() }
		every.start(time.Second)
		every.clock.Reset(2300 * time.Millisecond) // the virtual clock is never late by itself
		time.Sleep(4500 * time.Millisecond)
		every.halt()
		if want := []time.Duration{2300 * time.Millisecond, 3 * time.Second, 4 * time.Second}; !slices.Equal(ticks, want) {
			t.Errorf("ticks at %v, want %v", ticks, want)
		}
	})
}
