package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"
)

// trap is a way of starting that would give two clusters if the first seed formed one without
// asking the others. trigger sets it up and returns; the nodes must then recover on their own.
type trap struct {
	name    string
	about   string
	nodes   int
	trigger func(*trial) error
}

var traps = []trap{
	{"last", "the first seed is started last", 5, firstSeedLast},
	{"restart", "the first seed is killed and started again", 5, firstSeedRestarts},
	{"heads", "two seed lists with different first seeds", 5, twoFirstSeeds},
	{"seeds", "all seeds are killed and started again while ordinary nodes keep running", 7, allSeedsRestart},
	{"crowd", "twenty nodes start at the same moment", 20, atOnce},
}

// trapsNamed returns the trap of that name, all for "".
func trapsNamed(name string) ([]trap, error) {
	if name == "" {
		return traps, nil
	}
	var names []string
	for _, t := range traps {
		if t.name == name {
			return []trap{t}, nil
		}
		names = append(names, t.name)
	}
	return nil, fmt.Errorf("-only %q: want one of %s", name, strings.Join(names, ", "))
}

// trial is one repeat of a trap.
type trial struct {
	*nodeSet
	ctx    context.Context
	rng    *rand.Rand
	repeat int // from 0
}

// result describes how a trial ended.
type result struct {
	trap     *trap
	outcome  outcome
	took     time.Duration // from the trigger to the outcome
	clusters int           // how many were formed in all
}

// run triggers the trap and waits for its outcome. In every other repeat, separate clusters are
// only reported and do not merge.
func (tr *trap) run(ctx context.Context, rng *rand.Rand, repeat int) (result, error) {
	r := result{trap: tr}
	c, err := newNodeSet(tr.nodes, repeat%2 == 1)
	if err != nil {
		return r, err
	}
	defer c.close()
	fault := func(err error) (result, error) {
		return r, fmt.Errorf("%s, repeat %d: %w", tr.about, repeat+1, err)
	}
	c.setSeeds(all(tr.nodes), 0, 1, 2)
	if err := tr.trigger(&trial{c, ctx, rng, repeat}); err != nil {
		return fault(err)
	}
	triggered := time.Now()
	at, err := c.waitUntil(ctx, "one cluster, or two that have reported each other", func() bool {
		r.outcome = c.outcome()
		return r.outcome != ""
	})
	if err != nil {
		return fault(err)
	}
	r.took, r.clusters = at.Sub(triggered), len(c.ids)
	return r, nil
}

// all returns the numbers from 0 to n-1.
func all(n int) []int { return between(0, n) }

func between(from, to int) (nodes []int) {
	for i := from; i < to; i++ {
		nodes = append(nodes, i)
	}
	return nodes
}

// shuffled shuffles nodes in place and returns them.
func (t *trial) shuffled(nodes []int) []int {
	t.rng.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	return nodes
}

// randomPause waits for a random time below d.
func (t *trial) randomPause(d time.Duration) { t.pause(t.ctx, time.Duration(t.rng.Int64N(int64(d)))) }

// form starts the given nodes and waits until they are one cluster.
func (t *trial) form(nodes ...int) error {
	if err := t.start(nodes...); err != nil {
		return err
	}
	_, err := t.waitUntil(t.ctx, "the initial cluster", func() bool { return t.isOneCluster(nodes...) })
	return err
}

func firstSeedLast(t *trial) error {
	if err := t.start(t.shuffled(between(1, len(t.setups)))...); err != nil {
		return err
	}
	t.randomPause(time.Second)
	return t.start(0)
}

func firstSeedRestarts(t *trial) error {
	if err := t.form(all(len(t.setups))...); err != nil {
		return err
	}
	t.kill(0)
	t.randomPause(2 * time.Second)
	return t.start(0)
}

// twoFirstSeeds uses one seed list in two orders in every third repeat, and otherwise two disjoint
// lists. Those always form two clusters, which discover each other when a node starts with both
// lists.
func twoFirstSeeds(t *trial) error {
	if t.repeat%3 == 0 {
		t.setSeeds([]int{0, 3}, 0, 1, 2)
		t.setSeeds([]int{1, 2, 4}, 1, 0, 2)
		return t.start(t.shuffled(all(len(t.setups)))...)
	}
	t.setSeeds([]int{0, 2}, 0)
	t.setSeeds([]int{1, 3}, 1)
	t.setSeeds([]int{4}, 0, 1)
	if err := t.form(t.shuffled([]int{0, 2})...); err != nil {
		return err
	}
	if err := t.form(t.shuffled([]int{1, 3})...); err != nil {
		return err
	}
	return t.start(4)
}

func allSeedsRestart(t *trial) error {
	if err := t.form(all(len(t.setups))...); err != nil {
		return err
	}
	t.kill(0, 1, 2)
	t.randomPause(2 * time.Second)
	return t.start(t.shuffled([]int{0, 1, 2})...)
}

func atOnce(t *trial) error { return t.start(t.shuffled(all(len(t.setups)))...) }
