package seedjoin

import (
	"slices"

	"github.com/pando-go/pando/seedjoin/member"
)

// Former describes the cluster that removed the previous incarnation of this process. The removal
// required a quorum, so that cluster is presumed alive. While the process remembers it, the process
// does not form a cluster and reports the former one in its replies. This prevents a split brain
// when a majority of the seeds is on this side of a network partition and knows of no cluster (rule
// S5).
//
// The process forgets the cluster once its voters can no longer form a majority, that is, once half
// of the voters that were not removed have restarted and lost their state. Voters that merely do
// not respond are not counted; if they are gone permanently, an operator must restart the process.
type Former struct {
	// Identity identifies the cluster. It is zero if there is no former cluster.
	Identity member.Identity
	// Voters lists the voters of the last known view, sorted by address.
	Voters []member.Node
	// Stores identifies the cluster's data. This process does not join a cluster with different
	// data, even if it stores none itself.
	Stores Stores

	// Quorum reports whether the nodes for which have returns true form a quorum of the last known
	// view. The cluster is remembered as long as its remaining nodes do. A nil Quorum is treated as
	// always returning false.
	Quorum func(have func(member.Node) bool) bool
}

// formerState is what this process has learned about Config.Former since its removal.
type formerState struct {
	forgotten bool
	ended     map[member.Node]bool // voters whose addresses have another incarnation, which is no member; true: it remembers nothing
	cursor    int                  // where in the list of voters the next round of probes begins
	replaced  map[member.Node]bool // voters at whose addresses a cluster keeps other data now
}

// remembersFormer reports whether this process would join its former cluster rather
// than form another.
func (m *Machine) remembersFormer() bool {
	return !m.cfg.Former.Identity.IsZero() && !m.former.forgotten && m.cluster.IsZero()
}

// probeFormerVoters probes the next batch of former voters, except those that are contacts.
func (m *Machine) probeFormerVoters() {
	if !m.remembersFormer() {
		return
	}
	for _, v := range nextBatch(m.cfg.Former.Voters, &m.former.cursor) {
		if m.contact(v.Address) == nil && v.Address != m.cfg.Self.Address {
			m.probe(v.Address)
		}
	}
}

// updateFormerData drops the former cluster's data identity once most of its voters are in a
// cluster with other data. That data was then in memory only, and is gone.
func (m *Machine) updateFormerData(from member.Node, a Answer) {
	v, ok := member.Nodes(m.cfg.Former.Voters).Find(from.Address)
	if !ok || !m.seeking() || a.State != Member || m.cfg.Former.Stores.Differ(a.Stores) == "" {
		return
	}
	m.former.replaced[v] = true
	if 2*len(m.former.replaced) > len(m.cfg.Former.Voters) {
		m.stores = m.cfg.Stores
	}
}

// updateFormerVoter records what an answer shows about a voter of the former cluster.
func (m *Machine) updateFormerVoter(from member.Node, a Answer) {
	v, ok := member.Nodes(m.cfg.Former.Voters).Find(from.Address)
	if !ok || !m.remembersFormer() {
		return
	}
	if a.State == Member && a.Identity == m.cfg.Former.Identity && m.contact(a.Asked) == nil {
		m.ensureContact(from) // it can let this process in
	}
	if from.UID <= v.UID {
		return
	}
	if a.State == Member && a.Identity == m.cfg.Former.Identity {
		delete(m.former.ended, v) // it is in that cluster again
		return
	}
	m.former.ended[v] = a.Identity != m.cfg.Former.Identity
	quorum := m.cfg.Former.Quorum
	m.former.forgotten = m.formerHasNoMajority() && (quorum == nil || !quorum(m.mayBeInFormer))
}

// formerHasNoMajority reports whether at least half of the voters who were not removed
// have restarted.
func (m *Machine) formerHasNoMajority() bool {
	restarted, left := 0, 0
	for _, v := range m.cfg.Former.Voters {
		switch {
		case m.former.ended[v]:
			restarted++
		case m.mayBeInFormer(v):
			left++
		}
	}
	return restarted >= left
}

// remainingFormerVoters lists, for the operator, some voters that may still be in that cluster.
func (m *Machine) remainingFormerVoters() []string {
	var list []string
	for _, v := range m.cfg.Former.Voters {
		if m.mayBeInFormer(v) && len(list) < maxReportedAddresses {
			list = append(list, v.Address)
		}
	}
	return list
}

// mayBeInFormer reports whether a voter may still be in the former cluster.
func (m *Machine) mayBeInFormer(v member.Node) bool {
	_, ended := m.former.ended[v]
	voter, _ := member.Nodes(m.cfg.Former.Voters).Find(v.Address)
	return voter == v && !ended && v.Address != m.cfg.Self.Address
}

// formerReferral returns the former voter that this process names in its answers.
func (m *Machine) formerReferral() member.Node {
	i := slices.IndexFunc(m.cfg.Former.Voters, m.mayBeInFormer)
	if i < 0 {
		return m.cfg.Self
	}
	return m.cfg.Former.Voters[i]
}
