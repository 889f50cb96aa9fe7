package membership

import (
	"math"

	"github.com/pando-go/pando/clusterd/internal/membership/internal/externallease"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/seedjoin/member"
)

// Claim is a request to acquire, renew or release the external lease: see [downing.Leased]. The
// answer is [Granted] or [Denied].
type Claim = externallease.Claim

// maintainExternalLease acquires, renews or releases the external lease. It belongs with the leader
// of the larger side, or of the smaller side when the larger has not taken it for a while.
func (e *Engine) maintainExternalLease() {
	if e.external == nil || e.external.ClaimPending(e.now) {
		return
	}
	majority := e.cfg.Downing.Quorum(e.views.Decided.Members, func(n member.Node) bool { return n == e.self || e.reachability.reachable(n) })
	mayAcquire := e.external.MayAcquire(e.now, majority, drift(&e.cfg.Timing))
	// A node that an acknowledged view removes cannot lead. Its lease would keep the others from
	// finishing that view.
	if e.removed || e.reachability.leader != e.self || !e.views.Decided.Votes(e.self) || e.views.Removes(e.self) || !mayAcquire {
		e.releaseExternalLease()
		return
	}
	e.external.AcquireOrRenew(e.now, e.detector.Stamp(), e.ackedNote())
}

// ackedNote is the newest view that this node has acknowledged, as a holder would note
// it. One that is known to be decided is ahead of all notes of its number.
func (e *Engine) ackedNote() externallease.Note {
	v := &e.views
	n := externallease.Note{Identity: e.id, Number: v.Acked.Number, Counter: math.MaxUint64}
	if v.Acked != v.Decided {
		n.Counter = v.Ballot.Counter
	}
	return n
}

func (e *Engine) releaseExternalLease() {
	if e.external != nil && e.external.Release() {
		e.externalLeaseChanged()
	}
}

// externalLeaseChanged invalidates the state that depends on the external lease.
func (e *Engine) externalLeaseChanged() {
	e.lease.Invalidate()
	e.stale.mark(staleLeaderActions)
}

func (e *Engine) onGranted(g Granted) {
	if e.external == nil || e.id.IsZero() {
		return
	}
	switch e.external.Granted(e.now, g.Stamp, g.Number, g.Note, e.ackedNote(), e.without(rules.LeaseNote)) {
	case externallease.TooLate:
		return
	case externallease.Acquired:
		e.consensus.StepDown() // terms begin with the number of the grant
	}
	e.externalLeaseChanged()
}

func (e *Engine) onDenied(d Denied) {
	if e.external != nil && e.external.Denied(d.Stamp, d.Lost) {
		e.externalLeaseChanged()
	}
}
