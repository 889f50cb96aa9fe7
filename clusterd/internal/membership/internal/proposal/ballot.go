package proposal

import (
	"maps"

	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// Ballot is the state of a Paxos proposer under one term. The leader first learns what a quorum has
// acknowledged (prepare), and finishes that. It then counts the acknowledgements of its own
// proposal (accept). A node that has promised a term acknowledges no lower one. The zero value has
// no term.
type Ballot struct {
	Term     memberstate.Term  // drawn by this node; zero = none
	Proposal *memberstate.View // in flight, or decided and not active yet; nil = none
	Base     *memberstate.View // the decided view that it follows; nil = nothing was proposed

	promised       map[member.Node]bool // the nodes that acknowledge no lower term
	unfinished     *memberstate.View    // the view after the decided one that a promise showed; nil = none
	unfinishedTerm memberstate.Term     // the highest term under which that was acknowledged
	acked          map[member.Node]bool
	quiet          map[member.Node]bool // who acknowledged, and has long answered nobody whom the proposal removes
}

// Prepare begins a ballot of a new term.
func Prepare(term memberstate.Term) Ballot {
	return Ballot{Term: term, promised: map[member.Node]bool{term.Leader: true}}
}

// RecordPromise notes who is bound to the term.
func (b *Ballot) RecordPromise(nodes ...member.Node) {
	if b.promised == nil {
		b.promised = map[member.Node]bool{}
	}
	for _, n := range nodes {
		b.promised[n] = true
	}
}

// HasPromise reports whether n is bound to the term.
func (b *Ballot) HasPromise(n member.Node) bool { return b.promised[n] }

// RecordUnfinished notes a view that somebody acknowledged under a term, and that may be decided:
// it is to be finished before another is proposed.
func (b *Ballot) RecordUnfinished(v *memberstate.View, term memberstate.Term) {
	if b.unfinished == nil || term.Compare(b.unfinishedTerm) > 0 {
		b.unfinished, b.unfinishedTerm = v, term
	}
}

// Unfinished returns what has to be finished, nil for nothing.
func (b *Ballot) Unfinished() *memberstate.View { return b.unfinished }

// Decided tells of a newer decided view: the unfinished view is that one, or lost to it. Only the
// promises of its members are kept, since a term may last through any number of views.
func (b *Ballot) Decided(v *memberstate.View) {
	maps.DeleteFunc(b.promised, func(n member.Node, _ bool) bool { return v.Find(n) == nil })
	if b.unfinished != nil && b.unfinished.Number <= v.Number {
		b.unfinished, b.unfinishedTerm = nil, memberstate.Term{}
	}
}

// Propose puts a view to the vote, which the leader acknowledges itself.
func (b *Ballot) Propose(v, base *memberstate.View, self member.Node, quiet bool) {
	b.Proposal, b.Base, b.unfinished, b.unfinishedTerm = v, base, nil, memberstate.Term{}
	b.acked, b.quiet = map[member.Node]bool{self: true}, map[member.Node]bool{self: quiet}
}

// Superseded reports whether somebody else's view was decided in place of the proposal: its
// acknowledgements count for nothing.
func (b *Ballot) Superseded(decided *memberstate.View) bool {
	p := b.Proposal
	return p != nil && (p.Number < decided.Number || p.Number == decided.Number && p.Term != decided.Term)
}

// ClearProposal forgets the proposal; the promises last.
func (b *Ballot) ClearProposal() { b.Proposal, b.acked = nil, nil }

// RecordAck notes who acknowledged the proposal, and so is bound to its term.
func (b *Ballot) RecordAck(quiet bool, nodes ...member.Node) {
	b.RecordPromise(nodes...)
	for _, n := range nodes {
		b.acked[n], b.quiet[n] = true, b.quiet[n] || quiet
	}
}

// Acked reports whether n acknowledged the proposal.
func (b *Ballot) Acked(n member.Node) bool { return b.acked[n] }

// Quiet reports whether n acknowledged the proposal and had answered no removed node for T_w.
func (b *Ballot) Quiet(n member.Node) bool { return b.quiet[n] }
