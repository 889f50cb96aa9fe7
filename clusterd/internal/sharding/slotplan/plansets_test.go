package slotplan

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"testing"

	"github.com/pando-go/pando/clusterd/slots"
)

// TestPlanSets: sets of units are even by themselves, whoever joins or leaves, and all of
// them are still as good as even.
func TestPlanSets(t *testing.T) {
	even := func(set []int, units [][]slots.Node, members []slots.Member, copies int) string {
		count := map[slots.Node]int{}
		for _, u := range set {
			for _, n := range units[u][:min(copies, len(members))] {
				count[n]++
			}
		}
		for _, m := range members {
			if n, all := count[m.Node], len(set)*min(copies, len(members)); n < all/len(members) || n > (all-1)/len(members)+1 {
				return fmt.Sprintf("%s has %d of %d among %d", m.Node, n, all, len(members))
			}
		}
		return ""
	}
	for seed := range uint64(40) {
		h := &cluster{rnd: rand.New(rand.NewPCG(seed, 7))}
		for range 3 + h.rnd.IntN(3) {
			h.join()
		}
		p, order, units := Planner{Copies: 3}, h.rnd.Perm(256), make([][]slots.Node, 256)
		for step := range 6 {
			units = p.PlanSets(units, h.members, order[:8], order[:24])
			for _, size := range []int{8, 24, 256} {
				if fault := even(order[:size], units, h.members, 1); fault != "" {
					t.Errorf("seed %d, step %d, primaries of %d units: %s", seed, step, size, fault)
				}
			}
			if fault := even(order[:8], units, h.members, 3); fault != "" {
				t.Errorf("seed %d, step %d, copies of the first set: %s", seed, step, fault)
			}
			copies, _ := tally(units)
			if least, most := spread(copies, min(3, len(h.members))*256, h.members); least < -3 || most > 3 {
				t.Errorf("seed %d, step %d: copies differ from a share by %.1f and %.1f", seed, step, least, most)
			}
			h.randomChange(9)
		}
	}
}

// numberedSet is the shards of the ids "0" to "n-1". Many of them share one.
func numberedSet(n, shards int) (set []int) {
	for i := range n {
		set = append(set, int(slots.Of(strconv.Itoa(i)))*shards/slots.Count)
	}
	return set
}

// loadsOf is how many of a set each member leads, sorted.
func loadsOf(set []int, units [][]slots.Node, members []slots.Member) (loads []int) {
	by := map[slots.Node]int{}
	for _, u := range set {
		by[units[u][0]]++
	}
	for _, m := range members {
		loads = append(loads, by[m.Node])
	}
	slices.Sort(loads)
	return loads
}

// TestPlanHeavyUnits: units that stand in a set several times count so, whoever joins or leaves,
// and a plan that was carried out stands.
func TestPlanHeavyUnits(t *testing.T) {
	for _, c := range []struct{ ids, shards, nodes, gap int }{
		{16, 64, 5, 1}, {64, 256, 9, 1}, {100, 256, 9, 2},
		{1000, 256, 9, 9}, {1000, 256, 50, 9}, {1000, 4096, 100, 2}, {100, 64, 9, 4}, {16, 8, 5, 4}, // by what the fullest shard has
	} {
		set, p := numberedSet(c.ids, c.shards), Planner{Copies: 3}
		for seed := range uint64(3) {
			h := &cluster{rnd: rand.New(rand.NewPCG(seed, 7))}
			for range max(3, c.nodes-2) {
				h.join()
			}
			units := make([][]slots.Node, c.shards)
			for step := range 6 {
				units = p.PlanSets(units, h.members, set)
				if loads := loadsOf(set, units, h.members); loads[len(loads)-1]-loads[0] > c.gap {
					t.Errorf("%+v, seed %d, step %d: nodes lead %v", c, seed, step, loads)
				}
				if !reflect.DeepEqual(p.PlanSets(units, h.members, set), units) {
					t.Errorf("%+v, seed %d, step %d: the plan does not stand", c, seed, step)
				}
				h.randomChange(c.nodes)
			}
		}
	}
}

// TestPlanSetsInALargeCluster: the coordinator's loop waits for a plan. Each search allocates, so
// allocations count the work: there is no search for each pair of nodes.
func TestPlanSetsInALargeCluster(t *testing.T) {
	h, set, p := &cluster{zones: 3}, numberedSet(1000, 256), Planner{Copies: 3}
	for range 100 {
		h.join()
	}
	units := p.PlanSets(make([][]slots.Node, 256), h.members, set)
	for range 100 {
		h.join()
	}
	if n := testing.AllocsPerRun(1, func() { p.PlanSets(units, h.members, set) }); n > 500_000 {
		t.Errorf("a plan takes %.0f allocations, want 500000 at most", n)
	}
}
