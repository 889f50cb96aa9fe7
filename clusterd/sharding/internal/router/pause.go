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
// sent to the actor itself meanwhile. A mark stands in for each, so that the mailbox
// still decides when the actor takes one: it takes none while it waits for a restart.

type (
	goOnMark struct{} // the system message that ends a pause
	turnMark struct{} // the turn of the oldest message that was set aside
)

// pause keeps a message that came without a lease.
func (e *entity) pause(msg any) {
	if msg != (turnMark{}) {
		e.left = append(e.left, msg)
	}
	if q := e.queue; !e.still {
		e.still = true
		q.lock()
		if q.state != ending {
			q.state = paused
		}
		e.tokens.pump(q) // the lease may be back by now
	}
}

// Postpone is asked by the actor before each message that it takes from its stash. Without
// a lease msg is set aside ahead of all others, to have the actor go on there.
func (e *entity) Postpone(msg any) bool {
	if !e.mustPause() {
		return false
	}
	e.left = slices.Insert(e.left, 0, msg)
	e.pause(turnMark{})
	return true
}

// goOn ends a pause.
func (e *entity) goOn() {
	e.still = false
	e.left = slices.DeleteFunc(e.left, func(msg any) bool {
		switch msg.(type) {
		case *pa.Started, *pa.Restart, *pa.Terminated:
			e.PostSystemMessage(msg)
			return true
		}
		e.PostUserMessage(turnMark{})
		return false
	})
}

// takeTurn handles the oldest message that was set aside. Marks may be left over from an
// earlier pause.
func (e *entity) takeTurn() {
	if len(e.left) == 0 {
		return
	}
	msg := e.left[0]
	e.left[0] = nil
	if e.left = e.left[1:]; len(e.left) == 0 {
		e.left = nil
	}
	e.handle(msg)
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

// mayAct tells whether anything may begin. The node has its lease a moment before Fence hears
// of it, and what began then would get a context that has ended.
func (t *Tokens) mayAct() bool { return t.cfg.MayAct() && t.lease.Load().Err() == nil }

// lease is the parent of the contexts that entities get.
type lease struct {
	context.Context
	end context.CancelFunc
}

func newLease() *lease {
	ctx, end := context.WithCancel(context.Background())
	return &lease{ctx, end}
}
