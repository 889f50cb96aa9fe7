package router

import (
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/clusterd/sharding/internal/shardpb"
)

const (
	maxSlotWaits  = 16 << 10  // messages that wait in one slot
	maxTotalWaits = 256 << 10 // messages that wait on this node
	sweepEvery    = 250 * time.Millisecond
)

// queue is an entity's place on this node: the actor, if it runs here, and the
// messages that wait until it does, or until they can go to its home.
type queue struct {
	id       string
	slot     *slot
	entity   *entity         // nil when idle
	restored *shardpb.Entity // the state to start with
	waiting  []held          // from other nodes, or left by an entity that has ended; oldest first
	own      []held          // of this node: they may have to wait for a marker
	flush    *flush          // of the way that they go now; nil = none was needed
	retry    *retry          // nil if the last start was of use
	standing *standing       // nil if the entity runs on demand
	epoch    uint64          // of the slot when the entity started
	used     atomic.Uint32   // when the last message came, by the clock of Tokens
	state    entityState
	pumping  bool // a goroutine works the queue off
	tired    bool // the entity could not start: it is not tried again before a message comes
	dropped  bool // what the ending entity leaves behind has no receiver
}

// held is a message that waits.
type held struct {
	msg   any    // as it came: raw, or an envelope with the asker
	to    target // as it came
	way   *route // that this node knew when it came
	since time.Time
	told  bool // takeAsks has seen that nobody waits for it
}

// keep copies an envelope: who made it may use it again once Send has returned.
func keep(msg any) any {
	if env, ok := msg.(*pa.MessageEnvelope); ok {
		return &pa.MessageEnvelope{Header: env.Header, Message: env.Message, Sender: env.Sender}
	}
	return msg
}

func (q *queue) lock()   { q.slot.shard.Lock() }
func (q *queue) unlock() { q.slot.shard.Unlock() }

// stop tells the entity to stop, if it runs. Callers hold the lock.
func (q *queue) stop() {
	if q.state > starting && q.state < ending {
		q.state = ending
		q.entity.Box.PostSystemMessage(&pa.Stop{})
	}
}

// settled tells whether only a message or its entity can change a queue. Nearly all are
// settled, and neither sweeps nor news of their slot look at them. Callers hold the lock.
func (q *queue) settled() bool {
	return q.state != idle && q.state != paused && len(q.waiting)+len(q.own) == 0 && q.flush == nil
}

// tidy forgets a queue that says nothing, and its slot, and notes whether another one is
// pending. Callers hold the lock.
func (r *Router) tidy(q *queue) {
	empty := q.entity == nil && len(q.waiting)+len(q.own) == 0 && q.restored == nil && q.standing == nil && !q.pumping && q.flush == nil
	if empty {
		delete(q.slot.queues, q.id)
	}
	r.setPending(q, !empty && !q.settled())
	q.slot.tidy()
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
		if r.pending.Add(1) == 1 {
			r.poke()
		}
	default:
		if delete(s.pending, q); len(s.pending) == 0 {
			s.pending = nil
		}
		r.pending.Add(-1)
	}
}

// count notes that messages begin to wait in a slot, or that they no longer do.
// Callers hold the lock.
func (r *Router) count(s *slot, n int) {
	s.waits += int32(n)
	r.Waiting.Add(int64(n))
}

// ready tells whether a message may go on. Callers hold the lock.
func (r *Router) ready(q *queue) bool { return len(q.waiting) > 0 || len(q.own) > 0 && !r.blocked(q) }

// take takes what may go on. Callers hold the lock.
func (r *Router) take(q *queue) []held {
	if r.blocked(q) {
		list := q.waiting
		q.waiting = nil
		r.count(q.slot, -len(list))
		return list
	}
	return r.takeAll(q)
}

// takeAll empties a queue. Callers hold the lock.
func (r *Router) takeAll(q *queue) []held {
	list := append(q.waiting, q.own...)
	q.waiting, q.own = nil, nil
	r.count(q.slot, -len(list))
	return list
}

// enqueue makes a message wait, then does what can be done with it.
func (r *Router) enqueue(k key, id string, h held) {
	o, q := r.owner(k), r.locked(k).queue(id)
	reason := r.refusal(o, q.slot)
	if reason == nil {
		r.count(q.slot, 1)
		list := &q.waiting
		if h.to.hops == 0 {
			list = &q.own
		}
		*list = append(*list, h)
	}
	r.pump(q)
	if reason != nil {
		o.refuse(h.to, h.msg, reason)
	}
}

