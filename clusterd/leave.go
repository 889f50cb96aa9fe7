package clusterd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/seedjoin"
)

// Leave hands off this node's entities, leaves the cluster and stops the node. Once everything
// has stopped, it returns the result of [Node.Err]: an error if the node was removed before its hand-off
// finished, or has lost a state, queued work or messages. If ctx is done first, the node stops immediately, as in a crash, and
// the error also matches the context's. A deadline does not count once the node has left and run its hooks;
// stopping its services and actors can take 5 s more. It is safe to call Leave more than once, or after
// the node has stopped. A concurrent [Node.Shutdown] cancels the hand-off without an error; the cluster
// then needs this node's stores when it restarts.
//
// The waits of a leave share the time until the deadline of ctx. Each ends at its own limit, or sooner
// if the later steps need the rest:
//
//   - Before the hand-off, running attempts of tasks and jobs get half of Config.LeaveTimeout to finish, or
//     half of the time until the deadline if that is less. The node starts no new attempts.
//   - In-memory entities that no other node takes over stop first, so that their Stopped methods can still
//     call typed and durable entities. Every leaving node waits for them, for up to three quarters of its
//     remaining time.
//   - After the hand-off, the node runs the [HandedOver] hooks. Its actors then get three quarters of the
//     remaining time to handle their queued and stashed messages, and to answer the asks that wait for
//     actor.Go or actor.AskThen.
//   - The spawned actors that have a Stopped method then stop like in actor.Stop, in half of the remaining time.
//     So do their ancestors, with all descendants. The rest is for the messages that are queued for other members.
//   - Entities that no other node takes over, as on the last member or in a shutdown, finish their queued
//     work in the same way before they stop, in half of the remaining time.
//
// Timers, an actor's later messages to itself, and messages that keep arriving do not prolong the leave. The
// other actors keep running until the [AfterLeave] hooks have returned. On the last member and in a shutdown, entities
// and stores stop before the spawned actors, so their Stopped methods cannot use those.
//
// The hand-off itself is never cut short. Leave waits for the handlers of this node's actors and entities,
// so a handler must call it in a new goroutine. Otherwise the entity is not handed off, and the node stops
// only after a timeout.
func (n *Node) Leave(ctx context.Context) error {
	n.leaveOnce.Do(func() {
		n.leaveFailure = core.FailureOf(ctx)
		close(n.leaveCalled) // first, so that Healthy fails in every leave phase
	})
	if deadline, ok := ctx.Deadline(); ok {
		n.budget.EndBy(deadline)
	}
	n.inbox.Put(leaveRequest{}, 0)
	select {
	case <-n.done:
	case <-ctx.Done():
	}
	if isClosed(n.done) { // select picks at random if both are ready
		return n.Err()
	}
	if core.IsCommand(ctx) && n.budget.Exiting().Err() == nil { // the program does not see this call's result
		n.budget.ReportLoss(fmt.Errorf("clusterd: leave: the hand-off or queued work is unfinished: %w", context.Cause(ctx)))
	}
	n.stop()
	<-n.done
	if n.ranAllPhases && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return n.Err() // the deadline has interrupted nothing
	}
	return errors.Join(fmt.Errorf("clusterd: leave: %w%s", context.Cause(ctx), n.undrainedSuffix()), n.Err())
}

// serviceTitles replaces the names of services that are fixed by the protocol, but mean little to an operator.
var serviceTitles = map[string]string{"slots": "in-memory entities", "durable": "shards"}

// undrainedSuffix names, for an error text, the services that had not handed over when a leave was
// cut short. It may be called only once done is closed.
func (n *Node) undrainedSuffix() string {
	var by []string
	for _, a := range n.attached {
		if n.draining && !a.drained {
			by = append(by, cmp.Or(serviceTitles[a.name], a.name))
		}
	}
	if len(by) == 0 {
		return ""
	}
	return "; services that had not finished their hand-off: " + strings.Join(by, ", ")
}

// Close calls [Node.Leave] with a timeout of Config.LeaveTimeout, and returns its result.
func (n *Node) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), n.cfg.LeaveTimeout)
	defer cancel()
	return n.Leave(ctx)
}

