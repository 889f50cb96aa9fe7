package inbox

import "time"

// Timer is the timer in a loop's select. The zero value is ready, and it needs no Stop.
type Timer struct{ timer *time.Timer }

// After is time.After with a reused timer.
func (t *Timer) After(d time.Duration) <-chan time.Time {
	if t.timer == nil {
		t.timer = time.NewTimer(d)
	} else {
		t.timer.Reset(d)
	}
	return t.timer.C
}
