package actor

import (
	"context"
	"errors"
	"fmt"

	pa "github.com/asynkron/protoactor-go/actor"
)

// Stop lets an actor finish what is queued, then stops it, and waits until it has
// stopped. An actor that does not exist has stopped. When ctx ends first, Stop
// returns its error; the actor will stop nevertheless. An actor stops itself by
// [Context.Stop]: waiting for itself it would wait for ever. An entity cannot be
// stopped this way.
//
// An actor gives up its address before its Stopped runs. From then on only the ref of its
// spawn waits for it; one of [RefOf] or [ParseRef] finds no actor.
//
// An actor that fails to start is stopped at its next failed start if nothing is queued,
// or else once ctx has ended. In a mailbox with an order, the order to stop is a
// *pa.PoisonPill that is ranked like any message: what it overtakes becomes dead letters.
//
// A parent that waits here decides nothing. If its child fails and the decision is the parent's
// (Escalate, ForAll, [WithStrategy], an untyped parent), Stop waits until ctx ends.
func Stop(ctx context.Context, who Addressable) error {
	if l, ok := who.(interface{ local() *core }); ok {
		if c := l.local(); c != nil {
			if !c.dead.Load() {
				return stopError(c.sys, c.self, c.stopAndWait(ctx))
			}
			// It may be at its last words still. Then its name may be another's.
			if !c.over.Load() {
				if err := c.awaitEnd(ctx); err != nil {
					return stopError(c.sys, c.self, err)
				}
			}
		}
	}
	sys, pid := who.System(), who.PID()
	switch {
	case sys == nil || pid == nil:
		return nil
	case pid.Address == EntityAddress:
		return errors.New("actor: an entity is stopped by its home only")
	}
	if c := sys.coreOf(pid); c != nil {
		return stopError(sys, c.self, c.stopAndWait(ctx))
	}
	err := sys.waitTerminated(ctx, pid, func() { sys.send(pid, poisonMessage) })
	return stopError(sys, func() *pa.PID { return pid }, err)
}

func stopError(sys *System, who func() *pa.PID, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("stop %s: %w", sys.format(who()), err)
}

// ticket is somebody who waits for an actor's end in Stop.
type ticket struct {
	next *ticket         // owned by the actor
	room int             // how many more come before those that nobody waits for are cleared away
	ctx  context.Context // nobody waits after its end
	done chan struct{}   // closed at the actor's end
}

// addTicket also clears away those that nobody waits for, whenever there are twice as many as
// the last time.
func (c *core) addTicket(t *ticket) {
	if c.phase == stopped {
		close(t.done)
		return
	}
	if t.next, c.waiting = c.waiting, t; t.next == nil {
		return
	}
	if t.room = t.next.room - 1; t.room >= 0 {
		return
	}
	t.room = 0
	for p := &t.next; *p != nil; {
		if (*p).ctx.Err() != nil {
			*p = (*p).next
		} else {
			p = &(*p).next
			t.room++
		}
	}
}

// stopIsDue tells an actor that cannot start, and so never comes to the order to stop,
// that it need not try again: it has no other mail, or a Stop has given up waiting.
// own is how many of the queued messages come from the behavior's timers, work and asks.
func (c *core) stopIsDue(own int) bool {
	orders := 0
	for t := c.waiting; t != nil; t = t.next {
		if orders++; t.ctx.Err() != nil {
			return true
		}
	}
	return orders > 0 && !c.kept.holds() && c.queue().UserMessageCount() <= orders+own
}

// endIdle stops an actor that has nothing to do, on the caller's goroutine: two
// changes of goroutine cost more than such an end. It is not done where the end has
// code of the user's to run or others to wait for, which may take its time.
func (c *core) endIdle() bool {
	if !c.ours() || !c.box.Acquire() {
		return false
	}
	defer c.box.Release()
	if c.phase != running || c.ending || c.failed || c.x != nil || !c.straight || !c.h.endsSilently() {
		return false
	}
	c.phase = stopping
	c.finish()
	return true
}

// stopAndWait stops the actor behind what is queued for it.
func (c *core) stopAndWait(ctx context.Context) error {
	if c.endIdle() {
		return nil
	}
	return c.awaitEnd(ctx, poisonMessage)
}

// awaitEnd gives the actor orders and waits until it has stopped.
func (c *core) awaitEnd(ctx context.Context, orders ...any) error {
	t := &ticket{ctx: ctx, done: make(chan struct{})}
	c.postSystem(t)
	for _, o := range orders {
		(*process)(c).SendUserMessage(nil, o)
	}
	select {
	case <-t.done:
		return nil
	case <-c.sys.ended: // nobody will take the ticket out of the mailbox
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// waitTerminated watches pid, does what should make it stop, and waits.
func (s *System) waitTerminated(ctx context.Context, pid *pa.PID, stop func()) error {
	w := &waiter{done: make(chan struct{}, 1)}
	self, _ := s.proto.ProcessRegistry.Add(w, s.anonymous())
	defer s.proto.ProcessRegistry.Remove(self)
	s.sendSystem(pid, &pa.Watch{Watcher: self})
	stop()
	select {
	case <-w.done:
		return nil
	case <-ctx.Done():
		s.sendSystem(pid, &pa.Unwatch{Watcher: self})
		return ctx.Err()
	}
}

// waiter is a process that waits for one Terminated.
type waiter struct{ done chan struct{} }

// SendUserMessage ignores what no one should send here.
func (w *waiter) SendUserMessage(*pa.PID, any) {}

// SendSystemMessage wakes who waits.
func (w *waiter) SendSystemMessage(_ *pa.PID, msg any) {
	if _, ok := msg.(*pa.Terminated); ok {
		select {
		case w.done <- struct{}{}:
		default:
		}
	}
}

// Stop does nothing: who waits removes the waiter.
func (w *waiter) Stop(*pa.PID) {}
