package seedjoin

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
)

// A separate cluster is another cluster of the same name: a cut and restarts have made
// two of one. Each side's monitor nodes invite the seeds that its members do not
// hold, so as soon as the cut is healed the sides hear of one another.
//
// Healing means that one side ends and its members join the other, which costs
// what they had in memory. So it must be clear which side that is, and that
// nearly all of it can get across. ClusterIDs are ordered by time and never change: the
// larger, later one is dissolved. Its monitor nodes count who was answered by the other
// cluster; a member that was tells them by Reached, and they ask those that were not, a
// few at a time, to Look. When a majority of the voters has reached it, none of those
// holds durable data, and it has said for 2·T_found that it may act, a monitor node
// tells everybody, and all leave for the other side. Whoever does not hear of it is left
// without a quorum and learns the rest by S5.
//
// Clusters that keep data come together only if it is the same data: then the disks
// come along. If one of the two has none it is dissolved, whatever the IDs. If the data
// differ both go on for ever, also without a lease, until an operator has decided.
//
// A member without a lease is of a side that does nothing any more. It leaves
// alone, whatever the IDs, once it has been without for T_found: not at once,
// since a blip that costs everybody the lease passes.
//
// Two branches of one cluster exist because an operator's recovery made the
// second; which of them is right, only an operator knows, unless one of them
// has no lease.

// separateCluster is the other cluster that this machine knows of; of several the one
// with the lowest identity, to which all others would give way.
type separateCluster struct {
	other member.Identity // zero = none is known
	at    member.Node     // a member of it that may act
	size  uint32          // how many members it has
	keeps Stores          // the identity of its data; "" = it has none, or has not told
	stays bool            // it keeps other data than this cluster: neither will join the other
	via   member.Node     // who has seeds of both clusters; zero = not known
	seen  time.Time       // the last sign of it
	acts  time.Time       // its members say since then that they may act; zero = they do not
	acted time.Time       // when one last said so
	by    []string        // addresses of some that have said so since then

	told     time.Time            // when the last Island went out
	reported time.Time            // when the monitor nodes were last told
	reached  map[member.Node]bool // monitor nodes: voters that it has answered; true = they hold durable data
	next     time.Time            // monitor nodes: the next round of questions
	place    int                  // where in the list of voters that begins
	word     time.Time            // an operator's word to join it holds until then; zero = there is none
	leave    time.Time            // this node has told everybody to join the other, and follows then
	asked    bool                 // with leave: on an operator's word
	gone     bool                 // it has left for the other
}

// monitors is how many members count who has reached a separate cluster.
const monitors = 3

func (m *Machine) size() uint32 { return uint32(m.standing.Members.Len()) }

// sight takes a sign of a member of some cluster. via is who has seeds of both.
func (m *Machine) sight(from, via member.Node, other member.Identity, lease bool, size uint32, keeps Stores) {
	if !m.joined() || other.IsZero() || other == m.standing.Identity || m.separateCluster.gone {
		return
	}
	stays := m.stores.Differ(keeps) != ""
	if stays {
		for _, c := range m.contacts {
			if c.address == from.Address || c.node == from {
				c.foreign, c.apart = other, m.now
			}
		}
	}
	if !m.discover(other, lease, stays) {
		return
	}
	m.separateCluster.seen = m.now
	m.separateCluster.size = size
	if keeps != "" {
		m.separateCluster.keeps = keeps
	}
	if m.separateCluster.via.UID == 0 {
		m.separateCluster.via = via
	}
	m.separateCluster.acting(from.Address, lease, m.now, m.cfg.Found)
	if lease {
		m.separateCluster.at = from
		m.report()
		if m.now.Before(m.separateCluster.word) {
			m.tellAllToDissolve(true)
		}
	}
	m.tellSeparateCluster(from)
}

// acting notes whether a member of the separate cluster says that it may act. One that
// takes that back makes the separate cluster unfit for a while: others of it may not have
// noticed yet that their quorum is gone. A joiner never has a lease, which tells nothing.
func (i *separateCluster) acting(address string, lease bool, now time.Time, fresh time.Duration) {
	said := slices.Contains(i.by, address)
	switch {
	case !lease:
		if said {
			i.acts, i.by = time.Time{}, nil
		}
		return
	case i.acts.IsZero() || now.Sub(i.acted) > fresh:
		i.acts, i.by = now, []string{address}
	case !said && len(i.by) < MaxSeeds:
		i.by = append(i.by, address)
	}
	i.acted = now
}

// lasts reports whether the separate cluster is known to act for so long that its lease
// is no leftover: two times T_found, which is more than any lease runs.
func (m *Machine) lasts() bool {
	i := &m.separateCluster
	return !i.acts.IsZero() && m.now.Sub(i.acted) <= m.cfg.Found && i.acted.Sub(i.acts) >= 2*m.cfg.Found
}

