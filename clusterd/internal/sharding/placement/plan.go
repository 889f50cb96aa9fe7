package placement

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// A plan says where the slots of a kind should be in one view. The coordinator makes it from the claims of
// all hosts, so it also includes their current locations. It is sent to every member that routes messages.
//
// Each holder then hands off its slots independently, a few at a time. A message that reaches the wrong
// node meanwhile is forwarded, and its sender gets a correction. Until a member has the plan of its view,
// it keeps its slots and its routes.

// handlePlan adopts a plan from the active view's coordinator and answers with this node's
// progress.
func (m *Machine) handlePlan(coordinator member.Node, b Plan) error {
	if !m.view.validPlan(b) {
		return ErrStale
	}
	t := m.table(b.Kind)
	if t == nil {
		return ErrKind
	}
	m.adoptPlan(t, b)
	if left := m.remainingMoves(t); left > 0 {
		m.send(coordinator, PlanAck{Kind: t.name, Number: t.planNumber, Left: uint32(left)})
	} else {
		t.completionSent = false
		m.markDirty(t) // reportProgress answers
	}
	return nil
}

// validPlan reports whether a plan assigns each slot to a host of the kind. A plan may be empty
// only if no member may own the kind.
func (v *View) validPlan(b Plan) bool {
	if len(b.Target) == 0 {
		return !v.Hosted(b.Kind)
	}
	next := 0
	for _, r := range b.Target {
		m := v.Find(r.Node)
		if int(r.First) != next || r.Last < r.First || m == nil || !m.Hosts(b.Kind) {
			return false
		}
		next = int(r.Last) + 1
	}
	return next == slots.Count
}

// adoptPlan makes a plan the one to follow, unless it is an old one.
func (m *Machine) adoptPlan(t *table, b Plan) {
	if m.hasPlan(t) && b.Number <= t.planNumber {
		return
	}
	m.mergeRoutes(t, b.Current)
	t.setTarget(m.view.Number, b.Number, b.Target, m.cfg.Self)
	m.markDirty(t)
	if k := m.kind(t.name); k != nil {
		if k.earlyPlan <= b.Number {
			k.early.Clear()
		}
		m.releaseNext(k)
	}
}

// mergeRoutes merges spans into a table and emits a [Route] for each change.
func (m *Machine) mergeRoutes(t *table, spans []Span) {
	for _, r := range spans {
		changed := t.merge(r, &m.view)
		if k := m.kind(t.name); k != nil && r.Node == m.cfg.Self {
			dropped := k.droppedAmong(changed, r.Epoch) // the router would wait for their tokens
			t.clearHolders(dropped)
			changed.Subtract(dropped)
		}
		if !changed.Empty() {
			node := r.Node
			if m.view.Find(node) == nil {
				node.UID, node.Address = 0, ""
			}
			m.emit(Route{Kind: t.name, Slots: changed, To: node, Epoch: r.Epoch})
		}
	}
}

// hasPlan reports whether the plan of the active view is here.
func (m *Machine) hasPlan(t *table) bool { return t.planView != 0 && t.planView == m.view.Number }

// releaseNext releases the next batch of slots that the plan assigns elsewhere. The batch is
// limited, so that an entity that moves waits for few others.
func (m *Machine) releaseNext(k *tokens) {
	m.markDirty(k.table)
	if !m.hasPlan(k.table) || m.view.Shutdown {
		return
	}
	m.maybeSettle(k)
	unanswered, unresponsive := m.unansweredSlots(k)
	limit := k.moveLimit
	if m.adaptive && !m.view.Hosted(k.name) { // no receiver sets the pace, and each batch costs CPU time
		limit = k.dropLimit
	}
	// Wait until a quarter of the limit is free. If each acknowledgement released only as many slots as it
	// freed, hand-offs would split until each had one slot.
	room := limit + k.extraMoves + k.stallMoves + unanswered + k.stalled.Len() - k.moving()
	if k.inTransit > 0 && room < k.moveLimit/4 {
		return
	}
	s := k.held // a copy
	s.Subtract(&k.unconfirmed)
	s.Subtract(&k.unsettled)
	s.Subtract(&k.early)
	s.Subtract(&k.table.owned)
	keepPinned := m.view.isUp(m.cfg.Self)
	if keepPinned {
		s.Subtract(&k.pinned)
	}
	if unanswered > 0 {
		for slot := range s.Clone().Slots() {
			if slices.Contains(unresponsive, k.table.target[slot]) {
				s.Remove(slot)
			}
		}
	}
	if room <= 0 || s.Empty() {
		return
	}
	batch := s.First(room)
	k.held.Subtract(batch)
	k.stopping.Union(batch)
	m.emit(Release{Kind: k.name, Slots: batch, KeepPinned: keepPinned})
}

