package caller

import (
	"context"
	"sync/atomic"

	"github.com/pando-go/pando/actor"
)

// epochKey includes the system, because a handler may also call the entities of another cluster.
type epochKey struct{ sys *actor.System }

// WithEpoch is like [context.WithCancel]. The calls that sys makes with the context carry the epoch of a
// shard's state. Cancelling removes it from later calls, so that a context which was detached from a
// handler stays usable.
func WithEpoch(ctx context.Context, sys *actor.System, epoch int64) (context.Context, context.CancelFunc) {
	current := new(atomic.Int64)
	current.Store(epoch)
	ctx, cancel := context.WithCancel(context.WithValue(ctx, epochKey{sys}, current))
	return ctx, func() {
		cancel()
		current.Store(0)
	}
}

// epochOf returns the epoch for a call, or 0. The caller must check afterwards that ctx has not ended.
func (c *Caller) epochOf(ctx context.Context) int64 {
	if current, ok := ctx.Value(epochKey{c.sys}).(*atomic.Int64); ok {
		return current.Load()
	}
	return 0
}
