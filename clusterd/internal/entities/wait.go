package entities

import (
	"context"
	"math"
	"time"
)

// await waits until done is closed or ctx ends. A nil channel counts as closed.
func await(ctx context.Context, done <-chan struct{}) error {
	if done != nil {
		select {
		case <-done:
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}

// pause waits until d has passed or ctx ends.
func pause(ctx context.Context, d time.Duration) error {
	if d > 0 {
		select {
		case <-time.After(d):
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}

// forever stands for a limit that is switched off.
const forever = time.Duration(math.MaxInt64)

// plus adds two durations that are not negative, without overflow.
func plus(a, b time.Duration) time.Duration { return a + min(b, forever-a) }