// discover turns to a separate cluster, unless one is known that goes before: one that this
// cluster may become one with before one that stays apart, then one that acts before one
// that does not, then the older one. One that the members were told to join goes before all.
func (m *Machine) discover(other member.Identity, acts, stays bool) bool {
	i := &m.separateCluster
	if i.other == other {
		if m.now.Sub(i.seen) > m.cfg.GiveUp {
			i.reached = map[member.Node]bool{} // who reached it so long ago may not any more
		}
		return true
	}
	if !i.other.IsZero() && m.now.Sub(i.seen) <= m.cfg.GiveUp {
		acted := !i.acts.IsZero() && m.now.Sub(i.acted) <= m.cfg.GiveUp
		first := acted && !acts || acted == acts && i.other.Compare(other) < 0
		if !i.leave.IsZero() || stays && !i.stays || stays == i.stays && first {
			return false
		}
	}
	*i = separateCluster{other: other, stays: stays, seen: m.now, next: m.now, reached: map[member.Node]bool{}}
	return true
}

// tellSeparateCluster tells the operator, not at every sign.
func (m *Machine) tellSeparateCluster(by member.Node) {
	i := &m.separateCluster
	if !i.told.IsZero() && m.now.Sub(i.told) < tellEvery {
		return
	}
	i.told = m.now
	plan, stays := m.plan()
	m.emit(Island{By: by, Other: i.other, Size: int(i.size), Own: m.standing.Members.Len(), Plan: plan, Stays: stays})
}

// plan says what will come of the separate cluster, and whether nothing will by itself.
func (m *Machine) plan() (text string, stays bool) {
	why := m.stores.Differ(m.separateCluster.keeps)
	switch {
	case why != "":
		return m.separate(why), true
	case m.cfg.ReportOnly:
		return "it is left to you: have one side join the other by Node.Yield", true
	case m.dissolvesAlone():
		return "this side has no quorum and joins the other", false
	case m.standing.Identity.Cluster == m.separateCluster.other.Cluster:
		return "both are branches of one cluster: have one join the other by Node.Yield", true
	case !m.later():
		return "the other side is the later one and is to join this one", false
	case m.cfg.Durable || m.anyDurable():
		return "this side is the later one, and holds durable data: have one join the other by Node.Yield", true
	}
	return fmt.Sprintf("this side is the later one, and joins the other when a majority of it has reached that: %d of %d by now",
		len(m.separateCluster.reached), m.standing.Voters.Len()), false
}

// separate tells an operator of a cluster with other data.
func (m *Machine) separate(why string) string {
	by := "a node has seeds of both"
	if via := m.separateCluster.via; via.UID != 0 {
		by = via.Address + " has seeds of both"
	}
	return fmt.Sprintf("they keep different data (%s), so both go on and neither joins the other: %s. Correct its list of seeds and start it anew; or give one of the clusters its own name; or give up the data of one by Node.Yield on a node of that one", why, by)
}

// later reports whether this cluster is the one of the two that is to end: the one
// that was formed later, but rather one that keeps no data than one that does.
func (m *Machine) later() bool {
	if own, other := m.stores != "", m.separateCluster.keeps != ""; own != other {
		return other
	}
	return m.standing.Identity.Cluster.Compare(m.separateCluster.other.Cluster) > 0
}

// mayEnd reports whether this cluster may give way without an operator's word.
func (m *Machine) mayEnd() bool {
	return !m.cfg.ReportOnly && !m.cfg.Durable && m.stores.Differ(m.separateCluster.keeps) == ""
}

// dissolvesAlone reports whether this member has been without a lease for so long
// that it may leave its cluster for one that acts.
func (m *Machine) dissolvesAlone() bool {
	return !m.standing.Lease && !m.memory.since.IsZero() && m.now.Sub(m.memory.since) >= m.cfg.Found &&
		m.separateCluster.at.UID != 0 && m.mayEnd() && m.lasts()
}

func (m *Machine) anyDurable() bool {
	return slices.Contains(slices.Collect(maps.Values(m.separateCluster.reached)), true)
}

// report tells the monitor nodes that the separate cluster has answered this member.
func (m *Machine) report() {
	i := &m.separateCluster
	if m.cfg.ReportOnly || !m.later() || m.stores.Differ(i.keeps) != "" {
		return
	}
	if _, voter := m.voter(m.cfg.Self.Address); voter {
		i.reached[m.cfg.Self] = m.cfg.Durable
	}
	if m.now.Sub(i.reported) < m.cfg.Found/3 {
		return
	}
	i.reported = m.now
	voters := slices.Collect(m.standing.Voters.All())
	for _, v := range voters[:min(monitors, len(voters))] {
		if v != m.cfg.Self {
			m.send(v, Reached{Own: m.standing.Identity, Other: i.other, At: i.at, Size: i.size, Durable: m.cfg.Durable})
		}
	}
}

// fromThisCluster reports whether a word about separate clusters comes from this cluster.
func (m *Machine) fromThisCluster(from member.Node, own, other member.Identity) bool {
	return m.joined() && !m.separateCluster.gone && own == m.standing.Identity && !other.IsZero() && other != own &&
		m.lists(from)
}

