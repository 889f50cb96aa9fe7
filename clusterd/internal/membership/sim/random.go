package sim

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/reach"
)

// Random generates a script from a seed. Nodes start in any order, and faults come and go. Finally all
// faults are repaired, and the cluster must converge. nodes is the number of nodes, and 0 selects a random
// number from 1 to 50. A scenario lasts a few minutes at most. One in ten is a [RandomPair], and two in ten
// are a [CutStress].
func Random(seed uint64, nodes int) Script {
	switch rand.New(rand.NewPCG(seed, 2)).IntN(10) {
	case 0:
		return RandomPair(seed, nodes)
	case 1, 2:
		return CutStress(seed, nodes)
	}
	g := &generator{rng: rand.New(rand.NewPCG(seed, 1))}
	if nodes == 0 {
		nodes = clusterSize(g.rng.Float64())
	}
	g.write("seed %d", seed)
	g.configure(nodes)
	g.chooseNonVoters(rand.New(rand.NewPCG(seed, 3)))
	g.startAll()
	for range 2 + g.rng.IntN(8) {
		g.fault()
		g.runUpTo(4 * time.Second)
	}
	g.repair(g.all[:g.seeds])
	return ParseScript(strings.Join(g.lines, "\n"))
}

// These are the sizes of generated clusters.
const (
	minNodes      = 1
	fullMeshNodes = reach.All
	maxNodes      = 50
)

// clusterSize maps a number from 0 to 1 to a number of nodes. Nine in ten clusters have 1 to 8, because
// most bugs need only a few nodes, and twenty small scenarios take no longer than one with fifty nodes. The
// others have 9 to 50, so that not all nodes monitor each other.
func clusterSize(u float64) int {
	const smallShare = 0.9
	if u < smallShare {
		return minNodes + int(u/smallShare*(fullMeshNodes-minNodes))
	}
	return min(maxNodes, int(fullMeshNodes*math.Pow((maxNodes+1)/fullMeshNodes, (u-smallShare)/(1-smallShare))))
}

// generator writes a random script. It tracks the faults that it has injected, but does not know their
// effects.
type generator struct {
	rng      *rand.Rand
	lines    []string
	seeds    int
	all      []int
	crashed  []int
	frozen   []int
	slow     []int
	cut      bool
	badLinks bool

	sides  [2][]int // for RandomPair: the nodes of each cluster
	leased bool     // the cluster uses an external lease
}

func (g *generator) write(format string, args ...any) {
	g.lines = append(g.lines, fmt.Sprintf(format, args...))
}

// chance is true in p of 100 cases.
func (g *generator) chance(p int) bool { return g.rng.IntN(100) < p }

// runUpTo lets some time pass, at most d.
func (g *generator) runUpTo(d time.Duration) {
	if ms := g.rng.Int64N(d.Milliseconds()); ms > 0 {
		g.write("run %v", time.Duration(ms)*time.Millisecond)
	}
}

// configure writes the settings that precede the first start.
func (g *generator) configure(nodes int) {
	if g.chance(70) {
		g.write("timing fast")
	}
	if g.chance(60) {
		g.write("rejoin %dms", 1+g.rng.IntN(2000))
	}
	if g.chance(20) {
		g.write("skew %ds", 1+g.rng.IntN(60))
	}
	if g.chance(20) {
		g.write("drift 0.0%d", 1+g.rng.IntN(5))
	}
	if g.chance(20) {
		g.write("symmetric true")
	}
	if g.chance(10) {
		g.write("minimum %d", 1+g.rng.IntN(nodes))
	}
	if g.chance(20) {
		g.write("islands report")
	}
	if g.chance(30) {
		g.write("links 200µs to %dms loss 0.01 duplicate 0.02 reorder 0.05", 2+g.rng.IntN(20))
	}
	for id := range nodes {
		g.all = append(g.all, id+1)
	}
	g.seeds = min(nodes, 1+g.rng.IntN(3))
	g.write("seeds %s", nodeList(g.all[:g.seeds]))
}

// chooseNonVoters sometimes makes nodes non-voting, except for the first seed. It takes a separate rng, so
// that existing seeds otherwise keep their scenarios.
func (g *generator) chooseNonVoters(rng *rand.Rand) {
	if len(g.all) < 2 || rng.IntN(4) > 0 {
		return
	}
	order := shuffled(rng, g.all[1:])
	nonVoters := order[:1+rng.IntN(len(order))]
	slices.Sort(nonVoters)
	g.write("nonvoting %s", nodeList(nonVoters))
}

// startAll starts all nodes, in any order, some at once.
func (g *generator) startAll() {
	order := shuffled(g.rng, g.all)
	for len(order) > 0 {
		k := 1 + g.rng.IntN(len(order))
		g.write("start %s", nodeList(order[:k]))
		order = order[k:]
		g.runUpTo(3 * time.Second)
	}
	if g.chance(70) {
		g.write("settle 15s")
	}
}

// fault adds one random fault or operation.
func (g *generator) fault() {
	switch n := g.rng.IntN(100); {
	case n < 20:
		g.crash()
	case n < 30:
		g.restart()
	case n < 40:
		g.leave()
	case n < 58:
		g.partition()
	case n < 68:
		g.toggleFreeze()
	case n < 78:
		g.varyLinks()
	case n < 84:
		g.write("settle 10s")
	case n < 90:
		g.toggleSlow()
	case n < 93:
		g.write("down %s at %s", name(g.randomNode()), name(g.randomNode()))
	case n < 96:
		g.loseQuorum()
	case n < 98:
		g.restartBehindCut()
	default:
		g.shutDown()
	}
}

