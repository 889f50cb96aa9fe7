package seedjoin

import (
	"fmt"
	"maps"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// leaseLoss is what a member without a lease learns by probing the addresses of its last view (rule
// S5). Silence and refused connections prove nothing: behind a cut or a rejecting firewall all
// members may still run.
type leaseLoss struct {
	since       time.Time // without a lease since then; zero = it has one
	stamp       Stamp     // later than every probe sent before since
	next        time.Time // the next round of probes
	cursor      int       // where in the list of addresses it begins
	peerLeaseAt time.Time // when a member of this cluster last reported a lease
	peers       map[member.Node]peerStatus
	clusterLost bool // Lost was emitted
}

// peerStatus is what is known of one member. Joiners count: they may vote in an acknowledged view.
type peerStatus struct {
	restarted  bool      // a later incarnation answered, which is not of this cluster
	since      time.Time // when the restart, or the lack of a lease, was first reported; zero = never
	reportedAt time.Time // when it last reported no lease
}

// probeBatch bounds the probes of one round, so that the load from a member without a lease does
// not grow with the cluster.
const probeBatch = 16

// trackLeaseLoss starts the probing when the lease is lost, and ends it when the lease is back.
func (m *Machine) trackLeaseLoss() {
	switch {
	case !m.joined() || m.standing.Lease:
		m.leaseLoss = leaseLoss{}
		m.hadLease = m.hadLease || m.joined()
	case m.leaseLoss.since.IsZero():
		m.leaseLoss = leaseLoss{since: m.now, stamp: m.nextStamp(), next: m.now.Add(m.cfg.Found), peers: map[member.Node]peerStatus{}}
		m.nextReport = m.now.Add(2 * m.cfg.Found) // some have answered by then
	default:
		maps.DeleteFunc(m.leaseLoss.peers, func(v member.Node, _ peerStatus) bool { return !m.hasMember(v) })
	}
}

// tickLeaseLoss checks whether the cluster is lost and probes the next batch of members and seeds.
func (m *Machine) tickLeaseLoss() {
	if m.leaseLoss.next.IsZero() || m.now.Before(m.leaseLoss.next) {
		return
	}
	m.checkClusterLost()
	m.reportPaused()
	m.leaseLoss.next = m.now.Add(m.jitter(m.cfg.Found / 3))
	for _, address := range nextBatch(m.knownAddresses(), &m.leaseLoss.cursor) {
		m.probe(address)
	}
}

// nextBatch returns up to probeBatch elements of a list, round robin, and advances the cursor.
func nextBatch[T any](list []T, cursor *int) []T {
	next := make([]T, min(len(list), probeBatch))
	for k := range next {
		next[k] = list[(*cursor+k)%len(list)]
	}
	if len(next) > 0 {
		*cursor = *cursor%len(list) + len(next)
	}
	return next
}

// knownAddresses returns the addresses of the other members and seeds.
func (m *Machine) knownAddresses() (addresses []string) {
	for n := range m.standing.Members.All() {
		if n.Address != m.cfg.Self.Address {
			addresses = append(addresses, n.Address)
		}
	}
	for _, c := range m.contacts[:m.numSeeds] {
		if _, held := m.memberAt(c.address); !held && !c.self {
			addresses = append(addresses, c.address)
		}
	}
	return addresses
}

// updatePeerStatus records an answer to a probe that was sent since the lease was lost.
func (m *Machine) updatePeerStatus(from member.Node, a Answer) {
	if m.leaseLoss.since.IsZero() || a.Stamp <= m.leaseLoss.stamp || a.Stamp > m.elapsed() {
		return
	}
	fromThisCluster := a.State == Member && a.Identity == m.standing.Identity
	if fromThisCluster {
		m.maybeSync(from, a.View)
	}
	switch v, ok := m.memberAt(from.Address); {
	case fromThisCluster && a.Lease:
		m.leaseLoss.peerLeaseAt = m.now
	case !ok || from.UID < v.UID:
	case fromThisCluster:
		m.leaseLoss.peers[v] = m.leaseLoss.peers[v].withoutLease(m.now)
	case from.UID > v.UID && !m.leaseLoss.peers[v].restarted:
		m.leaseLoss.peers[v] = peerStatus{restarted: true, since: m.now}
	}
}

// withoutLease returns the status after a report that the peer has no lease.
func (p peerStatus) withoutLease(now time.Time) peerStatus {
	if p.since.IsZero() || p.restarted {
		p.since = now
	}
	p.reportedAt, p.restarted = now, false
	return p
}

// maybeSync has the engine contact a member of this cluster that it does not know, or that has a
// newer view. That member can prove to it that it was removed.
func (m *Machine) maybeSync(n member.Node, view uint64) {
	if !m.leaseLoss.since.IsZero() && (view > m.standing.View || !m.hasMember(n)) {
		m.emit(SyncWith{Node: n})
	}
}

// voterAt is the voter of the last view at an address.
func (m *Machine) voterAt(address string) (member.Node, bool) { return m.standing.Voters.Find(address) }

// isVoter reports whether n is a voter of the last view.
func (m *Machine) isVoter(n member.Node) bool {
	v, ok := m.voterAt(n.Address)
	return ok && v == n
}

// checkClusterLost ends this incarnation if its cluster cannot come back. Most voters of the last
// view must be gone: they restarted a while ago, or have had no lease for T_giveup. The rest must
// be no quorum: a minority with the referee or the oldest may act behind a cut, and so may the
// majority of a smaller next view.
func (m *Machine) checkClusterLost() {
	if m.leaseLoss.clusterLost || m.peerHasLease() || m.cfg.Without.S5Void {
		return
	}
	gone, all := 0, m.standing.Voters.Len()
	for v := range m.standing.Voters.All() {
		if !m.mayAct(v) {
			gone++
		}
	}
	if 2*gone > all && (m.cfg.Views == nil || !m.cfg.Views.Quorum(m.mayAct)) {
		m.leaseLoss.clusterLost = true
		m.emit(Lost{Why: fmt.Sprintf(
			"the cluster is lost: %d of the %d voters of view %d have restarted, or have had no quorum for %s", gone, all, m.standing.View, m.cfg.GiveUp)})
	}
}

// mayAct reports whether a member is known neither to have restarted nor to have timed out.
func (m *Machine) mayAct(v member.Node) bool {
	p := m.leaseLoss.peers[v]
	if p.restarted {
		return m.now.Sub(p.since) < 2*m.cfg.Found
	}
	return !m.leaseWaitExpired(v, p)
}

// peerHasLease reports whether a member of this cluster reported a lease within T_giveup.
func (m *Machine) peerHasLease() bool {
	return !m.leaseLoss.peerLeaseAt.IsZero() && m.now.Sub(m.leaseLoss.peerLeaseAt) < m.cfg.GiveUp
}

// maxReportedAddresses bounds the addresses in one line for the operator.
const maxReportedAddresses = 8

// reportPaused reports which voters a member without a lease waits for.
func (m *Machine) reportPaused() {
	if !m.paused() || m.leaseLoss.clusterLost || m.peerHasLease() || m.now.Before(m.nextReport) {
		return
	}
	m.nextReport = m.now.Add(reportInterval)
	var silent []string
	for v := range m.standing.Voters.All() {
		if _, reported := m.leaseLoss.peers[v]; !reported && v != m.cfg.Self && len(silent) < maxReportedAddresses {
			silent = append(silent, v.Address)
		}
	}
	m.emit(Waiting{For: silent, Why: "this node cannot reach a quorum of its cluster and makes no decisions until it can"})
}

// leaseWaitExpired reports whether a voter is known to have had no lease for T_giveup. That does
// not count with external leases, which return when their store does, unless an acknowledged view
// removes the voter.
func (m *Machine) leaseWaitExpired(v member.Node, p peerStatus) bool {
	since, reported := p.since, p.reportedAt
	if v == m.cfg.Self {
		since, reported = m.leaseLoss.since, m.now
	}
	removed := m.cfg.Views != nil && m.cfg.Views.Removes(v)
	if m.cfg.Leased && m.hadLease && !removed || since.IsZero() || m.now.Sub(reported) > m.peerStatusTTL() {
		return false
	}
	if m.leaseLoss.peerLeaseAt.After(since) {
		since = m.leaseLoss.peerLeaseAt
	}
	return reported.Sub(since) >= m.cfg.GiveUp
}

// peerStatusTTL is how long a peer's report stays valid: at least until it was probed twice more.
func (m *Machine) peerStatusTTL() time.Duration {
	rounds := m.standing.Members.Len()/probeBatch + 1
	return max(m.cfg.GiveUp, 2*time.Duration(rounds)*m.cfg.Found/3)
}
