package router

import (
	"fmt"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/sharding/shedding"
)

// This file implements Options.MaxQueue, and sheds the asks that come too late.

var (
	errMaxQueue = fmt.Errorf("%w: the entity's queue has reached MaxQueue", ErrFull)
	errTooLate  = fmt.Errorf("%w: the entity is overloaded, and would not reply in time", ErrFull)
)

// Some messages may fill a queue to a multiple of MaxQueue.
const (
	// ackQueueFactor is for asks with an acknowledgement. Durable entities deliver their sends that
	// way, and their retries must not starve behind a steady overload.
	ackQueueFactor = 2
	// forwardedQueueFactor is for messages that come by way of a former home. That may have accepted
	// a full queue, while new messages have filled the one here. A moved mailbox has no limit.
	forwardedQueueFactor = 2 * ackQueueFactor
)

// countMark precedes each message in a mailbox that is counted in queue.inMailbox. The mailbox's own
// count is only approximate.
type countMark struct{}

// exceedsMaxQueue reports whether msg must be refused when n messages wait before it.
func (k *kind) exceedsMaxQueue(n int, to target, msg any) bool {
	if k.MaxQueue == 0 || n < k.MaxQueue || to.isMoved() {
		return false
	}
	if to.hops > 1 {
		return n/forwardedQueueFactor >= k.MaxQueue
	}
	_, ack := actor.Acknowledgement(pa.UnwrapEnvelopeSender(msg))
	return !ack || n/ackQueueFactor >= k.MaxQueue
}

// homeIsFull reports whether a durable shard that runs here has no room for msg. Callers hold the lock.
func (s *slot) homeIsFull(to target, msg any) bool {
	factor := 1
	if to.hops > 1 {
		factor = forwardedQueueFactor
	}
	return s.home != nil && !s.home.HasRoom(to.kind, msg, factor)
}

// isBounded reports whether MaxQueue applies to a queue. Callers hold the lock.
func (q *queue) isBounded() bool {
	s := q.slot
	return s.host != nil && s.host.MaxQueue > 0 && s.state != away
}

// length returns how many messages wait for the entity of a bounded queue. Callers hold the lock.
func (q *queue) length() int {
	return int(q.inMailbox.Load()) + len(q.inbound) + len(q.local) + q.parked.len()
}

// tryReserve counts a message that is about to go straight into the mailbox, if there is room.
// Callers hold the lock for reading.
func (q *queue) tryReserve(to target, msg any) bool {
	if q.slot.host.exceedsMaxQueue(int(q.inMailbox.Add(1))-1, to, msg) {
		q.inMailbox.Add(-1)
		return false
	}
	q.entity.PostUserMessage(countMark{})
	return true
}

// judge decides whether a message from the mailbox is handled. If it is measured, the caller reports its
// end to the gate. An expired ask is no dead letter, since its caller has had an error.
func (e *entity) judge(msg any) (handle, measured bool) {
	env, ok := msg.(*pa.MessageEnvelope)
	if !ok {
		return true, false
	}
	q, host := e.queue, e.queue.slot.host
	left, ok := actor.TimeLeft(env.Sender)
	if !ok || q.gate.IsOpen(left) {
		return true, false
	}
	switch q.gate.Decide(host.meter.MethodOf(env.Message).Name, time.Now(), left, e.UserMessageCount()) {
	case shedding.Expired:
		host.droppedAsks.Add(1)
	case shedding.TooLate:
		host.refused.Add(1)
		e.tokens.sys.ServiceHandle().DeadLetter(target{kind: q.slot.kind, id: q.id}.ref(), env.Sender, env.Message, errTooLate)
	default:
		return true, true
	}
	return false, false
}

// Shed counts the messages of a kind that were not handled because of overload.
type Shed struct{ DroppedAsks, Refused uint64 }

// Shed returns the totals of a kind that runs here.
func (t *Tokens) Shed(kind string) Shed {
	k := t.kinds[kind]
	return Shed{k.droppedAsks.Load(), k.refused.Load()}
}
