package router

import (
	"context"
	"encoding/binary"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/clusterd/internal/node/barrier"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
	"github.com/pando-go/pando/seedjoin/member"
)

// This file keeps messages to durable behaviors in order when their shard's primary changes, as closedroutes.go
// does for tokens. Each node closes its route to the shard until the former primary has passed on what it had.
// The move has settled once all routes are open. Only then may the shard move again, so a message is never under
// way by more than one former primary.
//
// A closed route holds only the node's own messages, and no confirmation of forwarding waits for those. So the
// nodes cannot wait for each other in a cycle.

// A request names a shard and an epoch, and the reply is empty. The receiver waits for a route of that epoch or
// a later one, and replies once:
const (
	shardRequestPrefix = "$durable.routes/"
	shardForwardedID   = shardRequestPrefix + "forwarded" // the next primary has what it had for the shard
	shardOpenID        = shardRequestPrefix + "open"      // the same, and its route is open

	shardRequestSize = 4 + 8
)

// peerCheckInterval is how often a wait checks that its peer may still confirm.
const peerCheckInterval = 50 * time.Millisecond

// shardOrder holds the state of the confirmations.
type shardOrder struct {
	ctx    context.Context // canceled under mu
	cancel context.CancelFunc
	waits  sync.WaitGroup

	mu     sync.Mutex // also held to change a route
	shards []orderedShard
}

type orderedShard struct {
	primary  member.Node // the last known one
	closings int         // the former primaries that have yet to confirm
	settling int         // the moves from or to this node that have not settled

	// These need no lock.
	link     link          // to whichever node is the primary
	failover atomic.Uint64 // the last epoch that began without a hand-over
}

// spawn runs f in the background, unless the owner has stopped. Callers hold o.mu.
func (o *shardOrder) spawn(f func()) {
	if o.ctx.Err() == nil {
		o.waits.Go(f)
	}
}

func (o *shardOrder) stop() {
	o.mu.Lock()
	o.cancel()
	o.mu.Unlock()
	o.waits.Wait()
}

// setRoute records a shard's route. It is closed while a former primary may have messages of this node.
func (g *Groups) setRoute(shard int, to member.Node, epoch uint64) {
	g.order.mu.Lock()
	defer g.order.mu.Unlock()
	o := &g.order.shards[shard]
	if former := o.primary; to.Address != "" && to != former {
		o.primary = to
		if g.cfg.Peers != nil && former.Address != "" {
			g.beginMove(shard, former, epoch)
		}
	}
	rt := g.routes.newRoute(to, epoch, &o.link)
	rt.lastHere = o.primary.Address == g.self
	if o.closings > 0 && to.Address != "" {
		rt = rt.close(nil, member.Node{})
	}
	g.routes.routes[g.shardKey(shard).slot].Store(rt)
}

// beginMove starts the confirmations for a change of primary. Callers hold g.order.mu.
func (g *Groups) beginMove(shard int, former member.Node, epoch uint64) {
	o := &g.order.shards[shard]
	handedOver := g.mayConfirm(former, shard, epoch) // otherwise it is this node, or it has failed
	if handedOver {
		o.closings++
		g.order.spawn(func() { g.open(shard, former, epoch) })
	}
	if arrives := o.primary.Address == g.self; arrives && handedOver || !arrives && former.Address == g.self {
		o.settling++
		g.order.spawn(func() { g.settle(shard, epoch) })
	}
}

// NoteFailover records that a shard's former primary has not handed over an epoch. No route waits for it then,
// since it has probably failed, and the members may take another second to find it unreachable.
func (g *Groups) NoteFailover(shard int, epoch uint64) { g.order.shards[shard].failover.Store(epoch) }

// open opens a shard's route once its former primary has passed on this node's messages.
func (g *Groups) open(shard int, former member.Node, epoch uint64) {
	slot := g.shardKey(shard).slot
	g.order.mu.Lock() // the route is closed once setRoute has returned
	o := &g.order.shards[shard]
	g.order.mu.Unlock()
	pollBriefly(g.order.ctx, func() bool { return g.routes.senders[slot].Load() == 0 })
	g.ask(former, shardForwardedID, shard, epoch)

	g.order.mu.Lock()
	o.closings--
	if rt := g.routeOf(shard); o.closings == 0 && rt.isClosed() {
		g.routes.routes[slot].Store(rt.closed.opened)
	}
	g.order.mu.Unlock()
	g.Resume(shard)
}

// settle waits until all nodes have opened their routes to a shard.
func (g *Groups) settle(shard int, epoch uint64) {
	var asks sync.WaitGroup
	for _, peer := range g.cfg.Peers() {
		asks.Go(func() { g.ask(peer, shardOpenID, shard, epoch) })
	}
	asks.Wait()
	g.order.mu.Lock()
	defer g.order.mu.Unlock()
	g.order.shards[shard].settling--
}

// Settling reports whether messages may still be under way by a former primary, after a shard has moved from
// or to this node. The shard must not move again meanwhile, and the former primary must stay.
func (g *Groups) Settling(shard int) bool {
	g.order.mu.Lock()
	defer g.order.mu.Unlock()
	o := &g.order.shards[shard]
	return o.settling+o.closings > 0
}

