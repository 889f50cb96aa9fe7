package replica

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
	"github.com/pando-go/pando/clusterd/slots"
)

// The replicas of a range choose those of the next epoch in a Paxos round. A replica serves one epoch at a
// time. It serves a new epoch once it has pulled from at least half the previous replicas, which have
// stopped serving the old one. So each epoch sees all writes acknowledged in earlier epochs.

func compareBallots(a, b *ringpb.Ballot) int {
	return cmp.Or(cmp.Compare(a.GetCounter(), b.GetCounter()), cmp.Compare(a.GetStore(), b.GetStore()))
}

// handlePrepare promises to accept nothing from a lower ballot.
func (m *Machine) handlePrepare(r *keyRange, p *ringpb.Packet, q *ringpb.Prepare) error {
	if q.Ballot == nil {
		return ErrMalformed
	}
	if !m.isCopy(r) {
		return nil
	}
	if compareBallots(q.Ballot, r.state.Promised) > 0 {
		m.updateState(r, func(s *ringpb.State) { s.Promised = q.Ballot })
	}
	m.sendReply(p, r, &ringpb.Packet_Promise{Promise: &ringpb.Promise{
		Ballot: r.state.Promised, Accepted: r.state.Accepted, Proposal: r.state.Proposal,
	}})
	return nil
}

// handleAccept accepts a proposal. Only a filled replica does, so a majority of this epoch has all data
// before the next one begins. A leader in an earlier view is refused: it may not know of a stopping
// node to which this replica has already reported its proposals.
func (m *Machine) handleAccept(r *keyRange, p *ringpb.Packet, a *ringpb.Accept) error {
	if a.Ballot == nil || a.Proposal == nil || a.Proposal.Phase != r.epoch()+1 || len(a.Proposal.Stores) == 0 {
		return ErrMalformed
	}
	if m.view.Number == 0 || a.View < m.view.Number {
		return nil
	}
	if !m.isCopy(r) || compareBallots(a.Ballot, r.state.Promised) < 0 || m.needsFill(r) && !m.cfg.off.accept {
		return nil
	}
	m.updateState(r, func(s *ringpb.State) { s.Promised, s.Accepted, s.Proposal = a.Ballot, a.Ballot, a.Proposal })
	m.sendReply(p, r, &ringpb.Packet_Accepted{Accepted: &ringpb.Accepted{Ballot: a.Ballot}})
	return nil
}

// handleCopies learns the replicas of a range, or tells them to a store that is behind.
func (m *Machine) handleCopies(p *ringpb.Packet, c *ringpb.Copies) error {
	r := m.ranges[p.Range]
	switch {
	case c.Phase > r.epoch():
		if len(c.Stores) == 0 {
			return ErrMalformed
		}
		m.enterEpoch(r, c)
	case c.Phase < r.epoch():
		m.send(p.From, r, &ringpb.Packet_Copies{Copies: r.state.Copies})
	}
	return nil
}

// enterEpoch begins an epoch that was decided.
func (m *Machine) enterEpoch(r *keyRange, c *ringpb.Copies) {
	m.endPull(r)
	m.lead.target = nil
	delete(m.lead.proposals, r.id)
	r.filledFrom, r.handOffAcks, r.purgeRound, r.ballots, r.nextFillAt = nil, nil, nil, nil, m.now
	if !r.isScanning(scanRecount) {
		r.scan = nil
	}
	m.updateState(r, func(s *ringpb.State) {
		s.Copies, s.Promised, s.Accepted, s.Proposal = c, nil, nil, nil
	})
	if m.needsFill(r) {
		m.finishFill(r)
	}
}

// leader is what the store on the leader's node knows, and proposes.
type leader struct {
	since      time.Time                   // when it learned of the view
	progress   map[string]*ringpb.Progress // by store
	proposals  map[int]*proposal           // by range
	plannedFor []slots.Member              // the members for which target was planned
	target     [][]slots.Node
	moving     bool // some ranges are not where they should be
}

