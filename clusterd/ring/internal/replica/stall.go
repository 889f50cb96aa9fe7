package replica

import (
	"maps"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// A store whose disk cannot be written or read is a copy that does not answer. It goes on as a
// coordinator and as a leader, which need no disk.

// diskOut reports whether that is so.
func (m *Machine) diskOut() bool { return m.stalled || m.unread }

// Stall tells that the disk takes long with the records of the last Ready. Whatever else that had
// was not passed on, and counts as lost by the network. Until Stored the machine changes nothing
// that it has.
func (m *Machine) Stall(now time.Time) {
	m.now, m.stalled = now, true
	for _, op := range m.ended {
		m.await(op)
	}
	for _, id := range slices.Sorted(maps.Keys(m.ops)) {
		m.begin(m.ops[id]) // this copy may have answered
	}
}

// Unread tells that the call of the machine before this one will never return, since the disk cannot
// be read. What it was about counts as lost by the network. So whatever has to change together does
// it after all that is read for it.
func (m *Machine) Unread() {
	m.unread, m.local = true, nil
	m.noteDamage()
}

// Readable tells that the disk can be read.
func (m *Machine) Readable() { m.unread = false }

// needsDisk reports whether a message is for this store as a copy, not as a coordinator or leader.
func needsDisk(r *keyRange, p *ringpb.Packet) bool {
	switch p.Body.(type) {
	case *ringpb.Packet_Table, *ringpb.Packet_Copies:
		return false
	case *ringpb.Packet_Written, *ringpb.Packet_Listed, *ringpb.Packet_Mended, *ringpb.Packet_Promise, *ringpb.Packet_Accepted:
		return p.Phase != r.phase()
	}
	return true
}
