package router

import (
	"sync"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
	"github.com/pando-go/pando/clusterd/internal/sharding/shedding"
)

// Like mailboxes, the buffers are bounded by memory. These limits make Ref.Send wait, and apply to other new messages
// only while the node is near its memory limit.
const (
	maxBufferedPerSlot = 16 << 10                   // messages that wait in one slot
	maxBufferedPerNode = 256 << 10                  // messages that wait on this node
	maxBufferedInMoves = maxBufferedPerNode / 4 * 3 // up to this total, a moving slot has no limit of its own
)

const sweepInterval = 250 * time.Millisecond

// queue holds this node's state for one entity: its actor, if it runs here, and the messages that wait to
// be delivered or forwarded.
type queue struct {
	id         string
	slot       *slot
	entity     *entity           // nil when idle
	restored   *shardpb.Entity   // the state to start with
	inbound    []bufferedMessage // those that need no open route, such as all from other nodes; oldest first
	local      []bufferedMessage // from local senders; they may have to wait for their route to open
	parked     *parkedMessages   // nil unless the queue has to wait for a slow stop
	held       []heldMessage     // see [entity.PostBehindTells]
	adapters   []startedAdapter  // see [entity.AddAdapter]
	retry      *startRetry       // nil if the last start succeeded
	alwaysRuns *alwaysRunning    // nil if the entity runs on demand
	gate       shedding.Gate     // owned by the entity's goroutine
	arrival    *shardpb.Arrived  // the marker that its timers and watches wait for; owned by the entity's goroutine
	finish     *finish           // nil unless the entity postpones its stop; owned by its goroutine
	early      *shardpb.Entity   // see [entity.snapshotEarly]; owned by the entity's goroutine
	saver      *saver            // of the last entity, if the kind is saved; owned by its goroutine
	behavior   userBehaviors     // nil unless the entity runs; owned by the entity's goroutine
	epoch      uint64            // the slot's epoch when the entity started
	lastUsed   atomic.Uint32     // when the last message came, by the clock of Tokens
	inMailbox  atomic.Int32      // messages in the mailbox; counted only with MaxQueue
	work       atomic.Int32      // running calls of actor.Go by the entity and its descendants
	state      entityState
	inStarted  bool // the behavior's Started is running
	draining   bool // a goroutine is in [Router.drain]
	gaveUp     bool // the entity could not start: it waits for a message, or for retryRemembered
	dropped    bool // the stopping entity's unhandled messages are to be refused
}

// bufferedMessage is a message in a queue.
type bufferedMessage struct {
	msg       any // the bare message, or an envelope with its sender
	to        target
	route     *route // the slot's route when the message arrived
	arrivedAt time.Time
	number    uint32 // its place among those that a durable shard has returned
	requeued  bool   // a home has given it back
	mayWait   bool   // its sender retries while the buffers are full
	isTell    bool   // takeAsks has already found that it is not an ask
}

// isControl reports whether msg is the router's own, although it is addressed to an entity.
func isControl(msg any) bool { return lateStateOf(msg) != nil }

// newBuffered copies msg if it is an envelope: the sender may reuse that once Send has returned.
func (r *Router) newBuffered(k key, t target, msg any) bufferedMessage {
	if env, ok := msg.(*pa.MessageEnvelope); ok {
		msg = &pa.MessageEnvelope{Header: env.Header, Message: env.Message, Sender: env.Sender}
	}
	return bufferedMessage{msg: msg, to: t, route: r.table.lookup(k), arrivedAt: time.Now()}
}

func (q *queue) lock()   { q.slot.shard.Lock() }
func (q *queue) unlock() { q.slot.shard.Unlock() }

// stop tells the entity to stop, if it runs. Callers hold the lock.
func (q *queue) stop() {
	if q.state > starting && q.state < stopping {
		q.state = stopping
		q.entity.Box.PostSystemMessage(&pa.Stop{})
	}
}

// isSteady reports whether only a message or its entity can change a queue. That holds for nearly
// all queues, and sweeps and route changes skip them. Callers hold the lock.
func (q *queue) isSteady() bool {
	return q.state != idle && q.state != paused && len(q.inbound)+len(q.local) == 0 && q.parked == nil
}

// updateQueue deletes an unused queue and slot, and records whether the queue is pending. Callers
// hold the lock.
func (r *Router) updateQueue(q *queue) {
	empty := q.entity == nil && len(q.inbound)+len(q.local) == 0 && q.restored == nil &&
		q.alwaysRuns == nil && !q.draining && q.parked == nil && !q.awaitsReturn()
	if empty {
		delete(q.slot.queues, q.id)
	}
	if s := q.slot; s.requeued > s.buffered {
		r.addRequeued(s, s.buffered-s.requeued)
	}
	if q.slot.buffered == 0 {
		q.slot.movingAt = time.Time{}
	}
	r.setPending(q, !empty && !q.isSteady())
	q.slot.deleteIfUnused()
}