// proposal is a Paxos round for the next epoch of a range.
type proposal struct {
	ballot    *ringpb.Ballot
	value     *ringpb.Copies
	accepted  *ringpb.Ballot // the highest accepted ballot among the promises; value is its proposal
	promises  map[string]bool
	accepts   map[string]bool // nil until a quorum has promised
	startedAt time.Time
}

// propose begins a round that gives a range other replicas, or ends what another leader began.
func (m *Machine) propose(r *keyRange, stores []string) {
	pr := &proposal{ // a ballot from before a restart may still be around, even with the same time
		startedAt: m.now, ballot: &ringpb.Ballot{Counter: uint64(m.stamp()), Store: fmt.Sprintf("%s/%x", m.cfg.Self, m.node)},
		value:    &ringpb.Copies{Phase: r.epoch() + 1, Stores: stores, Previous: r.copies()},
		promises: map[string]bool{},
	}
	for _, s := range stores {
		pr.value.Zones = append(pr.value.Zones, m.zoneOf(&r.rangeInfo, s))
	}
	m.lead.proposals[r.id] = pr
	m.sendProposal(r, pr)
	m.maybeSendAccept(r, pr)
}

// sendProposal sends Prepare or Accept to the replicas that have not answered it.
func (m *Machine) sendProposal(r *keyRange, pr *proposal) {
	for _, c := range r.copies() {
		if pr.accepts == nil && !pr.promises[c] {
			m.send(c, r, &ringpb.Packet_Prepare{Prepare: &ringpb.Prepare{Ballot: pr.ballot}})
		} else if pr.accepts != nil && !pr.accepts[c] {
			m.send(c, r, &ringpb.Packet_Accept{Accept: &ringpb.Accept{Ballot: pr.ballot, Proposal: pr.value, View: m.view.Number}})
		}
	}
}

func (m *Machine) handlePromise(r *keyRange, p *ringpb.Packet, a *ringpb.Promise) {
	pr := m.lead.proposals[r.id]
	if pr == nil || pr.accepts != nil {
		return
	}
	if c := compareBallots(a.Ballot, pr.ballot); c != 0 {
		if c > 0 { // preempted by another leader: retry later with a higher ballot
			m.observe(int64(a.Ballot.GetCounter()))
			delete(m.lead.proposals, r.id)
		}
		return
	}
	if a.Proposal != nil && compareBallots(a.Accepted, pr.accepted) > 0 {
		pr.accepted, pr.value = a.Accepted, a.Proposal
	}
	pr.promises[p.From] = true
	m.maybeSendAccept(r, pr)
}

// isQuorum reports whether a quorum of a range's replicas is among some.
func (m *Machine) isQuorum(r *keyRange, some map[string]bool) bool {
	alive, need := m.quorum(r.copies())
	for _, c := range alive {
		if some[c] {
			need--
		}
	}
	return need <= 0
}

// maybeSendAccept starts the accept step once a quorum has promised.
func (m *Machine) maybeSendAccept(r *keyRange, pr *proposal) {
	if pr.accepts != nil || !m.isQuorum(r, pr.promises) {
		return
	}
	pr.accepts = map[string]bool{}
	m.sendProposal(r, pr)
	m.maybeCommit(r, pr)
}

func (m *Machine) handleAccepted(r *keyRange, p *ringpb.Packet, a *ringpb.Accepted) {
	pr := m.lead.proposals[r.id]
	if pr == nil || pr.accepts == nil || compareBallots(a.Ballot, pr.ballot) != 0 {
		return
	}
	pr.accepts[p.From] = true
	m.maybeCommit(r, pr)
}

// maybeCommit enters the next epoch once a quorum has accepted, and informs the old and new replicas.
func (m *Machine) maybeCommit(r *keyRange, pr *proposal) {
	if !m.isQuorum(r, pr.accepts) {
		return
	}
	before, target := r.copies(), m.lead.target
	m.enterEpoch(r, pr.value)
	if pr.accepted == nil {
		m.lead.target = target // it is a step on the way there
	}
	for _, n := range m.view.Members {
		if n.Store != m.cfg.Self && (slices.Contains(before, n.Store) || slices.Contains(r.copies(), n.Store)) {
			m.send(n.Store, r, &ringpb.Packet_Copies{Copies: r.state.Copies})
		}
	}
}
