package gossipstore

import (
	"flag"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

var (
	firstFlag = flag.Uint64("first", 1, "the first seed of TestRandom")
	seedsFlag = flag.Uint64("seeds", longtest.Pick[uint64](7, 30), "how many seeds TestRandom tries")
)

// TestRandom plays clusters of two to seven nodes for a minute and a half each: writes of
// all sorts, a fifth of all packets lost, some hours late, cuts, crashes, clocks that are
// wrong by a year, a node that gets answers and gives none. Whatever was deleted stays away, no
// count is lost untold, and soon after the last fault all nodes are equal, without tombstones.
func TestRandom(t *testing.T) {
	race.SkipPure(t)
	for seed := *firstFlag; seed < *firstFlag+*seedsFlag; seed++ {
		if err := randomScenario(seed, rules{}); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
	}
}

// TestSeeds plays scenarios that have failed once.
func TestSeeds(t *testing.T) {
	for seed, about := range map[uint64]string{
		118:     "only a comparison shows that a write and a read have reached most",
		1000:    "a packet that is 37 s late repeats a write that was already merged",
		17021:   "who has the tables ends while others copy them, and they begin anew by a clock that is far behind",
		1101494: "a node reads at Most while it still tells others what it wrote to that key",
		901742:  "a node that waits for a write to reach most is removed, and its memory is given up",
		3001904: "after a full restart a node brings its memory, and forgets that others may do so for a while",
		700023:  "those that have tables are removed, and the others begin anew by an older clock",
	} {
		if err := random(seed)(rules{}); err != nil {
			t.Errorf("seed %d, in which %s: %v", seed, about, err)
		}
	}
}

// In these runs of TestRandom, a write arrives again long after all nodes have merged it.
func TestSeedsWithLateDuplicates(t *testing.T) {
	for _, seed := range []uint64{1622, 1630} {
		if err := randomScenario(seed, rules{}); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
	}
}
