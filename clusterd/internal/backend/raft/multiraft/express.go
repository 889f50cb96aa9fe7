package multiraft

import (
	"go.etcd.io/raft/v3/raftpb"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/groupspb"
)

// Heartbeats share an ordered link with entries, so a burst of writes can delay them for longer than a
// lease. When they are late, the leader also sends express ones, which the shell carries past that
// queue. These name the leader of a term, and renew the guard and the lease. They commit nothing, and
// do not prove that earlier packets have arrived.
//
// Votes would wait in the same queue, for longer than an election lasts. So on such a link each is also
// sent as an express copy. To Raft that is a duplicate which arrives out of order.

// expressLeases is the number of lease periods for which express heartbeats can keep a lease while no ordinary
// packet arrives. A primary that cannot replicate must still be replaced.
const expressLeases = 4

func (m *Machine) acceptsExpress(p *peer) bool {
	return p != nil && m.now.Sub(p.heardAt) < expressLeases*m.cfg.Timing.Lease
}

func (m *Machine) congested(p *peer) bool {
	return m.now.Sub(p.congestedAt) < expressLeases*m.cfg.Timing.Lease
}

// sendExpressBeats sends a Beat to the members that have not answered the last one.
func (m *Machine) sendExpressBeats() {
	late, before := map[*peer][]*group{}, m.stamp()-int64(3*m.cfg.Timing.Heartbeat/2)
	for _, g := range m.leading {
		for i := range g.members {
			mem := &g.members[i]
			if mem.ackedStamp < before && m.acceptsExpress(mem.peer) && (g.electedStamp < before || m.congested(mem.peer)) {
				late[mem.peer] = append(late[mem.peer], g)
			}
		}
	}
	for _, p := range m.peers {
		if b := m.buildBeat(p.id, late[p]); b != nil {
			p.congestedAt = m.now
			m.sendExpress(&groupspb.Packet{To: p.id, Beat: b})
		}
	}
}

// copyToExpress queues a copy of an election's message, if the link to its receiver is congested.
func (g *group) copyToExpress(msg *raftpb.Message) {
	m, p := g.m, g.m.findPeer(msg.GetTo())
	if m.acceptsExpress(p) && m.congested(p) && len(msg.GetEntries()) == 0 {
		p.expressItems = append(p.expressItems, g.raftItem(msg))
	}
}

func (m *Machine) sendExpress(pkt *groupspb.Packet, items ...queuedItem) {
	pkt.From, pkt.Express = m.cfg.Self, true
	m.out.Packets = append(m.out.Packets, Packet{To: pkt.To, Data: encodePacket(pkt, items), Express: true})
}

// handleExpress handles a packet that has one Beat, one Echo, or messages of elections.
func (m *Machine) handleExpress(in Receive, pkt *groupspb.Packet, items [][]byte) error {
	p := m.findPeer(pkt.From)
	switch {
	case !m.acceptsExpress(p):
		return nil
	case len(items) > 0:
		return m.handleItems(in, items)
	case len(pkt.Echoes) == 1:
		return m.handleEcho(pkt.From, pkt.Echoes[0], func(g *group, from uint64, stamp int64) { g.renewLease(from, stamp) })
	}
	p.congestedAt = m.now
	echo, err := m.echoOf(pkt.From, pkt.Beat, m.renewGuard)
	if echo != nil {
		m.sendExpress(&groupspb.Packet{To: pkt.From, Echoes: []*groupspb.Echo{echo}})
	}
	return err
}

// renewGuard reports whether this replica follows the sender. It does not change its term for that.
func (m *Machine) renewGuard(from uint64, hb groupHeartbeat) bool {
	g := m.groups[hb.shard]
	if g == nil || g.rn == nil || g.id != hb.group || g.recovering || g.term != hb.term {
		return false
	}
	hb.commit = 0 // only ordinary heartbeats advance the commit index
	return m.handleHeartbeat(from, hb)
}
