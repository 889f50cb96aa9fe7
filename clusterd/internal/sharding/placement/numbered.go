package placement

import (
	"strconv"

	"github.com/pando-go/pando/clusterd/internal/sharding/slotplan"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/slots"
)

// The numbered entities of a kind, "0" to "n-1", are balanced over its hosts separately. Balancing all
// slots would not necessarily balance the few that hold these entities.

// MaxNumbered bounds the numbered entities of a kind. Up to this number their slots are distinct.
const MaxNumbered = 1000

// Numbered returns the ids of n numbered entities.
func Numbered(n int) []string {
	var ids []string
	for i := range n {
		ids = append(ids, strconv.Itoa(i))
	}
	return ids
}

// numberedSlots returns the slots of n numbered entities.
func numberedSlots(n int) *slotset.Set {
	set := new(slotset.Set)
	for _, id := range Numbered(n) {
		set.Add(slots.Of(id))
	}
	return set
}

// numberedCount returns how many numbered entities a kind has. Hosts differ while an upgrade
// changes the number; the highest counts.
func (v *View) numberedCount(kind string) int {
	highest := 0
	for _, m := range v.Members {
		highest = max(highest, min(m.Numbered[kind], MaxNumbered))
	}
	return highest
}

// spreadNumbered balances the slots of n numbered entities separately. A node that gains one gives
// up another slot, so that the totals stay balanced.
func spreadNumbered(plan, now [][]slots.Node, n int, hosts []slots.Member) {
	var set []uint16
	var own [][]slots.Node
	numbered := numberedSlots(n)
	for _, id := range Numbered(n) {
		slot := slots.Of(id)
		set, own = append(set, slot), append(own, now[slot])
	}
	for i, to := range (slotplan.Planner{}).Plan(own, hosts) {
		if from := plan[set[i]]; to[0] != from[0] {
			plan[set[i]] = to
			reassignUnnumbered(plan, now, numbered, to[0], from[0])
		}
	}
}

// reassignUnnumbered reassigns one slot without a numbered entity. It prefers one that the receiver
// holds already.
func reassignUnnumbered(plan, now [][]slots.Node, numbered *slotset.Set, from, to slots.Node) {
	best := -1
	for slot, where := range plan {
		if where[0] != from || numbered.Has(uint16(slot)) {
			continue
		}
		best = slot
		if len(now[slot]) > 0 && now[slot][0] == to {
			break
		}
	}
	if best >= 0 {
		plan[best] = []slots.Node{to}
	}
}
