package slotplan

import (
	"cmp"
	"slices"

	"github.com/pando-go/pando/clusterd/slots"
)

// PlanSets is like Plan, but also balances copies and primaries within each of the given sets, the
// first set with priority. Over all units copies may differ by one more for each set. A set lists
// units by their indexes in current.
//
// A unit that is listed n times in a set has weight n among the set's primaries. These are balanced
// as far as moving one primary, or swapping two, can do it. The weights of members do not count
// there.
func (p Planner) PlanSets(current [][]slots.Node, members []slots.Member, sets ...[]int) [][]slots.Node {
	if len(sets) == 0 || len(members) == 0 {
		return p.Plan(current, members)
	}
	a := newAssignment(max(p.Copies, 1), p.placeSets(current, members, sets), members)
	a.pinned = make([]bool, len(current))
	for _, set := range sets {
		for s := newSetBalancer(a, set); s.improve(); {
		}
		for _, u := range set {
			a.pinned[u] = true
		}
	}
	a.balancePrimaries()
	return a.result()
}

// placeSets plans who holds copies: of each set by itself, then of all other units.
func (p Planner) placeSets(current [][]slots.Node, members []slots.Member, sets [][]int) [][]slots.Node {
	all := make([]int, len(current))
	for u := range all {
		all[u] = u
	}
	plan, done := make([][]slots.Node, len(current)), make([]bool, len(current))
	for _, set := range append(slices.Clip(sets), all) {
		var which []int
		var units [][]slots.Node
		for _, u := range set {
			if !done[u] {
				which, units, done[u] = append(which, u), append(units, current[u]), true
			}
		}
		a := newAssignment(max(p.Copies, 1), units, members)
		a.dropExcess()
		a.placeMissing()
		for i, unit := range a.result() {
			plan[which[i]] = unit
		}
	}
	return plan
}

// setBalancer balances the weighted primaries of one set.
type setBalancer struct {
	*assignment
	unitWeight []int // by unit; 0: not of the set
	weights    []int // the distinct unit weights and 0, sorted
	load       []int // by node: the total weight of its primaries
}

func newSetBalancer(a *assignment, set []int) *setBalancer {
	s := &setBalancer{assignment: a, unitWeight: make([]int, len(a.units)), load: make([]int, len(a.members))}
	for _, u := range set {
		s.unitWeight[u]++
		s.load[a.units[u][0]]++
	}
	s.weights = slices.Compact(slices.Sorted(slices.Values(append([]int{0}, s.unitWeight...))))
	return s
}

// improve brings the loads of two nodes nearer to each other, the most unequal ones first, and
// tells whether it could.
func (s *setBalancer) improve() bool {
	nodes := make([]int, len(s.members))
	for i := range nodes {
		nodes[i] = i
	}
	slices.SortStableFunc(nodes, func(i, j int) int { return cmp.Compare(s.load[i], s.load[j]) })
	chain := s.chainFinder()
	for _, heavy := range slices.Backward(nodes) {
		for _, light := range nodes {
			if s.load[heavy]-s.load[light] > 1 && s.swapPrimaries(chain, heavy, light) {
				return true
			}
		}
	}
	return false
}

// chainFinder returns a function that finds a chain of units that weigh weights[k] from one node to
// another, nil if there is none. One search from a node serves all others, until a primary moves.
func (s *setBalancer) chainFinder() func(k, from, to int) []int {
	byPrimary, via := make([][][]int, len(s.weights)), make([][]int, len(s.weights)*len(s.members))
	return func(k, from, to int) []int {
		if byPrimary[k] == nil {
			byPrimary[k] = s.unitsByPrimary(func(u int) bool { return s.unitWeight[u] == s.weights[k] && !s.pinned[u] })
		}
		at := from*len(s.weights) + k
		if via[at] == nil && len(byPrimary[k][from]) > 0 {
			via[at], _ = s.findChain(byPrimary[k], from, func(int) bool { return false })
		}
		if via[at] == nil || via[at][to] < 0 {
			return nil
		}
		return via[at]
	}
}

// swapPrimaries moves a primary from node heavy to node light, and if necessary a lighter one back.
// Each moves along a chain of units of its own weight, so the nodes between keep their loads.
func (s *setBalancer) swapPrimaries(chain func(k, from, to int) []int, heavy, light int) bool {
	for k, take := range s.weights {
		var back []int
		if take > 0 {
			back = chain(k, light, heavy)
			if back == nil {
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
			s.shiftAlongChain(heavy, light, forth)
			if back != nil {
				s.shiftAlongChain(light, heavy, back)
			}
			s.load[heavy] -= give - take
			s.load[light] += give - take
			return true
		}
	}
	return false
}
