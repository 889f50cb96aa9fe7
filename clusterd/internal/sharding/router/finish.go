package router

import (
	"slices"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/mailbox"
)

// Before an entity stops for a move, it finishes the work that cannot move. First it handles its mailbox up to the
// last message that cannot travel, which it has usually sent to itself. Then it waits for the callbacks of Go and
// AskThen, while an ask or its stash depends on one. Meanwhile it handles tells, since a reply must stay behind
// those of its sender. A further ask could prolong the wait, so from the first one on it sets messages aside and runs
// only callbacks. If a reply arrives behind a tell that it has set aside, it has to handle the messages up to that.

// finishTimeout bounds the wait for callbacks, which may depend on the move.
const finishTimeout = time.Second

// finish is the progress of that work. It is owned by the entity's goroutine.
type finish struct {
	local    int         // the messages that cannot travel and are still to be handled
	due      int         // how many of the messages that were set aside are to be handled
	deadline *time.Timer // nil until the wait for callbacks begins
}

// postponeStop is called for each Stop, and reports whether the entity has work to finish first.
func (e *entity) postponeStop() bool {
	if e.stopping {
		return false
	}
	q := e.queue
	if f := q.finish; f != nil {
		if f.deadline != nil {
			f.deadline.Stop()
			e.allowDetach()
		}
		q.finish = nil
		return false
	}
	if !e.started || e.failed || !e.isMoving() || !e.mayFinish() {
		return false
	}
	local := e.countLocal()
	if local == 0 && !e.AwaitsResults() {
		return false
	}
	q.finish = &finish{local: local}
	e.continueFinishing()
	return true
}

func (e *entity) mayFinish() bool { return !e.paused && e.StopIsPlanned() }

// isLocal reports whether msg is a user's message that cannot travel.
func (e *entity) isLocal(msg any) bool {
	msg = pa.UnwrapEnvelopeMessage(msg)
	return isUserMessage(msg) && e.CheckOwn(msg) != nil
}

// countLocal counts the waiting messages that cannot travel.
func (e *entity) countLocal() (n int) {
	count := func(msg any) bool {
		if e.isLocal(msg) {
			n++
		}
		return false
	}
	for _, msg := range e.unhandled {
		count(msg)
	}
	if e.UserMessageCount() > 0 {
		e.Box.Discard(count)
	}
	return n
}

// awaitsOnlyCallbacks reports whether the entity sets messages aside from msg on, although it has not stopped yet.
func (e *entity) awaitsOnlyCallbacks(msg any) bool {
	f := e.queue.finish
	return f != nil && f.local == 0 && (len(e.unhandled) > 0 || pa.UnwrapEnvelopeSender(msg) != nil)
}

// handleIfAwaited takes a message for which awaitsOnlyCallbacks is true.
func (e *entity) handleIfAwaited(msg any) {
	f, ahead := e.queue.finish, 0
	if isReply(msg) {
		for ahead = len(e.unhandled); ahead > f.due && !isTell(e.unhandled[ahead-1]); {
			ahead--
		}
	}
	switch {
	case msg == replaySignal{}:
		if f.due > 0 {
			f.due--
			e.replayOne()
		}
	case ahead > 0:
		e.unhandled = slices.Insert(e.unhandled, ahead, msg)
		for ; f.due <= ahead; f.due++ {
			e.PostUserMessage(replaySignal{})
		}
	case isCallback(msg):
		e.handle(msg)
	default:
		e.unhandled = append(e.unhandled, msg)
	}
}

// wouldOvertake reports whether msg is a reply to a detached entity, whose tells go to its successor.
func (e *entity) wouldOvertake(msg any) bool {
	e.queue.lock()
	defer e.queue.unlock()
	return isReply(msg) && e.isDetached()
}

// deliversWhileStopping reports whether the entity still gets its messages. Callers hold the lock.
func (q *queue) deliversWhileStopping() bool { return q.entity != nil && q.entity.has(awaitsCallbacks) }

// isCallback reports whether msg is the result of Go or AskThen. A timer's tick carries a message, and moves.
func isCallback(msg any) bool {
	c, ok := msg.(mailbox.Carrier)
	return ok && c.Carried() == nil
}

// reply is the message that brings the result of AskThen.
type reply interface{ CarriesReply() }

func isReply(msg any) bool {
	_, ok := msg.(reply)
	return ok
}

func isTell(msg any) bool {
	return pa.UnwrapEnvelopeSender(msg) == nil && isUserMessage(pa.UnwrapEnvelopeMessage(msg))
}

// finishMessage is called after each message that a finishing entity has handled.
func (e *entity) finishMessage(msg any) {
	if f := e.queue.finish; f.local > 0 && e.isLocal(msg) {
		f.local--
	}
	e.continueFinishing()
}

// continueFinishing stops a finishing entity if it is done, or cannot continue.
func (e *entity) continueFinishing() {
	switch f := e.queue.finish; {
	case f == nil:
	case !e.mayFinish() || f.local == 0 && (e.failed || !e.AwaitsResults()):
		e.Box.PostSystemMessage(&pa.Stop{})
	case f.local == 0 && f.deadline == nil:
		e.queue.lock()
		e.flags |= awaitsCallbacks
		if r := e.queue.slot.release; r != nil {
			r.stalled = true // so that the wait does not slow the whole move
		}
		e.tokens.drain(e.queue)
		f.deadline = time.AfterFunc(finishTimeout, func() {
			e.allowDetach() // a callback may hang
			e.Box.PostSystemMessage(&pa.Stop{})
		})
	}
}

func (e *entity) allowDetach() {
	e.queue.lock()
	defer e.queue.unlock()
	e.flags &^= awaitsCallbacks
}
