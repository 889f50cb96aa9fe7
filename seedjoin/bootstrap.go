package seedjoin

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// promise binds a vote to one candidate for a while (rule S2).
type promise struct {
	to            member.Node
	until         time.Time
	stamp         Stamp  // of the candidate's probe
	probedAddress string // how the candidate spells this process
	revoked       bool   // the candidate was told of a cluster since
}

func (p promise) active(now time.Time) bool { return now.Before(p.until) }

// isCandidate reports whether this process is collecting votes to form a cluster.
func (m *Machine) isCandidate() bool { return !m.candidateSince.IsZero() }

// updateCandidacy starts or ends the candidacy, and then probes at once. A new candidate must,
// since only answers to later probes count. A former candidate's probes release the promises.
func (m *Machine) updateCandidacy() {
	m.maybeAbstain()
	may := m.mayForm() && !m.knowsOfCluster() && !m.remembersFormer() && !m.recentlyDissolved() && !m.promise.active(m.now) && !m.now.Before(m.abstainUntil)
	switch {
	case may && !m.isCandidate():
		m.candidateSince, m.stalled, m.candidateStamp, m.nextProbe = m.now, 0, m.nextStamp(), m.now
	case !may && m.isCandidate():
		m.stepDown()
	}
}

// maybeAbstain suspends a candidacy that wins no majority. With Symmetric all candidates defer to
// the lowest address, even if a one-way link loses their answers to it. While it abstains, the
// promises to it are released and the next candidate has time to form a cluster.
func (m *Machine) maybeAbstain() {
	if !m.cfg.Symmetric || !m.isCandidate() || m.now.Sub(m.candidateSince) < 3*m.cfg.Found {
		return
	}
	if votes, total := m.countVotes(); 2*votes <= total {
		m.abstainUntil = m.now.Add(m.jitter(2 * m.cfg.Found))
		m.stepDown()
	}
}

func (m *Machine) stepDown() { m.candidateSince, m.nextProbe = time.Time{}, m.now }

// updatePromise grants or releases this process's vote on a probe. A candidate votes for itself,
// and gives that up only for a lower address.
func (m *Machine) updatePromise(from member.Node, p Probe) {
	if !p.Candidate {
		if m.promise.to == from && p.Stamp > m.promise.stamp {
			m.promise = promise{} // from has stepped down
		}
		return
	}
	switch {
	case m.isCandidate() && member.CompareAddress(from.Address, m.cfg.Self.Address) >= 0:
		return
	case m.cfg.Without.S2Promise:
		return
	case m.promise.active(m.now) && !m.promise.renewableBy(from, p.Stamp):
		return
	}
	m.promise = promise{to: from, until: m.now.Add(2 * m.cfg.Found), stamp: p.Stamp, probedAddress: p.Asked}
	if m.isCandidate() {
		m.stepDown()
	}
}

// revokeVote answers the candidate's probe again, once this process has learned of a cluster. The
// candidate may wait only T_found/6, and perhaps no monitor node knows of it by then.
func (m *Machine) revokeVote() {
	if m.promise.revoked || !m.promise.active(m.now) {
		return
	}
	if m.referral(m.promise.to) == nil {
		return
	}
	m.promise.revoked = true
	m.sendAnswer(m.promise.to, m.promise.probedAddress, m.promise.stamp)
}

// renewableBy reports whether from may renew the promise: it holds it already, or is a later
// incarnation of the holder.
func (p promise) renewableBy(from member.Node, stamp Stamp) bool {
	if from == p.to {
		return stamp >= p.stamp
	}
	return from.Address == p.to.Address && from.UID > p.to.UID
}

// countVotes returns how many seeds, this process included, are known to be in no cluster, and the
// total, which is at least Config.Expect. Two spellings of one process are one seed. A seed of a
// cluster with other data counts in neither number.
func (m *Machine) countVotes() (votes, total int) {
	for i, c := range m.contacts[:m.numSeeds] {
		if c.reply == replyOtherData || slices.ContainsFunc(m.contacts[:i], c.sameProcess) {
			continue
		}
		total++
		if c.self || m.hasVoteOf(c) {
			votes++
		}
	}
	return votes, max(total, m.cfg.Expect)
}

// sameProcess reports whether two contacts are spellings of one process.
func (c *contact) sameProcess(d *contact) bool {
	return c.self && d.self || c.node.UID != 0 && c.node == d.node
}

