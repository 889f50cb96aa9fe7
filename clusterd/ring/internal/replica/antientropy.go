package replica

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// Anti-entropy makes replicas equal. A store compares sums with another one and fetches what
// it lacks; the other one does the same in its turn.

// maxPulls bounds how many ranges a store fetches at a time.
const maxPulls = 32

// maxRoundTrip caps the round-trip samples that pulls contribute.
const maxRoundTrip = 20 * time.Second

// pull is one range being fetched from one store.
type pull struct {
	from       string
	handOff    bool // from a store that has lost the range
	sums       *ringpb.Sums
	nextLeaf   int
	pos        string // where to resume in that leaf; empty or before the leaf = at its start
	until      string // upper bound of the next Fetch; empty or before the leaf = its end
	inflight   []*ringpb.Leaf
	id         uint64 // of the Fetch in flight; replies to earlier ones are ignored
	expires    time.Time
	busy       bool // a task has the next step, so no reply is expected and the pull does not expire
	overflowed bool // entries were left out for lack of room
}

// mayPull reports whether a pull of the range may begin.
func (r *keyRange) mayPull() bool {
	return r.pull == nil && !r.pullPaused && !r.isScanning(scanRecount)
}

// sendCompares sends one other replica of each range the sum of what is held here.
func (m *Machine) sendCompares() {
	to := map[string]*ringpb.Compare{}
	for _, r := range m.ranges {
		for _, c := range r.copies() {
			if m.needsHandOff(r) && !r.handOffAcks[c] {
				m.send(c, r, &ringpb.Packet_HandOff{HandOff: &ringpb.HandOff{}})
			}
		}
		if !m.serves(r) || len(r.copies()) < 2 || r.pullPaused || m.cfg.off.repair {
			continue
		}
		r.peerCursor++
		peer := r.copies()[r.peerCursor%len(r.copies())]
		if peer == m.cfg.Self {
			r.peerCursor++
			peer = r.copies()[r.peerCursor%len(r.copies())]
		}
		if to[peer] == nil {
			to[peer] = &ringpb.Compare{}
		}
		addToCompare(to[peer], r)
	}
	for _, n := range m.view.Members {
		if c := to[n.Store]; c != nil {
			m.sendPacket(&ringpb.Packet{To: n.Store}, &ringpb.Packet_Compare{Compare: c})
		}
	}
}

// handleCompare answers with the sums of those ranges that differ.
func (m *Machine) handleCompare(p *ringpb.Packet, c *ringpb.Compare) error {
	if len(c.Ranges) != len(c.Phases) || len(c.Ranges) != len(c.Sums) {
		return ErrMalformed
	}
	for i, id := range c.Ranges {
		if int(id) >= len(m.ranges) {
			return ErrMalformed
		}
		r := m.ranges[id]
		switch {
		case c.Phases[i] != r.epoch():
			m.send(p.From, r, &ringpb.Packet_Copies{Copies: r.state.Copies})
		case m.sharesSums(r, c.Purpose, c.Sums[i]):
			m.send(p.From, r, &ringpb.Packet_Sums{Sums: m.sums(r)})
		}
	}
	return nil
}

// sharesSums reports whether a Compare is answered with the leaf sums. A new replica must not be filled
// from a damaged one, but two damaged replicas may need each other.
func (m *Machine) sharesSums(r *keyRange, purpose ringpb.Purpose, sum uint64) bool {
	switch purpose {
	case ringpb.Purpose_REPAIR:
		return m.serves(r) && sum != r.sum
	case ringpb.Purpose_FILL:
		return !r.state.Damaged || m.onlySource(r)
	case ringpb.Purpose_REFILL:
		return r.state.FilledPhase == r.epoch()
	}
	return true
}

func (m *Machine) sums(r *keyRange) *ringpb.Sums {
	s := &ringpb.Sums{Leaves: make([]uint64, leaves), ClosedUpTo: r.state.ClosedUpTo, LowWatermark: r.state.LowWatermark, Clock: m.clock, Sum: r.sum}
	if r.leaves != nil {
		copy(s.Leaves, r.leaves[:])
	}
	return s
}