// awaitSent is the part of a barrier that waits until this node's messages are with their primaries.
func (g *Groups) awaitSent(ctx context.Context) {
	var queues []*queue
	for shard := range g.cfg.Shards {
		queues = append(queues, g.pendingBehaviors(shard)...)
	}
	g.awaitQueues(ctx, queues, g.holdsSince)
	var pending []<-chan struct{}
	for shard := range g.cfg.Shards {
		if done := g.order.shards[shard].link.own.start(func() { g.confirmSent(shard) }); done != nil {
			pending = append(pending, done)
		}
	}
	_ = awaitAll(ctx, pending) // the barrier reports the error of ctx
}

// confirmSent waits for the messages that this node has sent to a shard, whose route may be stale.
func (g *Groups) confirmSent(shard int) {
	if g.awaitOpen(shard) {
		g.ask(g.routeOf(shard).to, shardForwardedID, shard, 0)
	}
}

// ask sends a request to a peer. It returns when that has replied, makes no progress, or cannot confirm.
func (g *Groups) ask(to member.Node, id string, shard int, epoch uint64) {
	if !g.mayConfirm(to, shard, epoch) {
		return
	}
	ctx, cancel := context.WithCancel(g.order.ctx)
	defer cancel()
	go func() {
		defer cancel()
		for ctx.Err() == nil && g.mayConfirm(to, shard, epoch) {
			select {
			case <-time.After(peerCheckInterval):
			case <-ctx.Done():
			}
		}
	}()
	if id == shardForwardedID && barrier.Flush(ctx, g.sys, to.Address) != nil { // the request takes another lane
		return
	}
	request := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(nil, uint32(shard)), epoch)
	if err := barrier.Ask(ctx, g.sys, pa.NewPID(to.Address, id), request); err != nil {
		g.sys.Log().Debug("route not confirmed", "to", to, "request", id, "error", err)
	}
}

// receiveRequest answers a request in the background.
func (g *Groups) receiveRequest(id string, msg any) {
	_, body, caller := pa.UnwrapEnvelope(msg)
	request, _ := body.([]byte)
	if caller == nil || len(request) != shardRequestSize || binary.BigEndian.Uint32(request) >= uint32(g.cfg.Shards) {
		g.sys.Log().Debug("route request refused", "request", id)
		return
	}
	shard, epoch := int(binary.BigEndian.Uint32(request)), binary.BigEndian.Uint64(request[4:])
	go func() { // also after Stop, which ends the waits, so that the caller gets a reply
		g.awaitRoute(shard, epoch)
		if id == shardOpenID {
			g.awaitOpen(shard)
		}
		g.awaitForwarded(shard)
		g.sys.Proto().Root.Send(caller, new(shardpb.Flushed))
	}()
}

// awaitRoute waits briefly until this node knows a primary of an epoch or a later one. Epoch 0 needs none.
func (g *Groups) awaitRoute(shard int, epoch uint64) {
	pollBriefly(g.order.ctx, func() bool {
		rt, known := g.table.home(g.shardKey(shard))
		return epoch == 0 || known && rt.epoch >= epoch
	})
}

// awaitOpen waits until a shard's route is not closed. It returns false if the owner stops first.
func (g *Groups) awaitOpen(shard int) bool {
	return pollEach(g.order.ctx, []int{shard}, func(shard int) bool { return !g.routeOf(shard).isClosed() })
}

// awaitForwarded waits until the messages that have come for a shard that is away have reached its primary.
func (g *Groups) awaitForwarded(shard int) {
	g.awaitQueues(g.order.ctx, g.pendingBehaviors(shard), (*queue).passesOnSince)
	if rt, known := g.table.home(g.shardKey(shard)); known && rt.to.Address != g.self {
		_ = barrier.Flush(g.order.ctx, g.sys, rt.to.Address) // a primary that makes no progress has failed
	}
}

// pendingBehaviors returns a list of a shard's queue for behaviors, which is empty if there is no such queue.
func (g *Groups) pendingBehaviors(shard int) []*queue {
	k := g.shardKey(shard)
	sh := g.shard(k)
	sh.RLock()
	defer sh.RUnlock()
	if s := sh.slots[k]; s != nil && s.queues[behaviorQueue] != nil {
		return []*queue{s.queues[behaviorQueue]}
	}
	return nil
}

func (g *Groups) routeOf(shard int) *route { return g.routes.routes[g.shardKey(shard).slot].Load() }

// mayConfirm reports whether a node is a peer, and the epoch of a request is not known to be that of a failover.
func (g *Groups) mayConfirm(n member.Node, shard int, epoch uint64) bool {
	return (epoch == 0 || epoch != g.order.shards[shard].failover.Load()) && slices.Contains(g.cfg.Peers(), n)
}

// pollBriefly waits for a condition that only a failure keeps from holding soon.
func pollBriefly(ctx context.Context, done func() bool) {
	ctx, cancel := context.WithTimeout(ctx, barrier.Timeout)
	defer cancel()
	pollEach(ctx, []func() bool{done}, func(done func() bool) bool { return done() })
}
