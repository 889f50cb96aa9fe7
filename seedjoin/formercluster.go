package seedjoin

import (
	"slices"

	"github.com/pando-go/pando/clusterd/engine/member"
)

// Former is the cluster that the incarnation before this one, of the same
// process, was removed from. It decided that with a quorum, so it lives: while
// this process remembers it, it forms nothing and names it to who asks, for a
// majority of the seeds may be on this side of a cut and know of nothing (rule S5).
// The memory is void when those who voted have no majority left: voters who were removed
// too do not count, and half of the others have restarted and remember nothing. Silence
// does not make it void; an operator does, by restarting the process.
type Former struct {
	Identity member.Identity // zero = there was none
	Voters   []member.Node   // of the last view that was known, sorted by address
	Stores   Stores          // its data: this process joins no cluster with other data, though it may have none

	// Quorum reports whether those for whom have returns true are a quorum of the last view that
	// was known. The memory is not void while those who are left are one. nil = they never are.
	Quorum func(have func(member.Node) bool) bool
}

// former is what has become of it.
type former struct {
	void     bool
	ended    map[member.Node]bool // voters whose addresses have another incarnation, which is no member; true: it remembers nothing
	place    int                  // where in the list of voters the next round of questions begins
	replaced map[member.Node]bool // voters at whose addresses a cluster keeps other data now
}

// remembers reports whether this process would join its former cluster rather
// than form another.
func (m *Machine) remembers() bool {
	return !m.cfg.Former.Identity.IsZero() && !m.former.void && m.known.IsZero()
}

// askFormer asks some of the voters who are not asked as contacts.
func (m *Machine) askFormer() {
	if !m.remembers() {
		return
	}
	for _, v := range turn(m.cfg.Former.Voters, &m.former.place) {
		if m.contact(v.Address) == nil && v.Address != m.cfg.Self.Address {
			m.probe(v.Address)
		}
	}
}

// replacedData takes an answer as news of what the former cluster kept. It is gone when
// most of those who voted are of a cluster with other data: it was in memory alone.
func (m *Machine) replacedData(from member.Node, a Answer) {
	v, ok := member.Nodes(m.cfg.Former.Voters).Find(from.Address)
	if !ok || !m.seeking() || a.State != Member || m.cfg.Former.Stores.Differ(a.Stores) == "" {
		return
	}
	m.former.replaced[v] = true
	if 2*len(m.former.replaced) > len(m.cfg.Former.Voters) {
		m.stores = m.cfg.Stores
	}
}

// formerly takes an answer as news of the former cluster.
func (m *Machine) formerly(from member.Node, a Answer) {
	v, ok := member.Nodes(m.cfg.Former.Voters).Find(from.Address)
	if !ok || !m.remembers() {
		return
	}
	if a.State == Member && a.Identity == m.cfg.Former.Identity && m.contact(a.Asked) == nil {
		m.meet(from) // it can let this process in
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
	m.former.void = m.formerHasNoMajority() && (quorum == nil || !quorum(m.mayBeFormer))
}

// formerHasNoMajority reports whether at least half of the voters who were not removed
// have restarted.
func (m *Machine) formerHasNoMajority() bool {
	restarted, left := 0, 0
	for _, v := range m.cfg.Former.Voters {
		switch {
		case m.former.ended[v]:
			restarted++
		case m.mayBeFormer(v):
			left++
		}
	}
	return restarted >= left
}

// silentFormer returns some voters of the former cluster, for the operator.
func (m *Machine) silentFormer() []string {
	var list []string
	for _, v := range m.cfg.Former.Voters {
		if m.mayBeFormer(v) && len(list) < maxNamed {
			list = append(list, v.Address)
		}
	}
	return list
}

// mayBeFormer reports whether a voter may still be in the former cluster.
func (m *Machine) mayBeFormer(v member.Node) bool {
	_, ended := m.former.ended[v]
	voter, _ := member.Nodes(m.cfg.Former.Voters).Find(v.Address)
	return voter == v && !ended && v.Address != m.cfg.Self.Address
}

// witnessOfFormer is the voter to whom others are sent who ask for a cluster.
func (m *Machine) witnessOfFormer() member.Node {
	i := slices.IndexFunc(m.cfg.Former.Voters, m.mayBeFormer)
	if i < 0 {
		return m.cfg.Self
	}
	return m.cfg.Former.Voters[i]
}
