package multiraft

import (
	"flag"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

var findFlag = flag.Int("find", 0, "TestRules tries this many seeds for a part of the protocol in place of the stored one")

// withoutOne lists parts of the protocol with seeds of TestRandom of which at
// least one fails when only that part is taken out, and what is then reported.
// The others have scenarios of their own: see scenario_test.go and TestPreVote.
var withoutOne = []struct {
	name  string
	off   rules
	seeds []uint64
	want  string
}{
	{"persist first", rules{persistFirst: true}, []uint64{2, 1, 3}, "ack"},
	{"own vote first", rules{ownVoteFirst: true}, []uint64{1, 19, 22}, "has stored term"},
	{"recovery", rules{recovery: true}, []uint64{5, 9, 15}, "acked"},
}

// TestRules shows what a part of the protocol is there for: its stored
// seeds pass with it and one fails without. -find=N looks for such seeds.
func TestRules(t *testing.T) {
	race.SkipPure(t)
	for _, c := range withoutOne {
		t.Run(strings.ReplaceAll(c.name, " ", "-"), func(t *testing.T) {
			if *findFlag > 0 {
				find(t, c.off)
				return
			}
			for _, seed := range c.seeds {
				if w := randomRun(seed, rules{}); w.err != nil {
					t.Fatalf("seed %d fails with all parts: %v", seed, w.err)
				}
				if w := randomRun(seed, c.off); w.err != nil && strings.Contains(w.err.Error(), c.want) {
					return
				}
			}
			t.Errorf("seeds %d pass without %s", c.seeds, c.name)
		})
	}
}

func find(t *testing.T, off rules) {
	found := 0
	for seed := *firstFlag; seed < *firstFlag+uint64(*findFlag) && found < 3; seed++ {
		if w := randomRun(seed, off); w.err != nil {
			found++
			t.Logf("seed %d: %v", seed, w.err)
		}
	}
}
