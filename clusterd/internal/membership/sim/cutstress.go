package sim

import (
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// CutStress generates a script that tries to provoke a second cluster, under any strategy. If nodes is 0,
// it uses 3 to 5. Partitions begin while a view is being decided, heal briefly, and outlast T_giveup. Nodes
// restart while they are partitioned.
func CutStress(seed uint64, nodes int) Script {
	g := &generator{rng: rand.New(rand.NewPCG(seed, 5))}
	if nodes == 0 {
		nodes = 3 + g.rng.IntN(3)
	}
	for id := range nodes {
		g.all = append(g.all, id+1)
	}
	g.write("seed %d", seed)
	g.write("timing fast")
	referee := "keep-referee:" + name(nodes)
	g.write("downing %s", []string{"keep-majority", "keep-majority", "keep-oldest", referee, referee, "static-quorum:3", "down-all", "lease-majority:1s"}[g.rng.IntN(8)])
	g.write("rejoin %dms", 1+g.rng.IntN(2000))
	g.write("symmetric %t", g.chance(50))
	g.seeds = 1 + g.rng.IntN(nodes)
	g.write("seeds %s", nodeList(g.all[:g.seeds]))
	g.chooseNonVoters(g.rng)
	early := max(1, nodes-g.rng.IntN(3))
	g.write("start %s", nodeList(g.all[:early]))
	g.write("settle 5s")
	behind := g.rng.IntN(early)
	if g.chance(80) { // one node acknowledges the next view, but does not learn that it was decided
		g.write("lose commit%s %s > %s", []string{"", " heartbeat"}[g.rng.IntN(2)], nodeList(g.all), name(g.all[behind]))
	}
	if early < nodes {
		g.write("start %s", nodeList(g.all))
		g.write("run %dms", 100+g.rng.IntN(300))
	} else {
		for range g.rng.IntN(3) {
			g.requestDown(g.randomNode(), 1)
		}
	}
	if 1 < early && early < nodes && g.chance(50) { // restart all other voters that this node knows
		others := nodeList(slices.Delete(slices.Clone(g.all[:early]), behind, behind+1))
		g.write("cut %s | %s", nodeList(g.all[:early]), nodeList(g.all[early:]))
		g.write("crash %s", others)
		g.write("start %s", others)
		g.runUpTo(6 * time.Second)
	}
	for range 1 + g.rng.IntN(2) {
		g.longCut()
	}
	g.repair(g.all[:g.seeds])
	return ParseScript(strings.Join(g.lines, "\n"))
}

// longCut cuts the nodes in two, and restarts some meanwhile.
func (g *generator) longCut() {
	if len(g.all) < 2 {
		return
	}
	order, first := shuffled(g.rng, g.all), 1+g.rng.IntN(len(g.all)-1)
	cut := func() { g.write("cut %s | %s", nodeList(order[:first]), nodeList(order[first:])) }
	cut()
	for range 1 + g.rng.IntN(3) {
		if g.chance(40) { // long enough for some to hear that they were removed
			g.runUpTo(8 * time.Second)
			g.write("heal")
			g.runUpTo(time.Second)
			cut()
		}
		if g.chance(60) {
			ids := nodeList(g.randomNodes(1 + g.rng.IntN(2)))
			g.write("crash %s", ids)
			g.write("start %s", ids)
		}
		g.runUpTo(6 * time.Second)
	}
	if g.chance(50) {
		g.write("run 22s")
	}
	g.write("heal")
	g.runUpTo(3 * time.Second)
}
