package groups

import "github.com/pando-go/pando/clusterd/sharding/internal/groupspb"

// Heartbeats share an ordered link with entries, so a burst of writes can delay them for longer than a
// lease. When they are late, the leader also sends express ones, which the shell carries past that
// queue. These renew the guard and the lease and nothing else: they do not prove that earlier packets
// have arrived.

// expressLeases is for how many leases express heartbeats stand in for a link on which nothing
// arrives. A primary that cannot replicate must still be replaced.
const expressLeases = 4

func (m *Machine) acceptsExpress(p *peer) bool {
	return p != nil && !p.legacy && m.now.Sub(p.heardAt) < expressLeases*m.cfg.Timing.Lease
}

// sendExpressBeats sends a Beat to the members that have not answered the last one.
func (m *Machine) sendExpressBeats() {
	late, before := map[*peer][]*group{}, m.stamp()-int64(3*m.cfg.Timing.Heartbeat/2)
	for _, g := range m.leading {
		for i := range g.members {
			if mem := &g.members[i]; mem.ackedStamp < before && m.acceptsExpress(mem.peer) {
				late[mem.peer] = append(late[mem.peer], g)
			}
		}
	}
	for _, p := range m.peers {
		if b := m.buildBeat(p.id, late[p]); b != nil {
			m.sendExpress(&groupspb.Packet{To: p.id, Beat: b})
		}
	}
}

func (m *Machine) sendExpress(pkt *groupspb.Packet) {
	pkt.From, pkt.Express = m.cfg.Self, true
	m.out.Packets = append(m.out.Packets, Packet{To: pkt.To, Data: encodePacket(pkt, nil), Express: true})
}

// handleExpress handles a packet that has one Beat or one Echo.
func (m *Machine) handleExpress(pkt *groupspb.Packet) error {
	switch {
	case !m.acceptsExpress(m.findPeer(pkt.From)):
		return nil
	case len(pkt.Echoes) == 1:
		return m.handleEcho(pkt.From, pkt.Echoes[0], func(g *group, from uint64, stamp int64) { g.renewLease(from, stamp) })
	}
	echo, err := m.echoOf(pkt.From, pkt.Beat, m.renewGuard)
	if echo != nil {
		m.sendExpress(&groupspb.Packet{To: pkt.From, Echoes: []*groupspb.Echo{echo}})
	}
	return err
}

// renewGuard reports whether this replica already follows the sender in that term.
func (m *Machine) renewGuard(from uint64, hb groupHeartbeat) bool {
	g := m.groups[hb.shard]
	if g == nil || g.rn == nil || g.id != hb.group || g.recovering || g.term != hb.term || g.lead != from {
		return false
	}
	g.recordLeaderContact()
	return true
}
