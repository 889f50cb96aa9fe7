package replica

import (
	"fmt"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// deliverLocal finishes an input: it passes messages between the roles of this store, and runs tasks,
// until nothing more can be done.
func (m *Machine) deliverLocal() {
	for m.drainCoordinator(); len(m.local) > 0 || m.runNextTask(); m.drainCoordinator() {
		if len(m.local) == 0 {
			continue
		}
		if err := m.receive(popFront(&m.local)); err != nil {
			panic(fmt.Sprintf("ring: own message: %v", err))
		}
	}
	m.repairDamage()
}

func (m *Machine) receive(p *ringpb.Packet) error {
	if p.From == "" || int(p.Range) >= len(m.ranges) {
		return ErrMalformed
	}
	switch b := p.Body.(type) {
	case *ringpb.Packet_Handshake:
		if !m.stalled {
			return m.handleHandshake(p, b.Handshake)
		}
		return nil
	case nil:
		return ErrMalformed
	}
	if id := m.ID(); id == 0 || p.Ring != id {
		return nil // broadcastIdentity updates the store that is behind
	}
	if m.diskDown() && needsDisk(m.ranges[p.Range], p) {
		return nil
	}
	switch b := p.Body.(type) {
	case *ringpb.Packet_Progress:
		return m.handleProgress(p, b.Progress)
	case *ringpb.Packet_Copies:
		return m.handleCopies(p, b.Copies)
	case *ringpb.Packet_Compare:
		return m.handleCompare(p, b.Compare)
	}
	return m.handleRangeMessage(m.ranges[p.Range], p)
}

// handleRangeMessage dispatches a message about one range.
func (m *Machine) handleRangeMessage(r *keyRange, p *ringpb.Packet) error {
	if !m.checkEpoch(r, p) {
		return nil
	}
	switch b := p.Body.(type) {
	case *ringpb.Packet_Prepare:
		return m.handlePrepare(r, p, b.Prepare)
	case *ringpb.Packet_Promise:
		m.handlePromise(r, p, b.Promise)
	case *ringpb.Packet_Accept:
		return m.handleAccept(r, p, b.Accept)
	case *ringpb.Packet_Accepted:
		m.handleAccepted(r, p, b.Accepted)
	case *ringpb.Packet_Write, *ringpb.Packet_Read, *ringpb.Packet_ReadRepair, *ringpb.Packet_Fetch:
		return m.startTask(&task{request: p})
	case *ringpb.Packet_WriteReply:
		m.coordinator.handleWriteReply(p, b.WriteReply)
	case *ringpb.Packet_ReadReply:
		return m.coordinator.handleReadReply(p, b.ReadReply)
	case *ringpb.Packet_ReadRepairAck:
		m.coordinator.handleReadRepairAck(p, b.ReadRepairAck)
	case *ringpb.Packet_Sums:
		return m.handleSums(r, p, b.Sums)
	case *ringpb.Packet_FetchReply:
		return m.handleFetchReply(r, p, b.FetchReply)
	case *ringpb.Packet_HandOff:
		if m.serves(r) && r.pull == nil {
			m.requestSums(r, p.From, ringpb.Purpose_HAND_OFF)
		}
	case *ringpb.Packet_HandOffAck:
		m.handleHandOffAck(r, p, b.HandOffAck)
	case *ringpb.Packet_PreparePurge:
		m.handlePreparePurge(r, p, b.PreparePurge)
	case *ringpb.Packet_PurgeVote:
		m.handlePurgeVote(r, p, b.PurgeVote)
	case *ringpb.Packet_Purge:
		m.handlePurge(r, b.Purge)
	default:
		return ErrMalformed
	}
	return nil
}

// serve handles a request that reads entries. It runs as a task, so the epoch may have changed since
// the request arrived.
func (m *Machine) serve(p *ringpb.Packet) error {
	r := m.ranges[p.Range]
	if !m.checkEpoch(r, p) {
		return nil
	}
	switch b := p.Body.(type) {
	case *ringpb.Packet_Write:
		return m.handleWrite(r, p, b.Write)
	case *ringpb.Packet_Read:
		return m.handleRead(r, p, b.Read)
	case *ringpb.Packet_ReadRepair:
		return m.handleReadRepair(r, p, b.ReadRepair)
	case *ringpb.Packet_Fetch:
		return m.handleFetch(r, p, b.Fetch)
	}
	return ErrMalformed
}

// checkEpoch reports whether a packet belongs to the current epoch of its range. If not, the sender
// receives this store's replica set.
func (m *Machine) checkEpoch(r *keyRange, p *ringpb.Packet) bool {
	ok := p.Phase == r.epoch() || m.cfg.off.epoch && p.Id != 0
	if !ok {
		m.send(p.From, r, &ringpb.Packet_Copies{Copies: r.state.Copies})
	}
	return ok
}

// send sends a message about a range to a store, which may be this one.
func (m *Machine) send(to string, r *keyRange, body ringpb.Body) {
	m.sendPacket(&ringpb.Packet{To: to, Range: uint32(r.id), Phase: r.epoch()}, body)
}

func (m *Machine) sendReply(p *ringpb.Packet, r *keyRange, body ringpb.Body) {
	m.sendPacket(&ringpb.Packet{To: p.From, Range: p.Range, Phase: r.epoch(), Id: p.Id, Round: p.Round}, body)
}

func (m *Machine) sendPacket(p *ringpb.Packet, body ringpb.Body) {
	m.assertLoaded()
	p.From, p.Ring = m.cfg.Self, m.ID()
	p.Body = body
	m.emitWhenDurable(p)
}

// emit delivers a packet to this store, or adds it to the next Ready.
func (m *Machine) emit(p *ringpb.Packet) {
	_, member := m.members[p.To]
	switch {
	case p.To == m.cfg.Self:
		m.local = append(m.local, p)
	case member:
		m.out.Packets = append(m.out.Packets, p)
	}
}
