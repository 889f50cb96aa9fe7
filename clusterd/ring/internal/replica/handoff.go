package replica

import (
	"cmp"
	"iter"
	"math"
	"slices"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// A store that is no replica of a range any more hands off what it has: it may be the only
// one with a write at One, and the next replicas may need it to be filled.

// needsHandOff reports whether this store has lost a range and still has to hand it off.
func (m *Machine) needsHandOff(r *keyRange) bool {
	was := r.leaves != nil || slices.Contains(r.state.Copies.Previous, m.cfg.Self)
	return was && !m.cfg.off.leftover && r.handedOffEpoch != r.epoch() && !m.isCopy(r)
}

// handleHandOffAck starts to delete a lost range once all replicas have pulled it. They are filled by
// then, so none needs this store as a source. The low watermark is reset first: it would refuse these
// entries if the store gets the range again.
func (m *Machine) handleHandOffAck(r *keyRange, p *ringpb.Packet, t *ringpb.HandOffAck) {
	if t.Sum != r.sum || !m.needsHandOff(r) || r.isScanning(scanRecount) {
		return // it began before the last write was kept here, or before damage was counted
	}
	if r.handOffAcks == nil {
		r.handOffAcks = map[string]bool{}
	}
	r.handOffAcks[p.From] = true
	if slices.ContainsFunc(r.copies(), func(c string) bool { return !r.handOffAcks[c] }) {
		return
	}
	m.updateState(r, func(s *ringpb.State) { s.ClosedUpTo, s.LowWatermark = 0, 0 })
	m.beginScan(r, &scan{purpose: scanClear, upTo: math.MaxInt64})
}

// StopBlockers yields, per range, the stores that this one waits for before its node may stop. The
// leader stands for replicas that are not replaced yet. handsOff means that this store will lose its
// data.
func (m *Machine) StopBlockers(handsOff bool) iter.Seq[string] {
	return func(yield func(string) bool) {
		switch {
		case !handsOff:
		case m.identity == nil || m.view.leader() == "":
			return // nobody is left who could take over
		case !m.identity.Committed:
			yield(m.view.leader()) // it may be among the first replicas
			return
		}
		for _, r := range m.ranges {
			for _, c := range r.copies() {
				waits := handsOff && m.handOffPending(r, c) || (m.stopUnconfirmed(r, c) || !handsOff && m.neededForRebuild(r, c)) && m.hasQuorumPresent(r)
				if waits && (c == m.cfg.Self || m.isAway(c)) {
					c = m.view.leader()
				}
				if waits && !yield(c) {
					return
				}
			}
		}
	}
}

// MayStop reports whether this store waits for nobody before its node stops.
func (m *Machine) MayStop(handsOff bool) bool {
	for range m.StopBlockers(handsOff) {
		return false
	}
	return true
}

// handOffPending reports whether replica c is still this store, or a member that has not acknowledged
// the hand-off.
func (m *Machine) handOffPending(r *keyRange, c string) bool {
	return c == m.cfg.Self || m.needsHandOff(r) && !r.handOffAcks[c] && !m.isAway(c)
}

// neededForRebuild reports whether this store must stay because replica c is being rebuilt, or could be.
// If it stopped now, writes acknowledged by a majority could be lost. A former replica is needed as a
// source for its successors. Stores that stop together each count the earlier ones as gone.
func (m *Machine) neededForRebuild(r *keyRange, c string) bool {
	holds := m.isCopy(r)
	switch t := m.peerProgress[c]; {
	case !holds && !m.needsHandOff(r):
		return false
	case c == m.cfg.Self:
		return len(r.copies()) < m.cfg.Copies && m.replacementFor(r) != ""
	case m.isAway(c) || holds && m.stopsEarlier(c):
		return holds && m.replacementFor(r) != ""
	default:
		return t == nil || t.Phases[r.id] != r.epoch() || t.States[r.id] != isFilled
	}
}

// hasQuorumPresent reports whether enough replicas of a range are members to decide the next epoch.
func (m *Machine) hasQuorumPresent(r *keyRange) bool {
	_, need := m.quorum(r.copies())
	return len(m.presentCopies(r)) >= need
}

// stopUnconfirmed reports whether replica c may know of an epoch or proposal that includes this stopping
// store. After it has learned of the stop, each member must report that it knows no later epoch and
// no such proposal. From then on it accepts proposals only from leaders that know of the stop.
func (m *Machine) stopUnconfirmed(r *keyRange, c string) bool {
	switch t := m.peerProgress[c]; {
	case m.isAway(c):
		return false
	case c == m.cfg.Self:
		return slices.Contains(r.state.Proposal.GetStores(), c)
	default:
		return t == nil || t.View < m.stopView || t.Phases[r.id] > r.epoch() || t.Phases[r.id] == r.epoch() && t.Proposals[r.id] == namesReceiver
	}
}

// stopsEarlier reports whether another store that keeps its data stops before this one. Each reports
// the view in which it learned of its stop, so all agree on the order even if they skip views. A
// store that has not reported yet counts as earlier.
func (m *Machine) stopsEarlier(store string) bool {
	n := m.members[store]
	return n.Stopping && !n.HandsOff && cmp.Or(cmp.Compare(m.peerProgress[store].GetStopView(), m.stopView), cmp.Compare(store, m.cfg.Self)) < 0
}
