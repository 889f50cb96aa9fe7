package placement

import (
	"slices"
	"strconv"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/sharding/slotplan"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// kindGroups groups the kinds of the view by their hosts. The kinds of a group place their slots alike, so
// that keys with the same hash tag are on the same node. Kinds with different counts of numbered entities
// are in separate groups.
func (m *Machine) kindGroups() (list [][]string) {
	index := map[string]int{} // into list
	for _, kind := range m.view.kinds() {
		var b strings.Builder
		for _, h := range m.view.Hosts(kind) {
			b.WriteString(string(h.Node))
			b.WriteByte(' ')
		}
		b.WriteString(strconv.Itoa(m.view.numberedCount(kind)))
		if i, ok := index[b.String()]; ok {
			list[i] = append(list[i], kind)
		} else {
			index[b.String()], list = len(list), append(list, []string{kind})
		}
	}
	return list
}

// targetOf plans the placement of a group of kinds: balanced, except during a rolling upgrade, and
// with few moves. The result is empty if no member may own them.
func (m *Machine) targetOf(group []string) []Span {
	if !m.view.Hosted(group[0]) {
		return nil
	}
	now := m.placementOf(group)
	return m.view.spans(m.viewForPlan(group[0], now).plan(group[0], now, !m.coordinator.upgradeDeadline.IsZero()))
}

// placementOf returns where the slots of a group of kinds are, or will be after the latest plan of this view.
// Where the kinds differ, the first that has a holder for the slot counts.
func (m *Machine) placementOf(group []string) [][]slots.Node {
	if latest, ok := m.coordinator.plans[group[0]]; ok {
		return unitsOf(latest.Target)
	}
	now := make([][]slots.Node, slots.Count)
	for _, kind := range group {
		t := m.table(kind)
		at := make([][]slots.Node, len(t.nodes)) // indexed like t.nodes
		for i, n := range t.nodes[1:] {
			at[i+1] = []slots.Node{slots.Node(n.Address)}
		}
		for slot, i := range t.holder {
			if now[slot] == nil {
				now[slot] = at[i]
			}
		}
	}
	return now
}

// plan returns where the slots of a kind that is hosted ought to be. now is where they are.
func (v *View) plan(kind string, now [][]slots.Node, rolling bool) [][]slots.Node {
	hosts := v.Hosts(kind)
	plan := slotplan.Planner{}.Plan(now, hosts)
	spreadNumbered(plan, now, v.numberedCount(kind), hosts)
	if rolling {
		v.adjustForUpgrade(kind, now, plan)
	}
	return plan
}

// Preview returns the moves that the next view's plan would make if some members left and others
// joined. Those that join count as hosts of the newest version.
func (v *View) Preview(kind string, now [][]slots.Node, join []slots.Member, leave []string) []slots.Movement {
	next := View{Members: slices.DeleteFunc(slices.Clone(v.Members), func(m Member) bool { return slices.Contains(leave, m.Address) })}
	youngest := v.youngestHost(kind)
	for _, j := range join {
		m := youngest
		m.Address, m.Status, m.Kinds, m.Weight = string(j.Node), member.Up, []string{kind}, j.Weight
		next.Members = append(next.Members, m)
	}
	if !next.Hosted(kind) {
		return nil
	}
	return slotplan.Movements(now, next.plan(kind, now, true))
}

// spans converts a plan to the form in which it is sent.
func (v *View) spans(plan [][]slots.Node) (list []Span) {
	var to member.Node
	for slot, where := range plan {
		if to.Address != string(where[0]) {
			to = v.MemberAt(string(where[0])).Node
		}
		list = AppendSpan(list, Span{uint16(slot), uint16(slot), to, 0})
	}
	return list
}
