package router

import (
	"context"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
)

// A node without a lease may be one that the others have replaced: whatever it
// hosts must not begin anything. Each entity looks at the clock before each message.
// One that comes too late is set aside, and with it all that is still in the mailbox, so
// that the order stays; new messages wait in the queue. A mark behind them all tells
// when the mailbox is empty. When the lease returns, what was set aside goes first, then
// the queue. An entity for which nothing comes does not notice.

// pauseMark is the last message that was in a mailbox when its entity paused.
type pauseMark struct{}

// pause keeps a message that came without a lease.
func (e *entity) pause(msg any) {
	q := e.queue
	q.lock()
	e.left = append(e.left, msg)
	first := q.state == running || q.state == starting
	if first {
		q.state = pausing
	}
	q.unlock()
	if first {
		e.still = true
		e.PostUserMessage(pauseMark{})
	}
}

// emptied notes that nothing is left in the mailbox. The lease may be back by now.
func (e *entity) emptied() {
	e.still = false
	e.queue.lock()
	if e.queue.state == pausing {
		e.queue.state = paused
	}
	e.tokens.pump(e.queue)
}

// goOn ends a pause. Callers hold the lock.
func (e *entity) goOn() {
	e.queue.state = running
	for _, msg := range e.left {
		if _, system := msg.(*pa.Terminated); system {
			e.PostSystemMessage(msg)
		} else {
			e.PostUserMessage(msg)
		}
	}
	e.left = nil
}

// Fence pauses what runs here, since the lease is lost, or has the next Sweep let it go
// on. Handlers that run should return: their contexts end.
func (t *Tokens) Fence(fenced bool) {
	if fenced {
		t.lease.Load().end()
		return
	}
	if t.lease.Load().Err() != nil {
		t.lease.Store(newLease())
	}
	t.sweepAt = time.Time{}
}

// lease is the parent of the contexts that entities get.
type lease struct {
	context.Context
	end context.CancelFunc
}

func newLease() *lease {
	ctx, end := context.WithCancel(context.Background())
	return &lease{ctx, end}
}
