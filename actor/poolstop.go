package actor

// A pool's messages wait in the mailboxes of its routees, so the router passes a stop request on to
// them. It keeps running until they have stopped, to supervise them and to gather their replies.

// postponeStop reports whether the actor is a pool that has passed the stop request on.
func (c *core) postponeStop() bool {
	if !c.config.isRouter {
		return false
	}
	r := c.h.(*cell[any]).behavior.(interface{ drainRoutees(*stopWaiter) bool })
	return r.drainRoutees(c.stopWaiters)
}

// drainRoutees stops a pool's routees as [Stop] does, without waiting, and reports whether there are
// any. caller is nil if the request did not come from a local Stop.
func (r *router[M]) drainRoutees(caller *stopWaiter) bool {
	if r.pool == nil {
		return false
	}
	r.pool.stopping = true
	for _, to := range r.routees {
		if caller != nil { // for a routee that cannot start: see stopIsDue
			to.ref.RefData.cell.postSystem(&stopWaiter{ctx: caller.ctx, done: make(chan struct{})})
		}
		to.ref.Tell(poisonMessage)
	}
	return len(r.routees) > 0
}

// stopIfDrained repeats a pool's stop request once it has no routees, behind their replies.
func (r *router[M]) stopIfDrained(c *Context[any]) {
	if r.pool.stopping && len(r.routees) == 0 {
		c.Self().Tell(poisonMessage)
	}
}
