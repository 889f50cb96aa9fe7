package sim

import (
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/seedjoin"
	"github.com/pando-go/pando/seedjoin/member"
)

// This file models how package remote finds the node behind a name. It is used only after a
// script's names command.

const (
	// fallbackDelay is how long a dial by name may take before the remembered IP address is tried too.
	fallbackDelay = 50 * time.Millisecond
	// aliasTTL is how long an alias is used before its name is looked up again.
	aliasTTL = 5 * time.Second
)

// conn is an outbound connection, or the attempt to open one.
type conn struct {
	address string
	peer    member.Node     // the incarnation that answers; zero if the dial fails
	failure core.SendFailed // why the dial fails, without To
	readyAt time.Duration   // when the dial ends
	open    bool
	queued  []*core.Packet // they wait for the dial
}

func (c *conn) isAlias() bool { return c.peer.Address != c.address }

// sighting is the IP address at which an incarnation was last seen.
type sighting struct {
	uid uint64
	ip  int
}

// sendByName sends p over the connection to its address, and dials if there is none.
func (s *Sim) sendByName(from, owner *node, p *core.Packet) {
	c := from.conns[p.To.Address]
	if c == nil || c.open && !s.usable(from, c) {
		c = s.dial(from, owner, p.To.Address)
		from.conns[c.address] = c
		s.push(event{at: c.readyAt, kind: evDialed, to: from.id, uid: from.self.UID, extra: &eventExtra{conn: c}})
	}
	if c.open {
		s.sendOn(from, c, p)
	} else {
		c.queued = append(c.queued, p)
	}
}

// usable reports whether from may keep using an open connection.
func (s *Sim) usable(from *node, c *conn) bool {
	return s.runs(c.peer) && (!c.isAlias() || s.now < c.readyAt+aliasTTL && !from.hasMemberAt(c.address))
}

// runs reports whether this incarnation is running, frozen or not.
func (s *Sim) runs(who member.Node) bool {
	n := s.node(idOf(who.Address))
	return n.running() && n.self == who
}

func (n *node) hasMemberAt(address string) bool {
	m, ok := n.seen.known[address]
	return ok && m.status != member.Removed
}

func (s *Sim) sendOn(from *node, c *conn, p *core.Packet) {
	if p.To.UID != 0 && p.To.UID != c.peer.UID {
		s.reportSendFailed(from, core.SendFailed{To: p.To}, 0)
		return
	}
	s.transmit(from, idOf(c.peer.Address), p)
}

// dial decides how an attempt to connect to address, a name of owner, will end. A failure is always
// that of the attempt by name.
func (s *Sim) dial(from, owner *node, address string) *conn {
	byName := &conn{address: address, readyAt: s.now + min(from.resolver.delay, s.cfg.Timeout)}
	if ip := from.lookup(owner); ip != 0 && from.resolver.delay < s.cfg.Timeout {
		byName = s.handshake(from, address, ip, byName.readyAt)
	}
	if address == owner.self.Address && from.remembers(owner) {
		c := s.handshake(from, address, owner.ip, min(byName.readyAt, s.now+fallbackDelay))
		if !c.isAlias() && (byName.isAlias() || c.readyAt < byName.readyAt) {
			return c
		}
	}
	if byName.isAlias() && from.hasMemberAt(address) {
		byName.peer = member.Node{}
	}
	return byName
}

// remembers reports whether n knows the IP address of o's running incarnation. Any other remembered
// address has no effect, whatever is there now.
func (n *node) remembers(o *node) bool {
	removed := n.seen.known[o.self.Address] == knownMember{o.self.UID, member.Removed}
	return o.running() && !removed && n.sightings[o.id] == sighting{o.self.UID, o.ip}
}

// handshake returns the outcome of connecting to ip, beginning at start.
func (s *Sim) handshake(from *node, address string, ip int, start time.Duration) *conn {
	c := &conn{address: address, readyAt: s.now + s.cfg.Timeout}
	to := s.nodeAt(ip)
	switch {
	case to == nil || s.isCut(from.id, to.id):
		return c
	case to.frozen:
		s.graceUntil = max(s.graceUntil, c.readyAt+s.cfg.Timeout) // this dial also holds up invitations to its successor
		return c
	case to.running() && from.name == to.name:
		c.peer = to.self
	case s.isCut(to.id, from.id):
		return c
	case to.running():
		c.failure.Refused = wrongName(from, to)
	default:
		c.failure.Nobody = true
	}
	c.readyAt = start + s.link(from.id, to.id).Max + s.link(to.id, from.id).Max
	return c
}

// finishDial opens a connection or reports its failure, and deals with the packets that waited.
func (s *Sim) finishDial(n *node, c *conn) {
	if c.peer.UID == 0 {
		delete(n.conns, c.address)
		s.recordRefusal(n, c)
		for _, p := range c.queued {
			c.failure.To = p.To
			s.reportSendFailed(n, c.failure, 0)
		}
		return
	}
	s.record(record{kind: evDialed, to: n.id, text: "dials " + c.address + " and reaches " + c.peer.String()})
	if peer := s.node(idOf(c.peer.Address)); s.runs(c.peer) {
		if !c.isAlias() {
			n.sightings[peer.id] = sighting{peer.self.UID, peer.ip}
		}
		peer.accept(n)
	}
	for _, p := range c.queued {
		s.sendOn(n, c, p)
	}
	c.open, c.queued = true, nil
	if n.seen.views.Identity.IsZero() {
		_ = s.step(n, seedjoin.Connected{Address: c.address}) // step records any error
	}
}

// accept notes an inbound connection, which ends an alias of its sender.
func (n *node) accept(from *node) {
	if !from.nat {
		n.sightings[from.id] = sighting{from.self.UID, from.ip}
	}
	if c := n.conns[from.self.Address]; c != nil && c.open && c.isAlias() {
		delete(n.conns, c.address)
	}
}

// closeFailed closes the connection on which a send has failed. A packet for another incarnation
// fails without closing it.
func (n *node) closeFailed(to member.Node) {
	if c := n.conns[to.Address]; c != nil && c.open && (to.UID == 0 || to.UID == c.peer.UID) {
		delete(n.conns, to.Address)
	}
}
