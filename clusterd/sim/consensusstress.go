package sim

import (
	"math/rand/v2"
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
	nodes := 4 + g.rng.IntN(4)
	if g.chance(5) {
		nodes += 7 // answers are added up over more than one level, and leases are passed on
	}
	for id := range nodes {
		g.all = append(g.all, id+1)
	}
	g.write("seed %d", seed)
	g.write("timing fast")
	if g.chance(30) {
		g.write("downing %s", []string{"lease-majority:1s", "lease-majority:1s", "keep-oldest", "keep-referee:n3"}[g.rng.IntN(4)])
	}
	g.write("drift 0.05")
	g.write("rejoin 100ms")
	g.write("seeds n1 n2")
	g.spare(g.rng)
	for range 8 {
		g.write("start %s", list(g.all))
		if g.chance(80) {
			g.write("settle 5s")
		} else {
			g.pass(time.Second) // so that views which let joiners in are contested too
		}
		g.contest()
		g.write("heal")
	}
	g.repair(g.all[:g.seeds])
	return ParseScript(strings.Join(g.lines, "\n"))
}

// contest is one round of it. The lowest two lead, each when it takes the other for going.
func (g *author) contest() {
	if g.chance(80) { // wishes stay where they were made, so that leaders differ
		g.write("lose delta %s > %s", list(g.all), list(g.all))
	}
	for _, kind := range []string{"accept", "accept", "commit", "commit"} { // by these a node catches up
		g.holdUp(kind, 70)
	}
	for _, kind := range []string{"prepare", "promise", "ack", "refusal", "pending", "heartbeat", "gone"} {
		g.holdUp(kind, 25)
	}
	if g.chance(20) {
		g.write("leave %s", name(g.one()))
		g.pass(300 * time.Millisecond)
	}
	for range 1 + g.rng.IntN(4) {
		g.wish(3+g.rng.IntN(len(g.all)-2), 1)
	}
	g.wish(1, 2)
	for range g.rng.IntN(3) {
		g.wish(g.one(), 1+g.rng.IntN(3))
	}
	if g.chance(20) {
		g.nap()
	} else if g.chance(20) {
		g.oneWay()
	}
	g.pass(1500 * time.Millisecond)
}

// wish has an operator at a node want a member down, and lets a few round trips pass or many.
func (g *author) wish(id, at int) {
	g.write("down %s at %s", name(id), name(at))
	g.pass(2 * time.Millisecond << g.rng.IntN(7))
}

// holdUp has a kind of messages late or lost in p of 100 cases: those of the first leader, those
// to the second, those to some nodes, or all.
func (g *author) holdUp(kind string, p int) {
	if !g.chance(p) {
		return
	}
	from, to := g.all, g.all
	switch g.rng.IntN(5) {
	case 0:
		from = g.all[:1]
	case 1, 2:
		to = g.all[1:2]
	case 3:
		to = g.some(1 + g.rng.IntN(len(g.all)))
	}
	if g.chance(50) {
		g.write("lose %s %s > %s", kind, list(from), list(to))
	} else {
		g.write("delay %s %s > %s %v", kind, list(from), list(to), 20*time.Millisecond<<g.rng.IntN(6))
	}
}
