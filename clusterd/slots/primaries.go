package slots

import "slices"

// election balances the primaries over the holders of the copies.
type election struct {
	*board
	primaries []int // of each node
	low, high []int // its share rounded down and up
}

// electAll puts each unit's primary first. A primary that is still a holder
// stays one unless its node has too many.
func (b *board) electAll() {
	if b.copies == 1 {
		return // the only holder
	}
	e := &election{board: b, primaries: make([]int, len(b.members))}
	total, units := 0, len(b.units)
	for _, m := range b.members {
		total += m.Weight
	}
	for _, m := range b.members {
		exact := units * m.Weight
		e.low = append(e.low, exact/total)
		e.high = append(e.high, (exact+total-1)/total)
	}
	for u, unit := range b.units {
		if b.had(u, unit[0]) {
			e.primaries[unit[0]]++
		}
	}
	for u, unit := range b.units {
		if !b.had(u, unit[0]) {
			e.appoint(u)
		}
	}
	e.level()
}

// appoint makes the holder with the fewest primaries the primary of a unit
// whose former holders are all gone.
func (e *election) appoint(u int) {
	best := 0
	for k, i := range e.units[u] {
		if e.primaries[i]-e.high[i] < e.primaries[e.units[u][best]]-e.high[e.units[u][best]] {
			best = k
		}
	}
	e.lead(u, best)
	e.primaries[e.units[u][0]]++
}

// lead moves holder k of unit u to the front; the others keep their order.
func (b *board) lead(u, k int) {
	unit := b.units[u]
	i := unit[k]
	copy(unit[1:k+1], unit[:k])
	unit[0] = i
}

// level shifts primaries until each node's are within its share, as far as the
// copies allow it: first from the nodes that have too many, then to those that
// have too few.
func (e *election) level() {
	for i := range e.members {
		for e.primaries[i] > e.high[i] && e.shift(i, func(j int) bool { return e.primaries[j] < e.high[j] }) {
		}
	}
	for j := range e.members {
		for e.primaries[j] < e.low[j] && e.pull(j) {
		}
	}
}

// pull gets node j one more primary.
func (e *election) pull(j int) bool {
	for i := range e.members {
		if e.primaries[i] > e.low[i] && e.shift(i, func(k int) bool { return k == j }) {
			return true
		}
	}
	return false
}

// shift takes one primary from node from and gives one to the nearest node that wants it.
func (e *election) shift(from int, wants func(int) bool) bool {
	via, to := e.search(e.led(func(u int) bool { return e.fixed == nil || !e.fixed[u] }), from, wants)
	if to < 0 {
		return false
	}
	e.primaries[from]--
	e.primaries[to]++
	e.pass(from, to, via)
	return true
}

// search finds the nearest node that wants a primary of node from, -1 if there is none:
// directly if they share a unit, else along a chain of nodes, each of which passes one on. It
// is a breadth-first search, as in bipartite matching. via has for each node the unit whose
// primary would come there, -1 if it was not reached.
func (b *board) search(led [][]int, from int, wants func(int) bool) (via []int, to int) {
	via = slices.Repeat([]int{-1}, len(b.members))
	for queue := []int{from}; len(queue) > 0; queue = queue[1:] {
		for _, u := range led[queue[0]] {
			for _, j := range b.units[u][1:] {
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

// pass hands the primaries along the chain that ends at node to.
func (b *board) pass(from, to int, via []int) {
	for to != from {
		u := via[to]
		giver := b.units[u][0]
		b.lead(u, slices.Index(b.units[u], to))
		to = giver
	}
}

// led returns for each node those of some units that it is the primary of.
func (b *board) led(which func(u int) bool) [][]int {
	list := make([][]int, len(b.members))
	for u, unit := range b.units {
		if len(unit) > 0 && which(u) {
			list[unit[0]] = append(list[unit[0]], u)
		}
	}
	return list
}
