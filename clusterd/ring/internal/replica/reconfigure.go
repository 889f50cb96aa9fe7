package replica

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
	"github.com/pando-go/pando/clusterd/slots"
)

// Who the copies of a range are is decided by its copies, each time for the phase that
// follows, by the majority of a Paxos round. A copy serves one phase at a time, and the next one
// once it has copied from at least half the copies of the one before, which serve that no more. So each
// phase sees all that was acknowledged in those before it.

func compareBallots(a, b *ringpb.Ballot) int {
	return cmp.Or(cmp.Compare(a.GetCounter(), b.GetCounter()), cmp.Compare(a.GetStore(), b.GetStore()))
}

// prepare promises to accept nothing from a lower ballot.
func (m *Machine) prepare(r *keyRange, p *ringpb.Packet, q *ringpb.Prepare) error {
	if q.Ballot == nil {
		return ErrMalformed
	}
	if !m.isCopy(r) {
		return nil
	}
	if compareBallots(q.Ballot, r.state.Promised) > 0 {
		m.change(r, func(s *ringpb.State) { s.Promised = q.Ballot })
	}
	m.answer(p, r, &ringpb.Packet_Promise{Promise: &ringpb.Promise{
		Ballot: r.state.Promised, Accepted: r.state.Accepted, Proposal: r.state.Proposal,
	}})
	return nil
}

// accept takes over a proposal. Only a copy that is filled does so first, so that most of
// the copies before the next ones have everything. A leader in an earlier view is refused: it
// may not know of a node that stops, to which this copy has told its proposals already.
func (m *Machine) accept(r *keyRange, p *ringpb.Packet, a *ringpb.Accept) error {
	if a.Ballot == nil || a.Proposal == nil || a.Proposal.Phase != r.phase()+1 || len(a.Proposal.Stores) == 0 {
		return ErrMalformed
	}
	if m.view.Number == 0 || a.View < m.view.Number {
		return nil
	}
	if !m.isCopy(r) || compareBallots(a.Ballot, r.state.Promised) < 0 || m.needsFill(r) && !m.cfg.off.accept {
		return nil
	}
	m.change(r, func(s *ringpb.State) { s.Promised, s.Accepted, s.Proposal = a.Ballot, a.Ballot, a.Proposal })
	m.answer(p, r, &ringpb.Packet_Accepted{Accepted: &ringpb.Accepted{Ballot: a.Ballot}})
	return nil
}

// hearCopies learns the copies of a range, or tells them to a store that is behind.
func (m *Machine) hearCopies(p *ringpb.Packet, c *ringpb.Copies) error {
	r := m.ranges[p.Range]
	switch {
	case c.Phase > r.phase():
		if len(c.Stores) == 0 {
			return ErrMalformed
		}
		m.adopt(r, c)
	case c.Phase < r.phase():
		m.send(p.From, r, &ringpb.Packet_Copies{Copies: r.state.Copies})
	}
	return nil
}

// adopt begins a phase that was decided.
func (m *Machine) adopt(r *keyRange, c *ringpb.Copies) {
	m.endPull(r)
	m.lead.target = nil
	delete(m.lead.rounds, r.id)
	r.sources, r.taken, r.closing, r.ballots, r.askAgain = nil, nil, nil, nil, m.now
	if !r.reads(toRecount) {
		r.pass = nil
	}
	m.change(r, func(s *ringpb.State) {
		s.Copies, s.Promised, s.Accepted, s.Proposal = c, nil, nil, nil
	})
	if m.needsFill(r) {
		m.finishFill(r)
	}
}

// leader is what the store on the leader's node knows, and proposes.
type leader struct {
	since  time.Time                // when it learned of the view
	tables map[string]*ringpb.Table // by store
	rounds map[int]*proposal        // by range
	among  []slots.Member           // for whom
	target [][]slots.Node           // was planned
	moving bool                     // some ranges are not where they should be
}

