package actor

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/pando-go/pando/mailbox"
)

// maxPool bounds the size of a pool, so that a wrong number is an error and no crash.
const maxPool = 1 << 24

// Pool starts a router with size routees as its children. opts apply to the routees. A routee that
// stops is replaced immediately, or with backoff if routees keep stopping before their first
// message. If it has called [Context.Stop], or its supervisor has stopped it, the replacement takes over its
// ref, mailbox and stash as in a restart, so its watchers are not notified. If that replacement stops before
// it has handled a message, the queued ones become dead letters. A routee that fails is left to its
// supervisor; if that escalates, the whole pool restarts.
//
// Use the returned ref as you would a routee's: asks are forwarded, and the routee replies to the
// caller. Messages from one sender to the same routee keep their order. A router never waits for
// mailbox space, even for [Ref.Send]: a message that a full routee refuses becomes a dead letter.
//
// As with any children, [Stop] lets the routees handle their queued messages first. A stopping pool refuses asks.
//
// Pool returns Spawn's errors for the router, or an error for an invalid size or r. A routee that cannot be
// spawned is logged, and retried with backoff.
func Pool[M any](in Spawner, name string, size int, new func() Behavior[M], r Routing[M], opts ...SpawnOption) (Ref[M], error) {
	var faults []error
	if size < 1 || size > maxPool {
		faults = append(faults, fmt.Errorf("actor: invalid pool size %d, want 1 to %d", size, maxPool))
		size = 0
	}
	if new == nil {
		faults = append(faults, errors.New("actor: a pool needs a constructor"))
	}
	p := &pool[M]{new: new, opts: opts, slots: make([]slot, size)}
	return spawnRouter(in, name, r, faults, nil, func(b *router[M]) { b.pool = p })
}

// Group starts a router for existing actors, local or remote, which it does not supervise. A routee
// leaves the group when it stops or its node is removed; entities stay. Messages to an empty group
// become dead letters with ErrNoActor. opts apply to the router. [AddRoutee] and [RemoveRoutee]
// change the group. A group keeps its routees when its own node rejoins, and does not stop them
// when it stops. Otherwise it behaves like [Pool].
func Group[M any](in Spawner, name string, routees []Ref[M], r Routing[M], opts ...SpawnOption) (Ref[M], error) {
	var faults []error
	for i, ref := range routees {
		if ref.IsZero() {
			faults = append(faults, fmt.Errorf("actor: routee %d of a group is the zero Ref", i))
		}
	}
	members := slices.Clone(routees)
	return spawnRouter(in, name, r, faults, opts, func(b *router[M]) { b.members = &members })
}

// KeepRoutees makes a [Group] keep terminated routees until [RemoveRoutee]. It is for callers that
// track the routees themselves.
func KeepRoutees() SpawnOption { return optionFunc(func(p *spawnConfig) { p.keepRoutees = true }) }

// AddRoutee adds an actor to a group, after the messages already queued there. Adding it again has
// no effect.
func AddRoutee[M any](group, who Ref[M]) { tellRouter(group, &joinGroup{refAs[any](who)}) }

// RemoveRoutee removes an actor from a group without stopping it.
func RemoveRoutee[M any](group, who Ref[M]) { tellRouter(group, &leaveGroup{refAs[any](who)}) }

// Routees returns the current routees of a router in this system. It returns Ask's errors, or
// ErrMessageType if the actor is not a router.
func Routees[M any](ctx context.Context, of Ref[M]) ([]Ref[M], error) {
	e := refAs[any](of).With(&listRoutees{})
	if !mayBeRouter(of) {
		return nil, e.askError(errNoRouter)
	}
	return Ask[[]Ref[M]](ctx, e)
}

// What a router is told beside messages for its routees.
type (
	joinGroup   struct{ who Ref[any] }
	leaveGroup  struct{ who Ref[any] }
	listRoutees struct{}
	refill      struct{ slot int }
)

var (
	_ mailbox.Exempt = (*joinGroup)(nil)
	_ mailbox.Exempt = (*leaveGroup)(nil)
)

// ExemptFromLimit keeps a full mailbox from dropping a change of the group.
func (*joinGroup) ExemptFromLimit() {}

// ExemptFromLimit is as for joinGroup.
func (*leaveGroup) ExemptFromLimit() {}

var errNoRouter = withText(ErrMessageType, "actor: this actor is not a router")

// mayBeRouter is false for a cell that is not a router. It keeps a router's control messages from
// a behavior that accepts any message.
func mayBeRouter[M any](r Ref[M]) bool {
	c := r.RefData.sys.coreOf(r.PID())
	return c == nil || c.config.isRouter
}

func tellRouter[M any](router Ref[M], msg any) {
	if !mayBeRouter(router) {
		router.RefData.sys.ServiceHandle().DeadLetter(router.PID(), nil, msg, errNoRouter)
		return
	}
	refAs[any](router).Tell(msg)
}

// spawnRouter spawns a router that setup completes.
func spawnRouter[M any](in Spawner, name string, r Routing[M], faults []error, opts []SpawnOption, setup func(*router[M])) (Ref[M], error) {
	if r == nil {
		faults = append(faults, errors.New("actor: a router needs a Routing"))
	} else {
		faults = append(faults, r().validate())
	}
	if err := errors.Join(faults...); err != nil {
		return Ref[M]{}, fmt.Errorf("spawn router %q: %w", name, err)
	}
	routes := optionFunc(func(p *spawnConfig) { p.isRouter = true })
	opts = append([]SpawnOption{routes, WithSupervisor(SupervisorFunc(superviseRouter))}, opts...)
	declare[M]()
	// The behavior takes any message, so that a router can be told of its routees.
	ref, err := Spawn(in, name, func() Behavior[any] {
		b := &router[M]{strategy: r(), index: map[string]int{}}
		setup(b)
		return b
	}, opts...)
	return refAs[M](ref), err
}

