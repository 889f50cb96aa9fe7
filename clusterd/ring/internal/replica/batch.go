package replica

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// Changes take effect in memory immediately and reach the disk in numbered batches. While one batch is
// being written, the next one collects changes. A message that vouches for a change is held until the
// batch with that change is durable, even if it is addressed to this store. No other message waits.

// maxBatchBytes is the size at which the open batch is full and tasks wait. A small write to a wide row
// rewrites the whole row, so the size of the input does not bound the size of a batch.
const maxBatchBytes = 8 << 20

// batches tracks the changes that are not durable yet.
type batches struct {
	// open is the number of the batch that collects changes. It starts at 1.
	open uint64
	// stored is the number of the newest durable batch. It equals open-1 unless a write is in flight.
	stored uint64
	// records holds the identities and entries of the open batch.
	records []Record
	// dirty lists the ranges whose state belongs in the open batch, possibly more than once.
	dirty []int
	// bytes is the size of the old and new values in records, and of the replies held since the open
	// batch began.
	bytes int
	// inflight holds the records that are being written. It is empty if no write is in flight.
	inflight []Record
	// lastIdentity and lastState are the newest batches with an identity and with a range's state.
	lastIdentity, lastState uint64
	// held holds the packets that wait for a batch, in the order in which they were sent.
	held []heldPacket
}

// heldPacket is a packet that may be sent once a batch is durable.
type heldPacket struct {
	packet *ringpb.Packet
	batch  uint64
}

// addRecord adds a change to the open batch.
func (m *Machine) addRecord(rec Record) {
	b := &m.batches
	if m.cfg.Volatile {
		b.records, b.bytes = b.records[:0], 0 // only lastRecord needs it
	}
	b.records = append(b.records, rec)
	b.bytes += ValueBytes(rec.old) + ValueBytes(rec.Entry)
}

// lastRecord returns the record that was added last.
func (m *Machine) lastRecord() *Record { return &m.batches.records[len(m.batches.records)-1] }

// updateState applies f to a clone of a range's state and adds the result to the open batch.
func (m *Machine) updateState(r *keyRange, f func(s *ringpb.State)) {
	m.assertLoaded()
	r.state = proto.CloneOf(r.state)
	f(r.state)
	if b := &m.batches; !m.cfg.Volatile {
		b.dirty = append(b.dirty, r.id)
		b.lastState, r.stateBatch, r.changeBatch = b.open, b.open, b.open
	}
}

// sealBatch closes the open batch and returns its records. It returns nil if that batch is empty.
func (m *Machine) sealBatch() []Record {
	b := &m.batches
	records := b.records
	slices.Sort(b.dirty)
	for _, i := range slices.Compact(b.dirty) {
		records = append(records, Record{Range: i, State: m.ranges[i].state})
	}
	if len(records) > 0 {
		b.open++
	}
	b.records, b.dirty, b.bytes, m.space.unwritten = nil, nil, 0, 0
	return records
}

// startWrite returns the next batch to write, or nil if there is none or a write is in flight.
func (m *Machine) startWrite() []Record {
	if m.cfg.Volatile || len(m.batches.inflight) > 0 {
		return nil
	}
	m.batches.inflight = m.sealBatch()
	return m.batches.inflight
}

// ReportStored reports that the records from [Machine.Ready] or [Machine.ReportNoRoom] are durable. It
// releases the messages that depend on them, and ends a stall.
func (m *Machine) ReportStored(now time.Time) {
	m.now, m.stalled = now, false
	b := &m.batches
	b.stored, b.inflight = b.open-1, nil
	b.held = slices.DeleteFunc(b.held, func(h heldPacket) bool {
		if h.batch <= b.stored {
			m.emit(h.packet)
		}
		return h.batch <= b.stored
	})
	m.forgetStoredChanges()
	m.deliverLocal()
}

// isDurable reports whether nothing needs to wait for a batch.
func (m *Machine) isDurable(batch uint64) bool {
	return batch <= m.batches.stored || m.cfg.Volatile || m.cfg.off.sync
}

// emitWhenDurable sends a packet as soon as the changes that it depends on are durable. During a stall
// a packet that would have to wait is dropped.
func (m *Machine) emitWhenDurable(p *ringpb.Packet) {
	switch b, batch := &m.batches, m.dependency(p); {
	case m.isDurable(batch):
		m.emit(p)
	case !m.stalled:
		b.held = append(b.held, heldPacket{p, batch})
		if p.GetWriteReply() == nil {
			b.bytes += proto.Size(p)
		}
	}
}

// dependency returns the newest batch that must be durable before a packet is sent, or 0. By default a
// packet depends on all changes to its range.
func (m *Machine) dependency(p *ringpb.Packet) uint64 {
	r := m.ranges[p.Range]
	switch b := p.Body.(type) {
	case *ringpb.Packet_Write, *ringpb.Packet_Read, *ringpb.Packet_ReadRepair,
		*ringpb.Packet_Prepare, *ringpb.Packet_Accept, *ringpb.Packet_Compare, *ringpb.Packet_Fetch:
		return 0 // a request promises nothing
	case *ringpb.Packet_Copies:
		return 0 // a quorum has durably accepted this replica set
	case *ringpb.Packet_Handshake:
		return m.batches.lastIdentity
	case *ringpb.Packet_Progress:
		if m.diskDown() {
			return 0 // it reports no range as filled
		}
		return m.batches.lastState
	case *ringpb.Packet_ReadReply:
		if m.disk != nil && !b.ReadReply.Dropped {
			return max(r.stateBatch, m.disk.reads.newestBatch)
		}
	}
	return r.changeBatch
}
