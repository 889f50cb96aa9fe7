package slotplan

import (
	"github.com/pando-go/pando/clusterd/internal/sharding/loadbalance"
	"github.com/pando-go/pando/clusterd/slots"
)

// Relieve rebalances by load. It swaps hot units of overloaded nodes for cold units of idle ones,
// so each node keeps its number of units. load is per unit, in any measure. Nothing moves unless a
// node has over 1.2 times its share by weight, and more than chance explains. Nor does a single hot
// unit cause moves: it would keep the others moving for ever. Only primaries count, and a unit's
// other holders are left alone. The result is a function of the arguments; current is not changed.
func Relieve(current [][]slots.Node, load []uint64, members []slots.Member) [][]slots.Node {
	in := loadbalance.Input[slots.Node]{Units: current, Load: load}
	for _, m := range members {
		in.AddNode(m.Node, m.Weight)
	}
	return in.Relieve()
}
