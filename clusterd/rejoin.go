package clusterd

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/seedjoin/member"
)

// A node that finds itself removed comes back in the same process. The order
// matters: what may run once in the cluster must have stopped before anybody
// could give it to the new incarnation, and a goroutine cannot be killed. So the
// services first end what they host and wait for the handlers that run; if one
// does not return, the node ends rather than rejoins. Then the
// connections go, which were agreed under the old UID; then a new core, under a
// new UID, seeks the cluster as a freshly started process would.

const (
	stableUptime        = time.Minute // an incarnation that was Up this long resets the backoff
	minRejoinBackoff    = time.Second // before the second rejoin in a row
	maxRejoinBackoff    = 30 * time.Second
	rebindInterval      = 100 * time.Millisecond
	backoffTickInterval = 100 * time.Millisecond // for services, during the backoff
	flushTimeout        = time.Second            // for messages still queued under the old UID
)

// rejoin starts a new incarnation after a removal. It returns false if the node must end instead.
func (n *Node) rejoin() bool {
	if n.leaving || n.cfg.StopWhenRemoved {
		return false
	}
	ctx, cancel := n.haltContext()
	defer cancel()
	n.rejoining.Store(true)
	defer n.rejoining.Store(false)
	n.draining = false
	n.revokeLease()
	err := n.stopHosted(ctx)
	if err == nil {
		err = n.reincarnate(ctx)
	}
	switch {
	case ctx.Err() != nil: // told to halt meanwhile
		return false
	case err == errLeaving: // already out: it does not rejoin just to run its leave phases
		n.leftGracefully = true
		return false
	case err != nil:
		n.log.Error("cannot rejoin the cluster; stopping", "error", err,
			"remedy", "restart the process")
		n.fail(fmt.Errorf("%w: %w", ErrRemoved, err))
		return false
	}
	return true
}

// haltContext returns a context that is cancelled when the node is halted.
func (n *Node) haltContext() (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		select {
		case <-n.halt:
			cancel()
		case <-n.cfg.Harness.Killed:
			cancel()
		case <-ctx.Done():
		}
	}()
	return ctx, func() { cancel(); <-ended }
}

// markNotUp makes Ready wait again.
func (n *Node) markNotUp() {
	if n.upSince.IsZero() {
		return
	}
	if time.Since(n.upSince) >= stableUptime {
		n.rejoinAttempts = 0
	}
	n.upSince = time.Time{}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.up = make(chan struct{})
	if isClosed(n.ready) { // otherwise its callers keep waiting, for the next incarnation
		n.ready = make(chan struct{})
	}
}

// stopHosted has all services end what they run here.
func (n *Node) stopHosted(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, n.cfg.LeaveTimeout)
	defer cancel()
	var errs []error
	for _, a := range n.attached {
		if err := a.service.Removed(ctx); err != nil {
			errs = append(errs, fmt.Errorf("service %s did not stop: %w", a.name, err))
		}
		a.drained = false // its Tick stays due: what waits must expire though no cluster is found
	}
	return errors.Join(errs...)
}

// reincarnate replaces the connections and the core. The new core starts joining after the backoff;
// watches, asks and the view of the old incarnation end before it.
func (n *Node) reincarnate(ctx context.Context) error {
	old := n.incarnation.Load().remote
	bound, cancel := context.WithTimeout(ctx, flushTimeout)
	defer cancel()
	// An error means that something under way was not sent: it has become dead letters.
	_ = old.Close(bound)
	if isClosed(n.leaveCalled) {
		return errLeaving
	}
	ln, err := n.rebind(ctx)
	if err != nil {
		return err
	}
	former := n.core.RejoinState()
	self := member.Node{Address: n.address, UID: member.NextUID(time.Now(), former.Exceed, n.rng.Uint64())}
	c, err := n.newCore(self, former)
	if err != nil {
		ln.Close()
		return err
	}
	n.sys.ServiceHandle().Reincarnate(self.UID)
	r, err := old.Reopen(ln)
	if err != nil {
		ln.Close()
		return err
	}
	n.replaceCore(c)
	n.incarnation.Store(&incarnation{self: self, remote: r})
	n.beginLoading()
	if err := n.backOff(ctx); err != nil {
		return err
	}
	n.wake = n.clock.now()
	n.updateContacts()
	n.registerHandlers(r)
	return nil
}

// replaceCore installs c and sends its first Snapshot to the subscribers of Events.
func (n *Node) replaceCore(c *core.Core) {
	n.core, n.brokenLinks = c, nil
	n.otherCluster.Store(nil)
	n.dataConflict.Store(nil)
	n.mu.Lock()
	n.note = core.Note{}
	n.mu.Unlock()
	first := c.Snapshot()
	n.hub.publish([]engine.Event{first}, first)
}

// backOff waits longer after each short-lived incarnation, so that a node that is removed
// repeatedly does not keep its cluster busy. It returns errLeaving as soon as Leave is called.
func (n *Node) backOff(ctx context.Context) error {
	wait := time.Duration(0)
	n.rejoinAttempts++
	if n.rejoinAttempts > 1 {
		d := min(minRejoinBackoff<<min(n.rejoinAttempts-2, 10), maxRejoinBackoff)
		wait = d/2 + time.Duration(n.rng.Int64N(int64(d/2)))
	}
	for end := time.Now().Add(wait); time.Now().Before(end); {
		select {
		case <-time.After(min(backoffTickInterval, time.Until(end))):
		case <-n.leaveCalled:
			return errLeaving
		case <-ctx.Done():
			return ctx.Err()
		}
		for _, a := range n.attached { // all, since a Poke waits in the inbox
			a.tickAt = a.service.Tick(time.Now())
		}
	}
	return nil
}

// rebind listens on the node's address again. It retries, since another socket, such as an outgoing
// connection, may hold the port for a moment.
func (n *Node) rebind(ctx context.Context) (net.Listener, error) {
	cfg := n.cfg
	cfg.Listen = n.boundAddress
	for end := time.Now().Add(n.cfg.LeaveTimeout); ; {
		ln, err := cfg.listen(ctx)
		if err == nil || time.Now().After(end) {
			return ln, err
		}
		select {
		case <-time.After(rebindInterval):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}
