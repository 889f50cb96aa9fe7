package router

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/node/barrier"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// Groups is the owner of durable kinds. Each replica group stores one shard, which is a range of
// consecutive slots across all these kinds.
type Groups struct {
	*Router
	cfg     GroupsConfig
	arrived atomic.Bool // see TakeArrived
	stopped atomic.Bool

	routes     *kindTable
	order      shardOrder
	attempts   attemptWindow
	forwarding sync.WaitGroup // added to only under a slot's lock, and before stopped is set
}

// GroupsConfig holds the dependencies and settings of Groups.
type GroupsConfig struct {
	System  *actor.System
	Poke    func()                 // asks for a Sweep soon
	HasKind func(kind string) bool // reports whether the kind is durable
	// IsTyped reports whether a durable kind is typed. Its protocol needs no order from the router.
	IsTyped func(kind string) bool
	// Peers returns the other reachable members that confirm the order of messages. If it is nil, none does.
	Peers  func() []member.Node
	Shards int
	Wait   time.Duration // how long a message waits for its home
	// Refuse is called for a message that will not be handled.
	Refuse func(kind, id string, msg any, reason error)
}

// The entities of a shard share a Home, and therefore these two queues. No entity has such an id.
const (
	typedQueue    = ""
	behaviorQueue = "\xff"
)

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
	g.routes = r.table.forKind(groupPrefix)
	g.order.shards = make([]orderedShard, cfg.Shards)
	g.order.ctx, g.order.cancel = context.WithCancel(context.Background())
	if cfg.Peers != nil {
		r.sys.ServiceHandle().HandlePrefix(shardRequestPrefix, requestProcess{g.receiveRequest})
		barrier.AddBuffer(r.sys, g.awaitSent)
	}
	r.sys.ServiceHandle().HandlePrefix(groupPrefix, ProcessFunc(g.receive))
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
	g.setRoute(shard, to, epoch)
	s := g.lockSlot(g.shardKey(shard))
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

// Requeue buffers a message that a home may not handle. Those for behaviors go ahead of the other buffered
// messages, in the order of their numbers, which may wrap around.
func (g *Groups) Requeue(kind, id string, msg any, since time.Time, number uint32) {
	t := target{kind: kind, id: id, admitted: true}
	k, queue := g.queueKey(t)
	g.arrived.Store(true)
	g.enqueue(k, queue, bufferedMessage{msg: msg, to: t, arrivedAt: since, number: number, requeued: true})
}

// ExpectReturn holds a shard's messages for behaviors until [Groups.Returned], because a run has ended and
// will requeue earlier ones.
func (g *Groups) ExpectReturn(shard int) {
	s := g.lockSlot(g.shardKey(shard))
	s.returnsDue++
	g.drain(s.queue(behaviorQueue))
}

// Returned ends that many calls of [Groups.ExpectReturn].
func (g *Groups) Returned(shard, runs int) {
	s := g.lockSlot(g.shardKey(shard))
	s.returnsDue -= int32(runs)
	g.drainSlot(s)
}

// awaitsReturn reports whether a queue waits for [Groups.Returned]. Callers hold the lock.
func (q *queue) awaitsReturn() bool { return q.slot.returnsDue > 0 && q.id == behaviorQueue }

// sortReturned moves the messages that a home has returned to the head of its queue. Callers hold the lock.
func (q *queue) sortReturned() {
	if !q.slot.unsorted || q.id != behaviorQueue {
		return
	}
	q.slot.unsorted = false
	slices.SortStableFunc(q.inbound, func(a, b bufferedMessage) int {
		switch {
		case a.requeued == b.requeued:
			return cmp.Compare(int32(a.number-b.number), 0)
		case a.requeued:
			return -1
		}
		return 1
	})
}

// keepsArrivalOrder implements [Router.keepsArrivalOrder].
func (g *Groups) keepsArrivalOrder(q *queue) bool {
	rt := g.routes.routes[q.slot.slot].Load()
	return q.id == typedQueue || rt != nil && rt.lastHere
}

// Stop refuses all buffered messages, and those that would be buffered later.
func (g *Groups) Stop() {
	g.stopped.Store(true)
	g.forEachSlot(func(s *slot) bool { return s.kind == groupPrefix }, g.abortSlot)
	g.order.stop()
	g.background.Wait()
	g.forwarding.Wait()
}

func (g *Groups) tryDeliver(s *slot, q *queue, t target, msg any) bool {
	home := s.home
	if q != nil || !home.MayAct() || s.homeIsFull(t, msg) {
		return false
	}
	if t.hops == 0 && g.routes.routes[s.slot].Load().isClosed() && !g.cfg.IsTyped(t.kind) {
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
	q.sortReturned()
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
