package entities

import (
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/node/barrier"
)

// callbackTimeout bounds the wait for a run's last callbacks, which a slow behavior can hold up.
const callbackTimeout = time.Second

// BarrierTimeout is the longest that [Runtime.AwaitBarrier] blocks, unless a slow peer is making progress. A Raft
// transfer that outlasts it is repeated, and waits for the same barrier.
const BarrierTimeout = callbackTimeout + barrier.Timeout

// catchUp asks a shard actor to apply the backend's updates, and then to close the channel.
type catchUp chan struct{}

var _ actor.DeadLetterSuppression = catchUp(nil)

// SuppressDeadLetter implements actor.DeadLetterSuppression.
func (catchUp) SuppressDeadLetter() {}

// NeedsBarrier reports whether a shard's next primary could overtake messages that its entities have sent
// from this node. In a planned move, the backend then ends the run and calls [Runtime.AwaitBarrier].
func (rt *Runtime) NeedsBarrier(shard int) bool {
	s := rt.shards[shard].Load()
	return s != nil && s.needsBarrier.Load()
}

// AwaitBarrier blocks until the callbacks of a shard's ended runs were called and their messages have
// arrived. The shard should move even if it gives up.
func (rt *Runtime) AwaitBarrier(shard int) {
	s, done := rt.shards[shard].Load(), make(catchUp)
	s.mailbox.Tell(done)
	select {
	case <-done:
		s.needsBarrier.Store(false)
	case <-time.After(callbackTimeout):
	case <-rt.ctx.Done():
	}
	barrier.Wait(rt.ctx, rt.sys)
}
