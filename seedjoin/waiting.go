package seedjoin

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// reportInterval is the pause between two Waiting events.
const reportInterval = 5 * time.Second

// reportWaiting says for whom this process waits, and why.
func (m *Machine) reportWaiting() {
	if m.now.Before(m.nextReport) {
		return
	}
	m.nextReport = m.now.Add(reportInterval)
	if !m.join.refused || m.joinTarget() == nil { // a refusal explains the wait only while there is a member to ask
		m.emit(m.waiting())
	}
}

func (m *Machine) waiting() Waiting {
	if m.numSeeds == 0 && m.cfg.Expect > 0 {
		return Waiting{Why: "discovery has found no address yet"}
	}
	if c := m.joinTarget(); c != nil {
		return Waiting{For: []string{c.node.Address}, Why: cmp.Or(m.join.waitReason, "asked to join, no answer yet")}
	}
	naming := m.contactAddresses(func(c *contact) bool { return c.reply == replyCluster })
	if a, _ := m.dataConflict(); a != nil {
		return Waiting{For: naming, Why: "they are of clusters with different data, and as many seeds of this node are of one as of the other"}
	}
	if len(naming) > 0 {
		return Waiting{For: naming, Why: "they name a cluster that cannot let anybody in at the moment"}
	}
	if m.remembersFormer() {
		return Waiting{For: m.remainingFormerVoters(), Why: "this process was removed from their cluster, and forms no other while they may live: should they be gone for good, restart it"}
	}
	if m.mayForm() && m.promise.active(m.now) {
		return Waiting{For: []string{m.promise.to.Address}, Why: "it is a candidate, too, and has the lower address or asked first: it forms the cluster"}
	}
	if m.mayForm() && m.unsettled {
		return Waiting{For: m.otherSeeds(), Why: "the list of seeds still changes, and no cluster is formed on such a list: " + m.replySummary()}
	}
	if m.mayForm() {
		votes, total := m.countVotes()
		return Waiting{For: m.seedsWithoutVote(), Why: fmt.Sprintf(
			"%s forms a cluster when a majority of the seeds is known to be in no cluster: %d of %d by now, %s", m.whoForms(), votes, total, m.replySummary())}
	}
	if m.cfg.Info.NonVoting {
		return Waiting{For: m.otherSeeds(), Why: "no seed is in a cluster yet, and this node forms none, since it is non-voting; " + m.whoForms() + " must be a voting one: " + m.replySummary()}
	}
	return Waiting{For: m.otherSeeds(), Why: "no seed is in a cluster yet, and only " + m.whoForms() + " forms one: " + m.replySummary()}
}

// whoForms says who forms the cluster.
func (m *Machine) whoForms() string {
	if m.cfg.Symmetric {
		return "a seed"
	}
	return "the first seed"
}

// contactAddresses returns the addresses of the other contacts that match.
func (m *Machine) contactAddresses(match func(*contact) bool) (s []string) {
	for _, c := range m.contacts {
		if !c.self && match(c) {
			s = append(s, c.address)
		}
	}
	return s
}

func (m *Machine) otherSeeds() []string {
	return m.contactAddresses(func(c *contact) bool { return c.seed })
}

// seedsWithoutVote lists the seeds without a vote that counts.
func (m *Machine) seedsWithoutVote() []string {
	return m.contactAddresses(func(c *contact) bool { return c.seed && !m.hasVoteOf(c) })
}

// replySummary lists the last replies of the other seeds.
func (m *Machine) replySummary() string {
	var s []string
	for _, c := range m.contacts {
		if c.seed && !c.self {
			s = append(s, c.address+" "+c.reply.String())
		}
	}
	return strings.Join(s, ", ")
}

// String is what a contact did, for the log.
func (s reply) String() string {
	return [...]string{
		noReply:           "has not answered",
		replyNoCluster:    "knows no cluster",
		replyNotListening: "refuses the connection",
		replyForming:      "is in no cluster and promised its vote",
		replyCluster:      "names a cluster",
		replyRefused:      "refuses this node, or is none",
		replyOtherData:    "is of a cluster with other data",
	}[s]
}