// hasVoteOf reports whether c's last reply is a vote that is still valid. A promise lasts 2·T_found
// from the arrival of the probe, so a vote requested at most T_found ago holds despite clock drift.
func (m *Machine) hasVoteOf(c *contact) bool {
	switch c.reply {
	case replyNoCluster:
		return c.stamp > m.candidateStamp && m.elapsed()-c.stamp <= m.cfg.Found
	case replyNotListening:
		return m.now.Sub(c.repliedAt) <= m.cfg.Found
	}
	return false
}

// minInviteWait is the least time for which a first seed waits for an invitation: three times what
// a transport may take to redial a seed that refused.
const minInviteWait = 300 * time.Millisecond

// stallThreshold is how late a machine may be called before that counts as a stall.
const stallThreshold = 20 * time.Millisecond

// recordStall adds up the time for which this process was stalled. It received nothing then, so
// that time does not count towards the wait for an invitation.
func (m *Machine) recordStall() {
	if late := m.now.Sub(m.wakeAt); !m.wakeAt.IsZero() && late > stallThreshold {
		m.stalled += late
	}
	m.wakeAt = time.Time{}
}

// maxFormDelay is how long a candidate waits for a seed that runs but has not answered. It outlasts
// the usual DNS caches, which can keep a seed from reaching the candidate.
const maxFormDelay = 2 * time.Minute

// formAt is when this process forms a cluster if nothing more is heard; zero = not with what it
// knows.
func (m *Machine) formAt() time.Time {
	at := m.votesSufficeAt()
	if limit := m.delayedSince.Add(maxFormDelay); !at.IsZero() && m.isDelayed() && limit.After(at) {
		return limit
	}
	return at
}

// isDelayed reports whether forming waits for a seed that runs but has not answered.
func (m *Machine) isDelayed() bool {
	return m.isCandidate() && !m.delayedSince.IsZero() && slices.ContainsFunc(m.contacts, m.owesAnswer)
}

// owesAnswer reports whether c is a seed that completes handshakes, but has not answered within
// T_found. It may be a member that cannot reach this process.
func (m *Machine) owesAnswer(c *contact) bool {
	return c.seed && !c.self && c.connected && (c.answeredAt.IsZero() || m.now.Sub(c.answeredAt) > m.cfg.Found)
}

// votesSufficeAt is formAt without the wait for seeds that owe an answer.
//
// If a majority has voted but a seed is silent, that seed may be in a cluster whose monitor nodes
// invite every T_found/3 (rule S3): T_found gives them three tries. If all seeds have answered or
// refused the connection, a cluster can only exist without seeds, or with seeds that just
// restarted. Its monitor nodes then invite ten times as often (see [Machine.inviteAt]), so
// T_found/6, two heartbeats, is enough. The short wait does not apply if a seed is of another
// cluster: the list may name it by mistake for a member of this one.
func (m *Machine) votesSufficeAt() time.Time {
	if !m.isCandidate() || m.unsettled {
		return time.Time{}
	}
	votes, total := m.countVotes()
	switch {
	case total == 0: // FoundAlone without any seed: there is nobody to wait for
		return m.candidateSince
	case votes == total && !slices.ContainsFunc(m.contacts[:m.numSeeds], func(c *contact) bool { return c.reply == replyOtherData }):
		return m.candidateSince.Add(m.inviteWait() + m.stalled)
	case 2*votes > total, m.cfg.FoundAlone, m.cfg.Without.S1Silence:
		return m.candidateSince.Add(m.cfg.Found + m.stalled)
	}
	return time.Time{}
}

// inviteWait is how long a process waits for an invitation although all have answered.
func (m *Machine) inviteWait() time.Duration { return max(m.cfg.Found/6, minInviteWait) }

func (m *Machine) maybeForm() {
	owed := slices.ContainsFunc(m.contacts, m.owesAnswer)
	if !owed {
		m.delayedSince = time.Time{}
	}
	at := m.formAt()
	if at.IsZero() || m.now.Before(at) {
		return
	}
	if m.delayedSince.IsZero() && !m.cfg.FoundAlone && owed {
		m.delayedSince = m.now
		return
	}
	id := m.newClusterID()
	m.cluster = member.Identity{Cluster: id}
	m.candidateSince = time.Time{}
	m.emit(Founded{ID: id})
}

// newClusterID draws an ID that is ordered by time.
func (m *Machine) newClusterID() member.ClusterID {
	var id member.ClusterID
	binary.BigEndian.PutUint64(id[:8], uint64(m.now.UnixMilli())<<16)
	binary.BigEndian.PutUint16(id[6:8], uint16(m.cfg.Rand.Uint32()))
	binary.BigEndian.PutUint64(id[8:], m.cfg.Rand.Uint64())
	return id
}
