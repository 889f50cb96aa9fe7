package slotplan

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
	"github.com/pando-go/pando/clusterd/slots"
)

func TestShare(t *testing.T) {
	for _, c := range []struct {
		name   string
		total  int
		claims []quotaRequest
		want   []int
	}{
		{"even", 9, []quotaRequest{{1, 0, 9}, {1, 0, 9}, {1, 0, 9}}, []int{3, 3, 3}},
		{"the rest stays where it is", 10, []quotaRequest{{1, 3, 9}, {1, 4, 9}, {1, 3, 9}}, []int{3, 4, 3}},
		{"weights", 12, []quotaRequest{{1, 0, 12}, {3, 0, 12}, {2, 0, 12}}, []int{2, 6, 4}},
		{"a limit gives to the others", 12, []quotaRequest{{1, 0, 12}, {4, 0, 4}, {1, 0, 12}}, []int{4, 4, 4}},
		{"limits below the total", 12, []quotaRequest{{1, 0, 3}, {1, 0, 4}}, []int{3, 4}},
		{"nobody", 12, nil, []int{}},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := apportion(c.total, c.claims); !slices.Equal(got, c.want) {
				t.Errorf("share = %v, want %v", got, c.want)
			}
		})
	}
}

// cluster is a random history of members.
type cluster struct {
	rnd     *rand.Rand
	zones   int
	weights bool
	members []slots.Member
	born    int
}

func (c *cluster) join() {
	m := slots.Member{Node: slots.Node(fmt.Sprintf("n%03d", c.born))}
	if c.zones > 0 {
		m.Zone = fmt.Sprintf("z%d", c.born%c.zones)
	}
	if c.weights {
		m.Weight = 1 + c.rnd.IntN(4)
	}
	c.born++
	c.members = append(c.members, m)
}

func (c *cluster) randomChange(most int) {
	if n := len(c.members); n > 1 && (n >= most || c.rnd.IntN(2) == 0) {
		i := c.rnd.IntN(n)
		c.members = slices.Delete(c.members, i, i+1)
		return
	}
	c.join()
}

// tally counts what each node holds.
func tally(units [][]slots.Node) (copies, primaries map[slots.Node]int) {
	copies, primaries = map[slots.Node]int{}, map[slots.Node]int{}
	for _, unit := range units {
		for k, node := range unit {
			copies[node]++
			if k == 0 {
				primaries[node]++
			}
		}
	}
	return copies, primaries
}

// spread returns the largest difference from a node's exact share.
func spread(count map[slots.Node]int, total int, members []slots.Member) (least, most float64) {
	weight := 0
	for _, m := range members {
		weight += max(m.Weight, 1)
	}
	for _, m := range members {
		d := float64(count[m.Node]) - float64(total)*float64(max(m.Weight, 1))/float64(weight)
		least, most = min(least, d), max(most, d)
	}
	return least, most
}

// leastMoves is what any plan must copy to bring the members to shares rounded
// down or up: who has more than the rounded-up share gives, who has less than
// the rounded-down one takes, and what nobody holds any more is copied anew.
func leastMoves(before [][]slots.Node, copies int, members []slots.Member) int {
	alive := map[slots.Node]int{}
	weight, want, kept := 0, len(before)*min(copies, len(members)), 0
	for _, m := range members {
		weight += max(m.Weight, 1)
		alive[m.Node] = 0
	}
	for _, unit := range before {
		for _, node := range unit {
			if n, ok := alive[node]; ok {
				alive[node] = n + 1
				kept++
			}
		}
	}
	over, under := 0, 0
	for _, m := range members {
		exact := want * max(m.Weight, 1)
		over += max(0, alive[m.Node]-(exact+weight-1)/weight)
		under += max(0, exact/weight-alive[m.Node])
	}
	return max(over+want-kept, under)
}

func moves(before, after [][]slots.Node) (n int) {
	for u := range after {
		for _, node := range after[u] {
			if !slices.Contains(before[u], node) {
				n++
			}
		}
	}
	return n
}

