package actor

import (
	"fmt"
	"runtime/debug"
	"slices"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/mailbox"
)

// begin tells the actor that it runs, the first time or after a restart.
func (c *core) begin() {
	c.up = true
	c.recovered()
	c.sup.begin(true)
	c.lifecycle(startedMessage)
	if !c.failed {
		c.sup.begin(false)
	}
}

// lifecycle has the actor take a message that the cell makes itself.
func (c *core) lifecycle(msg any) {
	c.user, c.msg = false, msg
	c.dispatch()
	c.drop()
}

// farewell is lifecycle on the way to an end, which no panic holds up. Nor does
// Goexit, if what follows is deferred.
func (c *core) farewell(msg any) {
	attempt(func() { c.lifecycle(msg) }, func(r any) {
		c.drop()
		if r == mailbox.ErrGoexit {
			c.extra().quit = true
			return
		}
		c.sys.log.Error("actor failed while stopping", "actor", c.sys.format(c.self()),
			"panic", fmt.Sprint(r), "stack", string(debug.Stack()))
	})
}

// beginStop stops the children first.
func (c *core) beginStop(givenUp bool) {
	if c.phase >= stopping {
		return
	}
	if c.x != nil && !givenUp {
		c.x.cause = nil
	}
	c.phase = stopping
	c.sup.end()
	defer c.endChildren()
	if c.up {
		c.farewell(stoppingMessage)
	}
}

// beginRestart ends the behavior. A restart that comes too late must not bring a
// stopped actor back to life.
func (c *core) beginRestart() {
	if c.phase != running || c.ending || !c.up && !c.failed { // one that has not begun is as new
		return
	}
	c.phase = restarting
	if !c.failed { // restarted for another's failure: its mail waits all the same
		c.postSystem(suspendMessage)
	}
	defer c.endChildren()
	if c.up {
		c.farewell(restartingMessage)
	}
}

// endChildren comes before the actor's own end or restart.
func (c *core) endChildren() {
	c.stopChildren()
	c.tryFinish()
}

// stopChildren stops the youngest first.
func (c *core) stopChildren() {
	if c.x == nil {
		return
	}
	c.sys.sendAll(c.x.pending, giveUpMessage)
	for _, child := range slices.Backward(c.x.children.Values()) {
		c.sys.sendSystem(child, stopMessage)
	}
}

// tryFinish goes on when the last child has ended.
func (c *core) tryFinish() {
	if c.x != nil && !c.x.children.Empty() {
		return
	}
	switch c.phase {
	case restarting:
		if c.x != nil {
			c.x.pending = nil // they have ended
		}
		c.restart()
	case stopping:
		c.finish()
	}
}

func (c *core) restart() {
	c.phase, c.up, c.failed = running, false, false
	c.endBehavior()   // middleware may have kept Restarting from the actor
	c.kept.unstash()  // the stash is the new behavior's first mail
	c.sup.begin(true) // a constructor that fails has not run, however long ago the last start was
	if err := c.h.incarnate(); err != nil {
		c.fail(err, err, nil)
		return
	}
	c.begin()
	if !c.failed {
		c.postSystem(resumeMessage)
		c.h.goOn()
	}
}

// resume is the end of a failure that cost the actor nothing.
func (c *core) resume() {
	switch {
	case c.phase != running:
	case !c.failed:
		c.postSystem(resumeMessage)
	case !c.up: // there is nothing to go on with
		c.restart()
	default:
		c.postSystem(resumeMessage)
		c.sup.begin(false)
		c.recovered()
		c.h.goOn()
	}
}

// recovered ends a failure, also for the children that escalated theirs.
func (c *core) recovered() {
	if c.failed = false; c.x != nil {
		pending := c.x.pending
		c.x.cause, c.x.pending = nil, nil
		c.sys.sendAll(pending, resumeMessage)
	}
}

// finish is the end of the actor. What nobody will take any more becomes dead letters.
func (c *core) finish() {
	c.unwatchAll()
	c.sys.unregister(c)
	defer c.conclude()
	c.farewell(stoppedMessage)
}

// conclude is what follows the actor's last words.
func (c *core) conclude() {
	c.endBehavior()
	c.h.release()
	c.phase = stopped
	c.kept.deadLetter(c)
	c.closeBox()
	c.over.Store(true)
	x := c.x
	c.x = nil
	c.tellEnd(x)
}

// tellEnd tells everybody once, also a parent that watches.
func (c *core) tellEnd(x *extra) {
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
	for t := c.waiting; t != nil; t = t.next {
		close(t.done)
	}
	c.waiting = nil
	switch {
	case c.parent == nil:
	case c.parent == c.sys.guardian.self:
		c.sys.guardian.children.done()
	default:
		tell(c.parent)
	}
}

func (c *core) addWatcher(pid *pa.PID) {
	if c.phase == stopped || c.phase == stopping && !c.sys.isPatient(pid) {
		c.sys.sendSystem(pid, &pa.Terminated{Who: c.self()})
		return
	}
	c.extra().watchers.Add(pid)
}

// isPatient tells that a watcher waits for the very end of an actor that is stopping: its
// name is free then. Protoactor's futures and actors are told at once, as they are there:
// a child may wait for its parent while it ends with it.
func (s *System) isPatient(watcher *pa.PID) bool {
	if !s.isLocal(watcher) {
		return true
	}
	p, _ := s.proto.ProcessRegistry.GetLocal(watcher.Id)
	switch p := p.(type) {
	case *waiter:
		return true
	case *process:
		_, plain := (*core)(p).h.(*plainCell)
		return !plain
	}
	return false
}

// terminated hears of the end of a child, of a watched actor, or of something
// that was watched once.
func (c *core) terminated(t *pa.Terminated) {
	if c.x != nil && !c.replaced(t.Who) {
		c.x.children.Remove(c.childPID(t.Who))
	}
	switch c.phase {
	case running:
		c.lifecycle(t)
	case restarting, stopping: // an untyped actor may fail at it, and would wait for ever
		defer c.tryFinish()
		c.farewell(t)
	}
}

// replaced tells that another child has the name of one that has ended: its parent
// may stop a child and spawn the next before it hears of the end.
func (c *core) replaced(who *pa.PID) bool {
	if next := c.sys.coreOf(who); next != nil {
		return next.self() != who && next.parent == c.self()
	}
	// One under protoactor's own context is known by the PID that its spawn has returned.
	return c.sys.isLocal(who) && c.sys.taken(who.Id) && c.isChild(who) && !slices.Contains(c.x.children.Values(), who)
}

// childPID is pid the way children are entered.
func (c *core) childPID(pid *pa.PID) *pa.PID {
	if !c.sys.isLocal(pid) {
		return pid
	}
	return c.sys.proto.NewLocalPID(pid.Id)
}

func (c *core) isChild(pid *pa.PID) bool {
	return c.x != nil && c.x.children.Len() > 0 && c.x.children.Contains(c.childPID(pid))
}
