package actor

import (
	"slices"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/mailbox"
)

// handleStarted delivers Started, the first time or after a restart.
func (c *core) handleStarted() {
	c.started = true
	c.clearFailure()
	c.sup.recordStart(true)
	c.invokeLifecycle(startedMessage)
	c.finishStart()
}

// awaitsStart reports whether the actor's first behavior has yet to receive Started.
func (c *core) awaitsStart() bool { return !c.started && !c.failed && c.phase == running }

// startBefore delivers Started if a system message has overtaken it, which is possible because an
// actor is registered before Started is queued. If Started panics, msg is queued again.
func (c *core) startBefore(msg pa.SystemMessage) {
	if !c.awaitsStart() {
		return
	}
	returned := false
	defer func() {
		if !returned {
			c.postSystem(msg)
		}
	}()
	c.handleStarted()
	returned = true
}

// finishStart begins the time that a restarted actor has run without failing, unless that has begun.
func (c *core) finishStart() {
	if !c.failed && c.sup != nil && c.sup.starting {
		c.sup.recordStart(false)
	}
}

// invokeLifecycle delivers a lifecycle message to the actor.
func (c *core) invokeLifecycle(msg any) {
	c.isUserMsg, c.msg = false, msg
	c.dispatch()
	c.clearCurrent()
}

// invokeLifecycleSafely is invokeLifecycle during a stop or restart, which a panic must not
// interrupt. Goexit does not interrupt it either, if the caller defers the next step.
func (c *core) invokeLifecycleSafely(msg any) {
	tryCall(func() { c.invokeLifecycle(msg) }, func(r any) {
		c.clearCurrent()
		if r == mailbox.ErrGoexit {
			c.extra().ignoreGoexit = true
			return
		}
		c.logError(stopFailed, newPanicError(r))
	})
}

// beginStop stops the children first.
func (c *core) beginStop(bySupervisor bool) {
	if c.phase >= stopping {
		return
	}
	if c.x != nil && !bySupervisor {
		c.x.cause = nil
	}
	c.phase = stopping
	c.sup.stop()
	defer c.stopChildrenThenFinish()
	if c.started {
		c.invokeLifecycleSafely(stoppingMessage)
	}
}

// beginRestart ends the behavior. A restart that comes too late must not bring a
// stopped actor back to life.
func (c *core) beginRestart() {
	if c.phase != running || c.stopRequested || !c.started && !c.failed { // an actor that has not started needs no restart
		return
	}
	c.phase = restarting
	if !c.failed { // restarted for a sibling's failure, so not suspended yet
		c.postSystem(suspendMessage)
	}
	defer c.stopChildrenThenFinish()
	if c.started {
		c.invokeLifecycleSafely(restartingMessage)
	}
}

func (c *core) stopChildrenThenFinish() {
	if c.x != nil && c.x.drain == nil && !c.x.children.Empty() && c.isPlannedEntityStop() {
		c.beginDrain(drainCheckInterval)
		if c.beginTreeStop(); !c.awaitsTree() {
			c.drainChildren()
		}
		return
	}
	c.stopChildren()
	c.tryFinish()
}

// stopChildren stops the youngest first.
func (c *core) stopChildren() {
	if c.x == nil {
		return
	}
	if c.awaitsTree() {
		c.x.drain.tree.scan(c) // so that it learns which of them lose work
	}
	c.sys.sendAll(c.x.escalated, supervisorStopMessage)
	for _, child := range slices.Backward(c.x.children.Values()) {
		c.sys.sendSystem(child, stopMessage)
	}
	if (c.failed || c.phase == restarting) && !c.x.children.Empty() { // the mailbox is suspended
		c.childScope().cancel()
	}
}

// tryFinish completes the restart or stop once the last child has terminated.
func (c *core) tryFinish() {
	if c.x != nil {
		if !c.x.children.Empty() {
			return
		}
		c.sys.childScopes.Delete(c)
	}
	switch c.phase {
	case restarting:
		if c.x != nil {
			c.x.escalated = nil // they have ended
		}
		c.restart()
	case stopping:
		c.finishStop()
	}
}

func (c *core) restart() {
	c.phase, c.started, c.failed, c.justRestarted = running, false, false, true
	c.endBehavior()   // middleware may have kept Restarting from the actor
	c.stash.unstash() // the new behavior gets the stash first
	if c.sup != nil {
		c.sup.served = false
	}
	c.sup.recordStart(true) // a constructor that fails has not run, however long ago the last start was
	if err := c.h.incarnate(); err != nil {
		c.fail(err, err, nil)
		return
	}
	c.handleStarted()
	if !c.failed {
		c.postSystem(resumeMessage)
		c.h.replayDeferred()
	}
}