func TestPlannerOverHistories(t *testing.T) {
	longtest.Only(t)
	race.SkipPure(t)
	for _, c := range []struct {
		name          string
		units, copies int
		zones         int
		weights       bool
		steps         int
	}{
		{"slots", slots.Count, 1, 0, false, 25},
		{"slots with weights", slots.Count, 1, 0, true, 25},
		{"shards", 256, 3, 0, false, 60},
		{"shards in pairs", 256, 2, 0, false, 60},
		{"few shards", 16, 3, 0, false, 60},
		{"shards in three zones", 256, 3, 3, false, 60},
		{"pairs in three zones", 256, 2, 3, false, 60},
	} {
		t.Run(c.name, func(t *testing.T) {
			moved, least := 0, 0
			for seed := range uint64(4) {
				h := &cluster{rnd: rand.New(rand.NewPCG(seed, 5)), zones: c.zones, weights: c.weights}
				units := make([][]slots.Node, c.units)
				for step := range c.steps {
					h.randomChange(9)
					next := Planner{Copies: c.copies}.Plan(units, h.members)
					checkPlan(t, fmt.Sprintf("seed %d step %d", seed, step), next, c.copies, h)
					moved += moves(units, next)
					least += leastMoves(units, c.copies, h.members)
					units = next
				}
			}
			t.Logf("moved %d copies, the least possible is %d: %.4f", moved, least, float64(moved)/float64(least))
			if c.zones == 0 && float64(moved) > 1.02*float64(least) {
				t.Errorf("moved %d copies, want at most 1.02 times the least possible, %d", moved, least)
			}
		})
	}
}

// checkPlan holds what [Planner.Plan] promises.
func checkPlan(t *testing.T, when string, units [][]slots.Node, copies int, h *cluster) {
	t.Helper()
	copies = min(copies, len(h.members))
	zone := map[slots.Node]string{}
	zones := map[string]int{}
	for _, m := range h.members {
		zone[m.Node] = m.Zone
		zones[m.Zone]++
	}
	for u, unit := range units {
		in := map[string]int{}
		for k, node := range unit {
			if slices.Contains(unit[:k], node) {
				t.Fatalf("%s: unit %d has two copies on %s: %v", when, u, node, unit)
			}
			if _, ok := zone[node]; !ok {
				t.Fatalf("%s: unit %d is at %s, which is no member", when, u, node)
			}
			in[zone[node]]++
		}
		if len(unit) != copies {
			t.Fatalf("%s: unit %d has %d copies, want %d", when, u, len(unit), copies)
		}
		if len(zones) >= copies && len(in) != copies {
			t.Fatalf("%s: unit %d is at %v, in %d zones, want %d", when, u, unit, len(in), copies)
		}
	}
	if h.zones > 0 {
		return // zones of different sizes cannot all be even
	}
	c, p := tally(units)
	for what, count := range map[string]map[slots.Node]int{"copies": c, "primaries": p} {
		total := len(units)
		if what == "copies" {
			total *= copies
		}
		if h.weights && copies > 1 {
			continue
		}
		if least, most := spread(count, total, h.members); least <= -1 || most >= 1 {
			t.Fatalf("%s: %s differ from the exact shares by %.2f to %.2f, want less than 1: %v", when, what, least, most, count)
		}
	}
}

// Three equal zones: both copies and primaries must be even again.
func TestPlannerEqualZones(t *testing.T) {
	for _, n := range []int{3, 6, 9} {
		h := &cluster{zones: 3}
		for range n {
			h.join()
		}
		units := Planner{Copies: 3}.Plan(make([][]slots.Node, 256), h.members)
		c, p := tally(units)
		if least, most := spread(c, 3*256, h.members); least <= -1 || most >= 1 {
			t.Errorf("%d nodes: copies %v", n, c)
		}
		if least, most := spread(p, 256, h.members); least <= -1 || most >= 1 {
			t.Errorf("%d nodes: primaries %v", n, p)
		}
	}
}

// TestPlannerKeepsPrimaries: who leads most units keeps the copies of those when a fourth
// node comes, and gives others away.
func TestPlannerKeepsPrimaries(t *testing.T) {
	members := []slots.Member{{Node: "a"}, {Node: "b"}, {Node: "c"}, {Node: "d"}}
	for seed := range uint64(200) {
		rnd, units := rand.New(rand.NewPCG(seed, 8)), make([][]slots.Node, 32)
		for i, u := range rnd.Perm(len(units)) {
			others := []slots.Node{"b", "c"}
			rnd.Shuffle(2, func(i, j int) { others[i], others[j] = others[j], others[i] })
			units[u] = slices.Insert(others, i/24*(1+i%2), "a") // 24 times the first
		}
		for u, unit := range (Planner{Copies: 3}).Plan(units, members) {
			if !slices.Contains(unit, units[u][0]) {
				t.Errorf("seed %d: unit %d, led by %s, is at %v", seed, u, units[u][0], unit)
			}
		}
	}
}

