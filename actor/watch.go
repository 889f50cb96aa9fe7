package actor

import pa "github.com/asynkron/protoactor-go/actor"

// watched is an actor whose end is to be told.
type watched struct {
	pid *pa.PID // as it was watched
	own *pa.PID // that of the cell which had the name then, as its Terminated has it; else pid
	// exact: own is a copy of pid that was made for this watch. A Terminated with another
	// is of an earlier watch, and was in the mailbox when that was taken back.
	exact bool
}

// key is what identifies an actor, whichever way its PID is written. A local id with a UID
// is of an earlier incarnation, so of another actor.
func (s *System) key(pid *pa.PID) string {
	if s.isLocal(pid) {
		return "/" + pid.Id
	}
	id, _, _ := CutUID(pid.Id)
	return pid.Address + "/" + id
}

// watch is Watch of a typed actor, which hears only of what it watches.
func (c *core) watch(pid *pa.PID) {
	key, x, own := c.sys.key(pid), c.extra(), pid
	now := c.sys.coreOf(pid)
	if now != nil {
		own = now.self()
	}
	known, ok := x.watched[key]
	if successor := now != nil && own == pid && own != known.own; ok && !successor {
		x.watched[key] = watched{pid, known.own, known.exact}
		return
	}
	exact := !c.sys.isLocal(pid) && c.sys.keepsWatchedPID(pid)
	if exact {
		own = pa.NewPID(pid.Address, pid.Id)
	}
	x.untell(key) // the new watch brings its own news
	x.enterWatch(key, watched{pid, own, exact})
	c.Watch(pid)
}

// keepsWatchedPID reports whether the process of pid answers a Watch with that very PID, as
// those of package remote do.
func (s *System) keepsWatchedPID(pid *pa.PID) bool {
	p, _ := s.proto.ProcessRegistry.Get(pid)
	_, ok := p.(interface{ KeepsWatchedPID() })
	return ok
}

func (x *extra) enterWatch(key string, w watched) {
	if x.watched == nil {
		x.watched = map[string]watched{}
	}
	x.watched[key] = w
}

func (c *core) unwatch(pid *pa.PID) {
	if c.x == nil {
		return
	}
	key := c.sys.key(pid)
	if _, ok := c.x.watched[key]; ok {
		delete(c.x.watched, key)
		c.Unwatch(pid)
	}
	c.x.untell(key)
}

// unwatchAll is the end of who watches: those who live on must not keep its address.
// It comes before another can have its name, whose watches would be meant too.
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

// tellLater keeps the news of an end until the actor is back from its failure.
func (x *extra) tellLater(key string, g *Gone) {
	if x.goneAt == nil {
		x.goneAt = map[string]*Gone{}
	}
	x.gone, x.goneAt[key] = append(x.gone, g), g
}

// untell drops what was to be told of an actor's end.
func (x *extra) untell(key string) {
	if g := x.goneAt[key]; g != nil {
		delete(x.goneAt, key)
		*g = Gone{}
	}
}

// disown forgets the children, whom a restart stops: their end is no news.
func (c *core) disown() {
	if c.x == nil || len(c.x.watched) == 0 {
		return
	}
	for _, pid := range c.x.children.Values() {
		delete(c.x.watched, c.sys.key(pid))
	}
}

// gone hears of the end of a child, of a watched actor, or of something that was
// watched once.
func (c *cell[M]) gone(t *pa.Terminated) {
	if c.x == nil {
		return
	}
	key := c.sys.key(t.Who)
	w, ok := c.x.watched[key]
	if !ok || w.own != t.Who && (w.exact || c.replaced(t.Who) || c.succeeded(t.Who, w.own)) { // the watch is the successor's
		return
	}
	delete(c.x.watched, key)
	if c.phase >= stopping {
		return
	}
	g := Gone{PID: w.pid, Ref: c.sys.format(w.pid), Why: goneReason(t.Why)}
	if !c.busy() {
		c.x.tellLater(key, &g)
		return
	}
	c.tellGone(g)
	c.replayStash()
}

// succeeded tells that the actor at pid has the name of who, which has ended.
func (c *core) succeeded(who, pid *pa.PID) bool {
	next := c.sys.coreOf(who)
	return next != nil && next.self() == pid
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

func (c *cell[M]) tellGone(g Gone) {
	if w, ok := c.behavior.(Watcher[M]); ok {
		if err := guarded(func() error { return w.Terminated(&c.ctx, g) }); err != nil {
			c.fail(err, nil, g)
		}
	}
}
