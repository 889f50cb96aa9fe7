package replica

import (
	"flag"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

var (
	firstFlag = flag.Uint64("first", 1, "the first seed of TestRandom")
	seedsFlag = flag.Uint64("seeds", longtest.Pick[uint64](5, 20), "how many seeds TestRandom tries")
)

// TestRandom plays rings of three to eight stores with two to four copies for forty seconds each: users at
// all levels, a tenth of all packets lost, some late or twice, cuts, crashes, full disks, stores that come, nodes that
// stop, some for good, clocks that are wrong by an hour and change. Reads at Quorum and backups are never stale, no
// conditional write is lost, and soon after the last fault all copies are equal, without tombstones.
func TestRandom(t *testing.T) {
	race.SkipPure(t)
	for seed := *firstFlag; seed < *firstFlag+*seedsFlag; seed++ {
		if err := randomScenario(seed, rules{}); err != nil {
			t.Errorf("seed %d: %.1500v", seed, err)
		}
	}
}
