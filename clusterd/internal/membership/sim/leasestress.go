package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// LeaseStress generates a script that stresses the leases of a few nodes whose clocks drift as far
// as allowed. Members are removed while processes are frozen, links are cut one way and packets are
// delayed and reordered. Mostly an operator downs a healthy node, which still holds a lease when
// its removal is decided.
func LeaseStress(seed uint64) Script { return leaseStress(seed, "") }

// ExternalLeaseStress is [LeaseStress] for clusters with an external lease. It also cuts nodes off
// from that lease's store.
func ExternalLeaseStress(seed uint64) Script { return leaseStress(seed, "lease-majority:1s") }

func leaseStress(seed uint64, downing string) Script {
	g := &generator{rng: rand.New(rand.NewPCG(seed, 2)), leased: downing != ""}
	nodes := 3 + g.rng.IntN(3)
	if seed%8 == 7 {
		nodes = 10 + g.rng.IntN(5) // most nodes then derive their leases from monitor nodes
	}
	for id := range nodes {
		g.all = append(g.all, id+1)
	}
	g.write("seed %d", seed)
	g.write("timing fast")
	if downing != "" {
		g.write("downing %s", downing)
	}
	g.write("drift 0.05")
	g.write("rejoin %dms", 200+g.rng.IntN(2000))
	g.write("seeds n1 n2")
	g.write("start %s", nodeList(g.all))
	g.write("run 6s")
	for range 6 + g.rng.IntN(10) {
		g.disturbLeases()
		g.runUpTo(1500 * time.Millisecond)
	}
	return ParseScript(strings.Join(g.lines, "\n"))
}

// disturbLeases adds one random fault that may end a lease.
func (g *generator) disturbLeases() {
	if g.leased && g.chance(20) {
		if g.chance(40) {
			g.write("store heal")
		} else {
			g.write("store cut %s", nodeList(g.randomNodes(1+g.rng.IntN(len(g.all)))))
		}
		return
	}
	switch g.rng.IntN(12) {
	case 0, 1, 2:
		ids := shuffled(g.rng, g.randomNodes(2))
		g.write("down n%d at n%d", ids[0], ids[1])
	case 3, 4:
		g.freezeBriefly()
	case 5, 6:
		g.cutOneWay()
	case 7:
		g.partition()
	case 8:
		g.write("heal")
		g.cut = false
	case 9, 10:
		g.write("links 1ms to %dms loss 0.%02d duplicate 0.1 reorder 0.3", 10+g.rng.IntN(600), g.rng.IntN(20))
	case 11:
		g.resetLinks()
	}
}

// freezeBriefly freezes a node for about the length of a lease, perhaps before or after downing it.
func (g *generator) freezeBriefly() {
	id := g.randomNodes(1)[0]
	stop := []string{fmt.Sprintf("freeze n%d", id)}
	if g.chance(50) {
		by := 1 + id%len(g.all)
		stop = append(stop, fmt.Sprintf("down n%d at n%d", id, by))
	}
	if g.chance(50) {
		slices.Reverse(stop)
	}
	for _, line := range stop {
		g.write("%s", line)
		if g.chance(50) {
			g.runUpTo(300 * time.Millisecond)
		}
	}
	g.runUpTo(2500 * time.Millisecond)
	g.write("thaw n%d", id)
}

// cutOneWay cuts the links from one node to some others, or from them to it.
func (g *generator) cutOneWay() {
	order := shuffled(g.rng, g.randomNodes(len(g.all)))
	one, rest := order[:1], order[1:1+g.rng.IntN(len(order)-1)]
	if len(rest) == 0 {
		rest = order[1:2]
	}
	if g.chance(50) {
		one, rest = rest, one
	}
	g.write("cut %s > %s", nodeList(one), nodeList(rest))
	g.cut = true
}
