package replica

import (
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// Request is a write of one entry, or a read between two positions.
type Request struct {
	ID          uint64 // above that of the request before
	Level       Level
	Deadline    time.Time
	Write       *ringpb.Entry // the machine stamps it, unless Stamped is set
	Replaces    *ringpb.Entry // what the writer has read of the key, if anything
	Stamped     bool          // Write.Time is the program's own timestamp
	Read        *ringpb.Read
	WithExpired bool   // also return merged values that have expired
	Prepare     bool   // a conditional write follows the read
	Ballot      Ballot // of a conditional write
}

// Result is the answer to a [Request].
type Result struct {
	ID        uint64
	Err       error
	Shortfall Shortfall       // set with ErrTooFew and ErrUnknownOutcome
	Entries   []*ringpb.Entry // what was read
	Next      string          // the bound for the next page; "" = no more
	DeletedAt int64           // the stamp of the newest deletion, which new siblings must follow
	Skipped   bool            // the read passed over deleted or expired entries
	Clock     int64           // the hybrid logical clock when the request ended
	Ballot    Ballot          // after Prepare: the ballot for the write
	Committed bool            // after Prepare: the entry is decided, and needs no rewrite
}

// Shortfall says how many replicas a request has lacked.
type Shortfall struct {
	Need     int  // replicas that had to answer
	Have     int  // those that could be reached or, if TimedOut, have answered
	TimedOut bool // enough could be reached
}

// Submit starts a request. Its result appears in a later [Ready], perhaps the next one.
func (m *Machine) Submit(now time.Time, req Request) {
	m.now = now
	m.coordinator.submit(req)
	m.deliverLocal()
}

// Expire ends a request before its deadline.
func (m *Machine) Expire(now time.Time, id uint64) {
	m.now = now
	m.coordinator.expire(id)
	m.deliverLocal()
}

// drainCoordinator passes on the output of the coordinator.
func (m *Machine) drainCoordinator() {
	out := m.coordinator.takeOutput()
	for _, p := range out.packets {
		m.sendPacket(p, p.Body)
	}
	m.out.Results = append(m.out.Results, out.results...)
	for _, h := range out.hints {
		m.storeHint(h)
	}
}
