package placement

import "time"

// retryTimer schedules the retries of one message. The interval doubles up to eight times the
// first.
type retryTimer struct {
	at       time.Time
	interval time.Duration
}

func (t *retryTimer) due(now time.Time) bool { return !t.at.IsZero() && !now.Before(t.at) }

func (t *retryTimer) reset() { t.interval = 0 }

// backOff schedules the next retry after a send.
func (t *retryTimer) backOff(now time.Time, retry time.Duration) {
	t.interval = min(max(2*t.interval, retry), 8*retry)
	t.at = now.Add(t.interval)
}

// retrySoon resets the interval and schedules a retry, unless an earlier one is pending.
func (t *retryTimer) retrySoon(now time.Time, retry time.Duration) {
	t.interval = retry
	if !t.at.After(now) || t.at.After(now.Add(retry)) {
		t.at = now.Add(retry)
	}
}

// Earliest returns the first of some times, where zero means never.
func Earliest(times ...time.Time) (first time.Time) {
	for _, t := range times {
		if first.IsZero() || !t.IsZero() && t.Before(first) {
			first = t
		}
	}
	return first
}
