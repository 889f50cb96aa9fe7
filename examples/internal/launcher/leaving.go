package launcher

import (
	"context"
	"time"
)

// LeaveContext returns the context in which a node leaves: it ends after limit, or with
// interrupted as its cause once again is closed.
func LeaveContext(again <-chan struct{}, limit time.Duration, interrupted error) (context.Context, context.CancelFunc) {
	ctx, interrupt := context.WithCancelCause(context.Background())
	ctx, cancel := context.WithTimeout(ctx, limit)
	go func() { // ends with ctx
		select {
		case <-again:
			interrupt(interrupted)
		case <-ctx.Done():
		}
	}()
	return ctx, func() { cancel(); interrupt(nil) }
}
