package placement

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/seedjoin/member"
)

// outgoingHandOff is a hand-off that has not been acknowledged: its tokens are in transit. Its slots do not
// run here, and must not be given to any other node.
type outgoingHandOff struct {
	id        uint64
	to        member.Node
	kind      *tokens
	plan      uint32
	epoch     Epoch
	slots     *slotset.Set
	states    []SlotState
	encoded   []byte
	partSize  int // in bytes
	partCount int
	nextPart  int            // the first part that was not sent yet
	inflight  []inflightPart // oldest first
	window    *window
	timer     retryTimer
	required  bool          // see [Part.Required]
	refusedBy []member.Node // the hosts that had no memory for the states, in order
}

// inflightPart is a part that was sent and not acknowledged.
type inflightPart struct {
	index       int
	firstSentAt time.Time
}

// startHandOffs sends stopped slots to their owners: one hand-off for each owner and epoch.
func (m *Machine) startHandOffs(now time.Time, k *tokens, s *slotset.Set, states []SlotState, required bool) {
	type batch struct {
		to    member.Node
		epoch Epoch
	}
	var order []batch
	batches := map[batch]*slotset.Set{}
	for slot := range s.Slots() {
		k.epoch[slot] = k.epoch[slot].next(m.view.Number)
	}
	for first, last := range runs(s, &k.table.target, k.epoch) {
		to, ok := k.table.owner(first)
		if !ok {
			panic("placement: hand-over of a slot without an owner")
		}
		b := batch{to, k.epoch[first]}
		if batches[b] == nil {
			batches[b] = new(slotset.Set)
			order = append(order, b)
		}
		batches[b].AddRange(first, last)
	}
	for _, b := range order {
		m.addHandOff(&outgoingHandOff{
			to: b.to, kind: k, plan: k.table.planNumber, epoch: b.epoch,
			slots: batches[b], states: filterStates(states, batches[b]), required: required,
		})
	}
	m.sendParts(now)
}

// addHandOff puts tokens in transit. The next call of sendParts begins to send them.
func (m *Machine) addHandOff(t *outgoingHandOff) {
	m.nextID++
	t.id, t.encoded = m.nextID, encodeStates(t.states)
	t.partSize = max(partSize, len(t.encoded)/maxParts+1)
	t.partCount = max(1, (len(t.encoded)+t.partSize-1)/t.partSize)
	t.window = m.windowTo(t.to)
	m.outgoing = append(m.outgoing, t)
	t.kind.inTransit += t.slots.Len()
	for first, last := range t.slots.Ranges() {
		t.kind.table.merge(Span{first, last, t.to, t.epoch}, &m.view) // the router is updated only after the acknowledgement
	}
}

// sendParts sends parts for the first time, as many as the windows allow, oldest hand-off first.
func (m *Machine) sendParts(now time.Time) {
	for _, t := range m.outgoing {
		for t.maySend() {
			t.inflight = append(t.inflight, inflightPart{t.nextPart, now})
			t.window.inflight += len(t.partData(t.nextPart))
			t.sendPart(m, t.nextPart)
			t.nextPart++
			t.timer.reset()
			t.scheduleRetry(now, m)
		}
	}
}

// maySend reports whether the next part may go. Tokens without state never wait. A hand-off that has
// begun may always have one part under way: a receiver at its limit accepts parts of its oldest
// hand-off only.
func (t *outgoingHandOff) maySend() bool {
	return t.nextPart < t.partCount && (t.window.inflight < t.window.size || len(t.encoded) == 0 || t.nextPart > 0 && len(t.inflight) == 0)
}

// resend sends again what was sent and not acknowledged.
func (t *outgoingHandOff) resend(now time.Time, m *Machine) {
	if t.nextPart == 0 {
		return // it waits for the window
	}
	for _, p := range t.inflight {
		t.sendPart(m, p.index)
	}
	t.scheduleRetry(now, m)
	if m.adaptive && t.timer.interval >= 8*m.cfg.Retry && !t.window.unresponsive {
		t.window.unresponsive = true
		for _, k := range m.kinds {
			m.releaseNext(k)
		}
	}
}

// scheduleRetry sets the retry timer, late enough for the answer to arrive first.
func (t *outgoingHandOff) scheduleRetry(now time.Time, m *Machine) {
	t.timer.backOff(now, m.cfg.Retry)
	t.timer.at = now.Add(max(t.timer.interval, min(2*t.window.lastRTT, 16*m.cfg.Retry)))
}

