package ownership

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/seedjoin/member"
)

var (
	seeds     = flag.Uint64("seeds", longtest.Pick[uint64](10, 60), "number of simulations")
	firstSeed = flag.Uint64("first", 0, "first seed")
)

const simShards = 4

// world simulates two clusters on one schema. Views, reports, queries and their replies are delayed and
// reordered. Nodes join, leave, are removed, and lose the database.
type world struct {
	*rand.Rand
	now      time.Time
	faulty   bool
	pending  []func()
	clusters [2]simCluster
	nodes    []*simNode
	serial   uint64

	holder          *simCluster
	tenure, counter int64
	rows            [simShards]simRow
}

type simRow struct {
	Claim
	token uint64
}

type simCluster struct {
	view  uint64
	hosts []Host
}

type simNode struct {
	*Table
	cluster      *simCluster
	lease        Lease
	tokens       [simShards]uint64 // of the shards that it serves
	removed, cut bool
	renewing     bool
}

func (w *world) later(f func()) { w.pending = append(w.pending, f) }

func (w *world) mayAct(n *simNode) bool { return !n.removed && n.lease.Valid(w.now) }

// query runs a statement some time later. After an error, it may run even later than the reply.
func (w *world) query(n *simNode, statement func(), reply func(ok bool)) {
	switch {
	case n.cut:
		reply(false)
	case w.faulty && w.IntN(10) == 0:
		w.later(statement)
		reply(false)
	default:
		w.later(func() { statement(); w.later(func() { reply(true) }) })
	}
}

func (w *world) publish(c *simCluster, hosts []Host) {
	c.view++
	c.hosts = hosts
	view := c.view
	for _, n := range w.nodes {
		w.later(func() {
			if n.cluster == c && view > n.view {
				n.SetView(view, hosts)
			}
		})
	}
}

func (w *world) join(c *simCluster) {
	w.serial++
	self := member.Node{Address: fmt.Sprint("n", w.serial), UID: w.serial}
	w.nodes = append(w.nodes, &simNode{Table: NewTable(self, simShards), cluster: c, lease: Lease{Duration: 10 * time.Second}})
	w.publish(c, append(slices.Clone(c.hosts), Host{Node: self}))
}

func (w *world) disturb(n *simNode) {
	hosts := slices.Clone(n.cluster.hosts)
	i := slices.IndexFunc(hosts, func(h Host) bool { return h.Node == n.self })
	switch w.IntN(6) {
	case 0:
		n.cut = !n.cut
	case 1:
		for _, other := range w.nodes {
			other.cut = other.cluster == n.cluster
		}
	case 2:
		hosts[i].Leaving = true
		w.publish(n.cluster, hosts)
	default:
		n.removed, w.nodes = true, slices.DeleteFunc(w.nodes, func(other *simNode) bool { return other == n })
		w.publish(n.cluster, slices.Delete(hosts, i, i+1))
		w.join(n.cluster)
	}
}

func (n *simNode) drop(all bool) {
	for shard, token := range n.tokens {
		if token != 0 && (all || n.Planned(shard) != n.self) {
			n.tokens[shard] = 0
			n.Drop(shard)
		}
	}
}

func (w *world) renew(n *simNode) {
	began, abandoned := w.now, n.lease.Abandoned(w.now)
	var holds bool
	var tenure, counter int64
	n.renewing = true
	w.query(n, func() {
		if w.holder != n.cluster && (w.holder == nil || w.counter == abandoned) {
			w.holder, w.tenure = n.cluster, w.tenure+1
		}
		if holds = w.holder == n.cluster; holds {
			w.counter++
		}
		tenure, counter = w.tenure, w.counter
	}, func(ok bool) {
		if n.renewing = false; ok && holds {
			n.drop(n.lease.Renewed(began, tenure))
		} else if ok {
			n.lease.Refused(w.now, counter)
		}
	})
}

