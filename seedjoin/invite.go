package seedjoin

import (
	"slices"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// inviteSeeds contacts each configured seed that no member holds (rule S3).
func (m *Machine) inviteSeeds() {
	if !m.mayInvite() {
		return
	}
	seedless := m.allSeedsMissing()
	for _, c := range m.contacts {
		if at, ok := m.inviteAt(c, seedless); !ok || m.now.Before(at) {
			continue
		}
		c.invitedAt = m.now
		if !c.foreignAt.IsZero() && m.now.Sub(c.foreignAt) < m.cfg.GiveUp {
			m.probeForeignSeed(c)
		} else {
			m.invite(member.Node{Address: c.address}, c.address)
		}
	}
}

// probeForeignSeed contacts a seed of a cluster with other data without inviting it. If its process
// has restarted with an empty disk, it must not learn of this cluster before its own. A Look is
// safe, since only members act on it.
func (m *Machine) probeForeignSeed(c *contact) {
	m.probe(c.address)
	m.send(member.Node{Address: c.address}, Look{Own: c.foreign, Other: m.standing.Identity, At: m.cfg.Self})
}

// mayInvite reports whether this member may invite seeds. The monitor nodes send most invitations,
// but other members are needed in two cases. The monitor nodes may be the seeds, and all restart
// before anyone suspects them. And seed lists may differ, so that only one member lists a seed that
// has formed its own cluster.
//
// A voter without a lease invites too: it admits no one, but names its cluster (rule S5). When all
// seeds restart at once the cluster loses as many voters, and a short lapse of the lease must not
// let a seed form a second cluster.
func (m *Machine) mayInvite() bool {
	return (m.mayAdmit() || m.paused() && !m.cfg.Without.S4Names) && !m.cfg.Without.S3Invite
}

// paused reports whether this is a member, past joining, whose lease is gone.
func (m *Machine) paused() bool {
	return m.joined() && !m.standing.Lease && (m.isVoter(m.cfg.Self) || m.cfg.Info.NonVoting && m.hadLease)
}

// isMissingSeed reports whether c is a seed that no member is known to hold, or that
// may have a new process although a member is known there.
func (m *Machine) isMissingSeed(c *contact) bool {
	if !c.seed || c.self {
		return false
	}
	if m.isSuspect(c) {
		return true
	}
	if _, held := m.memberAt(c.address); held {
		return false
	}
	return c.node.UID == 0 || !m.hasMember(c.node)
}

// isSuspect reports whether a send to the seed failed within T_found, so its process may be gone.
func (m *Machine) isSuspect(c *contact) bool {
	return !c.suspectedAt.IsZero() && m.now.Sub(c.suspectedAt) <= m.cfg.Found
}

func (m *Machine) allSeedsMissing() bool {
	return !slices.ContainsFunc(m.contacts, func(c *contact) bool { return c.seed && !m.isMissingSeed(c) })
}

// inviteAt is when c's next invitation is due. Invitations are frequent wherever a first seed may
// start and wait only T_found/6 (see [Machine.votesSufficeAt]). That is so at an address that refuses
// connections, where a try is cheap, and at a seed whose cluster dissolves into this one. It is
// also so at a seed that hung and restarts, if no other seed can tell it of this cluster. Members
// other than monitor nodes invite less often the more there are: together about as often as the
// monitor nodes.
//
// An alias of a member is invited every T_giveup, because a stale name may hide a missing seed. ok is
// false for other contacts.
func (m *Machine) inviteAt(c *contact, seedless bool) (_ time.Time, ok bool) {
	last, every := c.invitedAt, m.cfg.Found/3
	switch missing := m.isMissingSeed(c); {
	case !missing && !m.isAliasSeed(c):
		return time.Time{}, false
	case !missing:
		every = m.cfg.GiveUp
		if c.repliedAt.After(last) {
			last = c.repliedAt
		}
	case c.reply == replyNotListening || m.isSuspect(c) || seedless || m.expectsMerge():
		every = m.cfg.Found / 30
	}
	if !m.standing.Steward {
		every *= time.Duration(1 + m.standing.Members.Len()/monitors)
	}
	return last.Add(every), true
}

// isAliasSeed reports whether c is a seed that last led to a process with another address.
func (m *Machine) isAliasSeed(c *contact) bool {
	_, held := m.memberAt(c.address)
	return c.seed && !held && c.address != m.cfg.Self.Address && c.address != c.node.Address
}

// expectsMerge reports whether a recently seen cluster may dissolve into this one: a later one, or
// another branch, about which an operator decides. A cluster with other data never does.
func (m *Machine) expectsMerge() bool {
	i := &m.separateCluster
	return !i.other.IsZero() && !m.losesMerge() && m.stores.Differ(i.stores) == "" && m.now.Sub(i.lastSeenAt) <= m.cfg.Found
}

// nextInvite is when the next invitation is due; zero = never.
func (m *Machine) nextInvite() time.Time {
	var next time.Time
	if !m.mayInvite() {
		return next
	}
	seedless := m.allSeedsMissing()
	for _, c := range m.contacts {
		if at, ok := m.inviteAt(c, seedless); ok && (next.IsZero() || at.Before(next)) {
			next = at
		}
	}
	return next
}

func (m *Machine) invite(to member.Node, asked string) {
	m.send(to, Invite{
		Asked:     asked,
		Name:      m.cfg.Name,
		Stamp:     m.nextStamp(),
		Identity:  m.standing.Identity,
		View:      m.standing.View,
		Size:      m.size(),
		Paused:    !m.standing.Lease,
		Stores:    m.stores,
		Finalized: m.clusterVersions().Min,
	})
}

func (m *Machine) onInvite(from member.Node, i Invite) {
	if i.Name != m.cfg.Name {
		m.send(from, m.wrongName(i.Name))
		return
	}
	if i.Identity.IsZero() || m.seeking() && m.isDissolvedCluster(i.Identity) {
		return
	}
	switch {
	case m.seeking():
		c := m.ensureContact(from)
		c.setReply(replyCluster, m.now, m.elapsed())
		c.node, c.stores, c.finalized = from, i.Stores, i.Finalized
		if m.excludeIfOtherData(c, i.Identity, i.Stores) {
			break
		}
		c.setCluster(i.Identity, !i.Paused, true)
		m.excludeMinorityData()
		m.revokeVote()
		m.join.next = m.now
	case m.joined() && i.Identity != m.standing.Identity:
		m.observeCluster(from, from, i.Identity, !i.Paused, i.Size, i.Stores)
	case m.joined():
		m.maybeSync(from, i.View)
	}
	m.sendAnswer(from, i.Asked, i.Stamp)
}
