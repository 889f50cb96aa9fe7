package replica

import (
	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// A store whose disk cannot be written or read is a replica that does not answer. It continues as a
// coordinator and as a leader, which need no disk.

// diskDown reports whether the disk cannot be written or read.
func (m *Machine) diskDown() bool { return m.stalled || m.unreadable }

// ReportStall reports that the write in flight has failed or timed out. The packets that wait for the
// disk count as lost by the network, and the store accepts no data until [Machine.ReportStored].
func (m *Machine) ReportStall() {
	if !m.stalled {
		m.stalled, m.batches.held = true, nil
		m.dropTasks()
	}
}

// ReportUnreadable reports that a read in flight has failed or timed out. The requests that wait for
// the disk count as lost by the network, and the store accepts no more until [Machine.ReportRead].
func (m *Machine) ReportUnreadable() {
	if !m.unreadable {
		m.unreadable = true
		m.dropTasks()
	}
}

// needsDisk reports whether a message is for this store as a replica, not as a coordinator or leader.
func needsDisk(r *keyRange, p *ringpb.Packet) bool {
	switch p.Body.(type) {
	case *ringpb.Packet_Progress, *ringpb.Packet_Copies:
		return false
	case *ringpb.Packet_WriteReply, *ringpb.Packet_ReadReply, *ringpb.Packet_ReadRepairAck, *ringpb.Packet_Promise, *ringpb.Packet_Accepted:
		return p.Phase != r.epoch()
	}
	return true
}
