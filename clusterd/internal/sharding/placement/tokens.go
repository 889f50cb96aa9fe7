package placement

import (
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// tokens holds this node's tokens for one hosted kind.
type tokens struct {
	name  string
	table *table
	// A slot in custody is in exactly one of held, stopping and the slots of
	// the outgoing hand-offs of this kind.
	held     slotset.Set // runs here
	stopping slotset.Set // the shell was asked to stop it
	stalled  slotset.Set // the part of stopping that was reported as [Stalled]
	pinned   slotset.Set // as the shell last reported: see [Pins]
	// unconfirmed is a part of held: the former holder may not know yet that
	// it arrived, so it must not move on.
	unconfirmed slotset.Set
	// unsettled is a part of held that waits for [Settled]. settling is set while a [Settle] is unanswered.
	unsettled slotset.Set
	settling  bool
	// early is the part of held that arrived under a plan that this node has not received yet. earlyPlan is
	// the highest number of such a plan. These slots must stay, although the current plan would send them
	// back.
	early          slotset.Set
	earlyPlan      uint32
	claimed        slotset.Set // in custody at any time since this view began
	moveLimit      int         // slots that may be on their way at a time
	dropLimit      int         // replaces moveLimit if no member can take the slots over
	extraMoves     int         // allowed beyond moveLimit, where round trips are long
	stallMoves     int         // allowed beyond moveLimit, because slots have stalled in a leave or it is in a [Hurry]
	inTransit      int         // slots in outgoing hand-offs
	remainingMoves int         // the value last reported in [Progress]
	// epoch is the highest epoch under which this node has held or handed off each slot. The table's epoch
	// may be higher, since it includes tokens that are still in transit.
	epoch *[slots.Count]Epoch
}

func newTokens(t *table, moveLimit int) *tokens {
	return &tokens{name: t.name, table: t, moveLimit: moveLimit, dropLimit: moveLimit, epoch: new([slots.Count]Epoch)}
}

// custody returns the slots that are held, stopping or in transit from here.
func (k *tokens) custody(out []*outgoingHandOff) *slotset.Set {
	s := k.held.Clone()
	s.Union(&k.stopping)
	for _, t := range out {
		if t.kind == k {
			s.Union(t.slots)
		}
	}
	return s
}

// moving returns how many slots are on their way from here.
func (k *tokens) moving() int { return k.stopping.Len() + k.inTransit }

// hasSeenEpoch reports whether epoch e, or a higher one, was seen for each of the slots.
func (k *tokens) hasSeenEpoch(s *slotset.Set, e Epoch) bool {
	for slot := range s.Slots() {
		if k.epoch[slot] < e {
			return false
		}
	}
	return true
}

// droppedAmong returns the slots of s that were here under epoch e or a later one, and no longer are. Others may
// not know that yet.
func (k *tokens) droppedAmong(s *slotset.Set, e Epoch) *slotset.Set {
	dropped := new(slotset.Set)
	for slot := range s.Slots() {
		if k.epoch[slot] >= e && !k.held.Has(slot) && !k.stopping.Has(slot) {
			dropped.Add(slot)
		}
	}
	return dropped
}

// expectsTokens reports whether the table has a slot on its way to this node.
func (k *tokens) expectsTokens(self member.Node) bool {
	me := k.table.index[self]
	for slot, at := range k.table.holder {
		if me != 0 && at == me && k.table.epoch[slot] > k.epoch[slot] {
			return true
		}
	}
	return false
}

// acquire makes this node the holder of slots under epoch e, except those for which it has seen that epoch
// or a higher one. It returns what it acquired.
func (m *Machine) acquire(k *tokens, s *slotset.Set, e Epoch) *slotset.Set {
	got := new(slotset.Set)
	for slot := range s.Slots() {
		if k.epoch[slot] < e {
			k.epoch[slot] = e
			got.Add(slot)
		}
	}
	k.held.Union(got)
	k.claimed.Union(got)
	m.markDirty(k.table)
	m.routeToSelf(k, got)
	return got
}

// routeToSelf writes into the table that slots are here.
func (m *Machine) routeToSelf(k *tokens, s *slotset.Set) {
	var spans []Span
	for first, last := range runs(s, &k.table.holder, k.epoch) {
		spans = AppendSpan(spans, Span{first, last, m.cfg.Self, k.epoch[first]})
	}
	m.mergeRoutes(k.table, spans)
}

// resetClaims begins the claims of a new view with what is in custody.
func (m *Machine) resetClaims() {
	for _, k := range m.kinds {
		k.claimed = *k.custody(m.outgoing)
	}
}

// filterStates returns the state of the slots in s.
func filterStates(states []SlotState, s *slotset.Set) []SlotState {
	var list []SlotState
	for _, c := range states {
		if s.Has(c.Slot) {
			list = append(list, c)
		}
	}
	return list
}
