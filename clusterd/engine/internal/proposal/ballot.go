package proposal

import (
	"maps"

	"github.com/pando-go/pando/clusterd/engine/member"
)

// Ballot is a leader's try to have views decided under one term, as a proposer in Paxos
// does: first it hears from a quorum what was acknowledged before (prepare), and finishes
// that; then it counts who acknowledges its own proposal (accept). Terms are ordered, and
// who has promised one acknowledges no lower one. The zero value has no term.
type Ballot struct {
	Term     member.Term  // drawn by this node; zero = none
	Proposal *member.View // in flight, or decided and not active yet; nil = none
	Base     *member.View // the decided view that it follows; nil = nothing was proposed

	promised   map[member.Node]bool // who acknowledges no lower term
	unfinished *member.View         // the view after the decided one that a promise showed; nil = none
	under      member.Term          // the highest term under which that was acknowledged
	acked      map[member.Node]bool
	quiet      map[member.Node]bool // who acknowledged, and has long answered nobody whom the proposal removes
}

// Prepare begins a ballot of a new term.
func Prepare(term member.Term) Ballot {
	return Ballot{Term: term, promised: map[member.Node]bool{term.Leader: true}}
}

// Promised notes who is bound to the term.
func (b *Ballot) Promised(nodes ...member.Node) {
	if b.promised == nil {
		b.promised = map[member.Node]bool{}
	}
	for _, n := range nodes {
		b.promised[n] = true
	}
}

// HasPromise reports whether n is bound to the term.
func (b *Ballot) HasPromise(n member.Node) bool { return b.promised[n] }

// Found notes a view that somebody acknowledged under a term, and that may be decided: it is
// to be finished before another is proposed.
func (b *Ballot) Found(v *member.View, under member.Term) {
	if b.unfinished == nil || under.Compare(b.under) > 0 {
		b.unfinished, b.under = v, under
	}
}

// Unfinished returns what has to be finished, nil for nothing.
func (b *Ballot) Unfinished() *member.View { return b.unfinished }

// Decided tells of a newer decided view: what was found is that one, or lost to it. Only
// the promises of its members are kept, since a term may last through any number of views.
func (b *Ballot) Decided(v *member.View) {
	maps.DeleteFunc(b.promised, func(n member.Node, _ bool) bool { return v.Find(n) == nil })
	if b.unfinished != nil && b.unfinished.Number <= v.Number {
		b.unfinished, b.under = nil, member.Term{}
	}
}

// Propose puts a view to the vote, which the leader acknowledges itself.
func (b *Ballot) Propose(v, base *member.View, self member.Node, quiet bool) {
	b.Proposal, b.Base, b.unfinished, b.under = v, base, nil, member.Term{}
	b.acked, b.quiet = map[member.Node]bool{self: true}, map[member.Node]bool{self: quiet}
}

// Overtaken reports whether somebody else's view was decided in place of the proposal:
// its acknowledgements count for nothing.
func (b *Ballot) Overtaken(decided *member.View) bool {
	p := b.Proposal
	return p != nil && (p.Number < decided.Number || p.Number == decided.Number && p.Term != decided.Term)
}

// Done forgets the proposal; the promises last.
func (b *Ballot) Done() { b.Proposal, b.acked = nil, nil }

// Ack notes who acknowledged the proposal, and so is bound to its term.
func (b *Ballot) Ack(quiet bool, nodes ...member.Node) {
	b.Promised(nodes...)
	for _, n := range nodes {
		b.acked[n], b.quiet[n] = true, b.quiet[n] || quiet
	}
}

// Acked reports whether n acknowledged the proposal.
func (b *Ballot) Acked(n member.Node) bool { return b.acked[n] }

// Quiet reports whether n acknowledged it, and has long answered nobody whom it removes.
func (b *Ballot) Quiet(n member.Node) bool { return b.quiet[n] }
