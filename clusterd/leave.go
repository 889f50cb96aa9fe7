package clusterd

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/core"
	"github.com/pando-go/pando/seedjoin"
)

// Leave hands off what this node runs, leaves the cluster and stops. It returns nil once everything
// has ended; Err then reports if the node was removed before its hand-off finished. If ctx ends
// first, the node stops at once, as in a crash, and Leave returns ctx's error. Calling it again, or
// after the node has ended, is harmless. A concurrent [Node.Shutdown] ends the hand-off without an
// error; the cluster then needs this node's stores when it restarts.
//
// After the hand-off, messages queued for other members get half of what is left of
// Config.LeaveTimeout to go out.
//
// It waits for the handlers of this node's actors and entities, so they must call it in a new
// goroutine. Otherwise the entity is not handed off, and the node ends only after a timeout.
func (n *Node) Leave(ctx context.Context) error {
	n.leaveOnce.Do(func() { close(n.leaveCalled) }) // first, so that Healthy fails in every leave phase
	if deadline, ok := ctx.Deadline(); ok {
		n.leaveDeadline.CompareAndSwap(nil, &deadline)
	}
	n.inbox.Put(leaveRequest{}, 0)
	select {
	case <-n.done:
	case <-ctx.Done():
	}
	if isClosed(n.done) { // select picks at random if both are ready
		return nil
	}
	n.stop()
	<-n.done
	return fmt.Errorf("clusterd: leave: %w%s", context.Cause(ctx), n.undrainedSuffix())
}

// handOffDeadline returns when a hand-off that begins now must be complete.
func (n *Node) handOffDeadline(now time.Time) time.Time {
	deadline := now.Add(n.cfg.LeaveTimeout)
	if caller := n.leaveDeadline.Load(); caller != nil && caller.Before(deadline) {
		return *caller
	}
	return deadline
}

// undrainedSuffix names, for an error text, the services that had not handed over when a leave was
// cut short. It may be called only once done is closed.
func (n *Node) undrainedSuffix() string {
	var by []string
	for _, a := range n.attached {
		if n.draining && !a.drained {
			by = append(by, a.name)
		}
	}
	if len(by) == 0 {
		return ""
	}
	return ", before all was handed over: " + strings.Join(by, ", ")
}

// Close is Leave within Config.LeaveTimeout, for defer.
func (n *Node) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), n.cfg.LeaveTimeout)
	defer cancel()
	return n.Leave(ctx)
}

// leaveWithin bounds the leave in a cluster shutdown, where the last members may have no quorum.
func (n *Node) leaveWithin(d time.Duration) {
	ctx, cancel := context.WithTimeout(context.Background(), d)
	defer cancel()
	if err := n.Leave(ctx); err != nil {
		n.log.Warn("the shutdown did not end in order", "error", err)
	}
}

// Down asks the cluster to remove the member at address, which an operator knows to be gone or
// wants gone. It returns once this node has accepted the request; the removal shows in Events. A
// node that still runs joins again as a new member, unless it has Config.StopWhenRemoved.
//
// The request cannot be taken back. Without a quorum it is kept, and carried out
// whenever there is one again, even if the member is back by then and ctx has ended.
// It is lost if the others remove this node meanwhile, as a majority beyond a cut does.
// [Node.MayAct] tells whether there is a quorum now.
//
// Errors: ErrNotMember before this node is a member, ErrStopped, one that names an
// unknown address, and ctx's, after which the request stands all the same.
func (n *Node) Down(ctx context.Context, address string) error {
	return n.command(ctx, "down "+address, engine.Down{Address: address})
}

// Shutdown stops the whole cluster. Once a view says so, no node is admitted and nothing is handed
// over or taken over. Each node stops what it hosts, runs its phases of leaving and ends. Shutdown
// returns once this node has accepted the request; Done tells when this node has ended.
//
// The request cannot be taken back. Without a quorum it is kept, and stops the cluster
// whenever there is one again, also by [Node.Recover], and even if ctx has ended by then.
// It is lost if the others remove this node meanwhile, as a majority beyond a cut does.
// [Node.MayAct] tells whether there is a quorum now; [Node.Close] ends this node without one.
//
// Errors: ErrNotMember, ErrStopped, and ctx's, after which the request stands all the same.
func (n *Node) Shutdown(ctx context.Context) error {
	return n.command(ctx, "shutdown", engine.Shutdown{})
}

// Recover declares the members that this node cannot reach gone for good, when so many are lost
// that no quorum is left. This node and the voters that it reaches go on without them, under a new
// branch of the cluster's identity.
//
// Call it on one node only, once its View shows the lost members as unreachable. A member that is
// not yet suspected counts as reachable, so a second call there may be needed. If the others are
// alive after all, both sides find each other: see [SeparateClusterDetected] and
// Config.ReportIslands.
//
// It returns once this node has accepted the request. Errors: one that says so while this node has
// a quorum, ErrNotMember, ErrStopped, ctx's.
func (n *Node) Recover(ctx context.Context) error {
	return n.command(ctx, "recover", engine.Recover{})
}

// Yield dissolves this node's cluster: all its nodes join the one that [SeparateClusterDetected]
// reported. What they had in memory is lost, and what services keep on disks is not used there: see
// DataGivenUp. It returns once this node has accepted the request. Nothing happens if no separate
// cluster is known, or if it does not answer within Timing.Found that it has a quorum. Errors:
// ErrStopped, ctx's.
func (n *Node) Yield(ctx context.Context) error {
	return n.command(ctx, "yield", seedjoin.Dissolve{})
}

// command sends an input to the core through the loop and waits for the result.
func (n *Node) command(ctx context.Context, verb string, in core.Input) error {
	done := make(chan error, 1)
	if !n.inbox.Put(command{in, done}, 0) {
		return ErrStopped
	}
	select {
	case err := <-done:
		switch {
		case errors.Is(err, engine.ErrNotMember):
			return fmt.Errorf("clusterd: %s: %w", verb, ErrNotMember)
		case err != nil && !errors.Is(err, ErrStopped):
			return fmt.Errorf("clusterd: %s: %w", verb, err)
		}
		return err
	case <-ctx.Done():
		return fmt.Errorf("clusterd: %s: %w", verb, context.Cause(ctx))
	}
}

// stop ends the loop without leaving.
func (n *Node) stop() {
	n.haltOnce.Do(func() {
		close(n.halt)
		n.inbox.Poke()
	})
}

// beginLeave starts with the phase in which the node still does all its work.
// Called by the loop.
func (n *Node) beginLeave() {
	if n.leaving {
		return
	}
	n.leaving, n.leaveBegan = true, time.Now()
	n.enterPhase(BeforeLeave)
}

// handlePhaseDone takes the next step of leaving. Called by the loop.
func (n *Node) handlePhaseDone(p Phase) {
	switch p {
	case BeforeLeave:
		n.leaveCluster()
	case HandedOver:
		if err := n.stepCore(engine.Drained{}); err != nil {
			n.log.Debug("drained too late", "error", err)
		}
	}
}

// leaveCluster passes the leave request to the core. A node that never joined just stops.
func (n *Node) leaveCluster() {
	if n.core.Snapshot().Identity.IsZero() { // it never joined, or is about to rejoin
		n.exitLoop = true
		return
	}
	if err := n.stepCore(engine.Leave{}); err != nil {
		n.log.Warn("leave refused; stopping", "error", err)
		n.exitLoop = true
		return
	}
	if n.core.Snapshot().Shutdown {
		n.startDrain(time.Now()) // no view makes it Leaving: nothing is handed over
	}
}
