package clusterd

import (
	"context"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/clusterd/internal/barrier"
	"github.com/pando-go/pando/clusterd/internal/clientwait"
	"github.com/pando-go/pando/clusterd/internal/leavetime"
)

// Members refuse the user messages of a removed node, and a removal does not wait behind them: it
// travels on the control lane. So a leaving node flushes its send queues first.

const (
	shortQueue = 32 << 10 // bytes that may be queued even on a healthy link
	flushPoll  = 10 * time.Millisecond
	// Queues that have not shrunk for so long have a broken link, or a sender that does not stop.
	flushStall = time.Second
)

// deferredAsks is package actor's process of pending asks.
type deferredAsks interface{ FailDeferred() }

// failDeferredAsks fails the asks that entities have left behind on this node, whose replies would be refused.
// It is the only notice that their callers get; see actor.System.NodeHandedOff.
func (n *Node) failDeferredAsks() {
	asks, _ := n.sys.Proto().ProcessRegistry.Get(&pa.PID{Address: "$ask"})
	asks.(deferredAsks).FailDeferred()
}

// awaitClients waits for the replies that this node relays to its clients. The time counts from the end of the
// hand-off, so it does not add to that of the hooks.
func (n *Node) awaitClients(ctx context.Context, handedOver time.Time) {
	ctx, cancel := context.WithDeadline(ctx, handedOver.Add(n.budget.Allow(handedOver, n.cfg.LeaveTimeout/100*45, leavetime.Rest)))
	defer cancel()
	clientwait.Wait(ctx, n.sys)
}

// flushSendQueues waits while the send queues shrink.
func (n *Node) flushSendQueues(ctx context.Context) {
	ctx, cancel := n.budget.WithTimeout(ctx, n.cfg.LeaveTimeout/2, leavetime.Half)
	defer cancel()
	least, shrunkAt := n.queuedBytes(), time.Now()
	for least > shortQueue {
		if ctx.Err() != nil || time.Since(shrunkAt) >= flushStall {
			n.log.Warn("leaving with unsent messages, which may be lost", "bytes", n.queuedBytes(),
				"remedy", "send bulk data with Ask, or raise LeaveTimeout")
			return
		}
		select {
		case <-time.After(flushPoll):
		case <-ctx.Done():
		}
		if now := n.queuedBytes(); now < least {
			least, shrunkAt = now, time.Now()
		}
	}
	// The removal can overtake even a short queue, if its link is slower than the quorum's.
	ctx, cancelBarrier := context.WithTimeout(ctx, flushStall-time.Since(shrunkAt))
	defer cancelBarrier()
	barrier.WaitWithReplies(ctx, n.System())
}

// queuedBytes sums the send queues to reachable members.
func (n *Node) queuedBytes() (sum int) {
	reachable := map[string]bool{}
	for _, m := range n.View().Members {
		reachable[m.Address] = m.Reachable
	}
	for _, p := range n.PeerStats() {
		if reachable[p.Address] {
			sum += p.Queued
		}
	}
	return sum
}
