package actor

import (
	"errors"
	"time"
)

// gatherState is an ask that a router has passed to all its routees. It is owned by the router.
type gatherState struct {
	asker     Replier
	remaining int   // routees that have neither answered nor failed
	err       error // a time-out if there was one, else the first failure
}

// gathered is the result from one routee.
type gathered struct {
	state  *gatherState
	answer any
	err    error
}

// gather asks all routees the current message.
func (r *router[M]) gather(c *Context[any], m M, within time.Duration) {
	g := &gatherState{asker: c.Replier(), remaining: len(r.routees)}
	if r.gathers == nil {
		r.gathers = map[*gatherState]bool{}
	}
	r.gathers[g] = true
	_, ack := Acknowledgement(c.cell.core.replyTo.asker)
	for _, to := range r.routees {
		e := to.ref.With(m)
		e.ack, e.declared, e.relayed = ack, isConcrete[M](), true
		AskThen(c, e, within, func(answer any, err error) any { return &gathered{g, answer, err} })
	}
}

// handleGathered answers the asker at the first success, or when all routees have failed.
func (r *router[M]) handleGathered(m *gathered) {
	g := m.state
	g.remaining--
	if g.err == nil || errors.Is(m.err, ErrTimeout) { // a silent routee may still handle the message
		g.err = m.err
	}
	switch {
	case !r.gathers[g]: // the asker has its answer
	case m.err == nil:
		delete(r.gathers, g)
		g.asker.Reply(m.answer)
	case g.remaining == 0:
		delete(r.gathers, g)
		g.fail(g.err)
	}
}

// fail gives the asker the error that a direct ask would have returned.
func (g *gatherState) fail(err error) {
	if f, ok := errors.AsType[*Failure](err); ok {
		g.asker.Fail(f)
		return
	}
	g.asker.r.refuse(err)
}
