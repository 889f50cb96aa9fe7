package placement

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// A slot is pinned while it runs an entity that a move would empty. It moves only when its holder leaves.
// The coordinator plans around the pins that it knows. An entity may start after the last report, so the
// holder has the last word: it refuses to release a pinned slot, and the coordinator corrects its plan.

// pinLifetime is two of the periods in which the shell reports.
const pinLifetime = 20 * time.Second

// Pins lists the pinned slots of a kind on one node. It is the shell's input before each view and once
// per load period, and the message that passes that on to the coordinator.
type Pins struct {
	Kind  string
	Slots *slotset.Set
}

// Refused reports the slots of a [Release] with KeepPinned that keep running, because they are pinned or a
// snapshot has failed. The node may have begun to leave since the Release.
type Refused Pins

func (Pins) body()     {}
func (Pins) input()    {}
func (Refused) input() {}

// receivedPins is a member's pinned slots and when they were reported.
type receivedPins struct {
	slots *slotset.Set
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
	k.stalled.Subtract(s)
	k.held.Union(s)
	if !m.view.isUp(m.cfg.Self) {
		m.releaseNext(k)
	}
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
	m.reportPins(now, k)
	if m.view.isUp(m.cfg.Self) {
		m.releaseNext(k)
	}
	return nil
}

// reportPins passes the pins of some kinds on to the coordinator. If there are none, the last report expires.
func (m *Machine) reportPins(now time.Time, kinds ...*tokens) {
	coordinator, ok := m.view.Coordinator()
	for _, k := range kinds {
		k.pinned.Intersect(&k.held)
		switch {
		case !ok || k.pinned.Empty() || !m.view.isUp(m.cfg.Self):
		case coordinator != m.cfg.Self:
			m.send(coordinator, Pins{k.name, k.pinned.Clone()})
		case m.coordinator != nil:
			m.coordinator.handlePins(now, m, m.coordinator.peer(coordinator), Pins{k.name, k.pinned.Clone()})
		}
	}
}

// isUp reports whether a node is a member that stays, and so can keep its pinned slots.
func (v *View) isUp(n member.Node) bool {
	m := v.Find(n)
	return m != nil && m.Status == member.Up
}

// handlePins records a member's pins, and corrects a plan that takes any of them away.
func (c *coordinator) handlePins(now time.Time, m *Machine, p *peer, b Pins) {
	if !m.view.isUp(p.Node) || !m.view.Find(p.Node).Hosts(b.Kind) {
		return
	}
	for _, other := range c.peers {
		if r, ok := other.pins[b.Kind]; ok {
			r.slots.Subtract(b.Slots) // they have moved since that report
		}
	}
	p.pins[b.Kind] = receivedPins{b.Slots.Clone(), now}
	misplaced := b.Slots.Clone()
	misplaced.Subtract(slotsOf(p.Node, c.plans[b.Kind].Target))
	if p.pendingPlans[b.Kind] && !misplaced.Empty() {
		c.replan(now, m, func(group []string) []Span { return c.plans[group[0]].Target })
	}
}

// pinsOf returns the slots that a member has recently reported as pinned for a kind.
func (p *peer) pinsOf(now time.Time, kind string) (pinned slotset.Set) {
	if r, ok := p.pins[kind]; ok && now.Sub(r.at) <= pinLifetime {
		pinned = *r.slots
	}
	return pinned
}

// pinned returns the slots that are pinned on any member, for any of some kinds.
func (c *coordinator) pinned(now time.Time, kinds []string) *slotset.Set {
	all := new(slotset.Set)
	for _, p := range c.peers {
		for _, kind := range kinds {
			all.Union(new(p.pinsOf(now, kind)))
		}
	}
	return all
}

// displaced returns, for each of the peers, the slots that it has pinned and target assigns elsewhere, or nil if
// there are none at all. If two members have pinned a slot for different kinds, the first kind counts.
func (c *coordinator) displaced(now time.Time, kinds []string, target []Span) (byPeer []slotset.Set) {
	var seen slotset.Set
	for _, kind := range kinds {
		for i, p := range c.peers {
			s := p.pinsOf(now, kind)
			if s.Subtract(&seen); s.Empty() {
				continue
			}
			seen.Union(&s)
			if s.Subtract(slotsOf(p.Node, target)); s.Empty() {
				continue
			}
			if byPeer == nil {
				byPeer = make([]slotset.Set, len(c.peers))
			}
			byPeer[i].Union(&s)
		}
	}
	return byPeer
}

// keepPins changes a target so that the pinned slots of some kinds stay where they are. For each, its holder
// gives away one of the substitutes instead, as long as it has any.
func (m *Machine) keepPins(now time.Time, kinds []string, target []Span, substitutes *slotset.Set) []Span {
	displaced := m.coordinator.displaced(now, kinds, target)
	if displaced == nil {
		return target
	}
	units := unitsOf(target)
	for i, p := range m.coordinator.peers {
		own := slotsOf(p.Node, target)
		own.Intersect(substitutes)
		spare := slices.Collect(own.First(displaced[i].Len()).Slots())
		for slot := range displaced[i].Slots() {
			if len(spare) > 0 {
				units[spare[0]], spare = units[slot], spare[1:]
			}
			units[slot] = []slots.Node{slots.Node(p.Address)}
		}
	}
	return m.view.spans(units)
}

// targetsAroundPins returns the target of each kind of a group. A pin applies to the whole group, so that the
// kinds stay colocated. They differ only in slots that two members have pinned for different kinds.
func (m *Machine) targetsAroundPins(now time.Time, group []string, target []Span) (targets [][]Span) {
	substitutes := slotset.All()
	substitutes.Subtract(m.coordinator.pinned(now, group))
	substitutes.Subtract(numberedSlots(m.view.numberedCount(group[0]))) // they are balanced separately
	target = m.keepPins(now, group, target, substitutes)
	for i := range group {
		targets = append(targets, m.keepPins(now, group[i:i+1], target, new(slotset.Set)))
	}
	return targets
}

// Underuse reports a member that runs few entities of a kind, because those of the others are pinned.
type Underuse struct {
	Kind, Address string
}

// minPinnedShare is the smallest share of pinned slots at which chance does not explain an [Underuse].
const minPinnedShare = 48

// Underused returns the hosts that have less than half of their share of a kind's pinned slots. The result is
// empty unless this node is the coordinator.
func (m *Machine) Underused(now time.Time) (list []Underuse) {
	c := m.coordinator
	if c == nil {
		return nil
	}
	for _, kind := range m.view.kinds() {
		total := c.pinned(now, []string{kind}).Len()
		if total < minPinnedShare {
			continue
		}
		hosts, weights := m.view.Hosts(kind), 0
		for _, h := range hosts {
			weights += max(h.Weight, 1)
		}
		for _, h := range hosts {
			p := c.peer(m.view.MemberAt(string(h.Node)).Node)
			own := p.pinsOf(now, kind)
			if share := total * max(h.Weight, 1) / weights; share >= minPinnedShare && 2*own.Len() < share && !p.loading {
				list = append(list, Underuse{kind, string(h.Node)})
			}
		}
	}
	return list
}
