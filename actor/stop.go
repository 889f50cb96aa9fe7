package actor

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor/internal/actorpb"
)

// Stop lets an actor handle its queued messages, then stops it and waits until it has stopped. A
// nonexistent actor counts as stopped. If ctx is done first, Stop returns its error, and the actor
// still stops. An actor must stop itself with [Context.Stop], since this call would deadlock. An
// entity cannot be stopped this way. If this node rejoins its cluster while Stop waits for an actor
// on another node, Stop returns [ErrRejoined]; call it again.
//
// An actor without children refuses later messages. One with children keeps handling messages until it and
// all its descendants are idle, so the work that they give each other finishes, through a chain of up to 16
// actors. Timers do not count as work. Neither do messages that keep arriving or circulating for more than a quarter
// of a second without a backlog. Then its children stop, all at once, and it still handles what they tell
// it from Stopped.
//
// If an actor has stashed messages, or asks that wait for [Go] or [AskThen], it runs its callbacks and timers
// until five seconds pass in which none of those is finished. Stop returns an error if the actor or a
// descendant leaves such work or queued messages unfinished. It also does if a parent has to refuse messages
// because they arrive much faster than they are handled, since some may be results. An untyped actor stops its
// children immediately, as in protoactor.
//
// An actor releases its address before its Stopped runs. From then on Stop waits only if given the
// ref from Spawn. A ref from [RefOf] or [ParseRef] finds no actor.
//
// An actor that fails to start is stopped at its next failed start if nothing is queued, and
// otherwise once ctx is done. The same applies to an actor that fails after a restart before it
// reads its mailbox.
//
// A parent cannot supervise its children while it is blocked in Stop. If its child fails and the
// decision is the parent's (Escalate, ForAll, [WithStrategy], an untyped parent), Stop waits until
// ctx is done.
func Stop(ctx context.Context, who Addressable) error {
	if l, ok := who.(interface{ local() *core }); ok {
		if c := l.local(); c != nil {
			if !c.dead.Load() {
				return stopError(c.sys, c.self, c.stopAndWait(ctx))
			}
			// Its Stopped may still be running, and another actor may have its name by now.
			if !c.terminated.Load() {
				if err := c.awaitTermination(ctx); err != nil {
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
		return errors.New("actor: an entity can only be stopped by its hosting node")
	}
	if c := sys.coreOf(pid); c != nil {
		return stopError(sys, c.self, c.stopAndWait(ctx))
	}
	err := sys.waitTerminated(ctx, pid, func(self *pa.PID) { sys.send(pid, wrapEnvelope(poisonMessage, self, nil)) })
	return stopError(sys, func() *pa.PID { return pid }, err)
}

func stopError(sys *System, who func() *pa.PID, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("stop %s: %w", sys.format(who()), err)
}

// stopWaiter is a caller that waits for an actor to terminate.
type stopWaiter struct {
	next       *stopWaiter     // owned by the actor
	untilPrune int             // how many more are added before the list is pruned
	ctx        context.Context // the caller has given up when this is done
	done       chan struct{}   // closed at the actor's end
	remote     *pa.PID         // the terminationWaiter of a caller on another node, or nil
	settled    bool            // the caller has waited for the descendants' work already

	// The first waiter of the list keeps these for all. A caller may read unfinished once done is closed.
	reached    bool // the stop request has left the mailbox, so the remaining messages came later
	unfinished bool // work from before the request was dropped
}

// leftWork reports whether the actor has stopped with unfinished work.
func (t *stopWaiter) leftWork() bool {
	select {
	case <-t.done:
		return t.unfinished
	default: // it is not a cell, or had stopped already
		return false
	}
}

// isRemoteStop reports whether a message from another node comes from [Stop].
func isRemoteStop(from *pa.PID, msg any) bool {
	_, ok := msg.(*pa.PoisonPill)
	return ok && from != nil
}

// reportUnfinished tells the callers of Stop on other nodes that work was dropped. It precedes Terminated.
func (c *core) reportUnfinished() {
	for t := c.stopWaiters; t != nil; t = t.next {
		if t.remote != nil {
			c.sys.send(t.remote, behaviorFailure(nil, errUnfinished))
		}
	}
}

// addStopWaiter also prunes the waiters that have given up, whenever the list has doubled.
func (c *core) addStopWaiter(t *stopWaiter) {
	if c.phase == stopped {
		close(t.done)
		return
	}
	t.next, c.stopWaiters = c.stopWaiters, t
	if t.next == nil {
		return
	}
	t.reached, t.unfinished = t.next.reached, t.next.unfinished
	t.untilPrune = t.next.untilPrune - 1
	if t.untilPrune >= 0 {
		return
	}
	t.untilPrune = 0
	for p := &t.next; *p != nil; {
		if (*p).ctx.Err() != nil {
			*p = (*p).next
		} else {
			p = &(*p).next
			t.untilPrune++
		}
	}
}

// stopIsDue reports whether an actor that cannot start, and so never reaches its PoisonPill,
// should stop now. That is so if it has no other messages, or a Stop has given up waiting. own is
// how many of the queued messages come from the behavior's timers, Go and asks.
func (c *core) stopIsDue(own int) bool {
	orders := 0
	for t := c.stopWaiters; t != nil; t = t.next {
		orders++
		if t.ctx.Err() != nil {
			return true
		}
	}
	return orders > 0 && !c.stash.hasMessages() && c.queue().UserMessageCount() <= orders+own
}

// tryStopIdle stops an idle actor on the caller's goroutine, which costs less than two goroutine
// switches. It returns false if stopping might run user code or wait for other actors.
func (c *core) tryStopIdle() bool {
	if !c.hasDefaultMailbox() || !c.box.Acquire() {
		return false
	}
	defer c.box.Release()
	if c.phase != running || c.stopRequested || c.failed || c.x != nil || !c.unfiltered || !c.h.stopsWithoutUserCode() {
		return false
	}
	if c.stopWaiters != nil { // another Stop is about to send its request, and nothing was queued before that
		c.stopWaiters.reached = true
	}
	c.phase = stopping
	c.finishStop()
	return true
}

// stopAndWait stops the actor behind what is queued for it.
func (c *core) stopAndWait(ctx context.Context) error {
	if c.tryStopIdle() {
		return nil
	}
	return c.awaitTermination(ctx, poisonMessage)
}

// awaitTermination sends the actor orders as user messages and waits until it has stopped.
func (c *core) awaitTermination(ctx context.Context, orders ...any) error {
	t := &stopWaiter{ctx: ctx, done: make(chan struct{})}
	c.postSystem(t)
	for _, o := range orders {
		(*process)(c).SendUserMessage(nil, o)
	}
	select {
	case <-t.done:
		if t.unfinished && len(orders) > 0 {
			return errUnfinished
		}
		return nil
	case <-c.sys.terminated: // the mailbox will not run again
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// waitTerminated watches pid, does what should make it stop, and waits.
func (s *System) waitTerminated(ctx context.Context, pid *pa.PID, stop func(self *pa.PID)) error {
	w, uid := &terminationWaiter{done: make(chan *pa.Terminated, 1)}, s.UID()
	self, _ := s.proto.ProcessRegistry.Add(w, s.nextAnonymousID())
	defer s.proto.ProcessRegistry.Remove(self)
	s.sendSystem(pid, &pa.Watch{Watcher: self})
	stop(self)
	select {
	case t := <-w.done:
		if s.endedByRejoin(t, uid) {
			return ErrRejoined
		}
		if w.unfinished.Load() {
			return errUnfinished
		}
		return nil
	case <-ctx.Done():
		s.sendSystem(pid, &pa.Unwatch{Watcher: self})
		return ctx.Err()
	}
}

// terminationWaiter is a process that waits for one Terminated.
type terminationWaiter struct {
	done       chan *pa.Terminated
	unfinished atomic.Bool
}

// SendUserMessage takes the report of [core.reportUnfinished].
func (w *terminationWaiter) SendUserMessage(_ *pa.PID, msg any) {
	if f, ok := pa.UnwrapEnvelopeMessage(msg).(*actorpb.Failure); ok && f.GetReason() == actorpb.Reason_REASON_FAILED {
		w.unfinished.Store(true)
	}
}

// SendSystemMessage signals done on Terminated.
func (w *terminationWaiter) SendSystemMessage(_ *pa.PID, msg any) {
	if t, ok := msg.(*pa.Terminated); ok {
		select {
		case w.done <- t:
		default:
		}
	}
}

// Stop does nothing: waitTerminated removes the process.
func (w *terminationWaiter) Stop(*pa.PID) {}
