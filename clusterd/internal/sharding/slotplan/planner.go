package slotplan

import (
	"cmp"
	"math"
	"slices"

	"github.com/pando-go/pando/clusterd/slots"
)

// A plan is made for units, which are single slots or shards of neighbouring
// slots, and says for each which nodes hold it, the primary first. It is made
// in two steps, since they cost differently:
//
//  1. Who holds copies. A copy that appears on another node is data that
//     travels, so those that can stay do. Each node gets an exact quota of
//     copies, its weighted share rounded down or up, and the nodes that would
//     have to give something up anyway are those that are rounded down.
//  2. Who of the holders is primary. That moves no data. The same quota, filled
//     by shifting the primary along chains of units that two nodes share.

// Planner makes plans. The zero Planner plans primaries alone.
type Planner struct {
	Copies int // holders of each unit, the primary counted; less than 1 = 1. With fewer members, all of them
}

// Plan returns for each unit its holders, the primary first. current is where
// the units are now, in the same form; units that nobody holds are empty there,
// and nodes that are not among members do not count. The result is a function
// of the arguments: of equal choices the lower node is taken.
//
// Without zones, and where all weights are equal, copies and primaries of any
// two members differ by one at most. No unit has two copies on one node, and
// with z zones at most ⌈Copies/z⌉ in one of them, so where there are as many
// zones as copies no replica is in its primary's zone; where zones differ in
// size that may cost balance.
func (p Planner) Plan(current [][]slots.Node, members []slots.Member) [][]slots.Node {
	a := newAssignment(max(p.Copies, 1), current, members)
	if len(a.members) > 0 {
		a.dropExcess()
		a.placeMissing()
		a.balancePrimaries()
	}
	return a.result()
}

// assignment is a plan under construction. Nodes are indices into members.
type assignment struct {
	members    []slots.Member
	copies     int // wanted of each unit
	maxPerZone int // of one unit, at most
	zone       []int
	zones      int
	units      [][]int // holders; the primary first after balancePrimaries
	previous   [][]int // by unit: the holders that it had
	pinned     []bool  // by unit: its primary stays; nil = none does
	quota      []int   // copies of each node
	count      []int
}

func newAssignment(copies int, current [][]slots.Node, members []slots.Member) *assignment {
	a := &assignment{members: slices.Clone(members)}
	slices.SortFunc(a.members, func(x, y slots.Member) int { return cmp.Compare(x.Node, y.Node) })
	a.members = slices.CompactFunc(a.members, func(x, y slots.Member) bool { return x.Node == y.Node })
	a.copies = min(copies, len(a.members))
	a.scaleWeights(len(current))
	a.numberZones()
	a.count = make([]int, len(a.members))
	index := map[slots.Node]int{}
	for i, m := range a.members {
		index[m.Node] = i
	}
	a.units, a.previous = make([][]int, len(current)), make([][]int, len(current))
	room := make([]int, 2*len(current)*a.copies) // for the holders of all units, now and before
	for u, holders := range current {
		at := 2 * u * a.copies
		unit, before := room[at:at:at+a.copies], room[at+a.copies:at+a.copies]
		for _, node := range holders {
			if i, ok := index[node]; ok && len(unit) < a.copies && a.canHold(unit, i) {
				unit = append(unit, i)
				a.count[i]++
			}
		}
		a.units[u], a.previous[u] = unit, append(before, unit...)
	}
	a.setQuotas()
	return a
}

// scaleWeights makes each weight at least 1, and their sum small enough to be multiplied by
// the number of all copies.
func (a *assignment) scaleWeights(units int) {
	limit, divisor := math.MaxInt/(len(a.members)+1)/(units*a.copies+1)+1, 1
	for _, m := range a.members {
		divisor = max(divisor, m.Weight/limit+1)
	}
	for i, m := range a.members {
		a.members[i].Weight = max(m.Weight/divisor, 1)
	}
}

func (a *assignment) numberZones() {
	index := map[string]int{}
	for _, m := range a.members {
		if _, ok := index[m.Zone]; !ok {
			index[m.Zone] = len(index)
		}
		a.zone = append(a.zone, index[m.Zone])
	}
	a.zones = len(index)
	a.maxPerZone = (a.copies + max(a.zones, 1) - 1) / max(a.zones, 1)
	a.maxPerZone = max(a.maxPerZone, a.minPerZone())
}

// minPerZone is the least number of copies of a unit that one zone must take when
// the other zones have too few nodes.
func (a *assignment) minPerZone() int {
	size := make([]int, a.zones)
	for _, z := range a.zone {
		size[z]++
	}
	for limit := 1; ; limit++ {
		room := 0
		for _, n := range size {
			room += min(n, limit)
		}
		if room >= a.copies {
			return limit
		}
	}
}

// canHold tells whether a unit may have one more copy at node i.
func (a *assignment) canHold(unit []int, i int) bool {
	same := 0
	for _, o := range unit {
		if o == i {
			return false
		}
		if a.zone[o] == a.zone[i] {
			same++
		}
	}
	return same < a.maxPerZone
}