// setPending notes whether a queue waits for something. Callers hold the lock.
func (r *Router) setPending(q *queue, pending bool) {
	switch s := q.slot; {
	case pending == s.pending[q]:
	case pending:
		if s.pending == nil {
			s.pending = map[*queue]bool{}
		}
		s.pending[q] = true
		s.shard.pending.Add(1)
		if r.pending.Add(1) == 1 {
			r.poke()
		}
	default:
		delete(s.pending, q)
		if len(s.pending) == 0 {
			s.pending = nil
		}
		s.shard.pending.Add(-1)
		r.pending.Add(-1)
	}
}

// addBuffered adds n to the counts of buffered messages. Callers hold the lock.
func (r *Router) addBuffered(s *slot, n int) {
	s.buffered += int32(n)
	r.Waiting.Add(int64(n))
}

// addRequeued adds n to the counts of requeued messages. Callers hold the lock.
func (r *Router) addRequeued(s *slot, n int32) {
	s.requeued += n
	r.requeued.Add(int64(n))
}

// hasDeliverable reports whether the queue has a message that does not wait for its route. Callers hold the
// lock.
func (r *Router) hasDeliverable(q *queue) bool {
	return !q.awaitsReturn() && (len(q.inbound) > 0 || len(q.local) > 0 && !r.awaitsRoute(q))
}

// takeDeliverable removes and returns the messages that do not wait for their route. Callers hold the lock.
func (r *Router) takeDeliverable(q *queue) []bufferedMessage {
	if r.awaitsRoute(q) {
		list := q.inbound
		q.inbound = nil
		r.addBuffered(q.slot, -len(list))
		return list
	}
	return r.takeAll(q)
}

// takeAll empties a queue. Callers hold the lock.
func (r *Router) takeAll(q *queue) []bufferedMessage {
	list := append(q.inbound, q.local...)
	q.inbound, q.local = nil, nil
	r.addBuffered(q.slot, -len(list))
	return list
}

// enqueue buffers a message, or refuses it, and drains its queue.
func (r *Router) enqueue(k key, id string, h bufferedMessage) {
	if reason := r.tryEnqueue(k, id, h); reason != nil {
		r.owner(k).refuse(h.to, h.msg, reason)
	}
}

// tryEnqueue is enqueue with an error in place of a dead letter.
func (r *Router) tryEnqueue(k key, id string, h bufferedMessage) error {
	o, q := r.owner(k), r.lockSlot(k).queue(id)
	if h.requeued {
		r.addRequeued(q.slot, 1)
	}
	r.noteMoving(q, h.arrivedAt)
	reason := r.checkBuffer(o, q, h)
	if reason == nil {
		h.to.admitted = h.to.admitted || q.isBounded()
		r.addBuffered(q.slot, 1)
		list := &q.inbound
		if h.to.hops == 0 && !h.requeued && (len(q.local) > 0 || !r.keepsArrivalOrder(q)) {
			list = &q.local
		}
		*list = append(*list, h)
		q.slot.unsorted = q.slot.unsorted || h.requeued && q.id == behaviorQueue
	}
	r.drain(q)
	return reason
}

// keepsArrivalOrder reports whether local messages may join those from other nodes, so that their sender
// cannot overtake them from there. Callers hold the lock.
func (r *Router) keepsArrivalOrder(q *queue) bool {
	if q.slot.kind == groupPrefix {
		return r.groups.keepsArrivalOrder(q)
	}
	return q.slot.host != nil && q.slot.state != away && !r.awaitsRoute(q)
}

// noteMoving records if a queue's slot is in a move. Its messages then neither expire nor count against the
// slot's limit: the entity would have taken them, and the move ends at the latest when a member is removed.
// Callers hold the lock.
func (r *Router) noteMoving(q *queue, now time.Time) {
	if s := q.slot; s.state == closing || s.state == inTransit || s.movedState != nil || r.awaitsRoute(q) {
		s.movingAt = now
	}
}

// isBufferFull reports whether a slot or the node buffers too many messages. A slot that buffers none is never full,
// so that a burst to one entity does not keep the others from starting. Callers hold the lock.
func (r *Router) isBufferFull(s *slot) bool {
	own, total := s.buffered-s.requeued, r.Waiting.Load()-r.requeued.Load()
	return own > 0 && total >= maxBufferedPerNode || own >= maxBufferedPerSlot && (s.movingAt.IsZero() || total >= maxBufferedInMoves)
}