func (t *outgoingHandOff) sendPart(m *Machine, i int) {
	m.send(t.to, Part{
		ID: t.id, Kind: t.kind.name, Plan: t.plan, Epoch: t.epoch, Slots: t.slots,
		Index: uint32(i), Count: uint32(t.partCount), Data: t.partData(i), Refusable: true, Required: t.required,
	})
}

// partData returns the state of a part.
func (t *outgoingHandOff) partData(i int) []byte {
	return t.encoded[i*t.partSize : min((i+1)*t.partSize, len(t.encoded))]
}

// ackPart records the acknowledgement of inflight[at].
func (t *outgoingHandOff) ackPart(now time.Time, at int) {
	p := t.inflight[at]
	t.inflight = slices.Delete(t.inflight, at, at+1)
	t.window.ack(len(t.partData(p.index)), now.Sub(p.firstSentAt))
}

// handlePartAck handles the receiver's acknowledgement. If the hand-off is no longer known, its HandOffDone
// was lost, and is resent.
func (m *Machine) handlePartAck(now time.Time, from member.Node, b PartAck) error {
	i := slices.IndexFunc(m.outgoing, func(t *outgoingHandOff) bool { return t.id == b.ID })
	if i < 0 {
		if b.All {
			m.send(from, HandOffDone{ID: b.ID})
		}
		return nil
	}
	t := m.outgoing[i]
	if t.to != from || int64(b.Index) >= int64(t.partCount) {
		return ErrStale
	}
	if !b.All {
		if at := slices.IndexFunc(t.inflight, func(p inflightPart) bool { return p.index == int(b.Index) }); at >= 0 {
			t.ackPart(now, at)
			t.timer.reset()
			t.scheduleRetry(now, m)
			m.sendParts(now)
		}
		return nil
	}
	for len(t.inflight) > 0 {
		t.ackPart(now, 0)
	}
	m.outgoing = slices.Delete(m.outgoing, i, i+1)
	t.kind.inTransit -= t.slots.Len()
	if b.Refused {
		m.takeBack(now, t)
	} else {
		m.emit(Route{Kind: t.kind.name, Slots: t.slots, To: t.to, Epoch: t.epoch})
		m.emit(Forward{Kind: t.kind.name, Slots: t.slots, To: t.to, HadStates: len(t.states) > 0})
	}
	m.send(from, HandOffDone{ID: b.ID})
	m.sendParts(now)
	m.adaptMoveLimit(now, t)
	m.releaseNext(t.kind)
	return nil
}

// longRTT is the round trip time from which latency, not work, bounds how fast slots move.
const longRTT = 10 * time.Millisecond

// longLeave is the time after which a leaving node moves more slots at once, because finishing in time then
// matters more than short pauses. Entities that are slow to stop delay a leave just as latency does.
const longLeave = 2 * time.Second

// adaptMoveLimit lets more slots move at a time if latency bounded a hand-off, and fewer while
// state fills the link. At 64 slots for each round trip of 100 ms, a node could not leave in time.
func (m *Machine) adaptMoveLimit(now time.Time, t *outgoingHandOff) {
	late := !m.leavingSince.IsZero() && now.Sub(m.leavingSince) >= longLeave
	switch k := t.kind; {
	case m.linkIsFull() || len(t.encoded) > t.window.size:
		k.extraMoves /= 2
		k.stallMoves /= 2
	case m.adaptive && (t.window.minRTT >= longRTT || late):
		k.extraMoves = min(k.extraMoves+t.slots.Len(), 15*k.moveLimit)
	}
}

// linkIsFull reports whether state waits for the send window of a responsive member.
func (m *Machine) linkIsFull() bool {
	return slices.ContainsFunc(m.outgoing, func(o *outgoingHandOff) bool { return o.nextPart < o.partCount && !o.window.unresponsive })
}

// abortHandOffs ends the hand-offs to removed members and returns them. Such a member may have run
// the slots until its removal was active. It never handed them on, since it never got our HandOffDone.
func (m *Machine) abortHandOffs() (back []*outgoingHandOff) {
	m.outgoing = slices.DeleteFunc(m.outgoing, func(t *outgoingHandOff) bool {
		if m.view.Find(t.to) != nil {
			return false
		}
		t.kind.inTransit -= t.slots.Len()
		back = append(back, t)
		// They count as stopping until enterView resumes them, so that the new view's claims include them.
		t.kind.stopping.Union(t.slots)
		return true
	})
	return back
}