// refusal tells why no further message may wait in a slot; nil if it may. Callers hold
// the lock.
func (r *Router) refusal(o owner, s *slot) error {
	if limit, reason := o.patience(s.kind); limit == 0 {
		return reason
	}
	if s.waits >= maxSlotWaits || r.Waiting.Load() >= maxTotalWaits {
		return ErrFull
	}
	return nil
}

// pump works a queue off as far as its state allows. It is called with the lock
// and gives it up. One goroutine at a time works on a queue, so that what waits
// keeps its order; what changes meanwhile, it sees.
func (r *Router) pump(q *queue) {
	if !q.pumping {
		q.pumping = true
		for r.step(q) {
		}
		q.pumping = false
	}
	r.tidy(q)
	q.unlock()
}

// step does one thing for a queue; false if there is nothing to do now. It may give up
// the lock meanwhile.
func (r *Router) step(q *queue) bool {
	s := q.slot
	way, known := r.table.home(s.key)
	elsewhere := known && way.to.Address != r.self && s.state == away && q.entity == nil
	switch {
	case len(q.own) > 0 && (elsewhere || known && s.state == here) && r.mark(q, way):
		return true
	case s.state == here:
		return r.owner(s.key).work(q)
	case elsewhere && r.ready(q):
		return r.sendOn(q, way)
	}
	return false
}

// sendOn forwards what waits to its home. A message that came a long way waits a moment,
// or until this node knows of another way: the nodes that it came through know better
// then. It has come to this one all the same, so it keeps its origin.
func (r *Router) sendOn(q *queue, way *route) bool {
	fresh := func(h held) bool { return h.way == way && time.Since(h.since) < sweepEvery }
	if len(q.waiting) > 0 && q.waiting[0].to.hops >= maxHops && fresh(q.waiting[0]) {
		return false
	}
	list := r.take(q)
	q.unlock()
	for _, h := range list {
		if !fresh(h) {
			h.to.hops = min(h.to.hops, 1)
		}
		h.to.hops = min(h.to.hops, maxHops-1)
		r.forward(r.owner(q.slot.key), way, h.to, h.msg)
	}
	q.lock()
	return true
}

// refuseAll ends messages that have waited.
func (r *Router) refuseAll(s *slot, list []held, reason error) {
	for _, h := range list {
		r.owner(s.key).refuse(h.to, h.msg, reason)
	}
}

// pumpAll works off the pending queues of a slot. It is called with the lock and gives it up.
func (r *Router) pumpAll(s *slot) { s.visit(r.pump) }

// abandon stops what runs in a slot; what waits has no receiver. It is called with the
// lock and gives it up.
func (r *Router) abandon(s *slot) {
	s.dismiss()
	s.cargo = nil
	var lost []held
	for _, q := range s.queues { // order: entities do not matter to each other
		q.dropped = q.entity != nil
		q.stop() // one that is being spawned is told by who spawns it
		lost = append(lost, r.takeAll(q)...)
		q.restored = nil
		r.tidy(q)
	}
	s.tidy()
	s.shard.Unlock()
	r.refuseAll(s, lost, ErrStopped)
}

// Sweep refuses what has waited too long, looks again at what could not go on, and
// tells when to call it again; zero if nothing waits. The services of a node share it.
func (r *Router) Sweep(now time.Time) time.Time {
	if r.pending.Load() == 0 {
		return time.Time{}
	}
	if !now.Before(r.sweepAt) {
		r.sweepAt = now.Add(sweepEvery)
		r.walk(&r.sweeping, func() {
			r.each(func(s *slot) bool { return len(s.pending) > 0 }, func(s *slot) {
				s.visit(func(q *queue) { r.sweep(q, now) })
			})
		})
	}
	return r.sweepAt
}

// sweep is Sweep for one queue. It is called with the lock and gives it up.
func (r *Router) sweep(q *queue, now time.Time) {
	r.forgetFlush(q, now)
	limit, reason := r.owner(q.slot.key).patience(q.slot.kind)
	var late []held
	for _, list := range []*[]held{&q.waiting, &q.own} {
		n := 0
		for n < len(*list) && now.Sub((*list)[n].since) >= limit {
			n++
		}
		late = append(late, (*list)[:n]...)
		*list = (*list)[n:]
	}
	r.count(q.slot, -len(late))
	r.Expired.Add(uint64(len(late)))
	r.pump(q) // the lease may be back without a word, or a marker has taken too long
	r.refuseAll(q.slot, late, reason)
}