// checkBuffer returns an error if a message may not be buffered in a queue. Callers hold the lock.
func (r *Router) checkBuffer(o owner, q *queue, h bufferedMessage) error {
	s := q.slot
	if limit, reason := o.bufferTimeout(s.kind); limit == 0 {
		return reason
	}
	if !h.requeued && s.homeIsFull(h.to, h.msg) {
		return ErrFull
	}
	lacksMemory := r.memory.Full() && !h.to.isMoved()
	limited := h.mayWait || lacksMemory
	switch {
	case s.kind != groupPrefix && h.to.hops > 0 && r.tokens.isRemoved():
		return ErrStopped // the next incarnation would forward it after the sender's later messages
	case s.kind != groupPrefix && h.to.hops > 0 && r.tokens.drained.Load() && !r.hasOtherHome(s):
		return ErrNobody
	case limited && r.isBufferFull(s):
		return ErrFull
	case isControl(h.msg):
	case s.isStrayWake(h.msg):
		return ErrNobody
	case s.kind == groupPrefix && !r.groups.attempts.admit(h.msg):
		return ErrFull
	case q.isBounded() && s.host.exceedsMaxQueue(q.length(), h.to, h.msg):
		return errMaxQueue
	case limited && r.lacksParkingRoom(q):
		return ErrFull
	case lacksMemory:
		return r.checkMemory(q)
	}
	return nil
}

// drain processes a queue as far as its state allows. It is called with the lock and releases it.
// Only one goroutine drains a queue at a time, which keeps the order; it also sees changes made
// meanwhile.
func (r *Router) drain(q *queue) {
	if !q.draining {
		q.draining = true
		for r.step(q) {
		}
		q.draining = false
	}
	r.updateQueue(q)
	q.unlock()
}

// step advances a queue by one action. It returns false if there is nothing to do now. It may release the
// lock meanwhile.
func (r *Router) step(q *queue) bool {
	s := q.slot
	rt, known := r.table.home(s.key)
	elsewhere := known && rt.to.Address != r.self && s.state == away && q.entity == nil
	if len(q.local) > 0 && rt.isClosed() && s.kind != groupPrefix {
		r.tokens.startOpening(s.kind, rt)
	}
	switch {
	case len(q.local) > 0 && r.keepsArrivalOrder(q):
		q.inbound, q.local = append(q.inbound, q.local...), nil
		return true
	case q.parked != nil && !q.awaitsStop():
		r.unpark(q)
		return true
	case (q.parked != nil || q.awaitsDetached()) && r.hasDeliverable(q):
		r.park(q)
		return true
	case q.deliversWhileStopping() && r.hasDeliverable(q):
		r.tokens.deliverBuffered(q)
		return true
	case s.state == here:
		return r.owner(s.key).stepLocal(q)
	case elsewhere && r.hasDeliverable(q):
		return r.forwardBuffered(q, rt)
	}
	return false
}

// forwardBuffered sends buffered messages to their home. A message at the hop limit waits for
// sweepInterval or a new route, so that stale tables can catch up. Its hop count then restarts at
// 1, not 0, so it keeps its origin.
//
// Messages that do not fit into the send queue stay buffered. Once one is about to expire, all are sent
// regardless, so that a sender that is faster than the link cannot keep the buffer full forever. That does not
// happen while a mailbox is moving; see [Router.waitingSince].
func (r *Router) forwardBuffered(q *queue, rt *route) bool {
	q.sortReturned()
	fresh := func(h bufferedMessage) bool { return h.route == rt && time.Since(h.arrivedAt) < sweepInterval }
	if len(q.inbound) > 0 && q.inbound[0].to.hops >= maxHops && fresh(q.inbound[0]) {
		return false
	}
	o, from := r.owner(q.slot.key), &q.inbound
	if len(q.inbound) == 0 {
		from = &q.local
	}
	if from == &q.local && rt.isClosed() || !rt.beginSend(q.slot.key) {
		return true // the route has changed since the caller looked
	}
	defer rt.endSend(q.slot.key)
	list, taken := *from, len(*from) // they count as buffered until they are sent
	*from = nil
	limit, _ := o.bufferTimeout(q.slot.kind)
	since, sentRequeued := r.waitingSince(q.slot), false
	r.forwarders.Add(1)
	defer r.forwarders.Add(-1)
	q.unlock()
	for urgent := false; len(list) > 0; list = list[1:] {
		h := list[0]
		if !fresh(h) {
			h.to.hops = min(h.to.hops, 1)
		}
		h.to.hops, h.to.requeued = min(h.to.hops, maxHops-1), h.requeued
		urgent = urgent || min(time.Since(h.arrivedAt), time.Since(since)) >= limit-2*sweepInterval
		if urgent {
			r.forward(o, rt, h.to, h.msg)
		} else if !r.forwardIfRoom(o, rt, h.to, h.msg) {
			break
		}
		sentRequeued = sentRequeued || h.requeued
		list[0] = bufferedMessage{} // release the message, since the array may be retained
	}
	if sentRequeued && q.slot.host != nil {
		r.requeuedSentAt.Store(new(time.Now()))
	}
	q.lock()
	r.addBuffered(q.slot, len(list)-taken)
	if len(list) == 0 {
		return true
	}
	*from = append(list, *from...)
	r.backloggedAt.Store(new(time.Now()))
	limit, _ = o.bufferTimeout(q.slot.kind)
	return limit == 0 // the owner has stopped meanwhile, and no sweep follows
}