// unansweredSlots returns how many slots of a kind are in transit to unresponsive members, and those
// members' indexes in the table. Such slots hold up no others, and no more follow them.
func (m *Machine) unansweredSlots(k *tokens) (n int, unresponsive []uint16) {
	for _, t := range m.outgoing {
		if t.kind == k && t.window.unresponsive {
			n, unresponsive = n+t.slots.Len(), append(unresponsive, k.table.index[t.to])
		}
	}
	return n, unresponsive
}

// SetMoveLimit bounds the slots of a kind that this node hands off at a time, to between 1 and
// Config.Moves. Slots with many entities call for a lower limit. The default of Config.Moves does not
// apply to slots that no member can take over.
func (m *Machine) SetMoveLimit(kind string, moves int) {
	if k := m.kind(kind); k != nil {
		k.dropLimit = max(moves, 1)
		k.moveLimit = min(k.dropLimit, m.cfg.Moves)
	}
}

// remainingMoves returns how many slots of a kind are yet to come here or to go.
func (m *Machine) remainingMoves(t *table) int {
	k := m.kind(t.name)
	if k == nil {
		return 0
	}
	missing, extra := t.owned.Clone(), k.held.Clone()
	missing.Subtract(&k.held)
	extra.Subtract(&t.owned)
	return missing.Len() + extra.Len() + k.moving()
}

// markDirty queues tables for reportProgress, which must not scan them all: there may be a thousand
// kinds.
func (m *Machine) markDirty(tables ...*table) {
	for _, t := range tables {
		if !t.dirty {
			t.dirty = true
			m.dirtyTables = append(m.dirtyTables, t)
		}
	}
}

// reportProgress reports each step towards a plan to the shell. It also tells the coordinator, once, when
// this node has completed the plan.
func (m *Machine) reportProgress() {
	coordinator, ok := m.view.Coordinator()
	tables := m.dirtyTables
	m.dirtyTables = nil
	for _, t := range tables {
		t.dirty = false
		if !m.hasPlan(t) || !ok {
			continue
		}
		left := m.remainingMoves(t)
		if k := m.kind(t.name); k != nil && left != k.remainingMoves {
			k.remainingMoves = left
			m.emit(Progress{Kind: t.name, Plan: t.planNumber, Left: left})
		}
		if left > 0 || t.completionSent {
			continue
		}
		t.completionSent = true
		p := PlanAck{Kind: t.name, Number: t.planNumber}
		if k := m.kind(t.name); k != nil {
			p.Current = t.spans(&k.held)
		}
		if coordinator == m.cfg.Self {
			m.toSelf = append(m.toSelf, p)
		} else {
			m.send(coordinator, p)
		}
	}
}

// fetchPlans requests the view's plans if this node hosts nothing. The coordinator sends them
// unasked to hosts only.
func (m *Machine) fetchPlans(now time.Time) {
	coordinator, ok := m.view.Coordinator()
	lacks := slices.ContainsFunc(m.tables, func(t *table) bool { return !m.hasPlan(t) })
	if len(m.kinds) > 0 || !ok || !lacks {
		m.fetchTimer = retryTimer{}
		return
	}
	m.send(coordinator, FetchPlans{})
	m.fetchTimer.backOff(now, m.cfg.Retry)
}

// handleCorrection merges another node's routes.
func (m *Machine) handleCorrection(b Correction) error {
	t := m.table(b.Kind)
	if t == nil {
		return ErrKind
	}
	m.mergeRoutes(t, b.Current)
	return nil
}

// Correction returns the [Correction] for a node that used a stale route to slots of a kind; false if
// their homes are unknown.
func (m *Machine) Correction(to member.Node, kind string, s *slotset.Set) (Packet, bool) {
	t := m.table(kind)
	if t == nil {
		return Packet{}, false
	}
	now := t.spans(s)
	return Packet{to, Message{m.view.Number, Correction{kind, now}}}, len(now) > 0
}
