package clusterd

import (
	"context"
	"errors"
	"fmt"

	"github.com/pando-go/pando/clusterd/internal/membership/core"
)

var (
	errLeaving       = errors.New("clusterd: this node is leaving")
	errTooFewMembers = errors.New("clusterd: the cluster runs no entities until it has the members that MinMembers and MinByRole require")
	errFenced        = errors.New("clusterd: this node has no quorum, so its entities are paused; they resume automatically when contact is restored")
	errNoLeaseHolder = errors.New("clusterd: this node has no quorum because neither it nor a member that it reaches holds the external lease, so its entities are paused")
)

// Healthy is a readiness probe. It returns nil if this node is Up, is not leaving and holds its
// lease, and neither the node nor any of its services is waiting for other nodes. Otherwise the
// error gives the reason and a suggested fix, as [Node.Ready] does. Healthy sends no messages and
// does not block. A load balancer should not send work to an unhealthy node, but restarting the
// node does not help.
func (n *Node) Healthy() error {
	n.mu.Lock()
	up := n.up
	n.mu.Unlock()
	switch suspension := n.fence.suspension.Load(); {
	case isClosed(n.done):
		return n.stoppedErr()
	case isClosed(n.leaveCalled):
		return errLeaving
	case !isClosed(up):
		return n.leaseWorker.annotate(n.whyNotUp(nil))
	case suspension != nil:
		return *suspension
	case !n.MayAct() && n.leaseWorker != nil:
		return n.leaseWorker.annotate(errNoLeaseHolder)
	case !n.MayAct():
		return errFenced
	}
	if s := n.hub.snapshot(); s.View > 0 && !s.Open {
		return errTooFewMembers
	}
	return n.checkServicesReady()
}

// checkServicesReady returns an error for the first service that still waits for other nodes.
func (n *Node) checkServicesReady() error {
	for _, a := range n.attached {
		s, ok := a.service.(Starting)
		if !ok {
			continue
		}
		if why := s.Waiting(); why != "" {
			return &core.ServiceWaitingError{Service: a.name, Reason: why, Starting: n.isStarting()}
		}
	}
	return nil
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// stoppedErr returns why the node has stopped.
func (n *Node) stoppedErr() error {
	if isClosed(n.done) && n.err != nil {
		return n.err
	}
	return ErrStopped
}

// ping is a liveness probe: the loop closes it on receipt.
type ping chan struct{}

// Alive is a liveness probe. It checks that the node's goroutine responds, which normally takes
// microseconds. If it does not, Alive returns the context's error or the reason why the node
// stopped, and the process should be restarted. Use [Node.Healthy] to check the node's standing in
// the cluster.
func (n *Node) Alive(ctx context.Context) error {
	if n.rejoining.Load() { // each step of that is bounded, and a restart would forget the cluster
		return nil
	}
	seen := make(ping)
	if !n.inbox.Put(seen, 0) { // the node ends, within a bounded time
		seen = nil
	}
	select {
	case <-seen:
		return nil
	case <-n.loopDone:
		if isClosed(n.done) {
			return n.stoppedErr()
		}
		return nil
	case <-ctx.Done():
		return fmt.Errorf("clusterd: the node's goroutine is not responding: %w", context.Cause(ctx))
	}
}
