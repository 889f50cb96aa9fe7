package actor

import (
	"maps"

	pa "github.com/asynkron/protoactor-go/actor"
)

// watchEntry is an actor that this one watches.
type watchEntry struct {
	pid      *pa.PID // as it was watched
	expected *pa.PID // in its Terminated: the PID of the cell that had the name then, else pid
	// exact means that expected is a copy of pid made for this watch. A Terminated with another
	// pointer belongs to an earlier watch, and was already queued at its Unwatch.
	exact bool
	child bool   // it is a child of the watcher
	uid   uint64 // of this node when the watch began

	restored bool // it has come with an entity's state, and has not begun yet; see [core.RestoreWatches]
	ended    bool // its Terminated is queued
	why      pa.TerminatedReason
}

// watchKey is what identifies an actor, whichever way its PID is written. A local id with a UID
// is of an earlier incarnation, so of another actor.
func (s *System) watchKey(pid *pa.PID) string {
	if s.isLocal(pid) {
		return "/" + pid.Id
	}
	id, _, _ := CutUID(pid.Id)
	return pid.Address + "/" + id
}

// watch is Watch of a typed actor, which hears only of what it watches.
func (c *core) watch(pid *pa.PID) {
	key, x, expected := c.sys.watchKey(pid), c.extra(), pid
	current := c.sys.coreOf(pid)
	if current != nil {
		expected = current.self()
	}
	known, ok := x.watched[key]
	if successor := current != nil && expected == pid && expected != known.expected; ok && (!successor || known.restored) {
		known.pid = pid
		x.watched[key] = known
		return
	}
	exact := !c.sys.isLocal(pid) && c.sys.keepsWatchedPID(pid)
	if exact {
		expected = pa.NewPID(pid.Address, pid.Id)
	}
	x.addWatch(key, watchEntry{pid: pid, expected: expected, exact: exact, child: c.isChild(pid), uid: c.sys.UID()})
	c.Watch(pid)
}

// watchedPIDKeeper is package remote's process for the actors of another node.
type watchedPIDKeeper interface{ KeepsWatchedPID() }

// keepsWatchedPID reports whether the process of pid answers a Watch with that very PID, as
// those of package remote do.
func (s *System) keepsWatchedPID(pid *pa.PID) bool {
	p, _ := s.proto.ProcessRegistry.Get(pid)
	_, ok := p.(watchedPIDKeeper)
	return ok
}

func (x *extra) addWatch(key string, w watchEntry) {
	if x.watched == nil {
		x.watched = map[string]watchEntry{}
	}
	x.watched[key] = w
}

func (c *core) unwatch(pid *pa.PID) {
	if c.x == nil {
		return
	}
	key := c.sys.watchKey(pid)
	if _, ok := c.x.watched[key]; ok {
		delete(c.x.watched, key)
		c.Unwatch(pid)
	}
}

// unwatchAll removes a stopping actor's watches, so that others do not keep its address. It runs
// before the name is free, or it would remove a successor's watches too.
func (c *core) unwatchAll() {
	if c.x == nil || len(c.x.watched) == 0 {
		return
	}
	end := &pa.Unwatch{Watcher: c.self()}
	for _, w := range c.x.watched { // order: none of them knows of the others
		c.sys.sendSystem(w.pid, end)
	}
	c.x.watched, c.x.watchedAtStop = nil, c.x.watched
}

// queuedTerminated is a Terminated in the user queue of a typed actor, where it follows the messages of the
// actor that has stopped. The watch lasts until then, so Unwatch cancels it.
type queuedTerminated pa.Terminated

// ExemptFromLimit keeps a full mailbox from dropping it.
func (*queuedTerminated) ExemptFromLimit() {}

// RanksLast keeps it behind those messages in a priority mailbox.
func (*queuedTerminated) RanksLast() {}

// IgnoreDeadLetterLogging tells protoactor that losing one is nothing to log.
func (*queuedTerminated) IgnoreDeadLetterLogging() {}

// queuesTerminated reports whether the behavior learns of terminations through the user queue. A router
// learns at once, so that it sends its backlog to the remaining routees. Any goroutine may call it.
func (c *core) queuesTerminated() bool {
	_, untyped := c.h.(*untypedCell)
	return !untyped && !c.config.isRouter
}

// unwatchChildren drops the watches of a restarting actor's children, so that the new behavior gets no
// Terminated for them, even if they have stopped already.
func (c *core) unwatchChildren() {
	if c.x != nil {
		maps.DeleteFunc(c.x.watched, func(_ string, w watchEntry) bool { return w.child })
	}
}

// watchEndedBy returns the current watch that t ends, if there is one.
func (c *core) watchEndedBy(t *pa.Terminated) (w watchEntry, ok bool) {
	if c.x == nil || len(c.x.watched) == 0 {
		return w, false
	}
	w, ok = c.x.watched[c.sys.watchKey(t.Who)]
	if ok && w.expected != t.Who { // the watch may be a successor's
		ok = !w.exact && !c.isReplacedChild(t.Who) && !c.isSuccessor(t.Who, w.expected)
	}
	return w, ok
}

// handleWatchedTerminated passes a Terminated to the behavior if it matches a current watch.
func (c *cell[M]) handleWatchedTerminated(t *pa.Terminated) {
	w, ok := c.core.watchEndedBy(t)
	if !ok {
		return
	}
	if !c.core.canReceive() { // a router that waits for its supervisor
		c.core.postUser((*queuedTerminated)(t))
		return
	}
	delete(c.core.x.watched, c.core.sys.watchKey(t.Who))
	if c.core.drainsChildren() {
		return
	}
	g := Gone{PID: w.pid, Ref: c.core.sys.format(w.pid), Why: goneReason(t.Why)}
	if !c.core.sys.isLocal(w.pid) && c.core.sys.endedByRejoin(t, w.uid) {
		g.Why = ErrRejoined
	}
	c.callTerminated(g)
	c.replayStash()
}

// isSuccessor reports whether the actor at pid now has the name of the terminated actor who.
func (c *core) isSuccessor(who, pid *pa.PID) bool {
	next := c.sys.coreOf(who)
	return next != nil && next.self() == pid
}

// endedByRejoin reports whether t ends a watch that an earlier incarnation of this node, uid, has
// made. A rejoin ends all remote watches as if the other nodes had been removed.
func (s *System) endedByRejoin(t *pa.Terminated, uid uint64) bool {
	return t.Why == pa.TerminatedReason_AddressTerminated && uid != s.UID()
}

func goneReason(why pa.TerminatedReason) error {
	switch why {
	case pa.TerminatedReason_NotFound:
		return ErrNoActor
	case pa.TerminatedReason_AddressTerminated:
		return ErrNodeRemoved
	}
	return nil
}

func (c *cell[M]) callTerminated(g Gone) {
	if w, ok := c.behavior.(Watcher[M]); ok {
		if err := safeCall(func() error { return c.core.afterHandler(w.Terminated(&c.ctx, g)) }); err != nil {
			c.core.fail(err, nil, g)
		}
	}
}
