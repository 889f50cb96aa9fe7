package router

import (
	"slices"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
)

// The messages that a stopped entity has not handled return to its queue. There may be millions, and the
// node's goroutine needs the slot's lock, so they are copied once, and without that lock if possible.

// takeBacklog empties the mailbox of an entity that has stopped, unless it is detached. More messages may arrive
// until the mailbox is closed. It runs on the entity's goroutine, without the lock.
func (e *entity) takeBacklog() []bufferedMessage {
	e.queue.lock()
	e.flags |= ended
	e.queue.held = nil
	template, skip := e.tokens.rebuffer(e.queue), e.cell == nil || e.isDetached()
	e.queue.unlock()
	if skip {
		return nil
	}
	all := slices.Grow(e.unhandled, e.Box.UserMessageCount())
	e.unhandled = nil
	e.Box.Discard(func(msg any) bool { all = append(all, msg); return true })
	return template.append(nil, all)
}

// requeueTemplate is a requeued message without its content.
type requeueTemplate bufferedMessage

// rebuffer returns the template for a queue. Callers hold the lock.
func (t *Tokens) rebuffer(q *queue) requeueTemplate {
	to := target{kind: q.slot.kind, id: q.id, admitted: q.isBounded()}
	return requeueTemplate{to: to, route: t.table.lookup(q.slot.key), arrivedAt: time.Now(), requeued: true}
}

// append adds the messages of a mailbox to list, without the actor's own signals and timer messages. If list has
// to grow, it gets room for the messages that are waiting behind the mailbox.
func (h requeueTemplate) append(list []bufferedMessage, mailbox []any) []bufferedMessage {
	if n := len(mailbox); cap(list)-len(list) < n {
		list = slices.Grow(list, n+min(n, maxParkedPerEntity+maxBufferedPerSlot))
	}
	for _, msg := range mailbox {
		if isUserMessage(pa.UnwrapEnvelopeMessage(msg)) {
			h.msg = msg
			list = append(list, bufferedMessage(h))
		}
	}
	return list
}

// requeue puts a stopped entity's unhandled messages at the head of its queue. Callers hold the lock.
func (t *Tokens) requeue(q *queue, list []bufferedMessage) {
	t.unpark(q)
	q.inMailbox.Store(0)
	t.addBuffered(q.slot, len(list))
	if q.entity.has(moving) {
		t.addRequeued(q.slot, int32(len(list)))
	}
	for _, h := range q.inbound {
		h.isTell = false // takeAsks must scan again, since asks may now precede it
		list = append(list, h)
	}
	q.inbound = list
}

// keepStash puts the stashed messages of an entity that begins to stop for a move ahead of its other unhandled ones.
// If it is detached, those have left already, so it marks the stashed ones for [queue.advanceLateStash].
func (e *entity) keepStash() {
	if e.stopping || !e.isMoving() {
		return
	}
	stash := e.TakeStash()
	e.queue.lock()
	detached := e.isDetached()
	e.queue.unlock()
	for i := 0; detached && i < len(stash); i++ {
		env := pa.WrapEnvelope(stash[i])
		env.SetHeader(lateStashHeader, "1")
		stash[i] = env
	}
	e.unhandled = slices.Insert(e.unhandled, 0, stash...)
}

// lateStashHeader is the only header of a message from the stash of a detached entity.
const lateStashHeader = "pando-stash"

// advanceLateStash moves the stash of a detached entity ahead of the other parked messages. Callers hold the lock.
func (q *queue) advanceLateStash() {
	if q.parked == nil {
		return
	}
	var stash []bufferedMessage
	rest := slices.DeleteFunc(q.parked.list, func(h bufferedMessage) bool {
		env, ok := h.msg.(*pa.MessageEnvelope)
		if ok = ok && env.GetHeader(lateStashHeader) != ""; ok {
			env.Header, stash = nil, append(stash, h)
		}
		return ok
	})
	q.parked.list = slices.Insert(rest, 0, stash...)
}
