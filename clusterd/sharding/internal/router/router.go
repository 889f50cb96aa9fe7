package router

import (
	"strings"
	"sync"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/slots"
)

// Router takes the messages of a node to entities, and those that others send it.
type Router struct {
	Inlet   // nil: its other methods are those of a process that has nothing to stop
	sys     *actor.System
	self    string // this node's address
	origin  uint32 // this node's; see originOf
	table   table
	tokens  *Tokens // nil if not installed; fixed before traffic
	groups  *Groups // the same
	poke    func()  // something began to wait
	wrong   corrections
	flushes flushes
	shards  [lockShards]lockShard

	pending  atomic.Int64 // queues, of all slots
	sweepAt  time.Time    // when the next sweep is due; owned by the node's goroutine
	sweeping atomic.Bool
	walks    sync.WaitGroup // see [Router.walk]

	Counters
}

// Counters are what a router has and has done.
type Counters struct {
	Waiting, Running                                          atomic.Int64 // messages, entities
	Forwarded, Corrected, Expired, Moved, Passivated, Markers atomic.Uint64
}

// registered is the id of a system's router.
const registered = "$entities"

// Of returns the router of a system; nil if no service has made one.
func Of(sys *actor.System) *Router {
	p, _ := sys.Proto().ProcessRegistry.GetLocal(registered)
	r, _ := p.(*Router)
	return r
}

// of is Of, which makes one if needed, before traffic. Its poke asks for a Sweep soon, on
// the node's goroutine.
func of(sys *actor.System, poke func()) *Router {
	if r := Of(sys); r != nil {
		return r
	}
	r := &Router{sys: sys, self: sys.Address(), origin: originOf(member.Node{Address: sys.Address()}), poke: poke}
	r.flushes.open = map[uint64]*queue{}
	r.table.kinds.Store(&map[string]*kindTable{})
	for i := range r.shards {
		r.shards[i].slots = map[key]*slot{}
	}
	reg := sys.Proto().ProcessRegistry
	reg.Add(r, registered)
	reg.RegisterAddressResolver(r.resolve)
	return r
}

// resolve is the address resolver for refs of entities.
func (r *Router) resolve(pid *pa.PID) (pa.Process, bool) {
	if pid.Address != actor.EntityAddress {
		return nil, false
	}
	kind, _, _ := strings.Cut(pid.Id, "/")
	return r, r.tokens != nil || r.groups.cfg.Has(kind)
}

// SendUserMessage takes a message of this node for the entity of a ref.
func (r *Router) SendUserMessage(pid *pa.PID, msg any) {
	t, ok := target{}.named(pid.Id)
	if !ok {
		r.owner(r.key(t.kind, 0)).refuse(t, msg, ErrBadID)
		return
	}
	r.route(t, msg)
}

// Inlet is a process that takes messages by the ids that they were sent to.
type Inlet func(id string, msg any)

// SendUserMessage takes a message.
func (f Inlet) SendUserMessage(pid *pa.PID, msg any) { f(pid.Id, msg) }

// SendSystemMessage ignores what cannot be asked of it: to be watched or stopped.
func (Inlet) SendSystemMessage(*pa.PID, any) {}

// Addressee is the entity that a message was for which did not get to its node.
func (Inlet) Addressee(id string) *pa.PID {
	t, ok := parseToken(id)
	if !ok {
		t, ok = parseGroup(id)
	}
	if !ok {
		return nil
	}
	return t.ref()
}

// Stop does nothing: entities stop with their node.
func (Inlet) Stop(*pa.PID) {}

// key names a slot of a kind.
func (r *Router) key(kind string, slot uint16) key {
	if g := r.groups; g != nil && g.cfg.Has(kind) {
		return g.first(int(slot) / (slots.Count / g.cfg.Shards))
	}
	return key{kind, slot}
}

// place tells where messages for an entity wait: in which slot and queue. Those for a
// shard have one queue, as they have one home.
func (r *Router) place(t target) (k key, queue string) {
	if k = r.key(t.kind, slots.Of(t.id)); k.kind != groupPrefix {
		queue = t.id
	}
	return k, queue
}

// owner returns who decides where a slot is.
func (r *Router) owner(k key) owner {
	if k.kind == groupPrefix {
		return r.groups
	}
	return r.tokens
}

// shard returns what guards a slot. The product spreads neighbours as well as those that
// are far apart.
func (r *Router) shard(k key) *lockShard { return &r.shards[k.slot*40503>>(16-lockBits)] }

// slot returns a slot, made if needed. Callers hold the lock.
func (r *Router) slot(k key) *slot {
	sh := r.shard(k)
	s := sh.slots[k]
	if s == nil {
		s = &slot{key: k, shard: sh, host: r.host(k.kind)}
		if s.host != nil && s.host.unused[k.slot] {
			s.host.unused[k.slot] = false
			s.state, s.late = here, true
		}
		sh.slots[k] = s
	}
	return s
}

// host returns what runs entities of a kind here by tokens; nil if nothing does.
func (r *Router) host(name string) *kind {
	if r.tokens == nil {
		return nil
	}
	return r.tokens.kinds[name]
}

// locked returns a slot with its lock.
func (r *Router) locked(k key) *slot {
	r.shard(k).Lock()
	return r.slot(k)
}

// route delivers a message at once if the entity runs here, or forwards it at
// once if its home is elsewhere; else it waits in the entity's queue.
func (r *Router) route(t target, msg any) {
	k, id := r.place(t)
	o, sh := r.owner(k), r.shard(k)
	sh.RLock()
	s, q := sh.slots[k], (*queue)(nil)
	if s != nil {
		q = s.queues[id]
	}
	if s != nil && s.state == here && o.deliver(s, q, t, msg) {
		r.check(t, k, msg)
		return
	}
	direct := q == nil && (s == nil || s.state == away)
	sh.RUnlock()
	r.check(t, k, msg)
	way, known := r.table.home(k)
	if direct && known && t.hops < maxHops && way.to.Address != r.self && (t.hops > 0 || !r.mustFlush(way)) {
		r.forward(o, way, t, msg)
		return
	}
	r.enqueue(k, id, held{msg: keep(msg), to: t, way: r.table.at(k), since: time.Now()})
}

// check corrects who sent a message here under an older epoch than this node
// knows of, whether the slot is here or elsewhere by now. A marker takes the old way on purpose.
func (r *Router) check(t target, k key, msg any) {
	if t.hops == 0 || t.origin == 0 {
		return
	}
	if way := r.table.at(k); way != nil && t.epoch < way.epoch && !isFlush(msg) {
		r.Corrected.Add(1)
		if r.wrong.add(t.origin, k) {
			r.tokens.cfg.Poke()
		}
	}
}

// forward sends a message one hop on.
func (r *Router) forward(o owner, way *route, t target, msg any) {
	r.Forwarded.Add(1)
	if !way.used.Load() {
		way.used.Store(true)
	}
	if t.hops == 0 {
		t.origin = r.origin
		if env, ok := msg.(*pa.MessageEnvelope); ok {
			r.sys.Passed(env.Sender, way.node)
		}
	}
	t.hops++
	t.epoch = way.epoch
	r.sys.Proto().Root.Send(o.address(t, way.to.Address), r.traced(t, msg))
}
