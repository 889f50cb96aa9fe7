package replicated

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

// TestCounterOfShortRuns: those who count are jobs, which end before they could take over
// the parts of former ones. The nodes that stay only read.
func TestCounterOfShortRuns(t *testing.T) {
	for _, life := range []int{3, 15} { // the longer ones get as far as a list
		c := &counters{t: t, rng: rand.New(rand.NewPCG(1, 2)), now: time.Unix(1_800_000_000, 0), nodes: make([]*counterNode, 3), keep: 10 * time.Second}
		for i := range c.nodes {
			c.start(i)
		}
		const jobs = 100
		for job := range int64(jobs) {
			c.start(2)
			c.run(time.Second, func() {})
			n := c.nodes[2]
			c.write(n, gossipstore.Write{Table: counterTable, Key: partKey(n.self.UID), Value: part{n: 1}.encode()})
			c.run(500*time.Millisecond, func() {})
			for range life {
				c.run(time.Second, func() {
					for _, n := range c.nodes {
						if n.sum.total != job+1 {
							t.Fatalf("%v counts %d, want %d", n.self, n.sum.total, job+1)
						}
					}
				})
				for _, n := range c.nodes {
					c.write(n, n.sum.takeOver(n.machine)...)
				}
			}
		}
		got := 0
		for _, p := range c.nodes[0].sum.parts {
			got += 1 + len(p.takenOver)
		}
		if got > jobs/4 {
			t.Errorf("%d jobs of %d s have left %d numbers, want those of the last few", jobs, life, got)
		}
	}
}

// TestCounterOfManyFormerRuns: nobody has read a counter while jobs left more parts than one row
// could list. The first node that stays takes them over in turns.
func TestCounterOfManyFormerRuns(t *testing.T) {
	longtest.Only(t)
	race.SkipPure(t)
	c := &counters{t: t, rng: rand.New(rand.NewPCG(1, 2)), now: time.Unix(1_800_000_000, 0), nodes: make([]*counterNode, 1), keep: 2 * time.Second}
	const jobs, each = 70_000, 1 << 45 // large numbers fill a row sooner
	c.uid = jobs
	c.start(0)
	c.run(time.Second, func() {})
	n := c.nodes[0]
	for uid := range uint64(jobs) {
		c.write(n, gossipstore.Write{Table: counterTable, Key: partKey(uid), Value: part{n: each}.encode()})
	}
	for range 4 { // it steps in, lists some, deletes them, and lists more
		c.run(2*c.keep, c.all(jobs*each))
		c.write(n, n.sum.takeOver(n.machine)...)
	}
	if got := len(n.sum.parts); got >= jobs {
		t.Errorf("got %d rows, want fewer than the jobs have left", got)
	}
}

// TestPartChangesWithoutRecount: while parts are taken over, the change of one does not add up all
// others. Deleting them would take quadratic time, under the lock of the tables.
func TestPartChangesWithoutRecount(t *testing.T) {
	s, _ := newSum(counterTable)
	list := part{takenOver: map[string]takenPart{}}
	for uid := range uint64(100) {
		list.takenOver[partKey(uid)] = takenPart{n: 1}
	}
	s.handleChange(nil, &gossipstore.Entry{Key: partKey(100) + "+", Value: list.encode()})
	row := &gossipstore.Entry{Key: partKey(7), Value: part{n: 1}.encode()}
	if got := testing.AllocsPerRun(10, func() { s.handleChange(nil, row); s.handleChange(row, nil) }); got > 0 || s.total != 100 {
		t.Errorf("got %v allocations and the sum %d, want none and 100", got, s.total)
	}
}

// TestCounterOfNodesThatAllEndSoon: each node lists the parts of former ones, and ends before it
// could delete them. The next one goes on from there, or each would leave a list of all before it.
func TestCounterOfNodesThatAllEndSoon(t *testing.T) {
	c := &counters{t: t, rng: rand.New(rand.NewPCG(1, 2)), now: time.Unix(1_800_000_000, 0), nodes: make([]*counterNode, 3), keep: 10 * time.Second}
	for i := range c.nodes {
		c.start(i)
	}
	const runs = 60
	for run := range int64(runs) {
		c.start(int(run % 3))
		c.run(500*time.Millisecond, func() {})
		c.add(c.nodes[run%3])
		c.run(500*time.Millisecond, func() {})
		c.compact(7*time.Second, c.all(run+1))
	}
	got := 0
	for _, p := range c.nodes[0].sum.parts {
		got += 1 + len(p.takenOver)
	}
	if got > 15*runs { // of 10 bytes
		t.Errorf("%d runs have left %d numbers, want a few for each", runs, got)
	}
	c.compact(2*time.Minute, c.all(runs))
	if s := c.nodes[0].sum; len(s.parts) != 4 || len(s.takenOver) > 0 {
		t.Errorf("nodes that stay have %d rows and %d listed parts, want 4 and none", len(s.parts), len(s.takenOver))
	}
}
