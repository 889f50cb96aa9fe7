package router

import (
	"context"
	"fmt"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/mailbox"
)

// This file starts and ends entities.

// startEntity spawns the entity of a queue. It is called with the lock, which it releases while it
// spawns.
func (t *Tokens) startEntity(q *queue) {
	e := &entity{tokens: t, queue: q, state: q.restored}
	q.entity, q.state, q.restored, q.early, q.gaveUp = e, starting, nil, nil, false
	_, q.epoch = t.Home(q.slot.kind, q.slot.slot)
	q.lastUsed.Store(t.clockAt(time.Now())) // an entity that has moved here may get no message for a while
	if q.alwaysRuns != nil {
		q.alwaysRuns.startedAt = time.Now()
	}
	q.slot.liveEntities++
	q.slot.host.entities.Add(1)
	t.Running.Add(1)
	q.unlock()
	err := q.slot.host.spawn(e)
	q.lock()
	switch {
	case err != nil:
		q.dropped = true // the system is closed
		q.unlock()
		t.log.Warn("cannot start entity because this node is stopping", "kind", q.slot.kind, "id", q.id, "error", err)
		t.handleEntityStopped(e)
		q.lock()
	case q.entity == e:
		if q.state == starting {
			q.state = running
		}
		if e.has(moving) || q.dropped {
			q.stop()
		}
	}
}

// handleEntityStopped cleans up after an entity and puts its unhandled messages at the head of the
// queue. It is called on the entity's goroutine.
func (t *Tokens) handleEntityStopped(e *entity) {
	q, s := e.queue, e.queue.slot
	defer t.countStopped(s.host)
	backlog := e.takeBacklog()
	q.lock()
	unhandled := e.unhandled
	e.unhandled = nil
	if e.cell != nil { // the actor was spawned
		e.Box.Close(func(msg any) { unhandled = append(unhandled, msg) })
	}
	if e.isDetached() {
		q.unlock()
		e.handleDetachedStopped(unhandled)
		return
	}
	t.requeue(q, t.rebuffer(q).append(backlog, unhandled))
	if s.state != closing {
		s.host.hasStopped.Store(true)
	}
	straggler := e.has(moving) && s.state == here // its slot was reopened, or stays
	// A Terminated overtakes buffered messages, and may do so at every start.
	worked := e.gotMessage || e.gotTerminated && len(q.inbound) == 0
	startFailed := q.state != stopping && (!worked || e.fault != nil)
	q.state, q.entity = idle, nil
	s.liveEntities--
	if s.host.Remember && e.state == nil && e.fault != nil && (e.gotMessage || e.gotTerminated) {
		e.state = &shardpb.Entity{Id: q.id} // it has run, and could not restart
	}
	switch {
	case e.state == nil || q.dropped:
	case e.has(moving) && !straggler:
		s.savedStates = append(s.savedStates, e.state)
	case startFailed || straggler: // the next start restores it
		q.restored = e.state
	}
	if worked {
		q.retry = nil // forget earlier failed starts
	}
	var lost []bufferedMessage
	reason := ErrStopped
	switch {
	case q.dropped:
		lost, q.dropped = t.takeAll(q), false
	case startFailed:
		lost, reason = t.retryStart(q, e.fault)
	default:
		q.retry = nil
	}
	t.scheduleRestart(q)
	closesAgain := straggler && s.isReopened() && s.stragglerStopped()
	closed, movedState := t.tryFinishClosing(s)
	t.drain(q)
	t.refuseAll(s, lost, reason)
	if closed {
		t.reportStopped(s, movedState)
	} else if closesAgain {
		s.stopForHandOff()
	}
}

// countStopped decrements the counts of running entities.
func (t *Tokens) countStopped(host *kind) {
	host.entities.Add(-1)
	t.countEnded()
}

// countEnded decrements Running, and wakes any goroutine that waits for it to reach zero.
func (t *Tokens) countEnded() {
	if t.Running.Add(-1) == 0 {
		select {
		case t.allStopped <- struct{}{}:
		default:
		}
		t.cfg.Poke() // a leave or shutdown waits for this
	}
}

// isUserMessage reports whether msg is for the behavior, and not internal to the actor system or the
// router.
func isUserMessage(msg any) bool {
	switch msg.(type) {
	case pa.SystemMessage, pa.MailboxMessage, *pa.PoisonPill, *pa.DeadLetterResponse:
		return false
	case mailbox.Carrier, arrivalStamp, countMark, idleCheck, replaySignal, *shardpb.Arrived:
		return false
	case interface{ RanksLast() }: // package actor's Terminated
		return false
	}
	return true
}

// Halt tells all entities to stop and refuses the buffered messages. No entity starts afterwards.
func (t *Tokens) Halt() {
	if !t.stopped.Swap(true) {
		t.background.Go(func() { t.forEachSlot(func(s *slot) bool { return s.kind != groupPrefix }, t.abortSlot) })
	}
}

// Stop ends all entities; ctx bounds the wait for them.
func (t *Tokens) Stop(ctx context.Context) error {
	t.Halt()
	t.waits.Load().cancel()
	t.background.Wait()
	return t.awaitEntitiesStopped(ctx)
}

// Reset stops all entities and forgets all routes. Messages for slots of other nodes stay buffered.
// ctx bounds the wait for the entities.
func (t *Tokens) Reset(ctx context.Context) error {
	t.removedUID.Store(t.sys.UID())
	t.drained.Store(false)
	t.resetting.Store(true)
	defer t.resetting.Store(false)
	t.waits.Load().cancel()
	defer t.waits.Store(newWaits())
	for name := range t.kinds { // order: kinds do not matter to each other
		t.dropSlots(name, slotset.All())
	}
	t.table.retainKinds(nil)
	err := t.awaitEntitiesStopped(ctx)
	t.SetView(&View{}) // only now, since a stopping entity may still restart and read its term from the view
	return err
}

// awaitEntitiesStopped waits until no entity runs; ctx bounds that.
func (t *Tokens) awaitEntitiesStopped(ctx context.Context) error {
	for t.Running.Load() > 0 {
		select {
		case <-t.allStopped:
		case <-ctx.Done():
			return fmt.Errorf("%d entities are still running%s: %w", t.Running.Load(), t.describeRunning(), ctx.Err())
		}
	}
	return nil
}

// describeRunning names an entity that runs, for an error.
func (t *Tokens) describeRunning() (text string) {
	t.filterSlots(func(s *slot) bool {
		if id := s.anyRunningID(); id != "" {
			text = fmt.Sprintf(", including %s %q", s.kind, id)
		}
		return false
	})
	return text
}
