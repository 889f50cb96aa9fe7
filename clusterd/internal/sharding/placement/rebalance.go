package placement

import (
	"time"

	"github.com/pando-go/pando/clusterd/internal/sharding/loadbalance"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// Usage is an input: the load of a kind's slots on this node in the last period. A shell with
// little load sends none.
type Usage LoadReport

func (Usage) input() {}

// MaxHot bounds the slots that a report names. The rest of its total is taken to
// be spread evenly over the other slots of the node.
const MaxHot = 256

// receivedLoad is a report and when it came.
type receivedLoad struct {
	LoadReport
	at time.Time
}

// handleUsage passes this node's load on to the coordinator.
func (m *Machine) handleUsage(now time.Time, r LoadReport) error {
	coordinator, ok := m.view.Coordinator()
	if !ok {
		return ErrStale
	}
	if coordinator != m.cfg.Self {
		m.send(coordinator, r)
		return nil
	}
	return m.handleLoadReport(now, m.cfg.Self, r)
}

// handleLoadReport records a member's load. The coordinator rebalances by load at most once a period,
// and not during moves or a rolling upgrade.
func (m *Machine) handleLoadReport(now time.Time, from member.Node, r LoadReport) error {
	c := m.coordinator
	if c == nil || len(r.Hot) > MaxHot || c.peer(from) == nil || m.table(r.Kind) == nil {
		return ErrStale
	}
	c.peer(from).loads[r.Kind] = receivedLoad{r, now}
	if now.Sub(c.lastReportAt) > 2*m.cfg.Rebalance {
		c.loadCheckedAt = now.Add(m.cfg.Rebalance) // the first reports cover less than a whole period
	}
	c.lastReportAt = now
	if m.cfg.Rebalance <= 0 || now.Sub(c.loadCheckedAt) < m.cfg.Rebalance || c.awaitsAnswers() || !c.upgradeDeadline.IsZero() {
		return nil
	}
	c.loadCheckedAt = now
	c.replan(now, m, func(group []string) []Span { return m.rebalanceByLoad(now, group) })
	return nil
}

// rebalanceByLoad changes where the slots of a group of kinds ought to be if their load is uneven.
func (m *Machine) rebalanceByLoad(now time.Time, group []string) []Span {
	old := m.coordinator.plans[group[0]].Target
	if len(old) == 0 {
		return nil // nobody may own them
	}
	units, pinned, hosts := unitsOf(old), m.coordinator.pinned(now, group), m.view.Hosts(group[0])
	b := loadbalance.Input[slots.Node]{
		Units: units, Load: m.estimateLoad(now, group, old), Pinned: func(slot int) bool { return pinned.Has(uint16(slot)) },
	}
	for _, h := range hosts {
		b.AddNode(h.Node, h.Weight)
	}
	next := b.Relieve()
	spreadNumbered(next, units, m.view.numberedCount(group[0]), hosts)
	return m.view.spans(next)
}

// estimateLoad estimates the messages of each slot from the reports of two periods.
func (m *Machine) estimateLoad(now time.Time, group []string, target []Span) []uint64 {
	load := make([]uint64, slots.Count)
	for _, kind := range group {
		for _, p := range m.coordinator.peers {
			u, ok := p.loads[kind]
			if !ok || now.Sub(u.at) > 2*m.cfg.Rebalance {
				continue
			}
			if pinned := p.pinsOf(now, kind); !pinned.Empty() { // none of this load can move, so any pinned slot may stand for it
				for slot := range pinned.First(1).Slots() {
					load[slot] += u.Total
				}
				continue
			}
			rest, hot := u.Total, new(slotset.Set)
			for _, l := range u.Hot {
				load[l.Slot%slots.Count] += uint64(l.Messages)
				rest -= min(rest, uint64(l.Messages))
				hot.Add(l.Slot)
			}
			others := slotsOf(p.Node, target)
			others.Subtract(hot)
			if n := uint64(others.Len()); n > 0 {
				for slot := range others.Slots() {
					load[slot] += rest / n
				}
			}
		}
	}
	return load
}

// unitsOf is the inverse of [View.spans].
func unitsOf(target []Span) [][]slots.Node {
	units := make([][]slots.Node, slots.Count)
	for _, r := range target {
		for slot := int(r.First); slot <= int(r.Last); slot++ {
			units[slot] = []slots.Node{slots.Node(r.Node.Address)}
		}
	}
	return units
}

// slotsOf returns the slots that target assigns to n.
func slotsOf(n member.Node, target []Span) *slotset.Set {
	s := new(slotset.Set)
	for _, r := range target {
		if r.Node == n {
			s.AddRange(r.First, r.Last)
		}
	}
	return s
}
