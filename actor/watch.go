package actor

import pa "github.com/asynkron/protoactor-go/actor"

// watchEntry is an actor that this one watches.
type watchEntry struct {
	pid      *pa.PID // as it was watched
	expected *pa.PID // in its Terminated: the PID of the cell that had the name then, else pid
	// exact means that expected is a copy of pid made for this watch. A Terminated with another
	// pointer belongs to an earlier watch, and was already queued at its Unwatch.
	exact bool
	uid   uint64 // of this node when the watch began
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
	if successor := current != nil && expected == pid && expected != known.expected; ok && !successor {
		x.watched[key] = watchEntry{pid, known.expected, known.exact, known.uid}
		return
	}
	exact := !c.sys.isLocal(pid) && c.sys.keepsWatchedPID(pid)
	if exact {
		expected = pa.NewPID(pid.Address, pid.Id)
	}
	x.dropDeferredGone(key) // the new watch gets its own Terminated
	x.addWatch(key, watchEntry{pid, expected, exact, c.sys.UID()})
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
	c.x.dropDeferredGone(key)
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
	c.x.watched = nil
}

// deferGone keeps a termination until the actor has recovered from its failure.
func (x *extra) deferGone(key string, g *Gone) {
	if x.deferredByKey == nil {
		x.deferredByKey = map[string]*Gone{}
	}
	x.deferredGone, x.deferredByKey[key] = append(x.deferredGone, g), g
}

func (x *extra) dropDeferredGone(key string) {
	if g := x.deferredByKey[key]; g != nil {
		delete(x.deferredByKey, key)
		*g = Gone{}
	}
}

// unwatchChildren drops the watches of the children that a restart stops, so that the new
// behavior gets no Terminated for them.
func (c *core) unwatchChildren() {
	if c.x == nil || len(c.x.watched) == 0 {
		return
	}
	for _, pid := range c.x.children.Values() {
		delete(c.x.watched, c.sys.watchKey(pid))
	}
}

// handleWatchedTerminated passes a Terminated to the behavior if it matches a current watch.
func (c *cell[M]) handleWatchedTerminated(t *pa.Terminated) {
	if c.core.x == nil {
		return
	}
	key := c.core.sys.watchKey(t.Who)
	w, ok := c.core.x.watched[key]
	if !ok || w.expected != t.Who && (w.exact || c.core.isReplacedChild(t.Who) || c.core.isSuccessor(t.Who, w.expected)) {
		return // not watched, or the watch is the successor's
	}
	delete(c.core.x.watched, key)
	if c.core.phase >= stopping || c.core.drainsChildren() {
		return
	}
	g := Gone{PID: w.pid, Ref: c.core.sys.format(w.pid), Why: goneReason(t.Why)}
	if !c.core.sys.isLocal(w.pid) && c.core.sys.endedByRejoin(t, w.uid) {
		g.Why = ErrRejoined
	}
	if !c.core.canReceive() {
		c.core.x.deferGone(key, &g)
		return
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
		if err := safeCall(func() error { return w.Terminated(&c.ctx, g) }); err != nil {
			c.core.fail(err, nil, g)
		}
	}
}