// fill pulls each unfilled range from the replicas of the previous epoch. It uses enough sources to
// intersect every majority of that epoch.
func (m *Machine) fill() {
	asked := 0
	for _, r := range m.ranges {
		if r.pull != nil && !r.pull.busy && !m.now.Before(r.pull.expires) {
			m.endPull(r)
		}
		if !r.mayPull() || !m.needsFill(r) || m.pulls+asked >= maxPulls || m.now.Before(r.nextFillAt) {
			continue
		}
		if m.finishFill(r) {
			continue
		}
		stores, _ := m.sourcesOf(r)
		purpose := ringpb.Purpose_FILL
		if r.state.FilledPhase == r.epoch() {
			purpose = ringpb.Purpose_REFILL
		}
		for range stores {
			r.peerCursor++
			peer := stores[r.peerCursor%len(stores)]
			if _, member := m.members[peer]; member && !r.filledFrom[peer] {
				m.requestSums(r, peer, purpose)
				asked++
				r.nextFillAt = m.now.Add(resendAfter)
				break
			}
		}
	}
}

// requestSums has a store answer with its sums of a range, even if they are the same.
func (m *Machine) requestSums(r *keyRange, peer string, purpose ringpb.Purpose) {
	c := &ringpb.Compare{Purpose: purpose}
	addToCompare(c, r)
	m.send(peer, r, &ringpb.Packet_Compare{Compare: c})
}

// needsFill reports whether this store is a replica that has to be filled.
func (m *Machine) needsFill(r *keyRange) bool {
	return (r.state.FilledPhase < r.epoch() || r.state.Damaged) && m.isCopy(r)
}

// finishFill marks a range as filled once enough sources were pulled. This store counts if it was a
// replica in the previous epoch, since it accepts no more writes of that epoch. The sources' Paxos
// promises are below their clocks, so this replica promises everything up to its own clock.
func (m *Machine) finishFill(r *keyRange) bool {
	stores, need := m.sourcesOf(r)
	have := 0
	for _, s := range stores {
		if r.filledFrom[s] {
			have++
		}
	}
	if have < need {
		return false
	}
	r.promisedUpTo = max(r.promisedUpTo, m.clock)
	m.updateState(r, func(s *ringpb.State) {
		s.FilledPhase, s.Damaged, s.PromisedUpTo = r.epoch(), false, max(s.PromisedUpTo, r.promisedUpTo)
	})
	m.progressDue = true
	return true
}

func (m *Machine) handleSums(r *keyRange, p *ringpb.Packet, s *ringpb.Sums) error {
	if len(s.Leaves) != leaves {
		return ErrMalformed
	}
	m.observe(s.Clock)
	if !r.mayPull() || m.pulls >= maxPulls || !m.isCopy(r) {
		return nil
	}
	known := slices.Contains(r.copies(), p.From) || r.state.FilledPhase < r.epoch() && slices.Contains(r.state.Copies.Previous, p.From)
	if !known && r.state.Damaged {
		return nil // it would take in what was deleted while that store was away
	}
	r.pull = &pull{from: p.From, handOff: !known, sums: s}
	m.pulls++
	m.continuePull(r, m.fetchNext)
	return nil
}

func (m *Machine) endPull(r *keyRange) {
	if r.pull != nil {
		r.pull = nil
		m.pulls--
	}
}

// finishPull ends a pull that has fetched all differing leaves.
func (m *Machine) finishPull(r *keyRange) {
	pl := r.pull
	m.endPull(r)
	r.overflowed, r.pullPaused = pl.overflowed, pl.overflowed
	if pl.overflowed {
		return
	}
	if pl.handOff {
		m.send(pl.from, r, &ringpb.Packet_HandOffAck{HandOffAck: &ringpb.HandOffAck{Sum: pl.sums.Sum}})
		return
	}
	if pl.sums.LowWatermark > r.state.LowWatermark || pl.sums.ClosedUpTo > r.state.ClosedUpTo {
		m.updateState(r, func(s *ringpb.State) {
			s.LowWatermark, s.ClosedUpTo = max(s.LowWatermark, pl.sums.LowWatermark), max(s.ClosedUpTo, pl.sums.ClosedUpTo)
		})
	}
	if m.needsFill(r) {
		if r.filledFrom == nil {
			r.filledFrom = map[string]bool{}
		}
		r.filledFrom[pl.from], r.nextFillAt = true, m.now // the next one is asked at once: a node may wait to leave
		m.finishFill(r)
	}
}

func addToCompare(c *ringpb.Compare, r *keyRange) {
	c.Ranges, c.Phases, c.Sums = append(c.Ranges, uint32(r.id)), append(c.Phases, r.epoch()), append(c.Sums, r.sum)
}
