package seedjoin

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// A separate cluster is another cluster of the same name: a cut and restarts have made
// two of one. Each side's monitor nodes invite the seeds that its members do not
// hold, so as soon as the cut is healed the sides hear of one another.
//
// To merge, one side dissolves and its members join the other, losing what they had in memory. So
// it must be clear which side that is, and that nearly all of it can reach the other. ClusterIDs
// are ordered by time and never change: the later cluster is dissolved. Its monitor nodes count the
// members that the other cluster has answered. These report by Reached; the rest are sent a Look, a
// few at a time. A monitor node tells all members to dissolve once a majority of the voters has
// reached the other cluster, none of those holds durable data, and the other has reported a lease
// for 2·T_found. A member that misses the message is left without a quorum, and rule S5 applies.
//
// Clusters that keep data come together only if it is the same data: then the disks
// come along. If one of the two has none it is dissolved, whatever the IDs. If the data
// differ both go on for ever, also without a lease, until an operator has decided.
//
// A member without a lease is of a side that does nothing any more. It leaves
// alone, whatever the IDs, once it has been without for T_found: not at once,
// since a blip that costs everybody the lease passes.
//
// Two branches of one cluster exist because a recovery made the
// second; which of them is right, only an operator knows, unless one of them
// has no lease.

// separateCluster is the other cluster that this machine knows of; of several the one
// with the lowest identity, to which all others would give way.
type separateCluster struct {
	other        member.Identity // zero = none is known
	contact      member.Node     // a member of it that may act
	size         uint32          // how many members it has
	stores       Stores          // the identity of its data; "" = it has none, or has not told
	otherData    bool            // it keeps other data than this cluster: neither will join the other
	via          member.Node     // a node that has seeds of both clusters; zero = not known
	lastSeenAt   time.Time
	leaseSince   time.Time // its members have reported a lease since then; zero = they do not
	lastLeaseAt  time.Time // the last such report
	leaseHolders []string  // addresses of some members that made one

	reportedAt    time.Time            // when the last SeparateClusterDetected was emitted
	reachedSentAt time.Time            // when Reached was last sent to the monitor nodes
	reached       map[member.Node]bool // monitor nodes: voters that it has answered; true = they hold durable data
	next          time.Time            // monitor nodes: the next round of Look messages
	cursor        int                  // where in the list of voters that begins
	requestUntil  time.Time            // an operator's Dissolve is valid until then; zero = there is none
	dissolveAt    time.Time            // this node has told all members to dissolve, and follows then
	byOperator    bool                 // with dissolveAt
	dissolved     bool                 // this node has left for the other cluster
}

// monitors is how many members count who has reached a separate cluster.
const monitors = 3

func (m *Machine) size() uint32 { return uint32(m.standing.Members.Len()) }

// observeCluster records a message from a member of a cluster, if that is not this one. via is a
// node that has seeds of both.
func (m *Machine) observeCluster(from, via member.Node, other member.Identity, lease bool, size uint32, stores Stores) {
	if !m.joined() || other.IsZero() || other == m.standing.Identity || m.separateCluster.dissolved {
		return
	}
	stays := m.stores.Differ(stores) != ""
	if stays {
		for _, c := range m.contacts {
			if c.address == from.Address || c.node == from {
				c.foreign, c.foreignAt = other, m.now
			}
		}
	}
	if !m.trackCluster(other, lease, stays) {
		return
	}
	m.separateCluster.lastSeenAt = m.now
	m.separateCluster.size = size
	if stores != "" {
		m.separateCluster.stores = stores
	}
	if m.separateCluster.via.UID == 0 {
		m.separateCluster.via = via
	}
	m.separateCluster.recordLease(from.Address, lease, m.now, m.cfg.Found)
	if lease {
		m.separateCluster.contact = from
		m.sendReached()
		if m.now.Before(m.separateCluster.requestUntil) {
			m.broadcastDissolve(true)
		}
	}
	m.reportSeparateCluster(from)
}

