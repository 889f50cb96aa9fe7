package seedjoin

import (
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// probeInterval is the time between two rounds of probes: short enough that a candidate's votes are
// still fresh when T_found is over.
func (m *Machine) probeInterval() time.Duration { return min(m.cfg.Retry, m.cfg.Found/3) }

// probeContacts probes every contact if a round is due.
func (m *Machine) probeContacts() {
	if m.now.Before(m.nextProbe) {
		return
	}
	m.nextProbe = m.now.Add(m.jitter(m.probeInterval()))
	for _, c := range m.contacts {
		if c.address != m.cfg.Self.Address { // another address of this process may be a stale name
			m.probe(c.address)
		}
	}
	m.probeFormerVoters()
}

// probe sends a Probe to whichever process is at an address. A candidate requests the vote with it.
// So does a member in quorum recovery, since a plain probe would release the promise.
func (m *Machine) probe(address string) {
	old, replaced := member.Nodes(m.standing.Replaced).Find(address)
	m.send(member.Node{Address: address}, Probe{Asked: address, Name: m.cfg.Name, Candidate: replaced || m.isCandidate(), Stamp: m.nextStamp()})
	if replaced {
		m.recovery.probes[m.lastStamp] = old
	}
}

func (m *Machine) onProbe(from member.Node, p Probe) {
	if p.Name != m.cfg.Name {
		m.send(from, m.wrongName(p.Name))
		return
	}
	if m.seeking() {
		m.updatePromise(from, p)
	}
	m.sendAnswer(from, p.Asked, p.Stamp)
	if old, ok := m.memberAt(from.Address); ok && old.UID < from.UID && m.joined() {
		m.startAddressCheck(from, old) // it will ask to join, and may be all that the others wait for
	}
	if !m.mayAdmit() {
		m.addWaiter(from)
	}
}

// sendAnswer replies to a Probe or an Invite with what this process knows of a cluster.
func (m *Machine) sendAnswer(from member.Node, asked string, stamp Stamp) {
	a := Answer{Asked: asked, Stamp: stamp, Stores: m.stores}
	c := m.referral(from)
	switch {
	case !m.seeking() && !m.standing.Lease && m.cfg.Without.S4Names:
		a.State = None
	case !m.seeking():
		a.State, a.Identity, a.View, a.Lease = Member, m.cluster, m.standing.View, m.standing.Lease
		a.Leaving, a.Size, a.Finalized = m.standing.Leaving, m.size(), m.clusterVersions().Min
		if !m.mayAdmit() {
			a.Node = m.standing.OtherSteward
		}
	case c != nil:
		a.State, a.Identity, a.Node = Heard, c.identity, c.node
	case m.remembersFormer():
		a.State, a.Identity, a.Node = Heard, m.cfg.Former.Identity, m.formerReferral()
	case m.isCandidate():
		a.State, a.Node = Forming, m.cfg.Self
	case m.promise.active(m.now) && m.promise.to != from:
		a.State, a.Node = Forming, m.promise.to
	case m.recentlyDissolved(): // a vote could let the cluster that it left go on without a quorum
		a.State = Forming
	default:
		a.State = None
	}
	m.send(from, a)
}

// referral returns a contact that recently said it is a member, to name in an answer to a node.
// Second-hand reports are not passed on, or two processes could keep a dead cluster's name alive
// between them. A node of the same cluster is referred only to a contact with a lease.
func (m *Machine) referral(to member.Node) *contact {
	own := member.Identity{}
	for _, c := range m.contacts {
		if c.node == to && c.reply == replyCluster && c.firsthand {
			own = c.identity
		}
	}
	for _, c := range m.contacts {
		if c.node != to && c.reply == replyCluster && c.firsthand && m.now.Sub(c.repliedAt) <= 2*m.cfg.Found &&
			(c.lease || c.identity != own) {
			return c
		}
	}
	return nil
}

func (m *Machine) onAnswer(from member.Node, a Answer) {
	if !m.finishAddressCheck(from, a) {
		m.detectReplacement(from, a)
	}
	m.updatePeerStatus(from, a)
	m.recordRecoveryVote(from, a)
	m.updateFormerVoter(from, a)
	m.updateFormerData(from, a)
	if a.State == Member && !a.Leaving {
		m.observeCluster(from, m.selfIfSeed(a.Asked), a.Identity, a.Lease, a.Size, a.Stores)
	}
	m.reportSeekerWithOtherData(from, a)
	c := m.contact(a.Asked)
	if c == nil || c.address == m.cfg.Self.Address || a.Stamp < c.stamp || a.Stamp > m.elapsed() {
		return // unsolicited, or older than the last answer
	}
	c.setReply(noReply, m.now, a.Stamp)
	c.node, c.stores, c.finalized, c.self, c.answeredAt = from, a.Stores, a.Finalized, false, m.now
	if m.hasMember(from) {
		c.suspectedAt = time.Time{}
	}
	switch {
	case !m.seeking(): // all that matters is who is there
	case a.State == None:
		c.reply = replyNoCluster
		m.excludeIfOtherData(c, member.Identity{}, a.Stores)
	case a.State == Forming:
		c.reply = replyForming
		m.addReferral(a.Node) // so that it learns of this process, which may be a candidate too
		m.excludeIfOtherData(c, member.Identity{}, a.Stores)
	case m.isDissolvedCluster(a.Identity), a.State == Heard && m.isForeignCluster(a.Identity): // counts as silence
	case a.State == Heard:
		c.setCluster(a.Identity, false, false)
		m.addReferral(a.Node)
	case a.State == Member && m.excludeIfOtherData(c, a.Identity, a.Stores):
		m.sendAnswer(from, "", 0) // unsolicited: a probe does not name its sender's data
	case a.State == Member:
		c.setCluster(a.Identity, a.Lease && !a.Leaving, true)
		m.addReferral(a.Node) // zero if it can let this process in itself
	}
	m.excludeMinorityData()
	if c.isMember() {
		m.revokeVote()
	}
}

// selfIfSeed returns this node if the address is among its seeds, else zero.
func (m *Machine) selfIfSeed(address string) member.Node {
	if c := m.contact(address); c != nil && c.seed {
		return m.cfg.Self
	}
	return member.Node{}
}

// addReferral adds a node that an answer named as a contact, if it named one.
func (m *Machine) addReferral(n member.Node) {
	if n.Address != "" && n.UID != 0 {
		m.ensureContact(n)
	}
}

// onConnected records a completed handshake, which outdates an earlier refusal.
func (m *Machine) onConnected(address string) {
	c := m.contact(address)
	if c == nil {
		return
	}
	c.connected = true
	if c.reply == replyNotListening || c.reply == replyRefused {
		c.setReply(noReply, m.now, c.stamp)
	}
}

// onSendFailed records a refused connection or a refused handshake.
func (m *Machine) onSendFailed(f SendFailed) {
	if f.Nobody {
		m.onConnectionRefused(f.To.Address)
	}
	for _, c := range m.contacts {
		if c.address == f.To.Address {
			// A message for one incarnation also fails on a working connection to its successor.
			c.connected = c.connected && f.To.UID != 0 && !f.Nobody && f.Refused == ""
			c.answeredAt = time.Time{}
			if f.Nobody && c.address != m.cfg.Self.Address {
				c.self = false
			}
		}
		if c.self || c.address != f.To.Address && c.node.Address != f.To.Address {
			continue
		}
		m.suspectSeed(c, f)
		switch {
		case f.Nobody && c.address != f.To.Address: // the name may lead elsewhere by now, so this is no vote
			c.setReply(noReply, m.now, m.elapsed())
			c.node = member.Node{}
		case f.Nobody:
			c.setReply(replyNotListening, m.now, m.elapsed())
			c.node = member.Node{}
		case f.Refused != "":
			c.setReply(replyRefused, m.now, m.elapsed())
		}
	}
	if f.Refused != "" && m.seeking() {
		m.emit(Refused{By: f.To.Address, Code: m.handshakeCode(f), Text: f.Refused, Exceed: f.Exceed})
	}
}

// handshakeCode is StaleUID when a handshake was refused for the UID: a clock
// was set back, or this process was followed by another at its address.
func (m *Machine) handshakeCode(f SendFailed) Code {
	if f.Exceed >= m.cfg.Self.UID {
		return StaleUID
	}
	return 0
}
