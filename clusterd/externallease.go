package clusterd

import (
	"context"
	"errors"
	"log/slog"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/core"
	"github.com/pando-go/pando/clusterd/lease"
)

// claimLimit is how many claims may wait. There are seldom two: an engine waits for
// an answer before it claims again, but for what it releases.
const claimLimit = 16

// leaseWorker carries out what the core wants done with the lease outside the cluster,
// one claim after another in a goroutine of its own, since a store may take long.
// The core counts what it holds from when it asked, so answers may be late.
type leaseWorker struct {
	store   lease.Store
	answer  func(claimAnswer)
	log     *slog.Logger
	claims  chan engine.Claim
	cancel  context.CancelFunc
	done    chan struct{} // closed when the goroutine has ended
	trouble string        // owned by the goroutine: what was last logged
}

// claimAnswer is what came of a claim.
type claimAnswer struct {
	owner string // the incarnation that claimed
	input core.Input
}

// newLeaseWorker starts a worker; stop ends it.
func newLeaseWorker(store lease.Store, log *slog.Logger, answer func(claimAnswer)) *leaseWorker {
	ctx, cancel := context.WithCancel(context.Background())
	w := &leaseWorker{store: store, answer: answer, log: log, claims: make(chan engine.Claim, claimLimit), cancel: cancel, done: make(chan struct{})}
	go func() {
		defer close(w.done)
		for claim := range w.claims {
			w.carryOut(ctx, claim)
		}
	}()
	return w
}

// put hands a claim over. One that finds no room is forgotten: the core claims
// again. Called by the loop, not after stop; a nil worker has no store.
func (w *leaseWorker) put(claim engine.Claim) {
	if w == nil {
		return
	}
	select {
	case w.claims <- claim:
	default:
	}
}

// stop waits until what was put has been carried out, as far as ctx allows: a store
// that does not heed its own context is left behind.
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

// carryOut asks the store. An answer that comes later than the TTL is worth
// nothing, and one that comes soon leaves time to ask again.
func (w *leaseWorker) carryOut(ctx context.Context, claim engine.Claim) {
	if claim.Release {
		bound, cancel := context.WithTimeout(ctx, stopTimeout)
		defer cancel()
		w.tell(w.store.Release(bound, claim.Owner))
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
	w.tell(err)
	a := claimAnswer{owner: claim.Owner, input: engine.Granted{Stamp: claim.Stamp, Number: grant.Number, Note: grant.Note}}
	if err != nil {
		a.input = engine.Denied{Stamp: claim.Stamp, Lost: errors.Is(err, lease.ErrLost)}
	}
	w.answer(a)
}

// tell logs what is wrong with the store, once for each thing that is. That somebody
// else holds the lease is nothing wrong.
func (w *leaseWorker) tell(err error) {
	text := ""
	if held := (*lease.HeldError)(nil); err != nil && !errors.As(err, &held) {
		text = err.Error()
	}
	switch {
	case text != "" && text != w.trouble:
		w.log.Warn("the lease outside the cluster is not to be had", "error", text)
	case text == "" && w.trouble != "":
		w.log.Info("the lease outside the cluster can be asked for again")
	}
	w.trouble = text
}

// startLeaseWorker starts the worker of a node whose strategy has a lease.
func (n *Node) startLeaseWorker() {
	m, ok := n.cfg.Downing.(lease.Majority)
	if !ok {
		return
	}
	n.leaseWorker = newLeaseWorker(m.Store, n.log, func(a claimAnswer) { n.inbox.Put(a, 0) })
}

// claimAnswered hands the core an answer, unless it is to a claim of a former
// incarnation. Called by the loop.
func (n *Node) claimAnswered(a claimAnswer) {
	if a.owner != n.self().String() {
		return
	}
	if err := n.tellCore(a.input); err != nil {
		n.log.Debug("an answer of the lease came too late", "error", err)
	}
}
