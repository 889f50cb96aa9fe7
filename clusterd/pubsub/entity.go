package pubsub

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"sync"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/topics"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// Each subscription of an entity has an [outlet], which sends to the entity's ref. It therefore keeps working
// while the entity restarts or moves. The next behavior inherits a list of those outlets, and either reuses or
// takes over each one.

const (
	// unclaimedTimeout is how long outlets wait for an entity whose state has left this node. It may have been lost.
	unclaimedTimeout = 10 * time.Second
	claimCheck       = time.Second
)

var errAdapterCannotMove = fmt.Errorf("pubsub: the subscription could not move with the entity: "+
	"create its adapter in Started, as the only one for its message type, and keep it in a field: %w", actor.ErrNotPortable)

// entities has the subscriptions of a node's entities. It is guarded by subscribeMu.
type entities struct {
	*mediator
	byName sync.Map // from KIND/ID to *entitySubscriber; it may be read without the lock
	opened uint64   // the number of outlets so far
}

var _ router.Subscriptions = (*entities)(nil)

// entitySubscriber is an entity that has subscriptions on this node, or has left outlets here.
type entitySubscriber struct {
	owner     router.Subscriber
	outlets   []*outlet
	inherited []inherited // those that the current behavior has not renewed
	suspended *time.Timer // nil while a behavior runs; checks whether the outlets are still needed
}

// inherited is a subscription of an earlier behavior. It moves with the entity's state.
type inherited struct {
	Topic   string `json:"topic"`
	Group   string `json:"group,omitempty"`
	Node    string `json:"node"`
	Outlet  string `json:"outlet"`
	Decodes string `json:"decodes,omitempty"` // the message type of a JSON topic
	Adapted bool   `json:"adapted,omitempty"`
	Adapter string `json:"adapter,omitempty"` // see [router.Subscriber.AdapterName]
}

func (i inherited) pid() *pa.PID { return pa.NewPID(i.Node, i.Outlet) }

func (es *entities) lookup(name string) *entitySubscriber {
	v, _ := es.byName.Load(name)
	e, _ := v.(*entitySubscriber)
	return e
}

// of returns the subscriptions of a run, or nil.
func (es *entities) of(owner router.Subscriber) *entitySubscriber {
	if e := es.lookup(owner.Name()); e != nil && e.owner == owner {
		return e
	}
	return nil
}

// Has implements router.Subscriptions.
func (es *entities) Has(owner router.Subscriber) bool { return es.of(owner) != nil }

// subscribe subscribes an entity, or renews its subscription. It returns the key of a new row, or "".
func (es *entities) subscribe(owner router.Subscriber, s subscription, b *binding) (key string, err error) {
	var bound *outlet
	defer func() {
		if bound != nil {
			bound.watchAdapter()
		}
	}()
	es.subscribeMu.Lock()
	defer es.subscribeMu.Unlock()
	e := es.of(owner)
	if owner.IsOver() || e != nil && e.suspended != nil {
		return "", nil // the behavior is stopping
	}
	if e == nil {
		e = &entitySubscriber{owner: owner}
		es.byName.Store(owner.Name(), e)
	}
	defer es.forgetIfEmpty(e)
	if slices.ContainsFunc(e.outlets, func(o *outlet) bool {
		return o.topic == s.topic && o.group == s.group && o.binding.Load().adapter.GetId() == b.adapter.GetId()
	}) {
		return "", nil
	}
	if b.adapter != nil && owner.WouldLose(b.adapter) {
		return "", errAdapterCannotMove
	}
	var former *pa.PID
	if at := slices.IndexFunc(e.inherited, func(i inherited) bool {
		return i.Topic == s.topic && i.Group == s.group && i.Adapted == (b.adapter != nil)
	}); at >= 0 {
		former = e.inherited[at].pid()
		e.inherited = slices.Delete(e.inherited, at, at+1)
	}
	if bound, err = es.bind(e, s, b, former); err != nil || former != nil {
		return "", err
	}
	return bound.key(), nil
}

// bind gives an entity an outlet: the former one if that is on this node, and otherwise a new one.
func (es *entities) bind(e *entitySubscriber, s subscription, b *binding, former *pa.PID) (*outlet, error) {
	b.backlog = &backlog{mailboxLen: e.owner.MailboxLen}
	if former != nil && former.Address == es.sys.Address() {
		if o := es.outletAt(former); o != nil && !o.releasing {
			o.binding.Store(b)
			e.outlets = append(e.outlets, o)
			return o, nil
		}
		former = nil
	}
	o := &outlet{subscription: s, to: pa.NewPID(actor.EntityAddress, e.owner.Name())}
	o.drain = func(context.Context) { es.handOvers.delivery.await() }
	o.binding.Store(b)
	es.opened++
	name := strconv.FormatUint(es.sys.UID(), 36) + "." + strconv.FormatUint(es.opened, 36)
	if b.adapter == nil {
		name += "/" + o.to.Id + "/"
	}
	if former == nil && s.group == "" {
		if o.predecessor = es.handOvers.abandoned[o.receiver()]; o.predecessor != nil {
			former = o.predecessor.self
		} else if b.adapter == nil {
			former = es.orphanOf(o)
		}
		if former != nil {
			es.marks.issue(&o.from) // applies if that outlet has just closed
		}
	}
	if err := es.open(o, name, former, true); err != nil { // an earlier run may have handled what is still in transit
		return nil, err
	}
	e.outlets = append(e.outlets, o)
	return o, nil
}

