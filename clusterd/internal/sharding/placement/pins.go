package placement

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/slots"
)

// A slot is pinned while it runs an entity that a move would empty. The coordinator leaves such slots
// out when it plans by load. Its knowledge is up to a period old, so the holder has the last word: it
// refuses to release a pinned slot, and the coordinator corrects its plan.

// Pins lists the pinned slots of a kind on one node. It is the shell's input once per load period, and
// the message that passes that on to the coordinator.
type Pins struct {
	Kind  string
	Slots *slots.Set
}

// Refused reports the slots of a [Release] with KeepPinned that are pinned, and keep running.
type Refused Pins

func (Pins) body()     {}
func (Pins) input()    {}
func (Refused) input() {}

// receivedPins is a member's pinned slots and when they were reported.
type receivedPins struct {
	slots *slots.Set
	at    time.Time
}

// handleRefused takes back slots that the shell has not stopped.
func (m *Machine) handleRefused(now time.Time, in Refused) error {
	k := m.kind(in.Kind)
	if k == nil {
		return ErrKind
	}
	s := in.Slots.Clone()
	s.Intersect(&k.stopping)
	k.stopping.Subtract(s)
	k.held.Union(s)
	s.Union(&k.pinned)
	return m.setPins(now, Pins{in.Kind, s})
}

// setPins replaces this node's pins and reports them.
func (m *Machine) setPins(now time.Time, in Pins) error {
	k := m.kind(in.Kind)
	if k == nil {
		return ErrKind
	}
	k.pinned = *in.Slots
	k.pinned.Intersect(&k.held)
	switch coordinator, ok := m.view.Coordinator(); {
	case !ok || k.pinned.Empty(): // the last report expires
	case coordinator != m.cfg.Self:
		m.send(coordinator, Pins{k.name, k.pinned.Clone()})
	case m.coordinator != nil:
		m.coordinator.handlePins(now, m, m.coordinator.peer(coordinator), Pins{k.name, k.pinned.Clone()})
	}
	if k.table.keepPinned {
		m.releaseNext(k)
	}
	return nil
}

// handlePins records a member's pins, and corrects a plan by load that takes any of them away.
func (c *coordinator) handlePins(now time.Time, m *Machine, p *peer, b Pins) {
	if m.cfg.IgnorePins || !m.view.Find(p.Node).Hosts(b.Kind) {
		return
	}
	p.pins[b.Kind] = receivedPins{b.Slots, now}
	if !c.plans[b.Kind].KeepPinned || !p.pendingPlans[b.Kind] {
		return
	}
	c.replan(now, m, func(group []string) []Span {
		target := c.plans[group[0]].Target
		if !slices.Contains(group, b.Kind) {
			return target
		}
		// If two members have pinned a slot for different kinds, it must not go back and forth.
		misplaced, units := b.Slots.Clone(), unitsOf(target)
		misplaced.Subtract(m.pinnedAtTarget(now, group, target))
		for slot := range misplaced.Slots() {
			units[slot] = []slots.Node{slots.Node(p.Address)}
		}
		return m.view.spans(units)
	})
}

// pinnedAtTarget returns the slots that their planned owners have pinned for any kind of a group.
func (m *Machine) pinnedAtTarget(now time.Time, group []string, target []Span) *slots.Set {
	all := new(slots.Set)
	for _, p := range m.coordinator.peers {
		var pinned slots.Set
		for _, kind := range group {
			if m.hasPins(now, p, kind) {
				pinned.Union(p.pins[kind].slots)
			}
		}
		pinned.Intersect(slotsOf(p.Node, target))
		all.Union(&pinned)
	}
	return all
}

// hasPins reports whether a member has reported pins of a kind within two periods.
func (m *Machine) hasPins(now time.Time, p *peer, kind string) bool {
	r, ok := p.pins[kind]
	return ok && now.Sub(r.at) <= 2*m.cfg.Rebalance
}