// recordLease records whether a member of the separate cluster reports a lease. If one that had a
// lease reports none, the count starts over: the others may not have noticed yet that their quorum
// is gone. Other reports of no lease mean nothing, since joiners never have one.
func (sc *separateCluster) recordLease(address string, lease bool, now time.Time, fresh time.Duration) {
	wasHolder := slices.Contains(sc.leaseHolders, address)
	switch {
	case !lease:
		if wasHolder {
			sc.leaseSince, sc.leaseHolders = time.Time{}, nil
		}
		return
	case sc.leaseSince.IsZero() || now.Sub(sc.lastLeaseAt) > fresh:
		sc.leaseSince, sc.leaseHolders = now, []string{address}
	case !wasHolder && len(sc.leaseHolders) < MaxSeeds:
		sc.leaseHolders = append(sc.leaseHolders, address)
	}
	sc.lastLeaseAt = now
}

// otherLeaseIsStable reports whether the separate cluster has reported a lease for 2·T_found. No
// lease runs that long, so it must have been renewed.
func (m *Machine) otherLeaseIsStable() bool {
	sc := &m.separateCluster
	return !sc.leaseSince.IsZero() && m.now.Sub(sc.lastLeaseAt) <= m.cfg.Found && sc.lastLeaseAt.Sub(sc.leaseSince) >= 2*m.cfg.Found
}

// trackCluster makes other the tracked cluster and returns true, unless the tracked one has
// priority. A cluster that the members were told to join comes first, then one with compatible
// data, then one with a lease, then the older one.
func (m *Machine) trackCluster(other member.Identity, hasLease, stays bool) bool {
	sc := &m.separateCluster
	if sc.other == other {
		if m.now.Sub(sc.lastSeenAt) > m.cfg.GiveUp {
			sc.reached = map[member.Node]bool{} // those reports are stale
		}
		return true
	}
	if !sc.other.IsZero() && m.now.Sub(sc.lastSeenAt) <= m.cfg.GiveUp {
		trackedHasLease := !sc.leaseSince.IsZero() && m.now.Sub(sc.lastLeaseAt) <= m.cfg.GiveUp
		first := trackedHasLease && !hasLease || trackedHasLease == hasLease && sc.other.Compare(other) < 0
		if !sc.dissolveAt.IsZero() || stays && !sc.otherData || stays == sc.otherData && first {
			return false
		}
	}
	*sc = separateCluster{other: other, otherData: stays, lastSeenAt: m.now, next: m.now, reached: map[member.Node]bool{}}
	return true
}

// reportSeparateCluster emits SeparateClusterDetected, at most once in reportInterval.
func (m *Machine) reportSeparateCluster(by member.Node) {
	sc := &m.separateCluster
	if !sc.reportedAt.IsZero() && m.now.Sub(sc.reportedAt) < reportInterval {
		return
	}
	sc.reportedAt = m.now
	plan, stays := m.mergePlan()
	m.emit(SeparateClusterDetected{By: by, Other: sc.other, Size: int(sc.size), Own: m.standing.Members.Len(), Plan: plan, Stays: stays})
}

// mergePlan describes what will happen, and reports whether an operator must act.
func (m *Machine) mergePlan() (text string, stays bool) {
	why := m.stores.Differ(m.separateCluster.stores)
	switch {
	case why != "":
		return m.otherDataText(why), true
	case m.cfg.ReportOnly:
		return "automatic merging is disabled: call Node.Yield on one side to make it join the other", true
	case m.dissolvesAlone():
		return "this side has no quorum and joins the other", false
	case m.standing.Identity.Cluster == m.separateCluster.other.Cluster:
		return "both are branches of one cluster: call Node.Yield on one side to make it join the other", true
	case !m.losesMerge():
		return "the other side is newer and should join this one", false
	case m.cfg.Durable || m.anyDurable():
		return "this side is newer but holds durable data: call Node.Yield on one side to make it join the other", true
	}
	return fmt.Sprintf("this side is newer and will join the other once a majority of its members can reach it: %d of %d so far",
		len(m.separateCluster.reached), m.standing.Voters.Len()), false
}

// otherDataText describes a cluster with other data for the operator.
func (m *Machine) otherDataText(why string) string {
	by := "a node has seeds in both"
	if via := m.separateCluster.via; via.UID != 0 {
		by = via.Address + " has seeds in both"
	}
	return fmt.Sprintf("they hold different data (%s), so both keep running and neither joins the other. %s. Otherwise %s: correct that node's seed list and restart it, rename one of the clusters, or abandon one cluster's data by calling Node.Yield on one of its nodes", why, secondStoreAdvice, by)
}

