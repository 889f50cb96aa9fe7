// Package loadbalance implements slotplan.Relieve, and lets placement pin units that must not move.
package loadbalance

import (
	"cmp"
	"slices"
)

// These limit rebalancing by load. Each swap costs two hand-offs, so small differences are left
// alone.
const (
	overloadFactor = 1.2 // a node is overloaded above this multiple of its fair share
	maxSwaps       = 64
	minGainDivisor = 200 // a swap moves at least a node's fair share divided by this
	gainMargin     = 1.1 // the target's new load times this must be below the source's old load
)

// Input is a placement of units on nodes of type N, with their load.
type Input[N comparable] struct {
	Units  [][]N               // the holders of each unit, primary first
	Load   []uint64            // by unit
	Pinned func(unit int) bool // the unit adds to its node's load but stays there; nil = none does

	nodes  []N
	weight []float64
}

// AddNode adds a node that takes part. A weight below 1 means 1.
func (in *Input[N]) AddNode(node N, weight int) {
	in.nodes, in.weight = append(in.nodes, node), append(in.weight, float64(max(weight, 1)))
}

// Relieve returns a copy of Units in which hot units of overloaded nodes are swapped for cold ones.
func (in *Input[N]) Relieve() [][]N {
	lb := newLoadBalancer(in)
	for range maxSwaps {
		if !lb.swapBest() {
			break
		}
	}
	return lb.units
}

type loadBalancer[N comparable] struct {
	units       [][]N
	unitLoad    []uint64
	nodes       []N
	weight      []float64
	nodeLoad    []float64 // by node
	unitsByNode [][]int   // by node: the movable units that it is the primary of, coldest first
	average     float64   // for weight 1
}

func newLoadBalancer[N comparable](in *Input[N]) *loadBalancer[N] {
	current, load := in.Units, in.Load
	lb := &loadBalancer[N]{units: slices.Clone(current), unitLoad: load, nodes: in.nodes, weight: in.weight}
	index := map[N]int{}
	weights := 0.0
	for i, node := range in.nodes {
		index[node] = i
		weights += in.weight[i]
	}
	lb.nodeLoad, lb.unitsByNode = make([]float64, len(lb.nodes)), make([][]int, len(lb.nodes))
	total := 0.0
	for u, unit := range current {
		if len(unit) == 0 {
			continue
		}
		if i, ok := index[unit[0]]; ok {
			if in.Pinned == nil || !in.Pinned(u) {
				lb.unitsByNode[i] = append(lb.unitsByNode[i], u)
			}
			lb.nodeLoad[i] += float64(load[u])
			total += float64(load[u])
		}
	}
	for _, list := range lb.unitsByNode {
		slices.SortStableFunc(list, func(a, b int) int { return cmp.Compare(load[a], load[b]) })
	}
	lb.average = total / max(weights, 1)
	return lb
}

// swapBest makes the swap that helps most, and reports whether there was one.
func (lb *loadBalancer[N]) swapBest() bool {
	top, low := 0, 0
	for i := range lb.nodes {
		if lb.nodeLoad[i]/lb.weight[i] > lb.nodeLoad[top]/lb.weight[top] {
			top = i
		}
		if lb.nodeLoad[i]/lb.weight[i] < lb.nodeLoad[low]/lb.weight[low] {
			low = i
		}
	}
	if len(lb.nodes) < 2 || lb.nodeLoad[top] <= overloadFactor*lb.average*lb.weight[top] || len(lb.unitsByNode[low]) == 0 {
		return false
	}
	cold, least := lb.unitsByNode[low][0], lb.average*lb.weight[top]/minGainDivisor
	for k, hot := range slices.Backward(lb.unitsByNode[top]) { // the hottest that is not too hot
		gain := float64(lb.unitLoad[hot]) - float64(lb.unitLoad[cold])
		if gain <= 0 || gain < least {
			return false
		}
		if gainMargin*(lb.nodeLoad[low]+gain)/lb.weight[low] < lb.nodeLoad[top]/lb.weight[top] {
			lb.swapUnits(top, low, k)
			lb.nodeLoad[top] -= gain
			lb.nodeLoad[low] += gain
			return true
		}
	}
	return false
}

// swapUnits swaps unit k of node top with the coldest of node low.
func (lb *loadBalancer[N]) swapUnits(top, low, k int) {
	hot, cold := lb.unitsByNode[top][k], lb.unitsByNode[low][0]
	lb.movePrimary(hot, lb.nodes[top], lb.nodes[low])
	lb.movePrimary(cold, lb.nodes[low], lb.nodes[top])
	lb.unitsByNode[top] = slices.Insert(slices.Delete(lb.unitsByNode[top], k, k+1), 0, cold)
	lb.unitsByNode[low] = append(lb.unitsByNode[low][1:], hot)
}

// movePrimary makes another node the primary of a unit.
func (lb *loadBalancer[N]) movePrimary(u int, from, to N) {
	unit := slices.Clone(lb.units[u])
	if k := slices.Index(unit, to); k > 0 {
		unit[k] = from // it was a replica: they change places
	}
	unit[0] = to
	lb.units[u] = unit
}
