package seedjoin

import (
	"iter"
	"slices"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// MaxContacts is the maximum length of [Config.Contacts].
const MaxContacts = maxLearnedContacts

// maxLearnedContacts bounds the contacts that are not configured.
const maxLearnedContacts = 16

// reply classifies a contact's last response.
type reply uint8

const (
	noReply           reply = iota // nothing yet
	replyNoCluster                 // it knows of no cluster
	replyNotListening              // no process listens there
	replyForming                   // it knows of one that is forming
	replyCluster                   // it named a cluster
	replyRefused                   // it would not talk: another cluster name, or the handshake failed
	replyOtherData                 // it is of a cluster that keeps other data than this process, or than most of its seeds
)

// contact is an address to probe: a configured one, or one learned from a message.
type contact struct {
	address   string // as configured, or as advertised
	seed      bool   // configured
	self      bool   // it is this process; for an alias, as of the last reply
	permanent bool   // from Config.Contacts: it never expires

	node      member.Node // the last incarnation seen there; zero = none yet
	reply     reply
	stamp     Stamp // of the probe that reply answers
	repliedAt time.Time

	connected  bool      // a handshake has completed, and no probe has failed since
	answeredAt time.Time // of the last Answer since a send failed; zero = none
	claimedAt  time.Time // of the last message from another process that advertises address; zero = none

	identity  member.Identity // with replyCluster
	stores    Stores          // the data identity that it last reported; kept when its process restarts
	lease     bool            // with replyCluster: it can admit this process
	firsthand bool            // with replyCluster: it is a member itself
	failures  int             // failed attempts to join through it

	finalized uint32 // the finalized protocol version that node announced; 0 = none

	invitedAt   time.Time
	foreign     member.Identity // the cluster with other data that it belonged to
	foreignAt   time.Time       // when it was last seen with other data
	suspectedAt time.Time       // when a send to the member there last failed
}

// Seeds yields the address of each listed or discovered seed, and the address that its process advertises. The
// two differ for an alias. The second is "" while no process is known there.
func (m *Machine) Seeds() iter.Seq2[string, string] {
	return func(yield func(listed, advertised string) bool) {
		for _, c := range m.contacts[:m.numSeeds] {
			advertised := c.node.Address
			if c.self {
				advertised = m.cfg.Self.Address
			}
			if !yield(c.address, advertised) {
				return
			}
		}
	}
}

// contact returns the contact of that spelling, or nil.
func (m *Machine) contact(address string) *contact {
	for _, c := range m.contacts {
		if c.address == address {
			return c
		}
	}
	return nil
}

// ensureContact returns the contact of a node, and adds it if necessary.
func (m *Machine) ensureContact(n member.Node) *contact {
	for _, c := range m.contacts {
		if c.node == n || c.address == n.Address {
			return c
		}
	}
	if len(m.contacts)-m.numSeeds >= maxLearnedContacts+len(m.cfg.Contacts) {
		m.contacts = slices.Delete(m.contacts, m.numSeeds+len(m.cfg.Contacts), m.numSeeds+len(m.cfg.Contacts)+1) // the oldest
	}
	c := &contact{address: n.Address, self: n == m.cfg.Self, repliedAt: m.now}
	m.contacts = append(m.contacts, c)
	if m.seeking() {
		m.nextProbe = m.now
	}
	return c
}

// setReply records the contact's reply to the probe with that stamp.
func (c *contact) setReply(what reply, now time.Time, stamp Stamp) {
	c.reply, c.repliedAt, c.stamp = what, now, stamp
	c.identity, c.lease, c.firsthand = member.Identity{}, false, false
}

// setCluster records that the contact named a cluster.
func (c *contact) setCluster(id member.Identity, lease, firsthand bool) {
	c.reply, c.identity, c.lease, c.firsthand = replyCluster, id, lease, firsthand
}

// expireContacts drops learned contacts and reports of a cluster that are older than GiveUp. An
// alias of this process expires once no probe has returned through it for T_found.
func (m *Machine) expireContacts() {
	old := m.now.Add(-m.cfg.GiveUp)
	m.contacts = slices.DeleteFunc(m.contacts, func(c *contact) bool {
		return !c.seed && !c.permanent && c.repliedAt.Before(old)
	})
	for _, c := range m.contacts {
		if (c.reply == replyCluster || c.reply == replyOtherData) && c.repliedAt.Before(old) {
			c.setReply(noReply, m.now, c.stamp)
		}
		if c.self && c.address != m.cfg.Self.Address && m.now.Sub(c.repliedAt) > m.cfg.Found {
			c.self = false
		}
	}
}

// knowsOfCluster reports whether a contact has named a cluster, which rules out forming one.
func (m *Machine) knowsOfCluster() bool {
	return slices.ContainsFunc(m.contacts, func(c *contact) bool { return !c.self && c.reply == replyCluster })
}

// mayForm reports whether this process may form a cluster: it is the first seed, any seed with
// Symmetric, or has no seeds at all. A non-voting node forms none, since it would be the only
// voter.
func (m *Machine) mayForm() bool {
	switch {
	case m.cfg.Info.NonVoting:
		return false
	case m.numSeeds == 0:
		return m.cfg.Expect == 0
	case m.cfg.Symmetric:
		return slices.ContainsFunc(m.contacts[:m.numSeeds], func(c *contact) bool { return c.self })
	}
	return m.contacts[0].self
}

// replaceSeeds installs a newly discovered list. Seeds that are no longer in it become learned
// contacts, and so are still probed for a while.
func (m *Machine) replaceSeeds(in Seeds) {
	if len(in.Addresses) == 0 {
		return
	}
	m.unsettled = in.Unsettled
	var seeds []*contact
	for _, s := range in.Addresses[:min(len(in.Addresses), MaxSeeds)] {
		if s == "" || slices.ContainsFunc(seeds, func(c *contact) bool { return c.address == s }) {
			continue
		}
		c := m.contact(s)
		if c == nil {
			c = &contact{address: s, self: s == m.cfg.Self.Address, repliedAt: m.now}
			m.nextProbe = m.now
		}
		seeds = append(seeds, c)
	}
	rest := slices.DeleteFunc(m.contacts, func(c *contact) bool { return slices.Contains(seeds, c) })
	for _, c := range rest {
		c.seed = false
	}
	for _, c := range seeds {
		c.seed = true
	}
	m.numSeeds = len(seeds)
	m.contacts = append(seeds, rest[:min(len(rest), maxLearnedContacts)]...)
}

// recentlyDissolved reports whether this process has just left its cluster for another one. It
// knows that the other exists, so it forms none: its seeds may all be on its own side, and the
// contact that it was given may have died.
func (m *Machine) recentlyDissolved() bool {
	return !m.cfg.Shun.IsZero() && m.now.Sub(m.startedAt) < m.cfg.GiveUp
}

// isDissolvedCluster reports whether id is the cluster that this process has just left for another.
// Some of its members may not know yet that it is dissolved, and would readmit this process.
func (m *Machine) isDissolvedCluster(id member.Identity) bool {
	return id == m.cfg.Shun && m.recentlyDissolved()
}
