package clusterd

import (
	"context"
	"time"
)

// Members refuse the user messages of a removed node, and a removal does not wait behind them: it
// travels on the control lane. So a leaving node flushes its send queues first.

const (
	shortQueue = 32 << 10 // bytes that get out during the removal
	flushPoll  = 10 * time.Millisecond
	// Queues that have not shrunk for so long have a broken link, or a sender that does not stop.
	flushStall = time.Second
)

// flushSendQueues waits while the send queues shrink, for half of LeaveTimeout at most.
func (n *Node) flushSendQueues(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, n.cfg.LeaveTimeout/2)
	defer cancel()
	least, shrunkAt := n.queuedBytes(), time.Now()
	for least > shortQueue && time.Since(shrunkAt) < flushStall {
		select {
		case <-time.After(flushPoll):
		case <-ctx.Done():
			return
		}
		if now := n.queuedBytes(); now < least {
			least, shrunkAt = now, time.Now()
		}
	}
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
