package sim

import (
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// RandomPair is like [Random], but generates a script with two clusters that have the same name and
// different data. Some nodes list seeds of both clusters, and may run while their own cluster's seeds are
// down.
func RandomPair(seed uint64, nodes int) Script {
	g := &generator{rng: rand.New(rand.NewPCG(seed, 3))}
	if nodes == 0 {
		nodes = 2 + g.rng.IntN(7)
	}
	g.write("seed %d", seed)
	if g.chance(70) {
		g.write("timing fast")
	}
	g.write("rejoin %dms", 1+g.rng.IntN(2000))
	for id := range max(nodes, 2) {
		g.all = append(g.all, id+1)
	}
	g.splitInTwo()
	g.startAll()
	for range 2 + g.rng.IntN(8) {
		g.faultOfTwoClusters()
		g.runUpTo(10 * time.Second)
	}
	g.repair(g.all)
	return ParseScript(strings.Join(g.lines, "\n"))
}

// splitInTwo divides the nodes, and gives each side its data and its seeds.
func (g *generator) splitInTwo() {
	order := shuffled(g.rng, g.randomNodes(len(g.all)))
	at := 1 + g.rng.IntN(len(order)-1)
	g.sides = [2][]int{order[:at], order[at:]}
	for i, side := range g.sides {
		g.write("data %s %s", nodeList(side), []string{"x", "y"}[i])
		seeds := side[:min(len(side), 1+g.rng.IntN(3))]
		g.write("list %s | %s", nodeList(side), nodeList(seeds))
		other := g.sides[1-i]
		for _, id := range side {
			if !g.chance(40) {
				continue
			}
			mixed := append(slices.Clone(seeds), other[:min(len(other), 1+g.rng.IntN(2))]...)
			g.write("list %s | %s", name(id), nodeList(mixed))
		}
	}
}

// faultOfTwoClusters adds one random fault or operation to a [RandomPair].
func (g *generator) faultOfTwoClusters() {
	switch n := g.rng.IntN(100); {
	case n < 25:
		g.crash()
	case n < 45:
		g.restart()
	case n < 55: // crash all nodes of one cluster
		side := g.sides[g.rng.IntN(2)]
		g.write("crash %s", nodeList(side))
		g.crashed = append(g.crashed, side...)
	case n < 60:
		g.leave()
	case n < 66:
		g.wipe()
	case n < 80:
		g.partition()
	case n < 86:
		g.toggleFreeze()
	case n < 92:
		g.varyLinks()
	default:
		g.toggleSlow()
	}
}

// wipe restarts a node with an empty disk. It never picks a first seed, which could form the cluster again
// with different data.
func (g *generator) wipe() {
	side := g.sides[g.rng.IntN(2)]
	if len(side) > 1 {
		id := side[1+g.rng.IntN(len(side)-1)]
		g.write("crash %s", name(id))
		g.write("data %s -", name(id))
		g.write("start %s", name(id))
	}
}
