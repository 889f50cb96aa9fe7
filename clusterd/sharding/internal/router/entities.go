package router

import (
	"context"
	"fmt"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/clusterd/sharding/internal/homes"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/mailbox"
)

// This file starts and ends entities.

// start spawns the entity of a queue. It is called with the lock, which it gives
// up while it spawns.
func (t *Tokens) start(q *queue) {
	e := &entity{tokens: t, queue: q, state: q.restored}
	q.entity, q.state, q.restored, q.tired = e, starting, nil, false
	_, q.epoch = t.Home(q.slot.kind, q.slot.slot)
	q.used.Store(t.second(time.Now())) // what came with its state may get no message for a while
	if q.standing != nil {
		q.standing.began = time.Now()
	}
	q.slot.open++
	q.slot.host.entities.Add(1)
	t.Running.Add(1)
	q.unlock()
	err := q.slot.host.spawn(e)
	q.lock()
	switch {
	case err != nil:
		q.dropped = true // the system is closed
		q.unlock()
		t.log.Warn("entity is not started: this node stops", "kind", q.slot.kind, "id", q.id, "error", err)
		t.ended(e)
		q.lock()
	case q.entity == e:
		if q.state == starting {
			q.state = running
		}
		if e.moving || q.dropped {
			q.stop()
		}
	}
}

// ended notes that an entity has stopped. What it has not handled goes to the head of
// the queue. It is called on the entity's goroutine.
func (t *Tokens) ended(e *entity) {
	q, s := e.queue, e.queue.slot
	q.lock()
	left := e.left
	e.left = nil
	if e.cell != nil { // it has begun
		e.Box.Close(func(msg any) { left = append(left, msg) })
	}
	t.requeue(q, left)
	// News of an end overtakes what waits, and may do so at every start.
	worked := e.took || e.told && len(q.waiting) == 0
	futile := q.state != ending && (!worked || e.fault != nil)
	q.state, q.entity = idle, nil
	s.open--
	switch {
	case e.state == nil || q.dropped:
	case e.moving:
		s.leaves = append(s.leaves, e.state)
	case futile: // the next one will begin with it
		q.restored = e.state
	}
	var lost []held
	reason := ErrStopped
	switch {
	case q.dropped:
		lost, q.dropped = t.takeAll(q), false
	case futile:
		lost, reason = t.again(q, e.fault)
	default:
		q.retry = nil
	}
	t.restart(q)
	closed, cargo := t.closed(s)
	t.pump(q)
	t.refuseAll(s, lost, reason)
	if closed {
		t.cfg.Closed(homes.Stopped{Kind: s.kind, Slots: slots.SetOf(s.slot), Cargo: cargo})
	}
	s.host.entities.Add(-1)
	if t.Running.Add(-1) == 0 {
		select {
		case t.quiet <- struct{}{}:
		default:
		}
		t.cfg.Poke() // a cluster that shuts down waits for this
	}
}

// requeue puts what an entity left behind before what came later. The actor's
// own signals, timers and the like, end with it.
func (t *Tokens) requeue(q *queue, left []any) {
	var list []held
	now, way := time.Now(), t.table.at(q.slot.key)
	for _, msg := range left {
		if _, m, _ := pa.UnwrapEnvelope(msg); isUsers(m) {
			list = append(list, held{msg: msg, to: target{kind: q.slot.kind, id: q.id}, way: way, since: now})
		}
	}
	t.count(q.slot, len(list))
	for _, h := range q.waiting {
		h.told = false // there may be asks before it now
		list = append(list, h)
	}
	q.waiting = list
}

// isUsers tells messages for the behavior from those of the actor system.
func isUsers(msg any) bool {
	switch msg.(type) {
	case pa.SystemMessage, pa.MailboxMessage, *pa.PoisonPill, *pa.DeadLetterResponse:
		return false
	case mailbox.Carrier, sentMark, idleMark, turnMark:
		return false
	}
	return true
}

// Halt tells all entities to stop; nothing starts any more, and what waits has
// no receiver.
func (t *Tokens) Halt() {
	if !t.stopped.Swap(true) {
		t.walks.Go(func() { t.each(func(s *slot) bool { return s.kind != groupPrefix }, t.abandon) })
	}
}

// Stop ends all entities; ctx bounds the wait for them.
func (t *Tokens) Stop(ctx context.Context) error {
	t.Halt()
	t.walks.Wait()
	return t.quiesce(ctx)
}

// Reset ends all entities and forgets where slots are. What waits for the home of a
// slot that is not here waits on. ctx bounds the wait for what runs.
func (t *Tokens) Reset(ctx context.Context) error {
	for name := range t.kinds { // order: kinds do not matter to each other
		t.lose(name, slots.All())
	}
	t.table.keep(nil)
	err := t.quiesce(ctx)
	t.Follow(&View{}) // not before, as a restart of an entity that ends takes its term from the view
	return err
}

// quiesce waits until no entity runs; ctx bounds that.
func (t *Tokens) quiesce(ctx context.Context) error {
	for t.Running.Load() > 0 {
		select {
		case <-t.quiet:
		case <-ctx.Done():
			return fmt.Errorf("%d entities still run%s: %w", t.Running.Load(), t.oneRunning(), ctx.Err())
		}
	}
	return nil
}

// oneRunning names an entity that runs, for an error.
func (t *Tokens) oneRunning() (text string) {
	t.scan(func(s *slot) bool {
		if id := s.oneRunning(); id != "" {
			text = fmt.Sprintf(", among them %s %q", s.kind, id)
		}
		return false
	})
	return text
}