// waitingSince returns the time from which the waits of a slot's messages count, if they arrived before it. A
// mailbox may need any time to cross its link, and is finite. So its messages, and those behind them, expire only
// once this node has stopped making progress with mailboxes. Callers hold the lock.
func (r *Router) waitingSince(s *slot) time.Time {
	if at := r.requeuedSentAt.Load(); at != nil && s.host != nil && s.requeued > 0 && s.state == away && at.After(s.movingAt) {
		return *at
	}
	return s.movingAt
}

// refuseAll refuses buffered messages.
func (r *Router) refuseAll(s *slot, list []bufferedMessage, reason error) {
	for _, h := range list {
		r.owner(s.key).refuse(h.to, h.msg, reason)
	}
}

// drainSlot drains the pending queues of a slot. It is called with the lock and releases it.
func (r *Router) drainSlot(s *slot) { s.forEachPending(r.drain) }

// forwardInBackground drains slots whose messages may go to other nodes. Its callers send heartbeats, and
// encoding a backlog can take longer than other nodes wait for one.
func (r *Router) forwardInBackground(wg *sync.WaitGroup, list ...*slot) {
	if len(list) == 0 {
		return
	}
	r.forwarders.Add(1)
	wg.Go(func() {
		defer r.forwarders.Add(-1)
		for _, s := range list {
			s.shard.Lock()
			r.drainSlot(s)
		}
	})
}

// abortSlot stops the entities of a slot and refuses its buffered messages. It is called with the
// lock and releases it.
func (r *Router) abortSlot(s *slot) {
	s.unmarkAlwaysRunning()
	s.movedState = nil
	var lost []bufferedMessage
	for _, q := range s.queues { // order: entities do not matter to each other
		q.dropped = q.entity != nil
		q.stop() // startEntity stops one that is being spawned
		r.unpark(q)
		lost = append(lost, r.takeAll(q)...)
		q.restored = nil
		r.updateQueue(q)
	}
	s.deleteIfUnused()
	s.shard.Unlock()
	r.refuseAll(s, lost, ErrStopped)
}

// Sweep expires buffered messages and retries blocked queues. It returns when to call it again, or
// zero if no queue is pending. The services of a node share it.
func (r *Router) Sweep(now time.Time) time.Time {
	if r.pending.Load() == 0 {
		return time.Time{}
	}
	if r.loadingEnded() || !now.Before(r.sweepAt) {
		r.sweepAt = now.Add(sweepInterval)
		if r.Backlogged() {
			r.sweepAt = now.Add(roomPoll)
		}
		r.runInBackground(&r.sweeping, func() {
			r.forEachSlot(func(s *slot) bool { return len(s.pending) > 0 }, func(s *slot) {
				s.forEachPending(func(q *queue) { r.sweep(q, now) })
			})
		})
	}
	return r.sweepAt
}

// sweep is Sweep for one queue. It is called with the lock and releases it.
func (r *Router) sweep(q *queue, now time.Time) {
	r.noteMoving(q, now)
	r.parkIfSlow(q, now)
	limit, reason := r.owner(q.slot.key).bufferTimeout(q.slot.kind)
	limit = r.extendForLoading(q, now, limit)
	stalled := now.Sub(r.waitingSince(q.slot)) >= limit
	var late []bufferedMessage
	for _, list := range []*[]bufferedMessage{&q.inbound, &q.local} {
		n := 0
		for stalled && n < len(*list) && now.Sub((*list)[n].arrivedAt) >= limit {
			n++
		}
		late = append(late, (*list)[:n]...)
		clear((*list)[:n]) // release the messages, since the array may live as long as the entity
		*list = (*list)[n:]
	}
	r.Expired.Add(uint64(len(late)))
	late = append(late, q.takeLateAttempts(now)...)
	r.addBuffered(q.slot, -len(late))
	r.drain(q) // the lease may be back unannounced
	r.refuseAll(q.slot, late, reason)
}
