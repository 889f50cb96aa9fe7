package slots

import "slices"

// Placement says which nodes hold a key. [Placed] implements it with slots; a token ring is another
// way.
type Placement interface {
	// Replicas returns the nodes that hold key, the primary first. The caller must not change the
	// slice.
	Replicas(key string) []Node

	// Next returns the placement over other members, and what has to be copied
	// to get there. It is a function of its arguments.
	Next(members []Member) (Placement, []Movement)
}

// Movement is one step from a placement to the next: To needs all keys of a
// range of positions. For slots a position is a slot, for a ring a token.
type Movement struct {
	First, Last uint64 // both in the range
	From        Node   // their primary; "" = no node holds them
	To          Node
}

// Placed is a [Placement] by slots. It is immutable.
type Placed struct {
	planner Planner
	units   [][]Node
}

var _ Placement = (*Placed)(nil)

// NewPlaced returns a placement without members, which divides the 16384 slots into units of equal
// size. units is a power of two, 1 to [Count]; anything else panics.
func NewPlaced(p Planner, units int) *Placed {
	if units < 1 || units > Count || units&(units-1) != 0 {
		panic("slots: the number of units is no power of two from 1 to 16384")
	}
	return &Placed{p, make([][]Node, units)}
}

// Replicas implements [Placement].
func (p *Placed) Replicas(key string) []Node {
	return p.units[int(Of(key))/(Count/len(p.units))]
}

// Next implements [Placement].
func (p *Placed) Next(members []Member) (Placement, []Movement) {
	next := p.planner.Plan(p.units, members)
	return &Placed{p.planner, next}, Movements(p.units, next)
}

// Movements returns what has to be copied to get from one plan to another: which nodes need which
// slots. Neighbouring slots with the same source and target are one movement. from has as many
// units as to.
func Movements(from, to [][]Node) []Movement {
	var list []Movement
	width := uint64(Count / max(len(to), 1))
	open := map[[2]Node]int{} // by source and target: the index of their last movement
	for u := range to {
		source := Node("")
		if len(from[u]) > 0 {
			source = from[u][0]
		}
		first := uint64(u) * width
		for _, node := range to[u] {
			if slices.Contains(from[u], node) {
				continue
			}
			route := [2]Node{source, node}
			if i, ok := open[route]; ok && list[i].Last+1 == first {
				list[i].Last += width
				continue
			}
			open[route] = len(list)
			list = append(list, Movement{first, first + width - 1, source, node})
		}
	}
	return list
}
