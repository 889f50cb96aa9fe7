package replica

import (
	"maps"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// A store whose disk cannot be written or read is a copy that does not answer. It goes on as a
// coordinator and as a leader, which need no disk.

// diskDown reports whether the disk cannot be written or read.
func (m *Machine) diskDown() bool { return m.stalled || m.unreadable }

// ReportStall reports that storing the records of the last Ready is slow. The rest of that Ready was not
// sent, and counts as lost by the network. The machine takes no data until ReportStored.
func (m *Machine) ReportStall(now time.Time) {
	m.now, m.stalled = now, true
	for _, op := range m.lastFinished {
		m.trackOp(op)
	}
	for _, id := range slices.Sorted(maps.Keys(m.ops)) {
		m.startOp(m.ops[id]) // this copy may have answered
	}
}

// ReportUnreadable reports that the previous call will never return, because the disk cannot be read.
// Its input counts as lost by the network. Handlers must therefore finish their reads before they make
// changes that belong together.
func (m *Machine) ReportUnreadable() {
	m.unreadable, m.local = true, nil
	m.noteDamage()
}

// ReportReadable reports that the disk can be read again.
func (m *Machine) ReportReadable() { m.unreadable = false }

// needsDisk reports whether a message is for this store as a copy, not as a coordinator or leader.
func needsDisk(r *keyRange, p *ringpb.Packet) bool {
	switch p.Body.(type) {
	case *ringpb.Packet_Progress, *ringpb.Packet_Copies:
		return false
	case *ringpb.Packet_WriteReply, *ringpb.Packet_ReadReply, *ringpb.Packet_ReadRepairAck, *ringpb.Packet_Promise, *ringpb.Packet_Accepted:
		return p.Phase != r.epoch()
	}
	return true
}
