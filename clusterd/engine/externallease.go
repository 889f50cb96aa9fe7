package engine

import (
	"math"

	"github.com/pando-go/pando/clusterd/engine/internal/externallease"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/rules"
)

// Claim is what an engine wants done with the lease outside the cluster: see
// [downing.Leased]. The answer is [Granted] or [Denied].
type Claim = externallease.Claim

// hold keeps the lease outside the cluster where it belongs: with the leader of the
// larger side, or of the smaller one when the larger did not take it for long.
func (e *Engine) hold() {
	if e.external == nil || e.external.Waits(e.now) {
		return
	}
	majority := e.cfg.Downing.Quorum(e.views.Decided, func(n member.Node) bool { return n == e.self || e.reachability.reachable(n) })
	patient := e.external.Patient(e.now, majority, e.cfg.Timing.drift())
	// Whom an acknowledged view removes cannot lead, and would keep the others from finishing it.
	if e.removed || e.reachability.leader != e.self || !e.views.Decided.Votes(e.self) || e.views.Removes(e.self) || !patient {
		e.releaseLease()
		return
	}
	e.external.Keep(e.now, e.detector.Stamp(), e.ackedNote())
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

// releaseLease gives up what this node holds.
func (e *Engine) releaseLease() {
	if e.external != nil && e.external.Release() {
		e.sourceChanged()
	}
}

// sourceChanged has what rests on the lease outside worked out anew.
func (e *Engine) sourceChanged() {
	e.lease.Changed()
	e.stale.mark(staleLead)
}

func (e *Engine) granted(g Granted) {
	if e.external == nil || e.id.IsZero() {
		return
	}
	switch e.external.Granted(e.now, g.Stamp, g.Number, g.Note, e.ackedNote(), e.without(rules.LeaseNote)) {
	case externallease.TooLate:
		return
	case externallease.Taken:
		e.consensus.StepDown() // terms begin with the number of the grant
	}
	e.sourceChanged()
}

func (e *Engine) denied(d Denied) {
	if e.external != nil && e.external.Denied(d.Stamp, d.Lost) {
		e.sourceChanged()
	}
}
