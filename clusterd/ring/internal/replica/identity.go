package replica

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// A ring gets its identity once. The leader of a view asks all its stores. If none holds
// an identity it draws one, and each store keeps that. Once all stores of a view say that
// they hold the same, it is committed, and the ring begins its work. So no second one is drawn
// wherever a store of the first turns up.

// broadcastIdentity asks the stores that have not answered, or tells them of a committed identity.
func (m *Machine) broadcastIdentity() {
	if m.view.leader() != m.cfg.Self {
		return
	}
	m.identities[m.cfg.Self] = m.handshake(true)
	all := m.agreeIdentity()
	for _, n := range m.view.Members {
		if a := m.identities[n.Store]; n.Store != m.cfg.Self && (a == nil || !proto.Equal(a.Identity, m.identity)) {
			m.sendPacket(&ringpb.Packet{To: n.Store}, &ringpb.Packet_Handshake{Handshake: m.handshake(false)})
			all = false
		}
	}
	if (all || m.cfg.off.identity) && m.identity != nil && !m.identity.Committed {
		committed := proto.CloneOf(m.identity)
		committed.Committed = true
		m.setIdentity(committed)
		m.broadcastIdentity()
	}
}

func (m *Machine) handshake(answer bool) *ringpb.Handshake {
	return &ringpb.Handshake{View: m.view.Number, Identity: m.identity, Answer: answer}
}

// HandshakeFor returns a handshake that needs no reply. If the receiver belongs to another ring, it
// excludes this store from then on.
func (m *Machine) HandshakeFor(to string) *ringpb.Packet {
	hello := &ringpb.Handshake{Identity: m.identity, Answer: true}
	return &ringpb.Packet{From: m.cfg.Self, To: to, Body: &ringpb.Packet_Handshake{Handshake: hello}}
}

// agreeIdentity reports whether all stores have answered, and draws an identity if none
// has one.
func (m *Machine) agreeIdentity() bool {
	if len(m.identities) < len(m.view.Members) && !(m.cfg.off.identity && len(m.identities) >= m.cfg.Expect) {
		return false
	}
	if m.identity != nil || len(m.view.Members) < m.cfg.Expect {
		return true
	}
	id := &ringpb.Identity{Id: m.cfg.Rand.Uint64() | 1, View: m.view.Number, Copies: uint32(m.cfg.Copies)}
	for _, n := range m.view.Members {
		id.Stores = append(id.Stores, n.Store)
	}
	slices.Sort(id.Stores)
	for _, s := range id.Stores {
		id.Zones = append(id.Zones, m.members[s].Zone)
	}
	m.setIdentity(id)
	return true
}

// handleHandshake adopts an identity that supersedes this store's, and replies.
func (m *Machine) handleHandshake(p *ringpb.Packet, c *ringpb.Handshake) error {
	if id := c.Identity; id != nil {
		if id.Id == 0 || len(id.Stores) == 0 || len(id.Zones) != len(id.Stores) || id.Copies == 0 {
			return ErrMalformed
		}
		if supersedes(id, m.identity) {
			m.setIdentity(id)
		}
	}
	if id := c.Identity; id.GetCommitted() && m.ID() != 0 && id.Id != m.ID() {
		m.foreign[p.From] = true
		m.updateMembers()
	}
	if !c.Answer {
		m.sendPacket(&ringpb.Packet{To: p.From}, &ringpb.Packet_Handshake{Handshake: m.handshake(true)})
	} else if c.View == m.view.Number {
		m.identities[p.From] = c
	}
	return nil
}

// supersedes reports whether id replaces the held identity. A committed identity is never replaced.
func supersedes(id, held *ringpb.Identity) bool {
	switch {
	case held == nil:
		return true
	case held.Committed || id.Committed:
		return !held.Committed
	case id.View != held.View:
		return id.View > held.View
	}
	return id.Id > held.Id
}

// setIdentity stores an identity. A committed one determines the first copies: range i gets consecutive
// stores from index i on. This rule must never change, since nodes that join later compute it too.
func (m *Machine) setIdentity(id *ringpb.Identity) {
	m.identity = id
	m.batches.lastIdentity = m.batches.open
	m.addRecord(Record{Identity: id})
	if !id.Committed {
		return
	}
	m.refreshCopies()
	for i, r := range m.ranges {
		if r.epoch() > 0 {
			continue
		}
		first := &ringpb.Copies{Phase: 1}
		for k := range min(len(id.Stores), int(id.Copies)) {
			at := (i + k) % len(id.Stores)
			first.Stores, first.Zones = append(first.Stores, id.Stores[at]), append(first.Zones, id.Zones[at])
		}
		m.enterEpoch(r, first)
	}
}