// onLook sees whether the separate cluster answers this member, too. What comes of it,
// sight tells.
func (m *Machine) onLook(from member.Node, l Look) {
	if !m.lists(from) && !m.joined() || l.At.Address == "" || l.Other.IsZero() || l.Other == m.standing.Identity || l.Own != m.standing.Identity ||
		m.separateCluster.gone || !m.discover(l.Other, true, !m.lists(from)) {
		return
	}
	if !m.lists(from) {
		m.separateCluster.via = from // it is in neither, and knows both, which keep different data
	}
	m.probe(l.At.Address)
}

// onReached counts a voter that the separate cluster has answered.
func (m *Machine) onReached(from member.Node, r Reached) {
	if !m.fromThisCluster(from, r.Own, r.Other) || r.At.UID == 0 || !m.discover(r.Other, true, false) {
		return
	}
	i := &m.separateCluster
	if m.isVoter(from) {
		i.reached[from] = r.Durable
	}
	i.seen = m.now
	if i.at.UID == 0 {
		i.at, i.size = r.At, r.Size // heal asks it, too
	}
	m.tellSeparateCluster(r.At)
}

// onYielding follows the own cluster.
func (m *Machine) onYielding(from member.Node, y Yielding) {
	if !m.fromThisCluster(from, y.Own, y.Other) || y.At.Address == "" {
		return
	}
	if y.Asked || !m.cfg.ReportOnly && !m.cfg.Durable {
		m.dissolve(y.Other, y.At, y.Asked)
	}
}

// dissolveOnWord asks whether the separate cluster still acts, and sight carries out the
// operator's word if it does. It may have ended, or joined this one, which is then all there is.
func (m *Machine) dissolveOnWord() {
	if i := &m.separateCluster; m.joined() && i.at.UID != 0 {
		i.word = m.now.Add(m.cfg.Found)
		m.probe(i.at.Address)
		m.emit(Waiting{For: []string{i.at.Address}, Why: fmt.Sprintf(
			"this cluster yields if the other says within %v that it has a quorum, and else goes on as it is", m.cfg.Found)})
	}
}

// heal does what is due about a separate cluster.
func (m *Machine) heal() {
	i := &m.separateCluster
	switch {
	case i.other.IsZero() || i.gone || !m.joined():
	case !i.leave.IsZero():
		if !m.now.Before(i.leave) {
			m.dissolve(i.other, i.at, i.asked)
		}
	case m.cfg.ReportOnly || m.now.Before(i.next):
	case m.dissolvesAlone():
		m.dissolve(i.other, i.at, false)
	default:
		i.next = m.now.Add(m.jitter(m.cfg.Found / 3))
		if i.at.UID != 0 && m.now.Sub(i.seen) <= m.cfg.GiveUp && (m.later() || !m.standing.Lease) {
			m.probe(i.at.Address) // does it still act?
		}
		m.lookRound()
	}
}

// healAt is when heal is due; zero = not before the next sign.
func (m *Machine) healAt() time.Time {
	i := &m.separateCluster
	switch {
	case i.other.IsZero() || i.gone || !m.joined():
		return time.Time{}
	case !i.leave.IsZero():
		return i.leave
	case m.cfg.ReportOnly || m.now.Sub(i.seen) > m.cfg.GiveUp:
		return time.Time{}
	}
	return i.next
}

// lookRound is a monitor node's: it asks some of those that have not reached the
// separate cluster, or finds that enough have.
func (m *Machine) lookRound() {
	i := &m.separateCluster
	if !m.standing.Steward || !m.mayAdmit() || !m.later() || i.at.UID == 0 || m.now.Sub(i.seen) > m.cfg.GiveUp {
		return
	}
	maps.DeleteFunc(i.reached, func(v member.Node, _ bool) bool { return !m.isVoter(v) })
	switch {
	case !m.mayEnd() || m.anyDurable():
		return
	case 2*len(i.reached) > m.standing.Voters.Len() && m.lasts():
		m.tellAllToDissolve(false)
		return
	}
	unreached := slices.DeleteFunc(slices.Collect(m.standing.Voters.All()), func(v member.Node) bool {
		_, reached := i.reached[v]
		return reached || v == m.cfg.Self // this one asks anyway
	})
	for _, v := range turn(unreached, &i.place) {
		m.send(v, Look{Own: m.standing.Identity, Other: i.other, At: i.at})
	}
}

// tellAllToDissolve has the whole cluster end. This node follows a moment later, so
// that its words can leave it.
func (m *Machine) tellAllToDissolve(asked bool) {
	i := &m.separateCluster
	for n := range m.standing.Members.All() {
		if n != m.cfg.Self {
			m.send(n, Yielding{Own: m.standing.Identity, Other: i.other, At: i.at, Asked: asked})
		}
	}
	i.leave, i.asked, i.word = m.now.Add(m.cfg.Found/3), asked, time.Time{}
}

// dissolve ends this incarnation in favour of another cluster.
func (m *Machine) dissolve(to member.Identity, by member.Node, asked bool) {
	m.separateCluster.gone = true
	m.emit(Yielded{From: m.standing.Identity, To: to, By: by, Asked: asked})
}
