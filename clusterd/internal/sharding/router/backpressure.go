package router

import (
	"context"
	"errors"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
)

// A full send queue drops a Tell. Two kinds of messages wait for room instead: those of Ref.Send,
// and those that the router has accepted already, such as the mailbox of an entity that moves. They
// leave a part of the queue to others.
//
// Neither waits inside the transport. The route may change meanwhile, and a message that then took
// the old one could be overtaken, or go to a crashed node.

// sendQueue is package remote's process for the actors of another node.
type sendQueue interface {
	// TrySend queues a message, or returns why not, without a dead letter.
	TrySend(to *pa.PID, msg any) error
	// Congested reports whether new messages should wait.
	Congested() bool
	// NearlyFull reports whether even buffered messages should wait.
	NearlyFull() bool
}

const (
	roomPoll     = 20 * time.Millisecond // the longest pause between two checks for room
	starvedAfter = time.Second           // after this wait, a Send has the same priority as buffered messages
)

// sendQueueTo returns the queue to a route's node; nil for this node, and if there is no route.
func (r *Router) sendQueueTo(rt *route) sendQueue {
	if rt == nil || rt.to.Address == "" || rt.to.Address == r.self {
		return nil
	}
	p, _ := r.sys.Proto().ProcessRegistry.Get(rt.node)
	q, _ := p.(sendQueue)
	return q
}

// lacksRoom reports whether a message should wait for a route's send queue.
func (r *Router) lacksRoom(rt *route, isNew bool) bool {
	q := r.sendQueueTo(rt)
	return q != nil && (q.NearlyFull() || isNew && q.Congested())
}

// tryForward is forward with an error in place of a dead letter.
func (r *Router) tryForward(o owner, rt *route, t target, msg any) error {
	q := r.sendQueueTo(rt)
	if q == nil {
		return actor.ErrNoActor
	}
	err := q.TrySend(r.nextHop(o, rt, t, msg))
	if err == nil {
		r.Forwarded.Add(1)
		rt.link.noteSent(t)
	}
	return err
}

// forwardIfRoom is forward, unless the send queue lacks room. Then it returns false.
func (r *Router) forwardIfRoom(o owner, rt *route, t target, msg any) bool {
	_, ownQuota := pa.UnwrapEnvelopeMessage(msg).(actor.DeadLetterSuppression) // a typed call, for example
	if !ownQuota && r.lacksRoom(rt, false) {
		return false
	}
	err := r.tryForward(o, rt, t, msg)
	full := errors.Is(err, actor.ErrMailboxFull)
	if err != nil && !full {
		r.forward(o, rt, t, msg) // the transport counts it and makes the dead letter
	}
	return !full
}

// Backlogged reports whether buffered messages are being forwarded, or have lately waited for a send
// queue. A leaving node must stay meanwhile.
func (r *Router) Backlogged() bool {
	at := r.backloggedAt.Load()
	return r.forwarders.Load() > 0 || at != nil && r.Waiting.Load() > 0 && time.Since(*at) < 4*sweepInterval
}

var _ actor.Sender = (*Router)(nil)

// SendWait implements actor.Sender. It waits for room in the slot's buffer and in the send queue. When ctx
// ends it tries once more with the whole queue, so the link makes it fail only if a Tell would be dropped.
func (r *Router) SendWait(ctx context.Context, pid *pa.PID, msg any) error {
	t, ok := target{}.withName(pid.Id)
	if !ok {
		return ErrBadID
	}
	k, id := r.queueKey(t)
	for waited := time.Duration(0); ; {
		if ended := ctx.Err(); ended != nil || !r.lacksRoom(r.table.lookup(k), waited < starvedAfter) {
			if err := r.tryRoute(k, id, t, msg); err == nil || !r.retryable(k, err, waited) {
				return err
			}
			if ended != nil {
				return ended
			}
		}
		pause := min(waited+time.Millisecond, roomPoll)
		select {
		case <-time.After(pause):
			waited += pause
		case <-ctx.Done():
		}
	}
}

// retryable reports whether a Send is retried after err. The transport learns of a removal a moment before
// the table does.
func (r *Router) retryable(k key, err error, waited time.Duration) bool {
	if err == errNoMemoryToStart { // no queue is emptying, so the wait might never end
		return false
	}
	limit, _ := r.owner(k).bufferTimeout(k.kind)
	return errors.Is(err, actor.ErrMailboxFull) || errors.Is(err, actor.ErrNodeRemoved) && waited < limit
}

// tryRoute is route for a sender that can wait. It returns an error in place of a dead letter.
func (r *Router) tryRoute(k key, id string, t target, msg any) error {
	switch rt, delivered := r.deliverOrLocate(k, id, t, msg); {
	case delivered:
		return nil
	case rt != nil && rt.beginSend(k):
		defer rt.endSend(k)
		return r.tryForward(r.owner(k), rt, t, msg)
	}
	h := r.newBuffered(k, t, msg)
	h.mayWait = true
	return r.tryEnqueue(k, id, h)
}