// proposal is a Paxos round for the next phase of a range.
type proposal struct {
	ballot   *ringpb.Ballot
	want     *ringpb.Copies
	accepted *ringpb.Ballot // of what want was found with
	promises map[string]bool
	accepts  map[string]bool // nil until a quorum has promised
	begun    time.Time
}

// propose begins a round that gives a range other copies, or ends what another leader began.
func (m *Machine) propose(r *keyRange, stores []string) {
	pr := &proposal{ // a ballot from before a restart may still be around, even with the same time
		begun: m.now, ballot: &ringpb.Ballot{Counter: uint64(m.stamp()), Store: fmt.Sprintf("%s/%x", m.cfg.Self, m.node)},
		want:     &ringpb.Copies{Phase: r.phase() + 1, Stores: stores, Before: r.copies()},
		promises: map[string]bool{},
	}
	for _, s := range stores {
		pr.want.Zones = append(pr.want.Zones, m.zoneOf(r, s))
	}
	m.lead.rounds[r.id] = pr
	m.askCopies(r, pr)
	m.offer(r, pr)
}

// askCopies sends the present question of a round to the copies that have not answered it.
func (m *Machine) askCopies(r *keyRange, pr *proposal) {
	for _, c := range r.copies() {
		if pr.accepts == nil && !pr.promises[c] {
			m.send(c, r, &ringpb.Packet_Prepare{Prepare: &ringpb.Prepare{Ballot: pr.ballot}})
		} else if pr.accepts != nil && !pr.accepts[c] {
			m.send(c, r, &ringpb.Packet_Accept{Accept: &ringpb.Accept{Ballot: pr.ballot, Proposal: pr.want, View: m.view.Number}})
		}
	}
}

func (m *Machine) promised(r *keyRange, p *ringpb.Packet, a *ringpb.Promise) {
	pr := m.lead.rounds[r.id]
	if pr == nil || pr.accepts != nil {
		return
	}
	if c := compareBallots(a.Ballot, pr.ballot); c != 0 {
		if c > 0 { // another leader is at it: later, with a higher ballot
			m.observe(int64(a.Ballot.GetCounter()))
			delete(m.lead.rounds, r.id)
		}
		return
	}
	if a.Proposal != nil && compareBallots(a.Accepted, pr.accepted) > 0 {
		pr.accepted, pr.want = a.Accepted, a.Proposal
	}
	pr.promises[p.From] = true
	m.offer(r, pr)
}

// enough reports whether a quorum of a range's copies is among some.
func (m *Machine) enough(r *keyRange, some map[string]bool) bool {
	alive, need := m.quorum(r.copies())
	for _, c := range alive {
		if some[c] {
			need--
		}
	}
	return need <= 0
}

// offer asks the copies to accept once most have promised.
func (m *Machine) offer(r *keyRange, pr *proposal) {
	if pr.accepts != nil || !m.enough(r, pr.promises) {
		return
	}
	pr.accepts = map[string]bool{}
	m.askCopies(r, pr)
	m.decide(r, pr)
}

func (m *Machine) accepted(r *keyRange, p *ringpb.Packet, a *ringpb.Accepted) {
	pr := m.lead.rounds[r.id]
	if pr == nil || pr.accepts == nil || compareBallots(a.Ballot, pr.ballot) != 0 {
		return
	}
	pr.accepts[p.From] = true
	m.decide(r, pr)
}

// decide tells everybody concerned once most have accepted.
func (m *Machine) decide(r *keyRange, pr *proposal) {
	if !m.enough(r, pr.accepts) {
		return
	}
	before, target := r.copies(), m.lead.target
	m.adopt(r, pr.want)
	if pr.accepted == nil {
		m.lead.target = target // it is a step on the way there
	}
	for _, n := range m.view.Members {
		if n.Store != m.cfg.Self && (slices.Contains(before, n.Store) || slices.Contains(r.copies(), n.Store)) {
			m.send(n.Store, r, &ringpb.Packet_Copies{Copies: r.state.Copies})
		}
	}
}
