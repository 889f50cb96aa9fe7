package seedjoin

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/rules"
)

// inviteSeeds contacts each configured seed that no member holds (rule S3).
func (m *Machine) inviteSeeds() {
	if !m.invites() {
		return
	}
	seedless := m.seedless()
	for _, c := range m.contacts {
		if !m.missing(c) || m.now.Before(m.inviteAt(c, seedless)) {
			continue
		}
		c.invited = m.now
		if !c.apart.IsZero() && m.now.Sub(c.apart) < m.cfg.GiveUp {
			m.greet(c)
		} else {
			m.invite(member.Node{Address: c.address}, c.address)
		}
	}
}

// greet calls at a seed that is of a cluster with other data. Should its process have
// started anew, with nothing on its disk, then it must not hear of this cluster before
// it hears of its own: a Look means nothing to who is no member.
func (m *Machine) greet(c *contact) {
	m.probe(c.address)
	m.send(member.Node{Address: c.address}, Look{Own: c.foreign, Other: m.standing.Identity, At: m.cfg.Self})
}

// invites reports whether this member may invite. The monitor nodes do most of it,
// and two cases are not theirs. The seeds may be the monitor nodes: when all of them
// are killed and started again before anybody missed them, there is no monitor node
// left who could call. And lists may differ: a member may be the only one that
// was given a seed which has formed a cluster of its own.
//
// A voter that has lost its lease calls as well, though it lets nobody in: it
// names its cluster (rule S5). Where all seeds restart at once the others have just
// lost as many voters, and a lease that fails for a moment must not let a seed
// found beside them.
func (m *Machine) invites() bool {
	return (m.mayAdmit() || m.paused() && !m.without(rules.S4Names)) && !m.without(rules.S3Invite)
}

// paused reports whether this is a member, past joining, whose lease is gone.
func (m *Machine) paused() bool {
	return m.joined() && !m.standing.Lease && (m.isVoter(m.cfg.Self) || m.cfg.Info.NonVoting && m.acted)
}

// missing reports whether c is a seed that no member is known to hold, or that
// may have a new process although a member is known there.
func (m *Machine) missing(c *contact) bool {
	if !c.seed || c.self {
		return false
	}
	if m.doubts(c) {
		return true
	}
	if _, held := m.holder(c.address); held {
		return false
	}
	return c.node.UID == 0 || !m.lists(c.node)
}

// doubts reports whether the process of the member at a seed may be gone: it is
// news of the last T_found that something did not arrive there.
func (m *Machine) doubts(c *contact) bool {
	return !c.doubted.IsZero() && m.now.Sub(c.doubted) <= m.cfg.Found
}

// seedless reports whether all seeds are missing.
func (m *Machine) seedless() bool {
	return !slices.ContainsFunc(m.contacts, func(c *contact) bool { return c.seed && !m.missing(c) })
}

// inviteAt is when c is due. A refused connection costs next to nothing, and a
// first seed that starts there waits T_found/6 only: see [Machine.formAt]. So
// does one whose cluster gives way to this one, and whose process starts again, and one
// that hung and is restarted before it has refused anything, if no seed tells it of this cluster.
// Members that are no monitor nodes call the more rarely the more there are: all of
// them together about as often as the monitor nodes.
func (m *Machine) inviteAt(c *contact, seedless bool) time.Time {
	every := m.cfg.Found / 3
	if c.said == nobody || m.doubts(c) || seedless || m.outlives() {
		every = m.cfg.Found / 30
	}
	if !m.standing.Steward {
		every *= time.Duration(1 + m.standing.Members.Len()/monitors)
	}
	return c.invited.Add(every)
}

// outlives reports whether another cluster was recently seen to which this one does
// not give way: one formed later, or another branch, of which an operator decides. One
// with other data has no process that would start anew and come here.
func (m *Machine) outlives() bool {
	i := &m.separateCluster
	return !i.other.IsZero() && !m.later() && m.stores.Differ(i.keeps) == "" && m.now.Sub(i.seen) <= m.cfg.Found
}

// nextInvite is when the next invitation is due; zero = never.
func (m *Machine) nextInvite() time.Time {
	var next time.Time
	if !m.invites() {
		return next
	}
	seedless := m.seedless()
	for _, c := range m.contacts {
		if at := m.inviteAt(c, seedless); m.missing(c) && (next.IsZero() || at.Before(next)) {
			next = at
		}
	}
	return next
}

func (m *Machine) invite(to member.Node, asked string) {
	m.send(to, Invite{
		Asked:    asked,
		Name:     m.cfg.Name,
		Stamp:    m.stamp(),
		Identity: m.standing.Identity,
		View:     m.standing.View,
		Size:     m.size(),
		Paused:   !m.standing.Lease,
		Stores:   m.stores,
	})
}

func (m *Machine) onInvite(from member.Node, i Invite) {
	if i.Name != m.cfg.Name {
		m.send(from, m.wrongName(i.Name))
		return
	}
	if i.Identity.IsZero() || m.seeking() && m.shuns(i.Identity) {
		return
	}
	switch {
	case m.seeking():
		c := m.meet(from)
		c.hears(named, m.now, m.elapsed())
		c.node, c.stores = from, i.Stores
		if m.apart(c, i.Identity, i.Stores) {
			break
		}
		c.names(i.Identity, !i.Paused, true)
		m.keepToSeeds()
		m.takeBack()
		m.join.next = m.now
	case m.joined() && i.Identity != m.standing.Identity:
		m.sight(from, from, i.Identity, !i.Paused, i.Size, i.Stores)
	case m.joined():
		m.hail(from, i.View)
	}
	m.answer(from, i.Asked, i.Stamp)
}