// superviseRouter resumes after a panic of the key function, since a restart would stop all
// routees. A fault without a message was escalated by a routee.
func superviseRouter(f Fault) Decision {
	if f.Message != nil {
		return Resume()
	}
	return Backoff{}.Decide(f)
}

// router is an actor like any other: the list of routees and the strategy's state
// belong to it alone, and senders never touch them.
type router[M any] struct {
	strategy Strategy[M]
	routees  []*routee
	index    map[string]int // into routees, by the text of the ref
	members  *[]Ref[M]      // of a group, to begin with; a restart keeps them
	pool     *pool[M]       // nil for a group
	gathers  map[*gatherState]bool
}

// Started finds the first routees.
func (r *router[M]) Started(c *Context[any]) error {
	if r.pool != nil {
		for i := range r.pool.slots {
			r.pool.spawnRoutee(c, r, i)
		}
		return nil
	}
	for _, ref := range *r.members {
		r.join(c, refAs[any](ref))
	}
	return nil
}

// Receive routes a message or handles a control message.
func (r *router[M]) Receive(c *Context[any], msg any) error {
	switch m := msg.(type) {
	case *refill:
		r.pool.spawnRoutee(c, r, m.slot)
	case *gathered:
		r.handleGathered(m)
	case *listRoutees:
		c.Reply(r.list())
	case *joinGroup:
		r.changeGroup(c, msg, func() { r.join(c, m.who) })
	case *leaveGroup:
		r.changeGroup(c, msg, func() { r.leave(c, m.who) })
	case M:
		r.route(c, m)
	default: // only the untyped side can send it
		refuseMessage[M](c, msg)
	}
	return nil
}

// Terminated removes a routee, and replaces it in a pool.
func (r *router[M]) Terminated(c *Context[any], who Gone) error {
	if errors.Is(who.Why, ErrRejoined) {
		c.cell.core.watch(who.PID)
		return nil
	}
	if to := r.remove(who.Ref); to != nil && r.pool != nil {
		r.pool.replaceRoutee(c, r, to)
	}
	return nil
}

// Stopped saves a group's members for a restart, and fails the pending gathers.
func (r *router[M]) Stopped(*Context[any], error) {
	if r.pool == nil {
		*r.members = r.list()
	}
	for g := range r.gathers {
		g.fail(errCallbackDropped)
	}
}

// route passes the current message on.
func (r *router[M]) route(c *Context[any], m M) {
	if len(r.routees) == 0 {
		c.Forward(Ref[any]{}) // a dead letter, of which the asker hears
		return
	}
	i := r.strategy.pick(m, r.routees)
	if i != toAll {
		r.routees[i].retirement.markUsed()
		c.forward(r.routees[i].ref, isConcrete[M]())
		return
	}
	for _, to := range r.routees {
		to.retirement.markUsed()
	}
	replyTo := c.cell.core.replyTo
	if s, ok := r.strategy.(interface{ gathers() time.Duration }); ok && !replyTo.isEmpty() {
		r.gather(c, m, s.gathers())
		return
	}
	c.cell.core.replyTo = replyTarget{} // the routees answer
	trackBroadcast(c.cell.core.sys, replyTo, r.routees)
	for _, to := range r.routees {
		c.cell.core.forwardCurrent(to.ref.RefData.cell, to.ref.RefData.pid, replyTo)
	}
}

func (r *router[M]) list() []Ref[M] {
	out := make([]Ref[M], len(r.routees))
	for i, to := range r.routees {
		out[i] = refAs[M](to.ref)
	}
	return out
}

// changeGroup calls do in a group. A pool refuses the message.
func (r *router[M]) changeGroup(c *Context[any], msg any, do func()) {
	if r.pool != nil {
		refuseMessage[M](c, msg)
		return
	}
	do()
}

// refuseMessage is for what a router of M does not take.
func refuseMessage[M any](c *Context[any], msg any) {
	text := fmt.Sprintf("actor: this router accepts %v, not %T", reflect.TypeFor[M](), msg)
	c.System().ServiceHandle().DeadLetter(c.Self().PID(), c.Proto().Sender(), msg, withText(ErrMessageType, text))
}

// join adds a routee. It replaces one of the same name, which may have terminated.
func (r *router[M]) join(c *Context[any], who Ref[any]) {
	if who.IsZero() {
		return
	}
	r.add(newRoutee(who, who.String()))
	if who.PID().Address != EntityAddress && !c.cell.core.config.keepRoutees {
		c.Watch(who)
	}
}

func (r *router[M]) add(to *routee) {
	if i, ok := r.index[to.text]; ok {
		r.routees[i] = to
		return
	}
	r.index[to.text] = len(r.routees)
	r.routees = append(r.routees, to)
}

func (r *router[M]) leave(c *Context[any], who Ref[any]) {
	if !who.IsZero() {
		r.remove(who.String())
		c.Unwatch(who)
	}
}

// remove returns the removed routee, or nil. It moves the last routee into the gap, since
// thousands may go at once.
func (r *router[M]) remove(text string) *routee {
	i, ok := r.index[text]
	if !ok {
		return nil
	}
	gone, last := r.routees[i], len(r.routees)-1
	r.routees[i] = r.routees[last]
	r.index[r.routees[i].text] = i
	r.routees[last] = nil
	r.routees = r.routees[:last]
	delete(r.index, text)
	return gone
}
