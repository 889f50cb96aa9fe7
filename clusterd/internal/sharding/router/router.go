package router

import (
	"strings"
	"sync"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd/internal/sharding/meter"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// Router routes messages to entities, both from this node and forwarded by others.
type Router struct {
	ProcessFunc // nil; supplies the process methods other than SendUserMessage
	sys         *actor.System
	memory      *proclimit.Gauge
	self        string // this node's address
	origin      uint32 // see originOf
	table       table
	tokens      *Tokens // nil if not installed; fixed before traffic
	groups      *Groups // nil if not installed; fixed before traffic
	poke        func()  // requests a Sweep when a queue becomes pending
	corrections corrections
	shards      [lockShards]lockShard

	pending    atomic.Int64 // the number of pending queues in all slots
	sweepAt    time.Time    // when the next sweep is due; owned by the node's goroutine
	sweeping   atomic.Bool
	background sync.WaitGroup // see [Router.runInBackground]

	requeued       atomic.Int64              // the sum of [slot.requeued]
	forwarders     atomic.Int32              // positive while buffered messages are being forwarded
	backloggedAt   atomic.Pointer[time.Time] // see [Router.Backlogged]
	requeuedSentAt atomic.Pointer[time.Time] // see [Router.waitingSince]

	// Meter measures the handlers of all kinds on this node.
	Meter *meter.Meter

	loading
	Counters
}

// Counters are a router's gauges and totals.
type Counters struct {
	Waiting, Running                                 atomic.Int64 // buffered messages and running entities
	Parked                                           atomic.Int64 // messages, in addition to Waiting
	Forwarded, Corrected, Expired, Moved, Passivated atomic.Uint64
}

// processID is the id of a system's router.
const processID = "$entities"

// Of returns the router of a system; nil if no service has made one.
func Of(sys *actor.System) *Router {
	p, _ := sys.Proto().ProcessRegistry.GetLocal(processID)
	r, _ := p.(*Router)
	return r
}

// getOrCreate returns the system's router, and creates it if needed. It runs before traffic. poke
// asks for a Sweep soon, on the node's goroutine.
func getOrCreate(sys *actor.System, poke func()) *Router {
	if r := Of(sys); r != nil {
		return r
	}
	r := &Router{sys: sys, memory: sys.ServiceHandle().Memory(), self: sys.Address(), origin: originOf(member.Node{Address: sys.Address()}), poke: poke}
	r.Meter = meter.New(r.self)
	r.bindNode()
	r.table.kinds.Store(&map[string]*kindTable{})
	for i := range r.shards {
		r.shards[i].slots = map[key]*slot{}
	}
	reg := sys.Proto().ProcessRegistry
	reg.Add(r, processID)
	reg.RegisterAddressResolver(r.resolve)
	return r
}

// resolve is the address resolver for refs of entities.
func (r *Router) resolve(pid *pa.PID) (pa.Process, bool) {
	if pid.Address != actor.EntityAddress {
		return nil, false
	}
	kind, _, _ := strings.Cut(pid.Id, "/")
	return r, r.tokens != nil || r.groups.cfg.HasKind(kind)
}

// SendUserMessage routes a local sender's message to the entity that pid names.
func (r *Router) SendUserMessage(pid *pa.PID, msg any) {
	t, ok := target{}.withName(pid.Id)
	if !ok {
		r.owner(r.key(t.kind, 0)).refuse(t, msg, ErrBadID)
		return
	}
	r.route(t, msg)
}

// Package actor finds this method by type assertion.
var _ interface {
	IsHome(node, entity *pa.PID) bool
} = (*Router)(nil)

// IsHome reports whether a node is the home of an entity, or was until its removal. The table learns of a removal
// before the pending asks do.
func (r *Router) IsHome(node, entity *pa.PID) bool {
	t, _ := target{}.withName(entity.Id)
	rt := r.table.lookup(r.key(t.kind, slots.Of(t.id)))
	return rt != nil && (node.Equal(rt.node) || node.Equal(rt.lost))
}

// ProcessFunc adapts a function to a process. It gets each message with its receiver's id.
type ProcessFunc func(id string, msg any)

// SendUserMessage calls f.
func (f ProcessFunc) SendUserMessage(pid *pa.PID, msg any) { f(pid.Id, msg) }

// SendSystemMessage does nothing: the process cannot be watched or stopped.
func (ProcessFunc) SendSystemMessage(*pa.PID, any) {}

var _ actor.Relay = ProcessFunc(nil)

// Addressee returns the entity that a forwarding id names, or nil. Dead letters report it.
func (ProcessFunc) Addressee(id string) *pa.PID {
	id, _, _ = actor.CutUID(id)
	t, ok := parseTokenID(id)
	if !ok {
		t, ok = parseGroupID(id)
	}
	if !ok {
		return nil
	}
	return t.ref()
}

// Stop does nothing: entities stop with their node.
func (ProcessFunc) Stop(*pa.PID) {}

// key names a slot of a kind.
func (r *Router) key(kind string, slot uint16) key {
	if g := r.groups; g != nil && g.cfg.HasKind(kind) {
		return g.shardKey(int(slot) / (slots.Count / g.cfg.Shards))
	}
	return key{kind, slot}
}

// queueKey returns the slot and the queue in which an entity's messages are buffered.
func (r *Router) queueKey(t target) (k key, queue string) {
	switch k = r.key(t.kind, slots.Of(t.id)); {
	case k.kind != groupPrefix:
		return k, t.id
	case r.groups.cfg.IsTyped(t.kind):
		return k, typedQueue
	}
	return k, behaviorQueue
}

// owner returns the owner of a slot.
func (r *Router) owner(k key) owner {
	if k.kind == groupPrefix {
		return r.groups
	}
	return r.tokens
}

// shard returns the lock shard of a slot. The multiplicative hash spreads both consecutive and evenly
// spaced slot numbers.
func (r *Router) shard(k key) *lockShard { return &r.shards[k.slot*40503>>(16-lockBits)] }

// slot returns a slot, made if needed. Callers hold the lock.
func (r *Router) slot(k key) *slot {
	sh := r.shard(k)
	s := sh.slots[k]
	if s == nil {
		s = &slot{key: k, shard: sh, host: r.host(k.kind)}
		if s.host != nil && s.host.unused[k.slot] != away {
			s.state, s.mayBeClosed = s.host.unused[k.slot], true
			s.host.unused[k.slot] = away
		}
		sh.slots[k] = s
	}
	return s
}

// host returns a kind that [Tokens] hosts on this node, or nil.
func (r *Router) host(name string) *kind {
	if r.tokens == nil {
		return nil
	}
	return r.tokens.kinds[name]
}

// unusedState returns the state of a slot that has no [slot] value. Callers hold the lock.
func (r *Router) unusedState(k key) slotState {
	if host := r.host(k.kind); host != nil {
		return host.unused[k.slot]
	}
	return away
}

// lockSlot locks and returns a slot, creating it if needed.
func (r *Router) lockSlot(k key) *slot {
	r.shard(k).Lock()
	return r.slot(k)
}

// route delivers a message at once if the entity runs here, or forwards it at
// once if its home is elsewhere; else it waits in the entity's queue.
func (r *Router) route(t target, msg any) {
	k, id := r.queueKey(t)
	switch rt, delivered := r.deliverOrLocate(k, id, t, msg); {
	case delivered:
	case rt != nil && t.hops == 0 && rt.beginSend(k):
		defer rt.endSend(k)
		r.forward(r.owner(k), rt, t, msg)
	case rt == nil || t.hops == 0 || !r.forwardIfRoom(r.owner(k), rt, t, msg):
		r.enqueue(k, id, r.newBuffered(k, t, msg))
	}
}

// deliverOrLocate delivers a message if its entity runs here. Otherwise it returns the route that
// the message may take at once, or nil if it must be buffered.
func (r *Router) deliverOrLocate(k key, id string, t target, msg any) (_ *route, delivered bool) {
	o, sh := r.owner(k), r.shard(k)
	sh.RLock()
	s, q := sh.slots[k], (*queue)(nil)
	if s != nil {
		q = s.queues[id]
	}
	if s != nil && s.state == here && !(r.memory.Full() && r.hasBacklog(q)) && o.tryDeliver(s, q, t, msg) {
		r.checkEpoch(t, k, msg)
		return nil, true
	}
	direct := s == nil && r.unusedState(k) != inTransit || s != nil && q == nil && s.state == away
	sh.RUnlock()
	r.checkEpoch(t, k, msg)
	rt, known := r.table.home(k)
	if direct && known && t.hops < maxHops && rt.to.Address != r.self && (t.hops > 0 || !rt.isClosed() || id == typedQueue) {
		return rt, false
	}
	return nil, false
}

// checkEpoch schedules a correction if the sender used an older epoch than this node knows,
// wherever the slot is now.
func (r *Router) checkEpoch(t target, k key, msg any) {
	if t.hops == 0 || t.origin == 0 {
		return
	}
	if rt := r.table.lookup(k); rt != nil && t.epoch < rt.epoch {
		r.Corrected.Add(1)
		if r.corrections.add(t.origin, k) {
			r.tokens.cfg.Poke()
		}
	}
}

// forward sends a message to the next node on its route.
func (r *Router) forward(o owner, rt *route, t target, msg any) {
	r.Forwarded.Add(1)
	r.sys.Proto().Root.Send(r.nextHop(o, rt, t, msg))
	rt.link.noteSent(t)
}

// nextHop records that a message uses a route, and returns the PID and the message to send.
func (r *Router) nextHop(o owner, rt *route, t target, msg any) (*pa.PID, any) {
	if !rt.used.Load() {
		rt.used.Store(true)
	}
	if t.hops == 0 {
		t.origin = r.origin
		if env, ok := msg.(*pa.MessageEnvelope); ok {
			if strings.HasPrefix(env.Sender.GetId(), "$ask/") { // of another system; a local ask knows its entity
				r.sys.ServiceHandle().SetAskTarget(env.Sender, t.ref())
			}
			r.sys.ServiceHandle().SetAskTarget(env.Sender, rt.node)
		}
	}
	if t.requeued {
		t.origin = 0 // see [target.isMoved]
	}
	t.hops++
	if t.admitted {
		t.hops = max(t.hops, 2) // see forwardedQueueFactor
	}
	t.epoch = rt.epoch
	r.traceForward(t, msg)
	return o.address(t, rt.to), msg
}
