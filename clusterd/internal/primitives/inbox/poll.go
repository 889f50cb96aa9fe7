package inbox

import (
	"context"
	"time"
)

// Poll waits until done returns true or ctx ends, and returns the last result of done. It suits rare
// waits, such as those of a leave, for which a hot path should not have to send a signal.
func Poll(ctx context.Context, done func() bool) bool {
	for !done() {
		select {
		case <-time.After(5 * time.Millisecond):
		case <-ctx.Done():
			return false
		}
	}
	return true
}
