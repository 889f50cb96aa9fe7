package clusterd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/node/barrier"
	"github.com/pando-go/pando/clusterd/internal/node/leavetime"
)

// Members refuse the user messages of a removed node, and a removal does not wait behind them: it
// travels on the control lane. So a leaving node flushes its send queues first.

// failDeferredAsks fails the asks that entities have left behind on this node, whose replies would be refused.
// It is the only notice that their callers get; see actor.ServiceHandle.NodeHandedOff.
func (n *Node) failDeferredAsks() { n.sys.ServiceHandle().FailDeferredAsks() }

// SetClientWait registers a function that returns once the clients of the node's gateway have their replies, or its
// context ends. It is no leave hook, because it must follow the step that fails the asks which entities have left
// behind. Call it during Install.
func (h ServiceHandle) SetClientWait(wait func(context.Context)) { h.node.clientWait = wait }

// awaitClients waits for the replies that this node relays to its clients. The time counts from the end of the
// hand-off, so it does not add to that of the hooks.
func (n *Node) awaitClients(ctx context.Context, handedOver time.Time) {
	ctx, cancel := context.WithDeadline(ctx, handedOver.Add(n.budget.Allow(handedOver, n.cfg.LeaveTimeout/100*45, leavetime.Rest)))
	defer cancel()
	if n.clientWait != nil {
		n.clientWait(ctx)
	}
}

// awaitActors lets the actors of this node finish their queued work, in a share of the remaining time.
func (n *Node) awaitActors(ctx context.Context, share leavetime.Share) {
	limited, cancel := n.budget.WithTimeout(ctx, n.cfg.LeaveTimeout, share)
	defer cancel()
	n.noteUnfinished(ctx, n.sys.ServiceHandle().AwaitQueues(limited))
}

// stopSpawnedActors runs the Stopped methods of spawned actors, and lets the other actors handle what those send.
func (n *Node) stopSpawnedActors(ctx context.Context) {
	limited, cancel := n.budget.WithTimeout(ctx, n.cfg.LeaveTimeout, leavetime.Half)
	found, err := n.sys.ServiceHandle().StopStoppers(limited)
	cancel()
	if n.noteUnfinished(ctx, err); found && n.unfinishedErr == nil {
		n.awaitActors(ctx, leavetime.Half)
	}
}

// noteUnfinished makes the leave fail if err is not nil, unless the leave was interrupted.
func (n *Node) noteUnfinished(ctx context.Context, err error) {
	if err != nil && ctx.Err() == nil && n.unfinishedErr == nil {
		n.log.Warn("leaving with unfinished work", "error", err, "remedy", "raise LeaveTimeout")
		n.unfinishedErr = fmt.Errorf("clusterd: leave: %w", err)
	}
}

// errUnsent means that a leave has run out of time while a link still carried its messages.
var errUnsent = errors.New("clusterd: leave: unsent messages may be lost")

// flushSendQueues waits until the messages that are queued for other nodes have arrived. A node that has failed
// or stopped reading loses its messages in any case, and does not make the leave fail.
func (n *Node) flushSendQueues(ctx context.Context) {
	limited, cancel := n.budget.WithTimeout(ctx, n.cfg.LeaveTimeout, leavetime.Rest)
	defer cancel()
	err := barrier.WaitWithReplies(limited, n.sys)
	isStalled := func(m Member) bool { return m.Reachable && barrier.Stalled(n.sys, m.Address) }
	if errors.Is(err, context.DeadlineExceeded) {
		n.unsentErr = errUnsent
	} else if !errors.Is(err, barrier.ErrStalled) || !slices.ContainsFunc(n.otherUpMembers(), isStalled) {
		return
	}
	n.log.Warn("leaving with unsent messages, which may be lost", "remedy", "send bulk data with Ask, or raise LeaveTimeout")
}
