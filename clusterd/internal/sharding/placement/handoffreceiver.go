package placement

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/seedjoin/member"
)

// incomingHandOff is a hand-off to this node. It collects the parts, and then lasts until the
// sender confirms with [HandOffDone].
type incomingHandOff struct {
	from       member.Node
	id         uint64
	kind       *tokens
	plan       uint32
	epoch      Epoch
	slots      *slotset.Set
	parts      [][]byte
	missing    int
	stateBytes int // an estimate for all parts
	complete   bool
	refused    bool       // it is complete, and the tokens have stayed with the sender
	timer      retryTimer // resends the final acknowledgement
}

// maxParts bounds the parts of one hand-off, maxIncoming the hand-offs that
// are under way to one node.
const (
	maxParts    = 1 << 16
	maxIncoming = 1 << 16
)

// handlePart stores one part of a hand-off. A duplicate is acknowledged again.
func (m *Machine) handlePart(now time.Time, from member.Node, b Part) error {
	k := m.kind(b.Kind)
	if k == nil || m.drained {
		return ErrKind
	}
	if b.Count == 0 || b.Count > maxParts || b.Index >= b.Count || b.Slots == nil || b.Slots.Empty() {
		return ErrStale
	}
	a := m.findIncoming(from, b.ID)
	if a == nil && k.hasSeenEpoch(b.Slots, b.Epoch) {
		m.send(from, PartAck{ID: b.ID, All: true}) // a duplicate, or superseded by a later holder
		return nil
	}
	if a != nil && a.complete {
		a.sendAck(now, m)
		return nil
	}
	if a == nil {
		if len(m.incoming) >= maxIncoming {
			return ErrLimit
		}
		fits := m.hasRoomFor(b)
		if !fits && !b.Refusable {
			return ErrLimit // the sender retries until there is room, or its leave fails
		}
		a = &incomingHandOff{
			from: from, id: b.ID, kind: k, plan: b.Plan, epoch: b.Epoch, slots: b.Slots,
			parts: make([][]byte, b.Count), missing: int(b.Count), stateBytes: b.stateBytes(),
		}
		m.incoming = append(m.incoming, a)
		if !fits {
			m.refuse(now, a)
			return nil
		}
	}
	return m.storePart(now, a, b)
}

func (m *Machine) findIncoming(from member.Node, id uint64) *incomingHandOff {
	for _, a := range m.incoming {
		if a.id == id && a.from == from {
			return a
		}
	}
	return nil
}

func (m *Machine) storePart(now time.Time, a *incomingHandOff, b Part) error {
	if int(b.Count) != len(a.parts) {
		return ErrStale
	}
	if a.parts[b.Index] == nil {
		// The oldest incomplete hand-off is exempt from the limit. Otherwise two of them could wait
		// for each other to free memory.
		if m.incomingBytes+len(b.Data) > m.cfg.Limit && a != m.firstIncomplete() {
			return ErrLimit
		}
		a.parts[b.Index] = append(make([]byte, 0, len(b.Data)), b.Data...)
		a.missing--
		m.incomingBytes += len(b.Data)
	}
	if a.missing > 0 {
		m.send(a.from, PartAck{ID: a.id, Index: b.Index})
		return nil
	}
	m.install(now, a)
	return nil
}

func (m *Machine) firstIncomplete() *incomingHandOff {
	for _, a := range m.incoming {
		if !a.complete {
			return a
		}
	}
	return nil
}

// install makes this node the holder of the slots of a complete hand-off.
func (m *Machine) install(now time.Time, a *incomingHandOff) {
	packed := slices.Concat(a.parts...)
	m.incomingBytes -= len(packed)
	a.parts, a.complete = nil, true
	// Accept the tokens even if their states cannot be decoded.
	states, _ := decodeStates(packed)
	a.slots = m.acquire(a.kind, a.slots, a.epoch)
	a.kind.unconfirmed.Union(a.slots)
	a.kind.unsettled.Union(a.slots)
	// The plan's view is read from the epoch, since a resent part carries its sender's current view.
	if k := a.kind; a.epoch > issueEpoch(m.view.Number) && (!m.hasPlan(k.table) || a.plan > k.table.planNumber) {
		k.early.Union(a.slots)
		k.earlyPlan = max(k.earlyPlan, a.plan)
	}
	if !a.slots.Empty() {
		m.emit(Run{Kind: a.kind.name, Slots: a.slots.Clone(), From: a.from, States: filterStates(states, a.slots)})
	}
	a.sendAck(now, m)
}

func (a *incomingHandOff) sendAck(now time.Time, m *Machine) {
	m.send(a.from, PartAck{ID: a.id, All: true, Refused: a.refused})
	a.timer.backOff(now, m.cfg.Retry)
}

// handleHandOffDone records that the former holder has let go. Slots that the plan assigns elsewhere may
// move on now.
func (m *Machine) handleHandOffDone(from member.Node, b HandOffDone) error {
	a := m.findIncoming(from, b.ID)
	if a == nil || !a.complete {
		return ErrStale
	}
	m.incoming = slices.DeleteFunc(m.incoming, func(o *incomingHandOff) bool { return o == a })
	a.kind.unconfirmed.Subtract(a.slots)
	m.releaseNext(a.kind)
	return nil
}

// pruneIncoming ends the hand-offs from removed members. An incomplete one is discarded, and a
// complete one counts as confirmed.
func (m *Machine) pruneIncoming() {
	m.incoming = slices.DeleteFunc(m.incoming, func(a *incomingHandOff) bool {
		if m.view.Find(a.from) != nil {
			return false
		}
		if a.complete {
			a.kind.unconfirmed.Subtract(a.slots)
		}
		for _, p := range a.parts {
			m.incomingBytes -= len(p)
		}
		return true
	})
}
