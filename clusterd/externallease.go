package clusterd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/lease"
)

// claimLimit is how many claims may be queued. There are seldom two: except for a release, the
// engine waits for a result before it claims again.
const claimLimit = 16

// leaseWorker executes the core's claims on the external lease, one at a time. It has its own
// goroutine, since a store may be slow. Late results are safe, because the core counts a lease from
// the time of the request.
type leaseWorker struct {
	store     lease.Store
	onResult  func(claimResult)
	log       *slog.Logger
	claims    chan membership.Claim
	cancel    context.CancelFunc
	done      chan struct{} // closed when the goroutine has ended
	lastError string        // the error text last logged; owned by the goroutine

	failure atomic.Pointer[claimFailure] // nil if the last claim succeeded
}

// claimFailure is the error of a claim. It expires because a node stops claiming once another member
// holds the lease.
type claimFailure struct {
	text    string
	expires time.Time
}

// claimResult is the store's response to a claim.
type claimResult struct {
	owner string // the incarnation that claimed
	input core.Input
}

// newLeaseWorker starts a worker; stop ends it.
func newLeaseWorker(store lease.Store, log *slog.Logger, answer func(claimResult)) *leaseWorker {
	ctx, cancel := context.WithCancel(context.Background())
	w := &leaseWorker{store: store, onResult: answer, log: log, claims: make(chan membership.Claim, claimLimit), cancel: cancel, done: make(chan struct{})}
	go func() {
		defer close(w.done)
		for claim := range w.claims {
			w.execute(ctx, claim)
		}
	}()
	return w
}

// enqueue queues a claim, or drops it if the queue is full: the core retries. It does nothing on a
// nil worker. Called by the loop, never after stop.
func (w *leaseWorker) enqueue(claim membership.Claim) {
	if w == nil {
		return
	}
	select {
	case w.claims <- claim:
	default:
	}
}

// stop waits until the queued claims are executed or ctx ends. It abandons a store that ignores
// cancellation.
func (w *leaseWorker) stop(ctx context.Context) {
	if w == nil {
		return
	}
	close(w.claims)
	select {
	case <-w.done:
	case <-ctx.Done():
	}
	w.cancel()
}

// execute calls the store. Acquire and Renew time out after half the TTL: a response after the TTL
// is useless, and an early timeout leaves time to retry.
func (w *leaseWorker) execute(ctx context.Context, claim membership.Claim) {
	if claim.Release {
		bound, cancel := context.WithTimeout(ctx, stopTimeout)
		defer cancel()
		w.logStoreError(w.store.Release(bound, claim.Owner))
		return
	}
	ctx, cancel := context.WithTimeout(ctx, claim.TTL/2)
	defer cancel()
	var grant lease.Grant
	var err error
	if claim.Renew {
		grant, err = w.store.Renew(ctx, claim.Owner, claim.TTL, claim.Note)
	} else {
		grant, err = w.store.Acquire(ctx, claim.Owner, claim.TTL)
	}
	w.logStoreError(err)
	var failure *claimFailure
	a := claimResult{owner: claim.Owner, input: membership.Granted{Stamp: claim.Stamp, Number: grant.Number, Note: grant.Note}}
	if err != nil {
		a.input = membership.Denied{Stamp: claim.Stamp, Lost: errors.Is(err, lease.ErrLost)}
		failure = &claimFailure{err.Error(), time.Now().Add(max(time.Minute, 2*claim.TTL))}
	}
	w.failure.Store(failure)
	w.onResult(a)
}

// annotate adds the error of the last claim to err, if that claim failed recently. It may be called
// from any goroutine, and on a nil worker.
func (w *leaseWorker) annotate(err error) error {
	if w == nil {
		return err
	}
	if f := w.failure.Load(); f != nil && time.Now().Before(f.expires) {
		return fmt.Errorf("%w; cannot acquire external lease: %s", err, f.text)
	}
	return err
}

// logStoreError logs the store's error when it changes. A lease held by another owner is no error.
func (w *leaseWorker) logStoreError(err error) {
	text := ""
	if held := (*lease.HeldError)(nil); err != nil && !errors.As(err, &held) {
		text = err.Error()
	}
	switch {
	case text != "" && text != w.lastError:
		w.log.Warn("cannot acquire external lease", "error", text)
	case text == "" && w.lastError != "":
		w.log.Info("external lease store is available again")
	}
	w.lastError = text
}

// leaseMajority returns Downing if it is a lease.Majority or points to one.
func (c *Config) leaseMajority() (m lease.Majority, ok bool) {
	if p, _ := c.Downing.(*lease.Majority); p != nil {
		return *p, true
	}
	m, ok = c.Downing.(lease.Majority)
	return m, ok
}

// startLeaseWorker starts the worker of a node whose strategy has a lease.
func (n *Node) startLeaseWorker() {
	m, ok := n.cfg.leaseMajority()
	if !ok {
		return
	}
	n.leaseWorker = newLeaseWorker(m.Store, n.log, func(a claimResult) { n.inbox.Put(a, 0) })
}

// handleClaimResult passes a result to the core, unless a former incarnation made the claim. Called
// by the loop.
func (n *Node) handleClaimResult(a claimResult) {
	if a.owner != n.self().String() {
		return
	}
	if err := n.stepCore(a.input); err != nil {
		n.log.Debug("an answer of the lease came too late", "error", err)
	}
}
