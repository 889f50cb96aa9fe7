package replicated

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/spread"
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
			c.write(n, spread.Write{Table: counterTable, Key: partKey(n.self.UID), Value: part{n: 1}.text()})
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
					c.write(n, n.sum.tidy(n.machine)...)
				}
			}
		}
		got := 0
		for _, p := range c.nodes[0].sum.parts {
			got += 1 + len(p.over)
		}
		if got > jobs/4 {
			t.Errorf("%d jobs of %d s have left %d numbers, want those of the last few", jobs, life, got)
		}
	}
}
