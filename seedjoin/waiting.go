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
		return Waiting{For: []string{c.node.Address}, Why: cmp.Or(m.join.waitReason, "join request sent, no reply yet")}
	}
	naming := m.contactAddresses(func(c *contact) bool { return c.reply == replyCluster })
	if a, _ := m.dataConflict(); a != nil {
		return Waiting{For: naming, Why: "this node's seeds are evenly split between clusters with different data"}
	}
	if len(naming) > 0 {
		return Waiting{For: naming, Why: "they report a cluster that cannot currently admit nodes"}
	}
	if m.remembersFormer() {
		return Waiting{For: m.remainingFormerVoters(), Why: "this process was removed from their cluster and will not form another while they may be running; if they are permanently gone, restart it"}
	}
	if m.mayForm() && m.promise.active(m.now) {
		return Waiting{For: []string{m.promise.to.Address}, Why: "that seed will form the cluster, because it is also a candidate and has a lower address or asked first"}
	}
	if m.mayForm() && m.unsettled {
		return Waiting{For: m.otherSeeds(), Why: "the seed list is still changing, and a cluster is formed only once it is stable: " + m.replySummary()}
	}
	if m.isDelayed() && !m.formAt().IsZero() {
		return Waiting{For: m.contactAddresses(m.owesAnswer), Why: fmt.Sprintf(
			"a seed accepts connections but has not answered, so it may be in a cluster and unable to reach %s; check this address and its DNS record; forming a new cluster is delayed by up to %s",
			m.cfg.Self.Address, maxFormDelay)}
	}
	if m.mayForm() {
		votes, total := m.countVotes()
		return Waiting{For: m.seedsWithoutVote(), Why: fmt.Sprintf(
			"%s forms a cluster when a majority of the seeds is known to be in no cluster: %d of %d so far, %s", m.whoForms(), votes, total, m.replySummary())}
	}
	if m.cfg.Info.NonVoting {
		return Waiting{For: m.otherSeeds(), Why: "no seed is in a cluster yet, and this node cannot form one because it is non-voting; " + m.whoForms() + " must be a voting node: " + m.replySummary()}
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
		replyNoCluster:    "knows of no cluster",
		replyNotListening: "refuses the connection",
		replyForming:      "is in no cluster and promised its vote",
		replyCluster:      "reports a cluster",
		replyRefused:      "refuses this node or is not a Pando node",
		replyOtherData:    "belongs to a cluster with different data",
	}[s]
}
