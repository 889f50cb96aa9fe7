package pubsub

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/node/barrier"
	"github.com/pando-go/pando/seedjoin/member"
)

// degradedWait is how long a hand-over gives the other members to learn of a row while one does not respond.
const degradedWait = 250 * time.Millisecond

// confirmations tracks whether the members confirm this node's rows.
type confirmations struct {
	count   atomic.Uint64
	stalled atomic.Bool // a member owes a confirmation, and makes no progress
}

// confirm waits until all members know a row. A member that makes no progress holds it up once. While there is
// such a member, or an unreachable one, it waits for at most ifDegraded. It does not wait before the node has joined.
func (h *mediator) confirm(key string, ifDegraded time.Duration) {
	c := &h.confirmations
	for !h.joining() || h.node.Self().Status == member.Up { // a new member may still be loading the rows
		limit, degraded, before := barrier.Timeout, h.isDegraded(), c.count.Load()
		if degraded {
			limit = ifDegraded
		}
		if limit == 0 {
			return
		}
		ctx, cancel := context.WithTimeout(h.ctx, limit)
		err := h.tables.AwaitWrite(ctx, table, key, gossipstore.All)
		cancel()
		if err == nil {
			c.count.Add(1)
		}
		if degraded || !errors.Is(err, context.DeadlineExceeded) {
			return
		}
		if c.count.Load() == before {
			h.awaitStalled(key)
			return
		}
	}
}

func (h *mediator) isDegraded() bool {
	return h.confirmations.stalled.Load() || h.tables.Incarnation() != h.sys.UID() ||
		slices.ContainsFunc(h.node.View().Members, func(m clusterd.Member) bool { return !m.Reachable })
}

// awaitStalled records that a member does not confirm a row, until it does or is removed.
func (h *mediator) awaitStalled(key string) {
	if !h.confirmations.stalled.Swap(true) {
		go func() {
			defer h.confirmations.stalled.Store(false)
			_ = h.tables.AwaitWrite(h.ctx, table, key, gossipstore.All) // it fails only if the node stops
		}()
	}
}
