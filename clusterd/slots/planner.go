package slots

import (
	"cmp"
	"math"
	"slices"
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

// Node names a node to placement: its address, or whatever else stays the same
// as long as it keeps its data.
type Node string

// Member is a node that a [Planner] may use.
type Member struct {
	Node   Node
	Zone   string // copies of a unit are spread over zones; "" is a zone like others
	Weight int    // its share is proportional to it; less than 1 = 1
}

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
func (p Planner) Plan(current [][]Node, members []Member) [][]Node {
	b := newBoard(max(p.Copies, 1), current, members)
	if len(b.members) > 0 {
		b.shed()
		b.fill()
		b.electAll()
	}
	return b.result()
}

// board is a plan in the making. Nodes are indices into members.
type board struct {
	members []Member
	copies  int // wanted of each unit
	perZone int // of one unit, at most
	zone    []int
	zones   int
	units   [][]int // holders; the primary first once elected
	before  [][]int // by unit: the holders that it had
	fixed   []bool  // by unit: its primary stays; nil = none does
	quota   []int   // copies of each node
	count   []int
}

func newBoard(copies int, current [][]Node, members []Member) *board {
	b := &board{members: slices.Clone(members)}
	slices.SortFunc(b.members, func(x, y Member) int { return cmp.Compare(x.Node, y.Node) })
	b.members = slices.CompactFunc(b.members, func(x, y Member) bool { return x.Node == y.Node })
	b.copies = min(copies, len(b.members))
	b.scaleWeights(len(current))
	b.numberZones()
	b.count = make([]int, len(b.members))
	index := map[Node]int{}
	for i, m := range b.members {
		index[m.Node] = i
	}
	b.units, b.before = make([][]int, len(current)), make([][]int, len(current))
	room := make([]int, 2*len(current)*b.copies) // for the holders of all units, now and before
	for u, holders := range current {
		at := 2 * u * b.copies
		unit, before := room[at:at:at+b.copies], room[at+b.copies:at+b.copies]
		for _, node := range holders {
			if i, ok := index[node]; ok && len(unit) < b.copies && b.allowed(unit, i) {
				unit = append(unit, i)
				b.count[i]++
			}
		}
		b.units[u], b.before[u] = unit, append(before, unit...)
	}
	b.setQuotas()
	return b
}

// scaleWeights makes each weight at least 1, and their sum small enough to be multiplied by
// the number of all copies.
func (b *board) scaleWeights(units int) {
	limit, divisor := math.MaxInt/(len(b.members)+1)/(units*b.copies+1)+1, 1
	for _, m := range b.members {
		divisor = max(divisor, m.Weight/limit+1)
	}
	for i, m := range b.members {
		b.members[i].Weight = max(m.Weight/divisor, 1)
	}
}

func (b *board) numberZones() {
	index := map[string]int{}
	for _, m := range b.members {
		if _, ok := index[m.Zone]; !ok {
			index[m.Zone] = len(index)
		}
		b.zone = append(b.zone, index[m.Zone])
	}
	b.zones = len(index)
	b.perZone = (b.copies + max(b.zones, 1) - 1) / max(b.zones, 1)
	b.perZone = max(b.perZone, b.minPerZone())
}

// minPerZone is the least number of copies of a unit that one zone must take when
// the other zones have too few nodes.
func (b *board) minPerZone() int {
	size := make([]int, b.zones)
	for _, z := range b.zone {
		size[z]++
	}
	for limit := 1; ; limit++ {
		room := 0
		for _, n := range size {
			room += min(n, limit)
		}
		if room >= b.copies {
			return limit
		}
	}
}

// allowed tells whether a unit may have one more copy at node i.
func (b *board) allowed(unit []int, i int) bool {
	same := 0
	for _, o := range unit {
		if o == i {
			return false
		}
		if b.zone[o] == b.zone[i] {
			same++
		}
	}
	return same < b.perZone
}

// setQuotas shares the copies among the zones, then each zone's among its nodes.
func (b *board) setQuotas() {
	zones := make([]claim, b.zones)
	for i, m := range b.members {
		z := &zones[b.zone[i]]
		z.weight += m.Weight
		z.have += b.count[i]
		z.limit = min(z.limit+len(b.units), b.perZone*len(b.units))
	}
	b.quota = make([]int, len(b.members))
	for z, total := range share(b.copies*len(b.units), zones) {
		var nodes []claim
		var which []int
		for i, m := range b.members {
			if b.zone[i] == z {
				nodes = append(nodes, claim{weight: m.Weight, have: b.count[i], limit: len(b.units)})
				which = append(which, i)
			}
		}
		for k, n := range share(total, nodes) {
			b.quota[which[k]] = n
		}
	}
}

// shed drops copies of nodes that have more than their quota: from the last
// units, so that what stays is a run, and replicas rather than primaries. A unit
// loses a second one only at last: a single newcomer could not take both.
func (b *board) shed() {
	b.shedReplicas()
	for _, second := range []bool{false, true} {
		for u := len(b.units) - 1; u >= 0; u-- {
			for k := len(b.units[u]) - 1; k >= 0; k-- {
				if i := b.units[u][k]; b.count[i] > b.quota[i] && (second || len(b.units[u]) == b.copies) {
					b.drop(u, k)
				}
			}
		}
	}
}

// shedReplicas drops at most one replica of each unit, of the node that has the fewest
// others to choose from: one that leads many units would else lose some of those.
func (b *board) shedReplicas() {
	choice := make([]int, len(b.members)) // of each node: replicas in the units to come, less those it has to drop
	for i := range choice {
		choice[i] = b.quota[i] - b.count[i]
	}
	for _, unit := range b.units {
		if len(unit) == b.copies {
			for _, i := range unit[1:] {
				choice[i]++
			}
		}
	}
	for u := len(b.units) - 1; u >= 0; u-- {
		unit, drop := b.units[u], 0
		if len(unit) < b.copies {
			continue
		}
		for k := len(unit) - 1; k > 0; k-- {
			if i := unit[k]; b.count[i] > b.quota[i] && (drop == 0 || choice[i] < choice[unit[drop]]) {
				drop = k
			}
		}
		for k, i := range unit {
			if k > 0 && k != drop {
				choice[i]--
			}
		}
		if drop > 0 {
			b.drop(u, drop)
		}
	}
}

func (b *board) drop(u, k int) {
	b.count[b.units[u][k]]--
	b.units[u] = slices.Delete(b.units[u], k, k+1)
}

// had tells whether node i held unit u before the plan.
func (b *board) had(u, i int) bool { return slices.Contains(b.before[u], i) }

// fill gives units that lack copies to nodes that lack units. The node that got
// the last unit goes on as long as it can, so that it gets a run.
func (b *board) fill() {
	last := 0
	for u := range b.units {
		for len(b.units[u]) < b.copies {
			i := b.taker(u, last)
			if (i < 0 || b.count[i] >= b.quota[i]) && b.swap(u) { // none that lacks a copy can have this one
				continue
			}
			if i < 0 {
				break
			}
			b.units[u] = append(b.units[u], i)
			b.count[i]++
			last = i
		}
	}
}

// taker returns the node that is to get a copy of unit u: of those that can have it the one
// that lacks the most, or is least over its quota. It is -1 if none can.
func (b *board) taker(u, last int) int {
	if b.copies == 1 && b.count[last] < b.quota[last] {
		return last
	}
	best := -1
	for i := range b.members {
		if (best < 0 || b.quota[i]-b.count[i] > b.quota[best]-b.count[best]) && b.allowed(b.units[u], i) {
			best = i
		}
	}
	return best
}

// swap makes room for unit u: some other unit v gives a copy to a node that
// lacks some, and the node that had it takes u. First come those that move no more
// data: a new copy has not moved yet, and a node that had u only keeps it in place of v.
func (b *board) swap(u int) bool {
	for pass := range 2 {
		for v := range b.units {
			for k := len(b.units[v]) - 1; k >= 0; k-- {
				y := b.units[v][k]
				costs := b.had(v, y) && !b.had(u, y)
				if v == u || costs != (pass == 1) || !b.allowed(b.units[u], y) {
					continue
				}
				if b.swapWith(u, v, k) {
					return true
				}
			}
		}
	}
	return false
}

func (b *board) swapWith(u, v, k int) bool {
	y := b.units[v][k]
	rest := slices.Delete(append(make([]int, 0, 8), b.units[v]...), k, k+1) // on the stack
	for d := range b.members {
		if b.count[d] >= b.quota[d] || !b.allowed(rest, d) {
			continue
		}
		b.units[v] = append(slices.Delete(b.units[v], k, k+1), d)
		b.units[u] = append(b.units[u], y)
		b.count[d]++
		return true
	}
	return false
}

func (b *board) result() [][]Node {
	out, all := make([][]Node, len(b.units)), make([]Node, 0, len(b.units)*b.copies)
	for u, unit := range b.units {
		start := len(all)
		for _, i := range unit {
			all = append(all, b.members[i].Node)
		}
		out[u] = slices.Clip(all[start:])
	}
	return out
}
