package sim

import (
	"math/rand/v2"
	"strings"
	"time"
)

// CutStress draws a script that invites a second cluster, under any strategy. Cuts begin while
// a view is being decided, open for a moment and outlast T_giveup, and nodes restart behind them.
func CutStress(seed uint64, nodes int) Script {
	g := &author{rng: rand.New(rand.NewPCG(seed, 5))}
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
	g.write("seeds %s", list(g.all[:g.seeds]))
	g.spare(g.rng)
	early := max(1, nodes-g.rng.IntN(3))
	g.write("start %s", list(g.all[:early]))
	g.write("settle 5s")
	if g.chance(70) { // some acknowledge the next view, and do not learn that it is decided
		g.write("lose commit%s %s > %s", []string{"", " heartbeat"}[g.rng.IntN(2)], list(g.all), list(g.some(1+g.rng.IntN(2))))
	}
	if early < nodes {
		g.write("start %s", list(g.all))
		g.pass(600 * time.Millisecond)
	} else {
		for range g.rng.IntN(3) {
			g.wish(g.one(), 1)
		}
	}
	for range 1 + g.rng.IntN(2) {
		g.longCut(early)
	}
	g.repair()
	return ParseScript(strings.Join(g.lines, "\n"))
}

// longCut cuts the nodes in two, often after the first so many, and restarts some meanwhile.
func (g *author) longCut(first int) {
	if len(g.all) < 2 {
		return
	}
	order := g.all
	if first == len(order) || g.chance(50) {
		order, first = shuffled(g.rng, g.all), 1+g.rng.IntN(len(order)-1)
	}
	cut := func() { g.write("cut %s | %s", list(order[:first]), list(order[first:])) }
	cut()
	for range 1 + g.rng.IntN(3) {
		if g.chance(40) { // long enough for some to hear that they were removed
			g.pass(8 * time.Second)
			g.write("heal")
			g.pass(time.Second)
			cut()
		}
		if g.chance(60) {
			ids := list(g.some(1 + g.rng.IntN(2)))
			g.write("crash %s", ids)
			g.write("start %s", ids)
		}
		g.pass(6 * time.Second)
	}
	if g.chance(50) {
		g.write("run 22s")
	}
	g.write("heal")
	g.pass(3 * time.Second)
}