// leave makes a node leave, sometimes just as a partition begins.
func (g *generator) leave() {
	g.write("leave %s", name(g.randomNode()))
	if !g.cut && g.chance(30) {
		g.partition()
	}
}

// loseQuorum crashes so many nodes that the rest has no quorum, and then calls Recover on one of
// the rest. It waits until the crashes are detected: an earlier Recover would count dead nodes
// among the survivors and have to be repeated.
func (g *generator) loseQuorum() {
	gone := g.randomNodes(len(g.all) - 1 - g.rng.IntN((len(g.all)+1)/2))
	g.write("crash %s", nodeList(gone))
	g.crashed = append(g.crashed, gone...)
	g.write("run %ds", 4+g.rng.IntN(5))
	left := slices.DeleteFunc(slices.Clone(g.all), func(id int) bool { return slices.Contains(g.crashed, id) })
	if len(left) > 0 {
		g.write("recover %s", name(left[g.rng.IntN(len(left))]))
	}
}

// restartBehindCut restarts nodes on one side of a cut, so that they may form a
// cluster of their own: a separate cluster, once the cut ends.
func (g *generator) restartBehindCut() {
	if g.cut || len(g.all) < 2 {
		return
	}
	at := 1 + g.rng.IntN(len(g.all)-1)
	a, b := g.all[:at], g.all[at:]
	g.write("cut %s | %s", nodeList(a), nodeList(b))
	g.write("crash %s", nodeList(a))
	g.write("start %s", nodeList(a))
	g.runUpTo(20 * time.Second)
	g.write("heal")
}

// shutDown stops the whole cluster, and starts it anew some time later.
func (g *generator) shutDown() {
	g.write("shutdown %s", name(g.randomNode()))
	g.runUpTo(5 * time.Second)
	if !g.cut {
		g.write("start %s", nodeList(g.all))
		g.crashed = nil
	}
}

// randomNode returns a node, at random.
func (g *generator) randomNode() int { return g.all[g.rng.IntN(len(g.all))] }

// randomNodes returns k nodes, at random; all where there are fewer.
func (g *generator) randomNodes(k int) []int {
	k = min(k, len(g.all))
	order := shuffled(g.rng, g.all)
	slices.Sort(order[:k])
	return order[:k]
}

// shuffled returns ids in any order.
func shuffled(rng *rand.Rand, ids []int) []int {
	order := slices.Clone(ids)
	rng.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
	return order
}

func (g *generator) crash() {
	ids := g.randomNodes(1 + g.rng.IntN(max(1, len(g.all)/3)))
	g.write("crash %s", nodeList(ids))
	g.crashed = append(g.crashed, ids...)
}

// restart starts the crashed nodes, or crashes some and starts them at once. It does nothing during
// a cut, where that could legitimately form a second cluster.
func (g *generator) restart() {
	if g.cut {
		return
	}
	if len(g.crashed) == 0 {
		g.crashed = g.randomNodes(1 + g.rng.IntN(len(g.all)))
		g.write("crash %s", nodeList(g.crashed))
	}
	g.write("restart %s", nodeList(g.crashed))
	g.crashed = nil
}

// partition cuts the nodes in two, or one link, one way or both; or heals.
func (g *generator) partition() {
	if g.cut {
		g.write("heal")
		g.cut = false
		return
	}
	if len(g.all) < 2 {
		return
	}
	order := shuffled(g.rng, g.randomNodes(len(g.all)))
	at := 1 + g.rng.IntN(len(order)-1)
	a, b, sign := order[:at], order[at:], "|"
	if g.chance(30) {
		a, b = a[:1], b[:1]
	}
	if g.chance(30) {
		sign = ">"
	}
	g.write("cut %s %s %s", nodeList(a), sign, nodeList(b))
	g.cut = true
}

func (g *generator) toggleFreeze() {
	if len(g.frozen) > 0 {
		g.write("thaw %s", nodeList(g.frozen))
		g.frozen = nil
		return
	}
	g.frozen = g.randomNodes(1)
	g.write("freeze %s", nodeList(g.frozen))
}

// toggleSlow makes some nodes slow, or all quick again.
func (g *generator) toggleSlow() {
	if len(g.slow) > 0 {
		g.write("slow %s 0s", nodeList(g.slow))
		g.slow = nil
		return
	}
	g.slow = g.randomNodes(1 + g.rng.IntN(2))
	g.write("slow %s %dms", nodeList(g.slow), 1+g.rng.IntN(300))
}

func (g *generator) varyLinks() {
	g.badLinks = !g.badLinks
	if g.badLinks {
		g.write("links 1ms to %dms loss 0.%02d duplicate 0.05 reorder 0.2", 2+g.rng.IntN(200), g.rng.IntN(40))
		return
	}
	g.resetLinks()
}

func (g *generator) resetLinks() { g.write("links 200µs to 2ms") }

// repair ends all faults, starts the needed nodes, and requires the cluster to converge.
func (g *generator) repair(needed []int) {
	g.write("heal")
	g.resetLinks()
	if len(g.frozen) > 0 {
		g.write("thaw %s", nodeList(g.frozen))
	}
	if len(g.slow) > 0 {
		g.write("slow %s 0s", nodeList(g.slow))
	}
	g.write("settle 12s")
	g.write("start %s", nodeList(needed))
	g.write("finish 90s")
}

// nodeList writes nodes as scripts name them.
func nodeList(ids []int) string {
	var names []string
	for _, id := range ids {
		names = append(names, name(id))
	}
	return strings.Join(names, " ")
}
