package sim

import (
	"math/rand/v2"
	"strings"
	"time"
)

// ConsensusStress generates a script that stresses the consensus on views. It delays or drops
// consensus messages by kind while heartbeats flow. Operators at different nodes down members, the
// leader first. So several leaders propose different views at once, and some are a view or two
// behind. In the end the cluster must converge.
func ConsensusStress(seed uint64) Script {
	g := &generator{rng: rand.New(rand.NewPCG(seed, 4)), seeds: 2}
	nodes := 4 + g.rng.IntN(4)
	if g.chance(5) {
		nodes += 7 // enough for a multi-level broadcast tree, and for relayed leases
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
	g.chooseNonVoters(g.rng)
	for range 8 {
		g.write("start %s", nodeList(g.all))
		if g.chance(80) {
			g.write("settle 5s")
		} else {
			g.runUpTo(time.Second) // so that views which let joiners in are contested too
		}
		g.contestLeadership()
		g.write("heal")
	}
	g.repair(g.all[:g.seeds])
	return ParseScript(strings.Join(g.lines, "\n"))
}

// contestLeadership writes one round. The two lowest nodes both lead, each once it considers the
// other down.
func (g *generator) contestLeadership() {
	if g.chance(80) { // down requests do not spread, so that leaders differ
		g.write("lose delta %s > %s", nodeList(g.all), nodeList(g.all))
	}
	for _, kind := range []string{"accept", "accept", "commit", "commit"} { // these messages let a node catch up
		g.maybeFilter(kind, 70)
	}
	for _, kind := range []string{"prepare", "promise", "ack", "refusal", "pending", "heartbeat", "gone"} {
		g.maybeFilter(kind, 25)
	}
	if g.chance(20) {
		g.write("leave %s", name(g.randomNode()))
		g.runUpTo(300 * time.Millisecond)
	}
	for range 1 + g.rng.IntN(4) {
		g.requestDown(3+g.rng.IntN(len(g.all)-2), 1)
	}
	g.requestDown(1, 2)
	for range g.rng.IntN(3) {
		g.requestDown(g.randomNode(), 1+g.rng.IntN(3))
	}
	if g.chance(20) {
		g.freezeBriefly()
	} else if g.chance(20) {
		g.cutOneWay()
	}
	g.runUpTo(1500 * time.Millisecond)
}

// requestDown has an operator at a node down a member, and then lets a random time pass.
func (g *generator) requestDown(id, at int) {
	g.write("down %s at %s", name(id), name(at))
	g.runUpTo(2 * time.Millisecond << g.rng.IntN(7))
}

// maybeFilter delays or drops one kind of message, with a probability of p percent: those from the
// first leader, those to the second, those to some nodes, or all.
func (g *generator) maybeFilter(kind string, p int) {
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
		to = g.randomNodes(1 + g.rng.IntN(len(g.all)))
	}
	if g.chance(50) {
		g.write("lose %s %s > %s", kind, nodeList(from), nodeList(to))
	} else {
		g.write("delay %s %s > %s %v", kind, nodeList(from), nodeList(to), 20*time.Millisecond<<g.rng.IntN(6))
	}
}
