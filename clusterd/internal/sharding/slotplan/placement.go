package slotplan

import (
	"slices"

	"github.com/pando-go/pando/clusterd/slots"
)

// Placement says which nodes hold a key. [Placed] implements it with slots; a token ring is another
// way.
type Placement interface {
	// Replicas returns the nodes that hold key, the primary first. The caller must not change the
	// slice.
	Replicas(key string) []slots.Node

	// Next returns the placement over other members, and what has to be copied
	// to get there. It is a function of its arguments.
	Next(members []slots.Member) (Placement, []slots.Movement)
}

// Placed is a [Placement] by slots. It is immutable.
type Placed struct {
	planner Planner
	units   [][]slots.Node
}

var _ Placement = (*Placed)(nil)

// NewPlaced returns a placement without members, which divides the 16384 slots into units of equal
// size. units is a power of two, 1 to [slots.Count]; anything else panics.
func NewPlaced(p Planner, units int) *Placed {
	if units < 1 || units > slots.Count || units&(units-1) != 0 {
		panic("slots: the number of units is no power of two from 1 to 16384")
	}
	return &Placed{p, make([][]slots.Node, units)}
}

// Replicas implements [Placement].
func (p *Placed) Replicas(key string) []slots.Node {
	return p.units[int(slots.Of(key))/(slots.Count/len(p.units))]
}

// Next implements [Placement].
func (p *Placed) Next(members []slots.Member) (Placement, []slots.Movement) {
	next := p.planner.Plan(p.units, members)
	return &Placed{p.planner, next}, Movements(p.units, next)
}

// Movements returns what has to be copied to get from one plan to another: which nodes need which
// slots. Neighbouring slots with the same source and target are one movement. from has as many
// units as to.
func Movements(from, to [][]slots.Node) []slots.Movement {
	var list []slots.Movement
	width := uint64(slots.Count / max(len(to), 1))
	open := map[[2]slots.Node]int{} // by source and target: the index of their last movement
	for u := range to {
		source := slots.Node("")
		if len(from[u]) > 0 {
			source = from[u][0]
		}
		first := uint64(u) * width
		for _, node := range to[u] {
			if slices.Contains(from[u], node) {
				continue
			}
			route := [2]slots.Node{source, node}
			if i, ok := open[route]; ok && list[i].Last+1 == first {
				list[i].Last += width
				continue
			}
			open[route] = len(list)
			list = append(list, slots.Movement{First: first, Last: first + width - 1, From: source, To: node})
		}
	}
	return list
}
