package inbox

import "time"

// Timer is the timer in a loop's select. The zero value is ready, and it needs no Stop.
//
// It replaces a time.Timer or time.Ticker that may be due before the select. Such a one fires on the
// waiter's thread. Go 1.26 has one race context for all timers of a synctest bubble, so two such
// loops can crash the race detector, also in users' tests with clustertest.
type Timer struct{ timer *time.Timer }

// After is time.After with a reused timer.
func (t *Timer) After(d time.Duration) <-chan time.Time {
	switch {
	case d <= 0:
		due := make(chan time.Time)
		close(due)
		return due
	case t.timer == nil:
		t.timer = time.NewTimer(d)
	default:
		t.timer.Reset(d)
	}
	return t.timer.C
}
