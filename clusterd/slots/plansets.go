package slots

import (
	"cmp"
	"slices"
)

// PlanSets is Plan for units of which some sets are to be even by themselves, copies and
// primaries, the first set most of all. Over all units copies may differ by one more for
// each set. A set lists units by their indexes in current.
//
// A unit that stands in a set several times weighs so many among the set's primaries. These are
// as even as handing one unit to another holder, or two holders trading one each, can make them.
// The weights of members do not count there.
func (p Planner) PlanSets(current [][]Node, members []Member, sets ...[]int) [][]Node {
	if len(sets) == 0 || len(members) == 0 {
		return p.Plan(current, members)
	}
	b := newBoard(max(p.Copies, 1), p.placeSets(current, members, sets), members)
	b.fixed = make([]bool, len(current))
	for _, set := range sets {
		for s := newScale(b, set); s.improve(); {
		}
		for _, u := range set {
			b.fixed[u] = true
		}
	}
	b.electAll()
	return b.result()
}

// placeSets plans who holds copies: of each set by itself, then of all other units.
func (p Planner) placeSets(current [][]Node, members []Member, sets [][]int) [][]Node {
	all := make([]int, len(current))
	for u := range all {
		all[u] = u
	}
	plan, done := make([][]Node, len(current)), make([]bool, len(current))
	for _, set := range append(slices.Clip(sets), all) {
		var which []int
		var units [][]Node
		for _, u := range set {
			if !done[u] {
				which, units, done[u] = append(which, u), append(units, current[u]), true
			}
		}
		b := newBoard(max(p.Copies, 1), units, members)
		b.shed()
		b.fill()
		for i, unit := range b.result() {
			plan[which[i]] = unit
		}
	}
	return plan
}

// scale weighs the primaries of one set.
type scale struct {
	*board
	weight  []int // by unit; 0: not of the set
	weights []int // that there are, growing
	load    []int // by node: what the units weigh that it leads
}

func newScale(b *board, set []int) *scale {
	s := &scale{board: b, weight: make([]int, len(b.units)), load: make([]int, len(b.members))}
	for _, u := range set {
		s.weight[u]++
		s.load[b.units[u][0]]++
	}
	s.weights = slices.Compact(slices.Sorted(slices.Values(append([]int{0}, s.weight...))))
	return s
}

// improve brings the loads of two nodes nearer to each other, the most unequal ones first, and
// tells whether it could.
func (s *scale) improve() bool {
	nodes := make([]int, len(s.members))
	for i := range nodes {
		nodes[i] = i
	}
	slices.SortStableFunc(nodes, func(i, j int) int { return cmp.Compare(s.load[i], s.load[j]) })
	chain := s.chains()
	for _, heavy := range slices.Backward(nodes) {
		for _, light := range nodes {
			if s.load[heavy]-s.load[light] > 1 && s.trade(chain, heavy, light) {
				return true
			}
		}
	}
	return false
}

// chains returns a function that finds a chain of units that weigh weights[k] from one node to
// another, nil if there is none. One search from a node serves all others, until a primary moves.
func (s *scale) chains() func(k, from, to int) []int {
	led, via := make([][][]int, len(s.weights)), make([][]int, len(s.weights)*len(s.members))
	return func(k, from, to int) []int {
		if led[k] == nil {
			led[k] = s.led(func(u int) bool { return s.weight[u] == s.weights[k] && !s.fixed[u] })
		}
		at := from*len(s.weights) + k
		if via[at] == nil && len(led[k][from]) > 0 {
			via[at], _ = s.search(led[k], from, func(int) bool { return false })
		}
		if via[at] == nil || via[at][to] < 0 {
			return nil
		}
		return via[at]
	}
}

// trade has a node give a unit to another one for nothing, else for a lighter one. Each goes along
// a chain of units of its own weight, so the nodes between keep their loads.
func (s *scale) trade(chain func(k, from, to int) []int, heavy, light int) bool {
	for k, take := range s.weights {
		var back []int
		if take > 0 {
			if back = chain(k, light, heavy); back == nil {
				continue
			}
		}
		for more, give := range s.weights[k+1:] {
			if give-take >= s.load[heavy]-s.load[light] {
				break
			}
			forth := chain(k+1+more, heavy, light)
			if forth == nil {
				continue
			}
			if s.pass(heavy, light, forth); back != nil {
				s.pass(light, heavy, back)
			}
			s.load[heavy] -= give - take
			s.load[light] += give - take
			return true
		}
	}
	return false
}
