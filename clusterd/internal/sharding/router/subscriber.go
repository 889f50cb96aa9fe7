package router

import (
	"reflect"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
)

// Subscriptions keeps the subscriptions of a node's entities. Package pubsub implements it. All methods but Has
// are called on the entity's goroutine, without a lock.
type Subscriptions interface {
	// Resume precedes each call of the behavior's Started. moved is what Suspend has returned on any node, or nil.
	Resume(s Subscriber, moved []byte)
	// Started follows a successful start. The subscriptions that it has not renewed continue if it has kept
	// the state. message is the entity's message type.
	Started(s Subscriber, keptState bool, message reflect.Type)
	// Suspend precedes the behavior's Stopped. It returns the subscriptions for the next behavior, or nil.
	Suspend(s Subscriber) []byte
	// End ends the subscriptions.
	End(s Subscriber)
	// Has reports whether an entity has subscriptions. It does not block.
	Has(s Subscriber) bool
}

const subscriptionsID = "$subscriptions"

// SetSubscriptions registers the subscriptions of a system. It runs before traffic.
func SetSubscriptions(sys *actor.System, s Subscriptions) {
	sys.Proto().ProcessRegistry.Add(subscriptionsProcess{func(string, any) {}, s}, subscriptionsID)
}

type subscriptionsProcess struct {
	ProcessFunc
	Subscriptions
}

// RoutesEntities reports whether the refs of in-memory entities work on this node. r may be nil.
func (r *Router) RoutesEntities() bool { return r != nil && r.tokens != nil }

// Subscriber is one run of an entity, which includes its restarts. It is comparable.
type Subscriber struct{ entity *entity }

// Conversion is the function of one or more adapters. It outlives them.
type Conversion func(any) (any, error)

// SubscriberOf returns the entity of which pid is the Context.Self, or an adapter to that. The conversion is nil
// in the first case.
func SubscriberOf(sys *actor.System, pid *pa.PID) (_ Subscriber, _ Conversion, ok bool) {
	if pid.Address != sys.Address() {
		return Subscriber{}, nil, false
	}
	target, convert := sys.ServiceHandle().AdapterOf(pid)
	if convert == nil {
		e, ok := sys.ServiceHandle().CustomMailbox(pid).(*entity)
		return Subscriber{e}, nil, ok
	}
	s, next, ok := SubscriberOf(sys, target)
	if next == nil {
		return s, convert, ok
	}
	return s, func(m any) (any, error) {
		m, err := convert(m)
		if err != nil {
			return nil, err
		}
		return next(m)
	}, ok
}

// Name returns KIND/ID, which is the id of the entity's refs.
func (s Subscriber) Name() string { return s.entity.queue.slot.kind + "/" + s.entity.queue.id }

// MailboxLen counts the messages that wait for this run.
func (s Subscriber) MailboxLen() int { return s.entity.UserMessageCount() }

// IsOver reports whether the run has reached its final stop.
func (s Subscriber) IsOver() bool {
	s.entity.queue.lock()
	defer s.entity.queue.unlock()
	return s.entity.has(stateFinal)
}

// Locate reports whether this node still holds the run or the state that it has left, and otherwise whether
// the entity's home is another node.
func (s Subscriber) Locate() (held, elsewhere bool) {
	e, q := s.entity, s.entity.queue
	q.lock()
	defer q.unlock()
	state, next := e.tokens.unusedState(q.slot.key), (*queue)(nil)
	if slot := q.slot.shard.slots[q.slot.key]; slot != nil {
		state, next = slot.state, slot.queues[q.id]
	}
	held = !e.has(ended) || state == closing || state == inTransit || next != nil && (next.restored != nil || next.entity != nil)
	return held, !held && e.tokens.hasOtherHome(q.slot)
}

// subscriptions returns nil if the node has no topics.
func (e *entity) subscriptions() Subscriptions {
	p, _ := e.tokens.sys.Proto().ProcessRegistry.GetLocal(subscriptionsID)
	s, _ := p.(Subscriptions)
	return s
}

// hasSubscriptions may be called with the lock.
func (e *entity) hasSubscriptions() bool {
	s := e.subscriptions()
	return s != nil && s.Has(Subscriber{e})
}

func (e *entity) resumeSubscriptions() {
	if s := e.subscriptions(); s != nil {
		s.Resume(Subscriber{e}, e.state.GetSubscriptions())
	}
}

func (e *entity) confirmSubscriptions(message reflect.Type) {
	if s := e.subscriptions(); s != nil {
		s.Started(Subscriber{e}, e.state.GetType() != "", message)
	}
}

// suspendSubscriptions adds the subscriptions to the snapshot of a behavior that ends. An entity that starts at
// its new home anyway needs no state for that, so that Started can renew them without a gap.
func (e *entity) suspendSubscriptions() {
	if !e.hasSubscriptions() {
		return
	}
	e.queue.lock()
	moves, detached := e.has(moving) && !e.has(stopsItself), e.isDetached()
	e.queue.unlock()
	carries := e.state.GetType() != "" || !detached && (e.state != nil || moves && e.alwaysRuns())
	if e.stopping && !(moves && carries) {
		e.subscriptions().End(Subscriber{e})
		return
	}
	list := e.subscriptions().Suspend(Subscriber{e})
	if e.state == nil && moves && list != nil {
		e.state = &shardpb.Entity{Id: e.queue.id}
	}
	if e.state != nil {
		e.state.Subscriptions = list
	}
}

// closeSubscriptions runs when the actor has ended. Its subscriptions remain if its state awaits another run.
func (e *entity) closeSubscriptions() {
	if e.hasSubscriptions() && (e.state == nil || !e.isMoving() && (e.stopping || e.started)) {
		e.subscriptions().End(Subscriber{e})
	}
}
