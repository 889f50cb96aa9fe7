package router

import (
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/slots"
)

// Groups is the owner of durable kinds. Each replica group stores one shard, which is a range of
// consecutive slots across all these kinds.
type Groups struct {
	*Router
	cfg     GroupsConfig
	arrived atomic.Bool // see TakeArrived
	stopped atomic.Bool

	attempts   attemptWindow
	forwarding sync.WaitGroup // added to only under a slot's lock, and before stopped is set
}

// GroupsConfig holds the dependencies and settings of Groups.
type GroupsConfig struct {
	System  *actor.System
	Poke    func()                 // asks for a Sweep soon
	HasKind func(kind string) bool // reports whether the kind is durable
	Shards  int
	Wait    time.Duration // how long a message waits for its home
	// Refuse is called for a message that will not be handled.
	Refuse func(kind, id string, msg any, reason error)
}

// Home runs the entities of a shard while this node is the primary of its group.
type Home interface {
	// MayAct reports whether the home may begin to handle a message now.
	MayAct() bool
	// HasRoom reports whether a message fits into factor times the MaxQueue of its kind. It is called
	// with a lock of the router.
	HasRoom(kind string, msg any, factor int) bool
	// Take accepts a message, raw or in an envelope with the asker, without blocking. since is when
	// the message reached this node.
	Take(kind, id string, msg any, since time.Time)
}

// NewGroups registers the owner of durable kinds with the actor system. It runs before traffic.
func NewGroups(cfg GroupsConfig) (*Groups, error) {
	r := getOrCreate(cfg.System, cfg.Poke)
	if r.groups != nil {
		return nil, errors.New("a node can have only one Host or Proxy; pass all kinds to it")
	}
	g := &Groups{Router: r, cfg: cfg}
	r.groups = g
	r.table.forKind(groupPrefix)
	r.sys.HandlePrefix(groupPrefix, ProcessFunc(g.receive))
	return g, nil
}

// receive handles a message that another node has forwarded.
func (g *Groups) receive(id string, msg any) {
	t, ok := parseGroupID(id)
	if !ok || !g.cfg.HasKind(t.kind) {
		g.refuse(t, msg, ErrBadID)
		return
	}
	if !g.arrived.Load() { // a load costs less than a store
		g.arrived.Store(true)
	}
	g.route(t, msg)
}

// TakeArrived reports whether a message has come from another node, or back from a home, since the
// last call.
func (g *Groups) TakeArrived() bool { return g.arrived.Swap(false) }

// shardKey returns the key of a shard, which is that of its first slot.
func (g *Groups) shardKey(shard int) key {
	return key{groupPrefix, uint16(shard * (slots.Count / g.cfg.Shards))}
}

// SetPrimary records a shard's primary and epoch, and sends it the buffered messages. The zero node
// means unknown. home is non-nil if the primary is this node.
func (g *Groups) SetPrimary(shard int, to member.Node, epoch uint64, home Home) {
	k := g.shardKey(shard)
	table := g.table.forKind(k.kind)
	table.routes[k.slot].Store(table.newRoute(to, epoch, nil))
	s := g.lockSlot(k)
	s.state, s.home = away, home
	if home != nil {
		s.state = here
	} else if len(s.pending) > 0 && !g.stopped.Load() {
		g.forwardInBackground(&g.forwarding, s)
		s.shard.Unlock()
		return
	}
	g.drainSlot(s)
}

// Resume delivers the buffered messages of a shard whose lease is back.
func (g *Groups) Resume(shard int) {
	s := g.lockSlot(g.shardKey(shard))
	g.drainSlot(s)
}

// Primary returns where the primary of a shard is, as far as this node knows.
func (g *Groups) Primary(shard int) string {
	if rt := g.table.lookup(g.shardKey(shard)); rt != nil {
		return rt.to.Address
	}
	return ""
}

// Requeue buffers a message that a home may not handle. Later messages may overtake it, which a
// sender that awaits each answer cannot notice.
func (g *Groups) Requeue(kind, id string, msg any, since time.Time) {
	t := target{kind: kind, id: id, admitted: true}
	k, queue := g.queueKey(t)
	g.arrived.Store(true)
	g.enqueue(k, queue, bufferedMessage{msg: msg, to: t, arrivedAt: since, requeued: true})
}

// Stop refuses all buffered messages, and those that would be buffered later.
func (g *Groups) Stop() {
	g.stopped.Store(true)
	g.forEachSlot(func(s *slot) bool { return s.kind == groupPrefix }, g.abortSlot)
	g.background.Wait()
	g.forwarding.Wait()
}

func (g *Groups) tryDeliver(s *slot, q *queue, t target, msg any) bool {
	home := s.home
	if q != nil || !home.MayAct() || s.homeIsFull(t, msg) {
		return false
	}
	s.shard.RUnlock()
	home.Take(t.kind, t.id, msg, time.Now())
	return true
}

func (g *Groups) stepLocal(q *queue) bool {
	home := q.slot.home
	if !g.hasDeliverable(q) || !home.MayAct() {
		return false
	}
	list := g.takeDeliverable(q)
	q.unlock()
	for _, h := range list {
		home.Take(h.to.kind, h.to.id, h.msg, h.arrivedAt)
	}
	q.lock()
	return true
}

func (g *Groups) bufferTimeout(string) (time.Duration, error) {
	if g.stopped.Load() {
		return 0, ErrStopped
	}
	return g.cfg.Wait, ErrNoHome
}

func (g *Groups) refuse(t target, msg any, reason error) { g.cfg.Refuse(t.kind, t.id, msg, reason) }