// losesMerge reports whether this is the cluster to dissolve. If only one of the two keeps data,
// the other loses; otherwise the one that was formed later does.
func (m *Machine) losesMerge() bool {
	if own, other := m.stores != "", m.separateCluster.stores != ""; own != other {
		return other
	}
	return m.standing.Identity.Cluster.Compare(m.separateCluster.other.Cluster) > 0
}

// mayDissolve reports whether this cluster may dissolve without an operator's request.
func (m *Machine) mayDissolve() bool {
	return !m.cfg.ReportOnly && !m.cfg.Durable && m.stores.Differ(m.separateCluster.stores) == ""
}

// dissolvesAlone reports whether this member has been without a lease for so long
// that it may leave its cluster for one that acts.
func (m *Machine) dissolvesAlone() bool {
	return !m.standing.Lease && !m.leaseLoss.since.IsZero() && m.now.Sub(m.leaseLoss.since) >= m.cfg.Found &&
		m.separateCluster.contact.UID != 0 && m.mayDissolve() && m.otherLeaseIsStable()
}

func (m *Machine) anyDurable() bool {
	return slices.Contains(slices.Collect(maps.Values(m.separateCluster.reached)), true)
}

// sendReached tells the monitor nodes that the separate cluster has answered this member.
func (m *Machine) sendReached() {
	sc := &m.separateCluster
	if m.cfg.ReportOnly || !m.losesMerge() || m.stores.Differ(sc.stores) != "" {
		return
	}
	if _, voter := m.voterAt(m.cfg.Self.Address); voter {
		sc.reached[m.cfg.Self] = m.cfg.Durable
	}
	if m.now.Sub(sc.reachedSentAt) < m.cfg.Found/3 {
		return
	}
	sc.reachedSentAt = m.now
	voters := slices.Collect(m.standing.Voters.All())
	for _, v := range voters[:min(monitors, len(voters))] {
		if v != m.cfg.Self {
			m.send(v, Reached{Own: m.standing.Identity, Other: sc.other, At: sc.contact, Size: sc.size, Durable: m.cfg.Durable})
		}
	}
}

// fromThisCluster reports whether a message about a separate cluster comes from a member of this
// one.
func (m *Machine) fromThisCluster(from member.Node, own, other member.Identity) bool {
	return m.joined() && !m.separateCluster.dissolved && own == m.standing.Identity && !other.IsZero() && other != own &&
		m.hasMember(from)
}

// onLook probes the separate cluster; observeCluster handles the answer.
func (m *Machine) onLook(from member.Node, l Look) {
	if !m.hasMember(from) && !m.joined() || l.At.Address == "" || l.Other.IsZero() || l.Other == m.standing.Identity || l.Own != m.standing.Identity ||
		m.separateCluster.dissolved || !m.trackCluster(l.Other, true, !m.hasMember(from)) {
		return
	}
	if !m.hasMember(from) {
		m.separateCluster.via = from // it is in neither, and knows both, which keep different data
	}
	m.probe(l.At.Address)
}

// onReached counts a voter that the separate cluster has answered.
func (m *Machine) onReached(from member.Node, r Reached) {
	if !m.fromThisCluster(from, r.Own, r.Other) || r.At.UID == 0 || !m.trackCluster(r.Other, true, false) {
		return
	}
	sc := &m.separateCluster
	if m.isVoter(from) {
		sc.reached[from] = r.Durable
	}
	sc.lastSeenAt = m.now
	if sc.contact.UID == 0 {
		sc.contact, sc.size = r.At, r.Size // tickMerge probes it too
	}
	m.reportSeparateCluster(r.At)
}

// onYielding leaves for the other cluster together with the rest of this one.
func (m *Machine) onYielding(from member.Node, y Yielding) {
	if !m.fromThisCluster(from, y.Own, y.Other) || y.At.Address == "" {
		return
	}
	if y.Asked || !m.cfg.ReportOnly && !m.cfg.Durable {
		m.dissolve(y.Other, y.At, y.Asked)
	}
}

