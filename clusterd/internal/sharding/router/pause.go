package router

import (
	"context"
	"slices"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
)

// A node without a lease may have been replaced, so its entities must not start any work. Each entity
// checks the lease before each message. If it has expired, the entity sets aside that message and all
// further ones from its mailbox, and new messages to its refs wait in the queue. When the lease returns,
// the messages that were set aside are handled first. An entity that gets no messages is unaffected.
//
// User messages are not put back into the mailbox, where they would queue behind later messages that were
// sent directly to the actor. A replaySignal stands in for each, so that the mailbox still decides when the
// actor takes one: it takes none while it waits for a restart.

type (
	resumeSignal struct{} // the system message that ends a pause
	replaySignal struct{} // replays the oldest message that was set aside
)

// pause sets aside a message that arrived while the node had no lease.
func (e *entity) pause(msg any) {
	if msg != (replaySignal{}) {
		e.unhandled = append(e.unhandled, msg)
	}
	if q := e.queue; !e.paused {
		e.paused = true
		e.continueFinishing()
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

// Postpone is called by the actor before it takes each message from its stash. Without a lease, it sets msg
// aside ahead of all other messages, so that the actor later resumes at this point.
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

// mayAct reports whether entities may start work. It also waits for Fence, which learns of a new lease
// slightly late: work that started earlier would get a canceled context.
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
