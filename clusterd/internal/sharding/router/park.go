package router

import (
	"slices"
	"time"
)

// Buffered messages expire, since their home may never be ready. Those that only wait for an entity
// to stop are parked instead: they wait as long as they would have in its mailbox. They have limits
// of their own, so that a hung entity does not fill the buffer that other entities need. Those apply to the same
// messages as maxBufferedPerSlot.

const (
	maxParkedPerEntity = 64 << 10
	maxParkedPerNode   = 256 << 10
)

// parkedMessages precede all other messages of their queue.
type parkedMessages struct{ list []bufferedMessage }

func (p *parkedMessages) len() int {
	if p == nil {
		return 0
	}
	return len(p.list)
}

// awaitsStop reports whether a queue waits for its entity, or another one of its slot, to stop.
// Callers hold the lock.
func (q *queue) awaitsStop() bool {
	return q.state == stopping || q.slot.state == closing && q.slot.movedState == nil || q.awaitsDetached()
}

// parkIfSlow begins to park the messages of a queue that has awaited a stop for a while. Callers hold
// the lock.
func (r *Router) parkIfSlow(q *queue, now time.Time) {
	waited := func(list []bufferedMessage) bool { return len(list) > 0 && now.Sub(list[0].arrivedAt) >= sweepInterval }
	if q.parked == nil && q.awaitsStop() && (waited(q.inbound) || waited(q.local)) {
		q.parked = new(parkedMessages)
	}
}

// lacksParkingRoom reports whether a new message must be refused. A detached entity's whole mailbox
// arrives as new messages, so only the node's limit applies to it. Callers hold the lock.
func (r *Router) lacksParkingRoom(q *queue) bool {
	nodeFull := r.Parked.Load() >= maxParkedPerNode
	if q.awaitsDetached() {
		return nodeFull
	}
	return q.parked != nil && (nodeFull || q.parked.len() >= maxParkedPerEntity)
}

// park parks the deliverable messages of a queue, and handles the router's own among them. Callers
// hold the lock.
func (r *Router) park(q *queue) {
	if q.parked == nil {
		q.parked = new(parkedMessages)
	}
	for _, h := range r.takeDeliverable(q) {
		if part := lateStateOf(h.msg); part != nil {
			q.addLateState(part)
		} else {
			q.parked.list = append(q.parked.list, h)
			r.Parked.Add(1)
		}
	}
}

// unpark puts the parked messages back at the head of the buffer, and restarts their timeouts. Callers hold
// the lock.
func (r *Router) unpark(q *queue) {
	if q.parked == nil {
		return
	}
	list, now := q.parked.list, time.Now()
	for i := range list {
		list[i].arrivedAt, list[i].requeued = now, true
	}
	q.inbound, q.parked = slices.Concat(list, q.inbound), nil
	r.Parked.Add(-int64(len(list)))
	r.addBuffered(q.slot, len(list))
	r.addRequeued(q.slot, int32(len(list)))
}