func (w *world) claim(n *simNode, shard int, read simRow) {
	claim, ok := n.Claim(shard, read.Claim, n.lease.Tenure())
	if !ok {
		return
	}
	var token uint64
	w.query(n, func() {
		if w.rows[shard].token == read.token && claim.Tenure == w.tenure {
			w.serial++
			token, w.rows[shard] = w.serial, simRow{claim, w.serial}
		}
	}, func(ok bool) {
		if n.Drop(shard); ok && token != 0 && claim.Tenure == n.lease.Tenure() {
			n.tokens[shard] = token
			n.Serve(shard, token)
		}
	})
}

func (w *world) act(n *simNode) {
	n.SetUnavailable(!n.lease.Valid(w.now))
	if !n.renewing {
		w.renew(n)
	}
	if w.IntN(2) == 0 { // a hand-off takes time
		n.drop(!n.lease.Valid(w.now))
	}
	report := n.Report()
	for _, to := range w.nodes {
		if to != n && to.cluster == n.cluster && (!w.faulty || w.IntN(2) == 0) {
			w.later(func() { to.Receive(n.self, report) })
		}
	}
	for _, shard := range n.Wanted() {
		var read simRow
		w.query(n, func() { read = w.rows[shard] }, func(ok bool) {
			if ok && w.mayAct(n) {
				w.claim(n, shard, read)
			}
		})
	}
}

func (w *world) step() {
	w.now = w.now.Add(20 * time.Millisecond)
	switch n, i := w.nodes[w.IntN(len(w.nodes))], w.IntN(len(w.pending)+4); {
	case w.faulty && w.IntN(120) == 0:
		w.disturb(n)
	case i < len(w.pending):
		f := w.pending[i]
		w.pending = slices.Delete(w.pending, i, i+1)
		f()
	default:
		w.act(n)
	}
}

// served counts the shards that are served. A node that serves from its cache must have the current
// token, or its reads could be stale.
func (w *world) served() (count int, err error) {
	for _, n := range w.nodes {
		for shard, token := range n.tokens {
			if token == 0 || !w.mayAct(n) {
				continue
			}
			if count++; token != w.rows[shard].token {
				return 0, fmt.Errorf("%v serves shard %d, which %v has claimed", n.self, shard, w.rows[shard].Node)
			}
		}
	}
	return count, nil
}

func TestRandom(t *testing.T) {
	const faultySteps, calmSteps = 10_000, 10_000
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		w := &world{Rand: rand.New(rand.NewPCG(seed, 0)), now: time.Unix(1, 0), faulty: true}
		for i := range 5 {
			w.join(&w.clusters[i%2])
		}
		for step, served := 0, 0; w.faulty || served < simShards; step++ {
			if step == faultySteps {
				w.faulty = false
				for _, n := range w.nodes {
					n.cut = false
				}
				w.join(&w.clusters[0])
				w.join(&w.clusters[1])
			}
			w.step()
			var err error
			if served, err = w.served(); err != nil || step > faultySteps+calmSteps {
				t.Fatalf("seed %d, step %d: %d shards are served: %v", seed, step, served, err)
			}
		}
	}
}

func TestPlacementIsEvenAndMovesFewShards(t *testing.T) {
	const shards = 256
	var hosts []member.Node
	before := place(shards, hosts)
	for n := 1; n <= 16; n++ {
		hosts = append(hosts, member.Node{Address: fmt.Sprintf("10.0.0.%d:7000", n)})
		after, moved, load := place(shards, hosts), 0, map[member.Node]int{}
		for shard, h := range after {
			if load[h]++; load[h] > (shards+n-1)/n {
				t.Fatalf("%d hosts: %v has %d shards", n, h, load[h])
			}
			if h != before[shard] {
				moved++
			}
		}
		if before = after; moved > shards/n+shards/8 {
			t.Errorf("host %d moved %d shards", n, moved)
		}
	}
}

func TestOwnerFromLaterViewIsNotTakenForRemoved(t *testing.T) {
	self := member.Node{Address: "a", UID: 1}
	table, read := NewTable(self, 1), Claim{Tenure: 1, Node: member.Node{Address: "b", UID: 2}, View: 2}
	for _, view := range []uint64{1, 3} {
		table.SetView(view, []Host{{Node: self}})
		if _, got := table.Claim(0, read, 1); got != (view > read.View) {
			t.Errorf("in view %d, replacing a claim from view %d: got %v", view, read.View, got)
		}
	}
}
