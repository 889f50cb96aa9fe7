package actor

import "context"

// A failed parent reads no messages until its children have stopped, and a child stops only when its
// handler has returned. So the parent cancels the contexts of its children, which may be waiting for it.

// childScope is done once a parent has interrupted its present children. It is kept in
// System.childScopes, because the children cannot read their parent's fields.
type childScope struct {
	context.Context
	cancel context.CancelFunc
}

// childScope returns the scope of the actor's children. Any goroutine may call it.
func (c *core) childScope() *childScope {
	s, ok := c.sys.childScopes.Load(c)
	if !ok {
		ctx, cancel := context.WithCancel(context.Background())
		s, _ = c.sys.childScopes.LoadOrStore(c, &childScope{ctx, cancel})
	}
	return s.(*childScope)
}

// cancelOnInterrupt arranges for cancel to be called when the parent interrupts the actor, and returns
// the function to use in its place. The context of Stopped is never interrupted.
func (c *core) cancelOnInterrupt(cancel context.CancelFunc) context.CancelFunc {
	if c.parent == c.sys.guardian.self || c.phase != running {
		return cancel
	}
	parent := c.sys.coreOf(c.parent)
	if parent == nil {
		return cancel
	}
	scope := parent.childScope()
	if scope.Err() != nil {
		cancel()
		return cancel
	}
	stop := context.AfterFunc(scope, cancel)
	return func() { stop(); cancel() }
}