func TestPlannerRepeats(t *testing.T) {
	h := &cluster{rnd: rand.New(rand.NewPCG(1, 1))}
	for range 5 {
		h.join()
	}
	p := Planner{Copies: 3}
	first := p.Plan(make([][]slots.Node, 256), h.members)
	slices.Reverse(h.members)
	if again := p.Plan(first, h.members); moves(first, again) != 0 || !slices.EqualFunc(first, again, slices.Equal) {
		t.Error("a plan of a balanced placement changes it")
	}
}

func TestPlacedMoves(t *testing.T) {
	h := &cluster{}
	for range 3 {
		h.join()
	}
	three, made := NewPlaced(Planner{}, slots.Count).Next(h.members)
	if len(made) != 3 || made[0].From != "" {
		t.Errorf("the first plan takes %v, want three ranges from nobody", made)
	}
	h.join()
	four, moved := three.Next(h.members)
	sum := uint64(0)
	for _, m := range moved {
		sum += m.Last - m.First + 1
		if m.To != "n003" || m.From == "" {
			t.Errorf("movement %v, want only to the newcomer", m)
		}
	}
	if sum != slots.Count/4 {
		t.Errorf("%d slots move, want %d", sum, slots.Count/4)
	}
	if got := four.Replicas("foo"); len(got) != 1 {
		t.Errorf("foo is at %v, want one node", got)
	}
}

func BenchmarkPlanSlots(b *testing.B) {
	h := &cluster{}
	for range 10 {
		h.join()
	}
	units := Planner{}.Plan(make([][]slots.Node, slots.Count), h.members)
	h.join()
	b.ReportAllocs()
	for b.Loop() {
		Planner{}.Plan(units, h.members)
	}
}

func BenchmarkPlanShards(b *testing.B) {
	h := &cluster{}
	for range 10 {
		h.join()
	}
	units := Planner{Copies: 3}.Plan(make([][]slots.Node, 256), h.members)
	h.join()
	b.ReportAllocs()
	for b.Loop() {
		Planner{Copies: 3}.Plan(units, h.members)
	}
}

// TestHugeWeights: only the ratios count, however large the numbers are.
func TestHugeWeights(t *testing.T) {
	for _, unit := range []int{1 << 20, math.MaxInt >> 15, math.MaxInt >> 13, math.MaxInt / 2} {
		for _, copies := range []int{1, 2} {
			primaries := map[slots.Node]int{}
			members := []slots.Member{{Node: "a", Weight: unit}, {Node: "b", Weight: unit}, {Node: "c", Weight: 2 * unit}}
			for _, holders := range (Planner{Copies: copies}).Plan(make([][]slots.Node, 4096), members) {
				primaries[holders[0]]++
			}
			if want := (map[slots.Node]int{"a": 1024, "b": 1024, "c": 2048}); !maps.Equal(primaries, want) {
				t.Errorf("weights of %d, %d copies: primaries = %v, want %v", unit, copies, primaries, want)
			}
		}
	}
}

// TestPlannerJoinInZones: when a node comes, no copy moves between the others.
func TestPlannerJoinInZones(t *testing.T) {
	for _, c := range []struct{ copies, zones, nodes int }{{3, 4, 10}, {3, 5, 7}, {2, 3, 7}} {
		h, p := &cluster{zones: c.zones}, Planner{Copies: c.copies}
		for range c.nodes {
			h.join()
		}
		before := p.Plan(make([][]slots.Node, 256), h.members)
		h.join()
		after := p.Plan(before, h.members)
		checkPlan(t, fmt.Sprint(c), after, c.copies, h)
		if got, want := moves(before, after), leastMoves(before, c.copies, h.members); got != want {
			t.Errorf("%+v: %d copies move, want %d", c, got, want)
		}
	}
}
