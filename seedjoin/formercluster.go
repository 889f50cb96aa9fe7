package seedjoin

import (
	"slices"

	"github.com/pando-go/pando/clusterd/engine/member"
)

// Former is the cluster that removed the previous incarnation of this process. The removal took a
// quorum, so that cluster is alive. While this process remembers it, it forms none and names it in
// its answers: a majority of the seeds may be on this side of a cut and know of no cluster (rule
// S5).
//
// The process forgets it when its voters have no majority left: not counting voters that were
// removed too, half have restarted and remember nothing. Silence is not enough; in that case an
// operator must restart the process.
type Former struct {
	Identity member.Identity // zero = there was none
	Voters   []member.Node   // of the last view that was known, sorted by address
	Stores   Stores          // its data: this process joins no cluster with other data, though it may have none

	// Quorum reports whether those for whom have returns true are a quorum of the last view that
	// was known. The memory is not void while those who are left are one. nil = they never are.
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
