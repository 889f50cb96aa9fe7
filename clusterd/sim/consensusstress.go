package sim

import (
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// ConsensusStress draws a script that works on the consensus on views. Round after round,
// messages of the consensus are late or lost by their kind while heartbeats flow, and operators
// at different nodes want members down, the leader first. So several nodes lead at once, each
// with its own idea of the next view, and some are a view or two behind. In the end the
// cluster must become calm.
func ConsensusStress(seed uint64) Script {
	g := &author{rng: rand.New(rand.NewPCG(seed, 4)), seeds: 2}
	for id := range 4 + g.rng.IntN(4) {
		g.all = append(g.all, id+1)
	}
	g.write("seed %d", seed)
	g.write("timing fast")
	if g.chance(15) {
		g.write("downing lease-majority:1s")
	}
	g.write("drift 0.05")
	g.write("rejoin 100ms")
	g.write("seeds n1 n2")
	g.write("start %s", list(g.all))
	for range 8 {
		g.write("settle 5s")
		g.contest()
		g.write("heal")
	}
	g.repair()
	return ParseScript(strings.Join(g.lines, "\n"))
}

// contest is one round of it.
func (g *author) contest() {
	if g.chance(70) { // wishes stay where they were made, so that leaders differ
		g.write("lose delta %s > %s", list(g.all), list(g.all))
	}
	for range 1 + g.rng.IntN(4) {
		g.holdUp()
	}
	for range 3 + g.rng.IntN(5) {
		switch n := g.rng.IntN(10); {
		case n < 3:
			g.write("down n1 at n2")
		case n < 8:
			g.write("down %s at %s", name(g.one()), name(1+g.rng.IntN(2)))
		case n < 9:
			g.holdUp()
		default:
			g.write("down %s at %s", name(g.one()), name(g.one()))
		}
		g.pass(10 * time.Millisecond << g.rng.IntN(6))
	}
	g.pass(1500 * time.Millisecond)
}

// holdUp has some kinds of messages late or lost, on some links.
func (g *author) holdUp() {
	kinds := slices.DeleteFunc(slices.Clone(holdupKinds), func(string) bool { return g.chance(65) })
	if len(kinds) == 0 {
		kinds = []string{"commit"}
	}
	side := func() string { return list(g.some(1 + g.rng.IntN(2*len(g.all)))) }
	if what := strings.Join(kinds, " ") + " " + side() + " > " + side(); g.chance(40) {
		g.write("lose %s", what)
	} else {
		g.write("delay %s %v", what, 20*time.Millisecond<<g.rng.IntN(6))
	}
}