// leaveWithin bounds the leave in a cluster shutdown, where the last members may have no quorum.
func (n *Node) leaveWithin(d time.Duration) {
	ctx, cancel := context.WithTimeout(core.AsCommand(context.Background()), d)
	defer cancel()
	if err := n.Leave(ctx); errors.Is(err, context.DeadlineExceeded) { // other losses are logged already
		n.log.Warn("graceful shutdown failed", "error", err)
	}
}

// Down asks the cluster to remove the member at address. It returns once this node has accepted the
// request, and [Node.Events] reports the removal later. A downed node that is still running rejoins
// as a new member, unless it sets Config.StopWhenRemoved.
//
// The request cannot be canceled. Without a quorum, this node keeps the request and executes it
// when a quorum returns, even if the member has recovered and ctx is done. The request is lost if
// this node is itself removed first, as happens on the minority side of a network partition.
// [Node.MayAct] reports whether there is a quorum now.
//
// Down returns [ErrNotMember] before this node has joined, [ErrStopped] after it has stopped, and
// an error if no member has the address. After a context error the request remains in effect.
func (n *Node) Down(ctx context.Context, address string) error {
	return n.command(ctx, "down "+address, membership.Down{Address: address})
}

// Shutdown stops the whole cluster. Once the members have agreed to shut down, no node is admitted
// and no entity is handed off or failed over. The nodes let their actors finish their queued work.
// Each then stops its entities, runs its leave hooks and stops. Shutdown returns once this node has accepted the request; use [Node.Done] to wait
// until the node has stopped. [Node.Err] then reports whether this node has lost queued work.
//
// The request cannot be canceled. Without a quorum, this node keeps the request and stops the
// cluster when a quorum returns, including through [Node.Recover], even if ctx is done. The request
// is lost if this node is itself removed first, as happens on the minority side of a network
// partition. [Node.MayAct] reports whether there is a quorum now, and [Node.Close] stops this node
// without one.
//
// Shutdown may return [ErrNotMember], [ErrStopped] or the context's error. After a context error
// the request remains in effect.
func (n *Node) Shutdown(ctx context.Context) error {
	return n.command(ctx, "shutdown", membership.Shutdown{})
}

// Recover restores a cluster that has permanently lost its quorum. It declares the members that
// this node cannot reach dead. This node and the reachable voters continue without them, under a
// new branch of the cluster's identity.
//
// Call it on one node only, after that node's View shows the lost members as unreachable. A member
// that is not yet suspected counts as reachable, so a second call on the same node may be needed.
// If the other members are in fact alive, the result is a split brain, which both sides detect when
// they reconnect; see [SeparateClusterDetected] and Config.ReportIslands.
//
// Recover returns once this node has accepted the request. It fails if this node has a quorum, and
// may also return [ErrNotMember], [ErrStopped] or the context's error.
func (n *Node) Recover(ctx context.Context) error {
	return n.command(ctx, "recover", membership.Recover{})
}

// Yield dissolves this node's cluster, and all its nodes join the cluster that
// [SeparateClusterDetected] reported. They lose their in-memory state, and the other cluster does
// not use the data on their disks; see [ServiceHandle.DataGivenUp].
//
// Yield returns once this node has accepted the request. It has no effect if no separate cluster is
// known, or if that cluster does not confirm within Timing.Found that it has a quorum. It may
// return [ErrStopped] or the context's error.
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
		case errors.Is(err, membership.ErrNotMember):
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
	n.leaving = true
	n.enterPhase(BeforeLeave)
}

// handlePhaseDone takes the next step of leaving. Called by the loop.
func (n *Node) handlePhaseDone(p Phase) {
	n.announceLoss()
	switch p {
	case BeforeLeave:
		n.leaveCluster()
	case HandedOver:
		if err := n.stepCore(membership.Drained{}); err != nil {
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
	if err := n.stepCore(membership.Leave{}); err != nil {
		n.log.Warn("leave refused; stopping", "error", err)
		n.exitLoop = true
		return
	}
	if n.core.Snapshot().Shutdown {
		n.startDrain(time.Now()) // no view makes it Leaving: nothing is handed over
	}
}
