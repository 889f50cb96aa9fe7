package gossipstore

import (
	"maps"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
)

// flushes tracks the requests to write the tables to disk. A member with a store counts for a write's
// level once it confirms a request that was made after it had the write. Requests are numbered, and a
// confirmation covers all earlier ones. The maps have the highest number by UID, this node's included.
type flushes struct {
	number    uint64   // the number of this node's latest request
	unsent    []uint64 // the members to ask with the next request
	confirmed map[uint64]uint64
	received  map[uint64]uint64 // requests that wait for TakeUnstored
	writing   map[uint64]uint64 // requests that wait for Stored
}

func newFlushes(number uint64) flushes {
	return flushes{number: number, confirmed: map[uint64]uint64{}, received: map[uint64]uint64{}, writing: map[uint64]uint64{}}
}

// needsFlush reports whether a write has yet to reach a member's store.
func (m *Machine) needsFlush(w *wait, uid uint64) bool {
	return w.lastPull == 0 && !m.cfg.off.flush && m.view.Stored[uid] && (w.flushes[uid] == 0 || m.flush.confirmed[uid] < w.flushes[uid])
}

// requestFlush queues a request to a member that has a write in memory, if it needs one.
func (m *Machine) requestFlush(w *wait, uid uint64) {
	if !m.needsFlush(w, uid) {
		return
	}
	if w.flushes == nil {
		w.flushes = map[uint64]uint64{}
	}
	if w.flushes[uid] == 0 { // a repeated request must not invalidate the reply of a slow disk
		w.flushes[uid] = m.flush.number + 1
	}
	m.flush.unsent = append(m.flush.unsent, uid)
}

// repeatFlushes asks again the members that have a write and have not confirmed storing it.
func (m *Machine) repeatFlushes(w *wait) {
	for _, n := range m.view.Members {
		if w.acks[n.UID] {
			m.requestFlush(w, n.UID)
		}
	}
}

// sendFlushes sends one request per member for all the writes that have queued one.
func (m *Machine) sendFlushes() {
	f := &m.flush
	if len(f.unsent) == 0 {
		return
	}
	f.number++
	for _, n := range m.view.Members {
		switch {
		case !slices.Contains(f.unsent, n.UID):
		case n == m.cfg.Self:
			f.received[n.UID] = f.number
		default:
			m.send(n, &spreadpb.Packet_Flush{Flush: f.number})
		}
	}
	f.unsent = nil
}

// flushDue reports whether a request waits. A joining node cannot serve one: the write may still be
// buffered.
func (m *Machine) flushDue() bool { return m.join.ready && len(m.flush.received) > 0 }

// beginFlush assigns the waiting requests to the disk write that begins now.
func (m *Machine) beginFlush() {
	if m.flushDue() {
		maps.Copy(m.flush.writing, m.flush.received)
		clear(m.flush.received)
	}
}

// Stored reports that all results of [Machine.TakeUnstored] so far are on disk, with their checkpoint.
func (m *Machine) Stored(now time.Time) {
	m.now = now
	if !m.join.ready { // the last write may have had no checkpoint
		return
	}
	for _, n := range m.view.Members {
		switch number, ok := m.flush.writing[n.UID]; {
		case !ok:
		case n == m.cfg.Self:
			m.handleFlushed(n.UID, number)
		default:
			m.send(n, &spreadpb.Packet_Flushed{Flushed: number})
		}
	}
	clear(m.flush.writing)
}

func (m *Machine) handleFlush(from, number uint64) {
	m.flush.received[from] = max(m.flush.received[from], number)
}

func (m *Machine) handleFlushed(from, number uint64) {
	m.flush.confirmed[from] = max(m.flush.confirmed[from], number)
	m.completeWaits()
}
