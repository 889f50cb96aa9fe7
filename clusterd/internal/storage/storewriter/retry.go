package storewriter

import "time"

// The pause between two attempts doubles from minBackoff up to maxBackoff.
const (
	minBackoff = 50 * time.Millisecond
	maxBackoff = 2 * time.Second
)

// Retry calls attempt, with exponential backoff, until it reports success. It returns false if quit is
// closed first. It always makes at least one attempt.
func Retry(quit <-chan struct{}, attempt func() (ok bool)) bool {
	for pause := minBackoff; !attempt(); pause = min(2*pause, maxBackoff) {
		select {
		case <-time.After(pause):
		case <-quit:
			return false
		}
	}
	return true
}
