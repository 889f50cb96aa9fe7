package slotplan

import "slices"

// primaryBalancer balances the primaries over the holders of the copies.
type primaryBalancer struct {
	*assignment
	primaries []int // of each node
	low, high []int // its share rounded down and up
}

// balancePrimaries puts each unit's primary first. A primary that is still a holder stays one
// unless its node has too many.
func (a *assignment) balancePrimaries() {
	if a.copies == 1 {
		return // the only holder
	}
	p := &primaryBalancer{assignment: a, primaries: make([]int, len(a.members))}
	total, units := 0, len(a.units)
	for _, m := range a.members {
		total += m.Weight
	}
	for _, m := range a.members {
		exact := units * m.Weight
		p.low = append(p.low, exact/total)
		p.high = append(p.high, (exact+total-1)/total)
	}
	for u, unit := range a.units {
		if a.heldBefore(u, unit[0]) {
			p.primaries[unit[0]]++
		}
	}
	for u, unit := range a.units {
		if !a.heldBefore(u, unit[0]) {
			p.pickPrimary(u)
		}
	}
	p.rebalance()
}

// pickPrimary makes the holder with the fewest primaries the primary of a unit
// whose former holders are all gone.
func (p *primaryBalancer) pickPrimary(u int) {
	best := 0
	for k, i := range p.units[u] {
		if p.primaries[i]-p.high[i] < p.primaries[p.units[u][best]]-p.high[p.units[u][best]] {
			best = k
		}
	}
	p.setPrimary(u, best)
	p.primaries[p.units[u][0]]++
}

// setPrimary moves holder k of unit u to the front; the others keep their order.
func (a *assignment) setPrimary(u, k int) {
	unit := a.units[u]
	i := unit[k]
	copy(unit[1:k+1], unit[:k])
	unit[0] = i
}

// rebalance shifts primaries until each node's are within its share, as far as the
// copies allow it: first from the nodes that have too many, then to those that
// have too few.
func (p *primaryBalancer) rebalance() {
	for i := range p.members {
		for p.primaries[i] > p.high[i] && p.shiftFrom(i, func(j int) bool { return p.primaries[j] < p.high[j] }) {
		}
	}
	for j := range p.members {
		for p.primaries[j] < p.low[j] && p.shiftTo(j) {
		}
	}
}

// shiftTo gets node j one more primary.
func (p *primaryBalancer) shiftTo(j int) bool {
	for i := range p.members {
		if p.primaries[i] > p.low[i] && p.shiftFrom(i, func(k int) bool { return k == j }) {
			return true
		}
	}
	return false
}

// shiftFrom takes one primary from node from and gives one to the nearest node that wants it.
func (p *primaryBalancer) shiftFrom(from int, wants func(int) bool) bool {
	via, to := p.findChain(p.unitsByPrimary(func(u int) bool { return p.pinned == nil || !p.pinned[u] }), from, wants)
	if to < 0 {
		return false
	}
	p.primaries[from]--
	p.primaries[to]++
	p.shiftAlongChain(from, to, via)
	return true
}

// findChain finds the nearest node that wants a primary of node from, -1 if there is none:
// directly if they share a unit, else along a chain of nodes, each of which passes one on. It
// is a breadth-first search, as in bipartite matching. via has for each node the unit whose
// primary would come there, -1 if it was not reached.
func (a *assignment) findChain(byPrimary [][]int, from int, wants func(int) bool) (via []int, to int) {
	via = slices.Repeat([]int{-1}, len(a.members))
	for queue := []int{from}; len(queue) > 0; queue = queue[1:] {
		for _, u := range byPrimary[queue[0]] {
			for _, j := range a.units[u][1:] {
				if j == from || via[j] >= 0 {
					continue
				}
				via[j] = u
				if wants(j) {
					return via, j
				}
				queue = append(queue, j)
			}
		}
	}
	return via, -1
}

// shiftAlongChain moves each primary one step along the chain that ends at node to.
func (a *assignment) shiftAlongChain(from, to int, via []int) {
	for to != from {
		u := via[to]
		giver := a.units[u][0]
		a.setPrimary(u, slices.Index(a.units[u], to))
		to = giver
	}
}

// unitsByPrimary groups the units that match a filter by their primary.
func (a *assignment) unitsByPrimary(which func(u int) bool) [][]int {
	list := make([][]int, len(a.members))
	for u, unit := range a.units {
		if len(unit) > 0 && which(u) {
			list[unit[0]] = append(list[unit[0]], u)
		}
	}
	return list
}