// orphanOf returns an outlet on another node that sends the same broadcasts to the same entity as o, or nil. A node
// that crashes with a state that has just moved to it leaves such an outlet behind, which nothing inherits.
func (es *entities) orphanOf(o *outlet) *pa.PID {
	routee := actor.RefOf[any](es.sys, o.to).String()
	es.mu.RLock()
	defer es.mu.RUnlock()
	t := es.topics[o.topic]
	if t == nil || t.refs[routee] == 0 {
		return nil
	}
	for s, other := range t.routed { // order: there is at most one
		if other != routee || s.group != "" {
			continue
		}
		if ref, err := actor.ParseRef[any](es.sys, s.ref); err == nil && ref.PID().Address != es.sys.Address() {
			return ref.PID()
		}
	}
	return nil
}

// unsubscribe ends the subscriptions to a topic that an entity has made with an adapter, or without one.
func (es *entities) unsubscribe(owner router.Subscriber, topic string, adapter *pa.PID) {
	es.subscribeMu.Lock()
	defer es.subscribeMu.Unlock()
	if e := es.of(owner); e != nil && e.suspended == nil {
		es.endInherited(e, func(i inherited) bool { return i.Topic == topic && !i.Adapted && adapter == nil })
		es.endOutlets(e, func(o *outlet) bool { return o.topic == topic && o.binding.Load().adapter.GetId() == adapter.GetId() })
	}
}

// adapterStopped ends a subscription whose adapter has stopped before the behavior that made it.
func (es *entities) adapterStopped(stopped *outlet, adapter *pa.PID) {
	es.subscribeMu.Lock()
	defer es.subscribeMu.Unlock()
	if e := es.lookup(stopped.to.Id); e != nil && stopped.binding.Load().adapter.GetId() == adapter.GetId() {
		es.endOutlets(e, func(o *outlet) bool { return o == stopped })
	}
}

func (es *entities) endOutlets(e *entitySubscriber, match func(*outlet) bool) {
	e.outlets = slices.DeleteFunc(e.outlets, func(o *outlet) bool {
		if !match(o) {
			return false
		}
		o.close()
		return true
	})
	es.forgetIfEmpty(e)
}

func (es *entities) endInherited(e *entitySubscriber, match func(inherited) bool) {
	e.inherited = slices.DeleteFunc(e.inherited, func(i inherited) bool {
		if !match(i) {
			return false
		}
		if i.Node != es.sys.Address() {
			go es.sys.Proto().Root.Send(pa.NewPID(i.Node, endID), actor.ProtocolBytes(i.Outlet)) // a dead letter runs the program's code
		} else if o := es.outletAt(i.pid()); o != nil && !o.releasing {
			o.close()
		}
		return true
	})
	es.forgetIfEmpty(e)
}

func (es *entities) forgetIfEmpty(e *entitySubscriber) {
	if len(e.outlets)+len(e.inherited) == 0 {
		es.byName.CompareAndDelete(e.owner.Name(), e)
	}
}

// Resume implements router.Subscriptions.
func (es *entities) Resume(owner router.Subscriber, moved []byte) {
	if moved == nil && es.lookup(owner.Name()) == nil {
		return
	}
	es.subscribeMu.Lock()
	defer es.subscribeMu.Unlock()
	e, before := &entitySubscriber{owner: owner}, es.lookup(owner.Name())
	if before != nil && before.owner == owner {
		before.detachOutlets()
		e.inherited, before.inherited = before.inherited, nil
	} else if moved != nil {
		if err := json.Unmarshal(moved, &e.inherited); err != nil {
			es.fanOut.log.Error("entity moved without its subscriptions", "entity", owner.Name(), "error", err)
		}
	}
	if before != nil { // the entity is back, or has lost its state
		es.endInherited(before, func(i inherited) bool { return len(moved) == 0 })
	}
	es.byName.Store(owner.Name(), e)
	es.forgetIfEmpty(e)
}

