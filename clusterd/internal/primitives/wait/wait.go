// Package wait has waits that end with a context.
package wait

import (
	"context"
	"math"
	"time"
)

// Closed waits until done is closed or ctx ends, and returns the error of ctx. A nil channel counts as closed.
func Closed(ctx context.Context, done <-chan struct{}) error {
	if done != nil {
		select {
		case <-done:
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}

// For waits until d has passed or ctx ends, and returns the error of ctx.
func For(ctx context.Context, d time.Duration) error {
	if d > 0 {
		select {
		case <-time.After(d):
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}

// Sum adds two durations that are not negative, without overflow.
func Sum(a, b time.Duration) time.Duration { return a + min(b, math.MaxInt64-a) }
