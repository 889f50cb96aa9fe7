package seedjoin

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// tellEvery is the pause between two Waiting events.
const tellEvery = 5 * time.Second

// tellWaiting says for whom this process waits, and why.
func (m *Machine) tellWaiting() {
	if m.now.Before(m.nextTell) {
		return
	}
	m.nextTell = m.now.Add(tellEvery)
	if !m.join.told || m.target() == nil { // a refusal explains the wait only while there is a member to ask
		m.emit(m.waiting())
	}
}

func (m *Machine) waiting() Waiting {
	if m.seeds == 0 && m.cfg.Expect > 0 {
		return Waiting{Why: "discovery has found no address yet"}
	}
	if c := m.target(); c != nil {
		return Waiting{For: []string{c.node.Address}, Why: cmp.Or(m.join.wait, "asked to join, no answer yet")}
	}
	naming := m.those(func(c *contact) bool { return c.said == named })
	if a, _ := m.torn(); a != nil {
		return Waiting{For: naming, Why: "they are of clusters with different data, and as many seeds of this node are of one as of the other"}
	}
	if len(naming) > 0 {
		return Waiting{For: naming, Why: "they name a cluster that cannot let anybody in at the moment"}
	}
	if m.remembers() {
		return Waiting{For: m.silentFormer(), Why: "this process was removed from their cluster, and forms no other while they may live: should they be gone for good, restart it"}
	}
	if m.first() && m.promise.binds(m.now) {
		return Waiting{For: []string{m.promise.to.Address}, Why: "it is a candidate, too, and has the lower address or asked first: it forms the cluster"}
	}
	if m.first() && m.unsettled {
		return Waiting{For: m.others(), Why: "the list of seeds still changes, and no cluster is formed on such a list: " + m.told()}
	}
	if m.first() {
		votes, of := m.votes()
		return Waiting{For: m.undecided(), Why: fmt.Sprintf(
			"%s forms a cluster when a majority of the seeds is known to be in no cluster: %d of %d by now, %s", m.whoForms(), votes, of, m.told())}
	}
	if m.cfg.Info.NonVoting {
		return Waiting{For: m.others(), Why: "no seed is in a cluster yet, and this node forms none, since it is non-voting; " + m.whoForms() + " must be a voting one: " + m.told()}
	}
	return Waiting{For: m.others(), Why: "no seed is in a cluster yet, and only " + m.whoForms() + " forms one: " + m.told()}
}

// whoForms says who forms the cluster.
func (m *Machine) whoForms() string {
	if m.cfg.Symmetric {
		return "a seed"
	}
	return "the first seed"
}

// those lists the other contacts of a kind.
func (m *Machine) those(are func(*contact) bool) (s []string) {
	for _, c := range m.contacts {
		if !c.self && are(c) {
			s = append(s, c.address)
		}
	}
	return s
}

func (m *Machine) others() []string { return m.those(func(c *contact) bool { return c.seed }) }

// undecided lists the seeds without a vote that counts.
func (m *Machine) undecided() []string {
	return m.those(func(c *contact) bool { return c.seed && !m.votesFor(c) })
}

// told sums up what the other seeds said.
func (m *Machine) told() string {
	var s []string
	for _, c := range m.contacts {
		if c.seed && !c.self {
			s = append(s, c.address+" "+c.said.String())
		}
	}
	return strings.Join(s, ", ")
}

// String is what a contact did, for the log.
func (s said) String() string {
	return [...]string{
		silent:    "has not answered",
		none:      "knows no cluster",
		nobody:    "refuses the connection",
		forming:   "is in no cluster and promised its vote",
		named:     "names a cluster",
		refused:   "refuses this node, or is none",
		elsewhere: "is of a cluster with other data",
	}[s]
}
