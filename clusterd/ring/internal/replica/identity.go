package replica

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/storage/identity"
	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// A ring gets its identity once, by the two-phase agreement of package identity, which the leader of the
// view coordinates. A Handshake both asks and offers, and every store adopts the identity with the
// highest precedence that it sees. So the leader always holds the one to continue with.

func identityOf(id *ringpb.Identity) identity.Identity {
	return identity.Identity{ID: id.GetId(), View: id.GetView(), Committed: id.GetCommitted()}
}

// broadcastIdentity advances the agreement, if this store is the leader.
func (m *Machine) broadcastIdentity() {
	if m.view.leader() != m.cfg.Self {
		return
	}
	step := m.nextIdentityStep()
	if m.view.ForbidsNewRing && (step.Action == identity.Draw || step.Action == identity.Commit) {
		return
	}
	switch step.Action {
	case identity.Draw:
		m.drawIdentity()
		m.broadcastIdentity()
	case identity.Commit:
		committed := proto.CloneOf(step.Record)
		committed.Committed = true
		m.setIdentity(committed)
		m.broadcastIdentity()
	case identity.Ask, identity.Offer:
		for _, store := range step.To {
			m.sendPacket(&ringpb.Packet{To: store}, &ringpb.Packet_Handshake{Handshake: m.handshake(false)})
		}
	}
}

func (m *Machine) nextIdentityStep() identity.Step[string, *ringpb.Identity] {
	var stores []string
	for _, n := range m.view.Members {
		stores = append(stores, n.Store)
	}
	m.agreement.Record(m.cfg.Self, m.identity)
	step := m.agreement.Next(stores, m.cfg.Expect)
	if m.cfg.off.identity && step.Action == identity.Ask && len(stores)-len(step.To) >= m.cfg.Expect {
		return m.agreement.Next(slices.DeleteFunc(stores, func(s string) bool { return slices.Contains(step.To, s) }), m.cfg.Expect)
	}
	return step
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

// drawIdentity creates an identity whose first stores are the members of the view.
func (m *Machine) drawIdentity() {
	id := &ringpb.Identity{Id: m.cfg.Rand.Uint64() | 1, View: m.view.Number, Copies: uint32(m.cfg.Copies)}
	for _, n := range m.view.Members {
		id.Stores = append(id.Stores, n.Store)
	}
	slices.Sort(id.Stores)
	for _, s := range id.Stores {
		id.Zones = append(id.Zones, m.members[s].Zone)
	}
	m.setIdentity(id)
}

// handleHandshake adopts an identity that supersedes this store's, and replies.
func (m *Machine) handleHandshake(p *ringpb.Packet, c *ringpb.Handshake) error {
	if id := c.Identity; id != nil {
		if id.Id == 0 || len(id.Stores) == 0 || len(id.Zones) != len(id.Stores) || id.Copies == 0 {
			return ErrMalformed
		}
		if identityOf(id).Supersedes(identityOf(m.identity)) {
			m.setIdentity(id)
		}
	}
	if identityOf(c.Identity).ConflictsWith(identityOf(m.identity)) {
		m.foreign[p.From] = true
		m.updateMembers()
	}
	if !c.Answer {
		m.sendPacket(&ringpb.Packet{To: p.From}, &ringpb.Packet_Handshake{Handshake: m.handshake(true)})
	} else if c.View == m.view.Number && !m.foreign[p.From] {
		m.agreement.Record(p.From, c.Identity)
	}
	return nil
}

// setIdentity stores an identity. A committed one determines the first replicas: range i gets consecutive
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
