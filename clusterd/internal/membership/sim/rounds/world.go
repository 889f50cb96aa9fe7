package rounds

import (
	"math"
	"math/rand/v2"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/gossip"
	"github.com/pando-go/pando/clusterd/internal/membership/reach"
	"github.com/pando-go/pando/seedjoin/member"
)

// world tracks which nodes are alive and informed, and counts messages.
type world struct {
	Setup
	rng      *rand.Rand
	alive    []bool
	fatal    []bool
	knows    []bool
	round    int
	live     int // number of live nodes
	informed int // number of live nodes that have the update
	res      Result
}

func newWorld(s Setup, seed, run uint64) *world {
	w := &world{Setup: s, rng: rand.New(rand.NewPCG(seed, run))}
	w.alive, w.fatal, w.knows = make([]bool, s.Nodes), make([]bool, s.Nodes), make([]bool, s.Nodes)
	for i := range w.alive {
		w.alive[i] = true
	}
	w.forFraction(s.Dead, func(i int) { w.alive[i] = false })
	w.forFraction(s.Fatal, func(i int) { w.fatal[i] = true })
	for _, alive := range w.alive {
		if alive {
			w.live++
		}
	}
	w.knows[0], w.informed = true, 1
	return w
}

// forFraction calls f for a random fraction of the nodes, rounded up, but never for node 0.
func (w *world) forFraction(part float64, f func(i int)) {
	if part == 0 {
		return
	}
	count := min(w.Nodes-1, int(math.Ceil(part*float64(w.Nodes))))
	for _, i := range w.rng.Perm(w.Nodes - 1)[:count] {
		f(i + 1)
	}
}

// transmit counts a message and reports whether it arrives.
func (w *world) transmit(to int) bool {
	w.res.Messages++
	return w.alive[to] && (w.Loss == 0 || w.rng.Float64() >= w.Loss)
}

// learn marks a live node as informed, and reports whether that is new.
func (w *world) learn(i int) bool {
	if w.knows[i] {
		return false
	}
	w.knows[i] = true
	w.informed++
	if w.informed == w.live {
		w.res.Rounds = w.round
	}
	return true
}

// crash ends a node.
func (w *world) crash(i int) {
	w.alive[i] = false
	w.live--
	if w.knows[i] {
		w.informed--
	}
	if w.informed == w.live && w.res.Rounds == 0 {
		w.res.Rounds = w.round
	}
}

// repair simulates anti-entropy after the strategy has stopped. In each round, each node sends its digest
// to one peer. Digests are not counted, since an idle cluster sends them too. Each difference counts as
// three messages: the reply with the buckets, the request, and the update.
func (w *world) repair() {
	w.res.Untold = w.live - w.informed
	for w.informed < w.live {
		w.round++
		var pairs [][2]int
		for i, alive := range w.alive {
			if j := w.rng.IntN(w.Nodes); alive && w.alive[j] && w.knows[i] != w.knows[j] {
				pairs = append(pairs, [2]int{i, j})
			}
		}
		for _, p := range pairs {
			arrives := true
			for range 3 {
				arrives = arrives && w.transmit(p[0])
				w.res.Repairs++
			}
			if arrives {
				w.learn(p[0])
				w.learn(p[1])
			}
		}
	}
}

func (w *world) result() Result {
	w.res.Live = w.live
	return w.res
}

// clock turns rounds into time, a second each.
func clock(round int) time.Time { return time.Unix(int64(round), 0).UTC() }

// nodeOf and indexOf name nodes so that their order is that of their numbers.
func nodeOf(i int) member.Node { return member.Node{Address: "n", UID: uint64(i) + 1} }

func indexOf(n member.Node) int { return int(n.UID) - 1 }

func allNodes(n int) []member.Node {
	nodes := make([]member.Node, n)
	for i := range nodes {
		nodes[i] = nodeOf(i)
	}
	return nodes
}

// news is the update that each run spreads.
var news = gossip.Facts{Rows: []*reach.Row{{Observer: nodeOf(0), Version: 1}}}
