package router

import (
	"context"
	"slices"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
)

// A node without a lease may be one that the others have replaced: whatever it
// hosts must not begin anything. Each entity looks at the clock before each message.
// One that comes too late is set aside, and so is all that its mailbox brings from then on;
// new messages for its refs wait in the queue. When the lease returns, what was set aside
// goes first. An entity for which nothing comes does not notice.
//
// User messages are not put back into the mailbox, where they would come behind what was
// sent to the actor itself meanwhile. A replaySignal stands in for each, so that the mailbox
// still decides when the actor takes one: it takes none while it waits for a restart.

type (
	resumeSignal struct{} // the system message that ends a pause
	replaySignal struct{} // replays the oldest message that was set aside
)

// pause keeps a message that came without a lease.
func (e *entity) pause(msg any) {
	if msg != (replaySignal{}) {
		e.unhandled = append(e.unhandled, msg)
	}
	if q := e.queue; !e.paused {
		e.paused = true
		q.lock()
		if e.isDetached() {
			q.unlock()
			return
		}
		if q.state != stopping {
			q.state = paused
		}
		e.tokens.drain(q) // the lease may be back by now
	}
}

// Postpone is asked by the actor before each message that it takes from its stash. Without
// a lease msg is set aside ahead of all others, to have the actor go on there.
func (e *entity) Postpone(msg any) bool {
	if !e.mustPause() {
		return false
	}
	e.queue.lock()
	e.unhandled = slices.Insert(e.unhandled, 0, msg)
	e.queue.unlock()
	e.pause(replaySignal{})
	return true
}

// MayBeReplaced is called by the actor and its descendants before their Stopped, which cannot wait
// for the lease.
func (e *entity) MayBeReplaced() bool { return e.tokens.cfg.MayBeReplaced() }

// resume ends a pause.
func (e *entity) resume() {
	e.paused = false
	e.unhandled = slices.DeleteFunc(e.unhandled, func(msg any) bool {
		switch msg.(type) {
		case *pa.Started, *pa.Restart, *pa.Terminated:
			e.PostSystemMessage(msg)
			return true
		}
		e.PostUserMessage(replaySignal{})
		return false
	})
}

// replayOne handles the oldest message that was set aside. Signals may be left over from an
// earlier pause.
func (e *entity) replayOne() {
	if len(e.unhandled) == 0 {
		return
	}
	msg := e.unhandled[0]
	e.unhandled[0] = nil
	e.unhandled = e.unhandled[1:]
	if len(e.unhandled) == 0 {
		e.unhandled = nil
	}
	e.handle(msg)
}

// Fence pauses the entities when the lease is lost, and cancels the contexts of running handlers.
// With false, the next Sweep resumes them.
func (t *Tokens) Fence(fenced bool) {
	if fenced {
		t.lease.Load().cancel()
		return
	}
	if t.lease.Load().Err() != nil {
		t.lease.Store(newLease())
	}
	t.sweepAt = time.Time{}
}

// mayAct tells whether anything may begin. The node has its lease a moment before Fence hears
// of it, and what began then would get a context that has ended.
func (t *Tokens) mayAct() bool {
	return t.cfg.MayAct() && !t.Loading() && t.lease.Load().Err() == nil
}

// lease is the parent of the contexts that entities get.
type lease struct {
	context.Context
	cancel context.CancelFunc
}

func newLease() *lease {
	ctx, end := context.WithCancel(context.Background())
	return &lease{ctx, end}
}
