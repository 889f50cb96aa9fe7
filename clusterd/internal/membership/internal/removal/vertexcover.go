package removal

import (
	"cmp"
	"slices"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// maxCover bounds the search for the smallest cover. A cluster that needs a larger one is
// partitioned, which the quorum resolves, and a timely answer matters more than the best one.
const maxCover = 12

// maxVoterChecks bounds how many voters the strategy examines in one search. A leader searches at
// each heartbeat tick while links are broken.
const maxVoterChecks = 1 << 17

// Cover returns, sorted, the fewest members whose removal leaves a quorum and no broken link: a
// minimum vertex cover. Among equally small sets it prefers younger members. Equal links, view and
// strategy give the same set on all nodes. The set is empty if no link is broken or no set leaves a
// quorum. Links with an end outside the view are ignored. Above twelve members the set may not be
// minimal: it is then chosen greedily, most broken links first.
func Cover(v *memberstate.View, links []downing.Link, s downing.Strategy) []member.Node {
	g := newGraph(v, links)
	if len(g.edges) == 0 {
		return nil
	}
	vertexOf := make(map[member.Node]int, len(g.nodes))
	for i, n := range g.nodes {
		vertexOf[n] = i
	}
	checks := 0
	leavesQuorum := func(cover []int) bool {
		checks += len(v.Members)
		return checks <= max(maxVoterChecks, len(v.Members)) && s.Quorum(v.Members, func(n member.Node) bool {
			at, isVertex := vertexOf[n]
			return !isVertex || !slices.Contains(cover, at)
		})
	}
	var best []int
	if greedy := g.greedy(); len(greedy) > maxCover {
		if leavesQuorum(greedy) {
			best = greedy
		}
	} else {
		// A smallest set that leaves a quorum may be larger than the smallest of
		// all: the search goes on to where every broken link has both ends in it.
		for size := 1; size <= min(len(g.nodes), maxCover) && best == nil; size++ {
			best = g.search(nil, size, leavesQuorum)
		}
	}
	cover := make([]member.Node, len(best))
	for i, vertex := range best {
		cover[i] = g.nodes[vertex]
	}
	slices.SortFunc(cover, member.Node.Compare)
	return cover
}

// graph has the members at broken links as vertices, youngest first: the
// search tries these before the older ones.
type graph struct {
	nodes   []member.Node
	edges   [][2]int // smaller vertex first, sorted, no repetition
	pruning bool     // a cover was found that leaves no quorum
}

func newGraph(v *memberstate.View, links []downing.Link) *graph {
	g := &graph{}
	age := func(n member.Node) uint64 { return v.Find(n).UpNumber }
	for _, l := range links {
		if l.A != l.B && v.Find(l.A) != nil && v.Find(l.B) != nil {
			g.nodes = append(g.nodes, l.A, l.B)
		}
	}
	slices.SortFunc(g.nodes, func(a, b member.Node) int { return cmp.Or(cmp.Compare(age(b), age(a)), b.Compare(a)) })
	g.nodes = slices.Compact(g.nodes)
	for _, l := range links {
		a, b := slices.Index(g.nodes, l.A), slices.Index(g.nodes, l.B)
		if a >= 0 && b >= 0 && a != b {
			g.edges = append(g.edges, [2]int{min(a, b), max(a, b)})
		}
	}
	slices.SortFunc(g.edges, func(a, b [2]int) int { return slices.Compare(a[:], b[:]) })
	g.edges = slices.Compact(g.edges)
	return g
}

// firstUncovered returns the first link that chosen leaves broken.
func (g *graph) firstUncovered(chosen []int) (edge [2]int, found bool) {
	for _, e := range g.edges {
		if !slices.Contains(chosen, e[0]) && !slices.Contains(chosen, e[1]) {
			return e, true
		}
	}
	return [2]int{}, false
}

// search extends chosen by at most budget members to a cover that leaves a quorum; nil if there is
// none. One end of the first uncovered link must be in it, so the search branches in two and visits
// every minimal cover. If a set leaves no quorum, no superset does. So other covers need no visit,
// and after the first failure partial sets are checked too.
func (g *graph) search(chosen []int, budget int, leavesQuorum func(cover []int) bool) []int {
	edge, found := g.firstUncovered(chosen)
	if (!found || g.pruning) && !leavesQuorum(chosen) {
		g.pruning = true
		return nil
	}
	if !found {
		return slices.Clone(chosen)
	}
	if budget == 0 {
		return nil
	}
	for _, vertex := range edge {
		if cover := g.search(append(chosen[:len(chosen):len(chosen)], vertex), budget-1, leavesQuorum); cover != nil {
			return cover
		}
	}
	return nil
}

// greedy takes the member with the most uncovered links until none is left.
func (g *graph) greedy() []int {
	var chosen []int
	for {
		degree := make([]int, len(g.nodes))
		best := -1
		for _, e := range g.edges {
			if slices.Contains(chosen, e[0]) || slices.Contains(chosen, e[1]) {
				continue
			}
			degree[e[0]]++
			degree[e[1]]++
		}
		for vertex, d := range degree {
			if d > 0 && (best < 0 || d > degree[best]) {
				best = vertex
			}
		}
		if best < 0 {
			return chosen
		}
		chosen = append(chosen, best)
	}
}