// Started implements router.Subscriptions.
func (es *entities) Started(owner router.Subscriber, keptState bool, message reflect.Type) {
	if !es.Has(owner) {
		return
	}
	es.subscribeMu.Lock()
	var lost []string
	var adopted []*outlet
	if e := es.of(owner); e != nil {
		if keptState {
			renewed := len(e.outlets)
			e.inherited = slices.DeleteFunc(e.inherited, func(i inherited) bool { return es.adopt(e, i, message) })
			adopted = slices.Clone(e.outlets[renewed:])
			for _, i := range e.inherited {
				lost = append(lost, i.Topic)
			}
		}
		es.endInherited(e, func(inherited) bool { return true })
	}
	es.subscribeMu.Unlock()
	for _, o := range adopted {
		o.watchAdapter()
	}
	for _, topic := range lost {
		es.fanOut.log.Error("entity lost a subscription; subscribe its adapter in Started", "entity", owner.Name(), "topic", topic)
	}
}

// adopt continues a subscription that Started has not renewed, if it can.
func (es *entities) adopt(e *entitySubscriber, i inherited, message reflect.Type) bool {
	b := &binding{}
	if adapter, accepts := e.owner.Adapter(i.Adapter); adapter != nil {
		b.adapter, message = adapter, accepts
		_, b.convert, _ = router.SubscriberOf(es.sys, adapter)
	}
	switch o := es.outletAt(i.pid()); {
	case b.adapter == nil && o != nil && !o.releasing:
		*b = *o.binding.Load()
	case i.Adapted && b.adapter == nil || i.Decodes != "" && i.Decodes != message.String():
		return false
	case i.Decodes != "":
		b.decoder = topics.JSONOf(message)
	}
	if b.adapter != nil && inbox.ProcessOf(es.sys.Proto(), b.adapter) == nil {
		return false
	}
	_, err := es.bind(e, subscription{topic: i.Topic, group: i.Group}, b, i.pid())
	return err == nil
}

// Suspend implements router.Subscriptions.
func (es *entities) Suspend(owner router.Subscriber) []byte {
	es.subscribeMu.Lock()
	defer es.subscribeMu.Unlock()
	e := es.of(owner)
	if e == nil {
		return nil
	}
	e.detachOutlets()
	if e.suspended == nil {
		es.checkLater(e, 0)
	}
	list, err := json.Marshal(e.inherited)
	if err != nil {
		panic("pubsub: a list of texts cannot be encoded: " + err.Error())
	}
	return list
}

// detachOutlets leaves the outlets of a behavior to its successor.
func (e *entitySubscriber) detachOutlets() {
	for _, o := range e.outlets {
		b := o.binding.Load()
		i := inherited{Topic: o.topic, Group: o.group, Node: o.self.Address, Outlet: o.self.Id, Adapted: b.adapter != nil}
		if i.Adapted {
			i.Adapter = e.owner.AdapterName(b.adapter)
		}
		if b.decoder != nil {
			i.Decodes = b.decoder.Type().String()
		}
		e.inherited = append(e.inherited, i)
	}
	e.outlets = nil
}

// checkLater ends the outlets of a suspended entity once no successor can be expected. away is how long its
// state has been on another node.
func (es *entities) checkLater(e *entitySubscriber, away time.Duration) {
	e.suspended = time.AfterFunc(claimCheck, func() {
		held, elsewhere := e.owner.Locate()
		es.subscribeMu.Lock()
		defer es.subscribeMu.Unlock()
		replaced := es.lookup(e.owner.Name()) != e
		switch {
		case es.ctx.Err() != nil:
		case !replaced && held:
			es.checkLater(e, 0)
		case !replaced && elsewhere && away < unclaimedTimeout && es.hasLocalOutlet(e):
			es.checkLater(e, away+claimCheck)
		case !replaced:
			e.inherited = slices.DeleteFunc(e.inherited, func(i inherited) bool { return i.Node != es.sys.Address() })
			es.endInherited(e, func(inherited) bool { return true })
		}
	})
}

func (es *entities) hasLocalOutlet(e *entitySubscriber) bool {
	return slices.ContainsFunc(e.inherited, func(i inherited) bool { return es.outletAt(i.pid()) != nil })
}

// End implements router.Subscriptions.
func (es *entities) End(owner router.Subscriber) {
	es.subscribeMu.Lock()
	defer es.subscribeMu.Unlock()
	if e := es.of(owner); e != nil {
		e.detachOutlets()
		es.endInherited(e, func(inherited) bool { return true })
	}
}

// awaitsTakeOver reports whether an entity that has moved away still depends on an outlet of this node.
func (es *entities) awaitsTakeOver() bool {
	es.subscribeMu.Lock()
	defer es.subscribeMu.Unlock()
	for _, v := range es.byName.Range {
		if e := v.(*entitySubscriber); e.suspended != nil && es.hasLocalOutlet(e) {
			if _, elsewhere := e.owner.Locate(); elsewhere {
				return true
			}
		}
	}
	return false
}
