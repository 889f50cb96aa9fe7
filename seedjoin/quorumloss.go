package seedjoin

import (
	"maps"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// Where a cluster has lost its quorum because members restarted, the others may go on
// when all the new processes agree. Each is asked for the vote that it would give to a
// first seed: it gives it to one at a time, and to nobody once it has heard of a cluster
// that can act. So this is as safe as forming and takes as long, and what the others
// have in memory is kept.

// quorumRecovery collects the votes of the restarted processes.
type quorumRecovery struct {
	since  time.Time             // zero = there is nobody to ask
	next   time.Time             // the next round of probes
	probes map[Stamp]member.Node // the replaced member that each probe of the last T_found was about
	votes  map[member.Node]Stamp // by replaced member: the newest probe that its successor voted on
}

// trackQuorumLoss starts or ends the quorum recovery.
func (m *Machine) trackQuorumLoss() {
	s := &m.recovery
	switch {
	case len(m.standing.Replaced) == 0:
		*s = quorumRecovery{}
	case s.since.IsZero():
		*s = quorumRecovery{since: m.now, next: m.now, probes: map[Stamp]member.Node{}, votes: map[member.Node]Stamp{}}
		m.stalled = 0
	}
}

// tickQuorumRecovery requests the votes. It emits RecoveryAgreed once all are in and there was enough time
// to learn of a cluster that can act: see [Machine.votesSufficeAt].
func (m *Machine) tickQuorumRecovery() {
	s := &m.recovery
	if s.since.IsZero() || m.now.Before(s.next) {
		return
	}
	s.next = m.now.Add(m.cfg.Found / 12)
	maps.DeleteFunc(s.probes, func(question Stamp, _ member.Node) bool { return m.elapsed()-question > m.cfg.Found })
	agreed := 0
	for _, old := range m.standing.Replaced {
		vote, ok := s.votes[old]
		if ok && m.elapsed()-vote <= m.cfg.Found {
			agreed++
		}
		if !ok || m.elapsed()-vote > m.cfg.Found/3 {
			m.probe(old.Address)
		}
	}
	if agreed == len(m.standing.Replaced) && m.now.Sub(s.since) >= m.inviteWait()+m.stalled {
		m.emit(RecoveryAgreed{Replaced: m.standing.Replaced})
	}
}

// recordRecoveryVote records the vote of a restarted process, or its revocation.
func (m *Machine) recordRecoveryVote(from member.Node, a Answer) {
	s := &m.recovery
	old, ok := s.probes[a.Stamp]
	switch {
	case !ok || from.Address != old.Address || from.UID <= old.UID:
	case a.State != None && !m.namesSurvivor(a):
		delete(s.votes, old)
		// A vote that was given before may still arrive.
		maps.DeleteFunc(s.probes, func(question Stamp, n member.Node) bool { return n == old && question <= a.Stamp })
	case a.Stamp > s.votes[old]:
		s.votes[old] = a.Stamp
	}
}

// namesSurvivor reports whether a restarted process withholds its vote only because a survivor can act. If that
// lasts longer than any lease while the cluster changes its strategy, the survivor has only the strategy under
// which the survivors are a quorum. No node then has only the other one, so none can continue without them.
func (m *Machine) namesSurvivor(a Answer) bool {
	return m.standing.PartialQuorum && a.State == Heard && m.hasMember(a.Node) && m.now.Sub(m.recovery.since) > 2*m.cfg.Found
}

// detectReplacement emits Replaced if a later incarnation answers at a member's own address.
func (m *Machine) detectReplacement(from member.Node, a Answer) {
	old, ok := m.memberAt(from.Address)
	if ok && m.joined() && old.UID < from.UID && a.Asked == from.Address && a.Stamp <= m.elapsed() {
		m.emit(Replaced{Old: old, By: from})
	}
}