// onDissolveRequest probes the separate cluster; observeCluster carries out the request if that still
// has a lease. It may have ended or joined this cluster, which is then the only one.
func (m *Machine) onDissolveRequest() {
	if sc := &m.separateCluster; m.joined() && sc.contact.UID != 0 {
		sc.requestUntil = m.now.Add(m.cfg.Found)
		m.probe(sc.contact.Address)
		m.emit(Waiting{For: []string{sc.contact.Address}, Why: fmt.Sprintf(
			"this cluster yields if the other confirms within %v that it has a quorum; otherwise it continues unchanged", m.cfg.Found)})
	}
}

// tickMerge does the work that is due for a separate cluster.
func (m *Machine) tickMerge() {
	sc := &m.separateCluster
	switch {
	case sc.other.IsZero() || sc.dissolved || !m.joined():
	case !sc.dissolveAt.IsZero():
		if !m.now.Before(sc.dissolveAt) {
			m.dissolve(sc.other, sc.contact, sc.byOperator)
		}
	case m.cfg.ReportOnly || m.now.Before(sc.next):
	case m.dissolvesAlone():
		m.dissolve(sc.other, sc.contact, false)
	default:
		sc.next = m.now.Add(m.jitter(m.cfg.Found / 3))
		if sc.contact.UID != 0 && m.now.Sub(sc.lastSeenAt) <= m.cfg.GiveUp && (m.losesMerge() || !m.standing.Lease) {
			m.probe(sc.contact.Address) // does it still act?
		}
		m.coordinateMerge()
	}
}

// mergeWake is when tickMerge is due; zero = not before the cluster is seen again.
func (m *Machine) mergeWake() time.Time {
	sc := &m.separateCluster
	switch {
	case sc.other.IsZero() || sc.dissolved || !m.joined():
		return time.Time{}
	case !sc.dissolveAt.IsZero():
		return sc.dissolveAt
	case m.cfg.ReportOnly || m.now.Sub(sc.lastSeenAt) > m.cfg.GiveUp:
		return time.Time{}
	}
	return sc.next
}

// coordinateMerge runs on monitor nodes. It dissolves the cluster if enough voters have reached the
// other one, and else sends Look to a batch of the rest.
func (m *Machine) coordinateMerge() {
	sc := &m.separateCluster
	if !m.standing.Steward || !m.mayAdmit() || !m.losesMerge() || sc.contact.UID == 0 || m.now.Sub(sc.lastSeenAt) > m.cfg.GiveUp {
		return
	}
	maps.DeleteFunc(sc.reached, func(v member.Node, _ bool) bool { return !m.isVoter(v) })
	switch {
	case !m.mayDissolve() || m.anyDurable():
		return
	case 2*len(sc.reached) > m.standing.Voters.Len() && m.otherLeaseIsStable():
		m.broadcastDissolve(false)
		return
	}
	unreached := slices.DeleteFunc(slices.Collect(m.standing.Voters.All()), func(v member.Node) bool {
		_, reached := sc.reached[v]
		return reached || v == m.cfg.Self // this one asks anyway
	})
	for _, v := range nextBatch(unreached, &sc.cursor) {
		m.send(v, Look{Own: m.standing.Identity, Other: sc.other, At: sc.contact})
	}
}

// broadcastDissolve tells all members to join the other cluster. This node follows a moment later,
// so that its messages get sent first.
func (m *Machine) broadcastDissolve(byOperator bool) {
	sc := &m.separateCluster
	for n := range m.standing.Members.All() {
		if n != m.cfg.Self {
			m.send(n, Yielding{Own: m.standing.Identity, Other: sc.other, At: sc.contact, Asked: byOperator})
		}
	}
	sc.dissolveAt, sc.byOperator, sc.requestUntil = m.now.Add(m.cfg.Found/3), byOperator, time.Time{}
}

// dissolve ends this incarnation in favour of another cluster.
func (m *Machine) dissolve(to member.Identity, by member.Node, byOperator bool) {
	m.separateCluster.dissolved = true
	m.emit(Dissolved{From: m.standing.Identity, To: to, By: by, Asked: byOperator})
}