// setQuotas shares the copies among the zones, then each zone's among its nodes.
func (a *assignment) setQuotas() {
	zones := make([]quotaRequest, a.zones)
	for i, m := range a.members {
		z := &zones[a.zone[i]]
		z.weight += m.Weight
		z.have += a.count[i]
		z.limit = min(z.limit+len(a.units), a.maxPerZone*len(a.units))
	}
	a.quota = make([]int, len(a.members))
	for z, total := range apportion(a.copies*len(a.units), zones) {
		var nodes []quotaRequest
		var which []int
		for i, m := range a.members {
			if a.zone[i] == z {
				nodes = append(nodes, quotaRequest{weight: m.Weight, have: a.count[i], limit: len(a.units)})
				which = append(which, i)
			}
		}
		for k, n := range apportion(total, nodes) {
			a.quota[which[k]] = n
		}
	}
}

// dropExcess drops copies from nodes that are over their quota. It starts at the last unit, so that
// a contiguous range stays, and prefers replicas to primaries. A unit loses a second copy only as a
// last resort, since a single new node could not take both.
func (a *assignment) dropExcess() {
	a.dropExcessReplicas()
	for _, second := range []bool{false, true} {
		for u := len(a.units) - 1; u >= 0; u-- {
			for k := len(a.units[u]) - 1; k >= 0; k-- {
				if i := a.units[u][k]; a.count[i] > a.quota[i] && (second || len(a.units[u]) == a.copies) {
					a.dropCopy(u, k)
				}
			}
		}
	}
}

// dropExcessReplicas drops at most one replica of each unit, from the node with the fewest other
// replicas to choose from. A node with many primaries would otherwise lose some of those.
func (a *assignment) dropExcessReplicas() {
	choice := make([]int, len(a.members)) // of each node: replicas in the units to come, less those it has to drop
	for i := range choice {
		choice[i] = a.quota[i] - a.count[i]
	}
	for _, unit := range a.units {
		if len(unit) == a.copies {
			for _, i := range unit[1:] {
				choice[i]++
			}
		}
	}
	for u := len(a.units) - 1; u >= 0; u-- {
		unit, drop := a.units[u], 0
		if len(unit) < a.copies {
			continue
		}
		for k := len(unit) - 1; k > 0; k-- {
			if i := unit[k]; a.count[i] > a.quota[i] && (drop == 0 || choice[i] < choice[unit[drop]]) {
				drop = k
			}
		}
		for k, i := range unit {
			if k > 0 && k != drop {
				choice[i]--
			}
		}
		if drop > 0 {
			a.dropCopy(u, drop)
		}
	}
}

func (a *assignment) dropCopy(u, k int) {
	a.count[a.units[u][k]]--
	a.units[u] = slices.Delete(a.units[u], k, k+1)
}

// heldBefore tells whether node i held unit u before the plan.
func (a *assignment) heldBefore(u, i int) bool { return slices.Contains(a.previous[u], i) }

// placeMissing gives the missing copies of units to nodes that are under their quota. With single
// copies the same node is picked as long as possible, so that it gets a contiguous range.
func (a *assignment) placeMissing() {
	last := 0
	for u := range a.units {
		for len(a.units[u]) < a.copies {
			i := a.pickNode(u, last)
			if (i < 0 || a.count[i] >= a.quota[i]) && a.placeBySwap(u) { // no node under its quota can hold u
				continue
			}
			if i < 0 {
				break
			}
			a.units[u] = append(a.units[u], i)
			a.count[i]++
			last = i
		}
	}
}

// pickNode returns the node for a new copy of unit u: of those that can hold it, the one furthest
// under its quota, or least over it. It returns -1 if none can.
func (a *assignment) pickNode(u, last int) int {
	if a.copies == 1 && a.count[last] < a.quota[last] {
		return last
	}
	best := -1
	for i := range a.members {
		if (best < 0 || a.quota[i]-a.count[i] > a.quota[best]-a.count[best]) && a.canHold(a.units[u], i) {
			best = i
		}
	}
	return best
}

// placeBySwap places a copy of unit u on a node that passes its copy of another unit v to a node
// under its quota. It first tries swaps that move no extra data: the copy of v is new, or the node
// held u before.
func (a *assignment) placeBySwap(u int) bool {
	for pass := range 2 {
		for v := range a.units {
			for k := len(a.units[v]) - 1; k >= 0; k-- {
				y := a.units[v][k]
				costs := a.heldBefore(v, y) && !a.heldBefore(u, y)
				if v == u || costs != (pass == 1) || !a.canHold(a.units[u], y) {
					continue
				}
				if a.swapWith(u, v, k) {
					return true
				}
			}
		}
	}
	return false
}

func (a *assignment) swapWith(u, v, k int) bool {
	y := a.units[v][k]
	rest := slices.Delete(append(make([]int, 0, 8), a.units[v]...), k, k+1) // on the stack
	for d := range a.members {
		if a.count[d] >= a.quota[d] || !a.canHold(rest, d) {
			continue
		}
		a.units[v] = append(slices.Delete(a.units[v], k, k+1), d)
		a.units[u] = append(a.units[u], y)
		a.count[d]++
		return true
	}
	return false
}

func (a *assignment) result() [][]slots.Node {
	out, all := make([][]slots.Node, len(a.units)), make([]slots.Node, 0, len(a.units)*a.copies)
	for u, unit := range a.units {
		start := len(all)
		for _, i := range unit {
			all = append(all, a.members[i].Node)
		}
		out[u] = slices.Clip(all[start:])
	}
	return out
}