// resume continues after a failure with the same behavior.
func (c *core) resume() {
	switch {
	case c.phase != running:
	case !c.failed:
		c.postSystem(resumeMessage)
	case !c.started: // the constructor failed, so there is no behavior
		c.restart()
	default:
		c.postSystem(resumeMessage)
		c.sup.recordStart(false)
		c.justRestarted = false
		c.clearFailure()
		c.h.replayDeferred()
	}
}

// clearFailure also resumes the children that escalated their failures.
func (c *core) clearFailure() {
	c.failed = false
	if c.x != nil {
		c.repeatStopRequest()
		c.x.pending.finishCallback()
		pending := c.x.escalated
		c.x.cause, c.x.escalated = nil, nil
		c.sys.sendAll(pending, resumeMessage)
	}
}

// finishStop unregisters the actor and delivers Stopped.
func (c *core) finishStop() {
	c.endDrain()
	c.unwatchAll()
	c.sys.unregister(c)
	defer c.cleanUp()
	c.invokeLifecycleSafely(stoppedMessage)
}

// cleanUp runs after Stopped. Stashed and queued messages become dead letters.
func (c *core) cleanUp() {
	c.endBehavior()
	c.h.release()
	c.phase = stopped
	c.stash.deadLetter(c)
	c.closeMailbox()
	c.terminated.Store(true)
	x := c.x
	c.x = nil
	c.notifyTerminated(x)
}

// notifyTerminated notifies watchers, callers of Stop and the parent. A parent that watches is
// notified once.
func (c *core) notifyTerminated(x *extra) {
	unfinished := c.stopWaiters != nil && c.stopWaiters.unfinished
	if unfinished {
		c.reportUnfinished()
	}
	var ended pa.SystemMessage
	tell := func(pid *pa.PID) {
		if ended == nil {
			ended = &pa.Terminated{Who: c.self()}
		}
		c.sys.sendSystem(pid, ended)
	}
	if x != nil {
		if c.parent != nil {
			x.watchers.Remove(c.parent)
		}
		x.watchers.ForEach(func(_ int, pid *pa.PID) { tell(pid) })
	}
	for t := c.stopWaiters; t != nil; t = t.next {
		t.unfinished = unfinished
		close(t.done)
	}
	c.stopWaiters = nil
	switch {
	case c.parent == nil:
	case c.parent == c.sys.guardian.self:
		c.sys.guardian.children.done()
	default:
		tell(c.parent)
	}
}

func (c *core) addWatcher(pid *pa.PID) {
	if c.phase == stopped || c.phase == stopping && !c.sys.waitsForTermination(pid) {
		c.sys.sendSystem(pid, &pa.Terminated{Who: c.self()})
		return
	}
	c.extra().watchers.Add(pid)
}

// waitsForTermination reports whether a new watcher of a stopping actor is notified only after it
// has terminated, when its name is free. Futures and untyped actors are notified at once, as in
// protoactor: a child may wait for its parent while both stop.
func (s *System) waitsForTermination(watcher *pa.PID) bool {
	if !s.isLocal(watcher) {
		return true
	}
	p, _ := s.proto.ProcessRegistry.GetLocal(watcher.Id)
	switch p := p.(type) {
	case *terminationWaiter:
		return true
	case *process:
		_, untyped := (*core)(p).h.(*untypedCell)
		return !untyped
	}
	return false
}

// handleTerminated handles the termination of a child, or of an actor that is or was watched.
func (c *core) handleTerminated(t *pa.Terminated) {
	if c.x != nil && !c.isReplacedChild(t.Who) {
		c.x.children.Remove(c.childPID(t.Who))
	}
	switch c.phase {
	case running:
		if c.drainsChildren() && c.x.children.Empty() {
			c.repeatStopRequest()
		}
		c.invokeLifecycle(t)
	case restarting, stopping: // an untyped actor may fail at it, and would wait for ever
		defer c.tryFinish()
		c.invokeLifecycleSafely(t)
	}
}

// isReplacedChild reports whether a new child has the name of the terminated one. A parent may
// stop a child and spawn the next before it receives Terminated.
func (c *core) isReplacedChild(who *pa.PID) bool {
	if next := c.sys.coreOf(who); next != nil {
		return next.self() != who && next.parent == c.self()
	}
	// One under protoactor's own context is known by the PID that its spawn has returned.
	return c.sys.isLocal(who) && c.sys.isRegistered(who.Id) && c.isChild(who) && !slices.Contains(c.x.children.Values(), who)
}

// childPID returns pid in the form in which extra.children stores it.
func (c *core) childPID(pid *pa.PID) *pa.PID {
	if !c.sys.isLocal(pid) {
		return pid
	}
	return c.sys.proto.NewLocalPID(pid.Id)
}

func (c *core) isChild(pid *pa.PID) bool {
	return c.x != nil && c.x.children.Len() > 0 && c.x.children.Contains(c.childPID(pid))
}
