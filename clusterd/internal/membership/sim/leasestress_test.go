package sim

import (
	"flag"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

var stressRuns = flag.Int("stress", longtest.Pick(8, 60), "how many scenarios TestLeaseStress plays")

// TestLeaseStress removes nodes that are well while clocks drift, processes stop and
// links fail one way: I1 and I3 above all must hold. A longer run:
//
//	go test ./clusterd/internal/membership/sim -run TestLeaseStress -stress 20000 -timeout 1h
func TestLeaseStress(t *testing.T) {
	race.SkipPure(t)
	for seed := range uint64(*stressRuns) {
		scenario := LeaseStress(seed)
		if _, err := scenario.Run(Config{}); err != nil {
			t.Fatalf("lease stress run %d:\n%s\n%v", seed, scenario, err)
		}
	}
}

// TestExternalLeaseStress does the same to clusters whose right to go on is a lease
// outside, which they are cut off as well.
func TestExternalLeaseStress(t *testing.T) {
	race.SkipPure(t)
	for seed := range uint64(*stressRuns) {
		scenario := ExternalLeaseStress(seed)
		if _, err := scenario.Run(Config{}); err != nil {
			t.Fatalf("lease stress run %d:\n%s\n%v", seed, scenario, err)
		}
	}
}

// TestConsensusStress has rival leaders propose views while their messages are late or lost.
// Each scenario has eight rounds, so a quarter as many are played.
func TestConsensusStress(t *testing.T) {
	race.SkipPure(t)
	for seed := range uint64(*stressRuns / 4) {
		scenario := ConsensusStress(seed)
		if _, err := scenario.Run(Config{}); err != nil {
			t.Fatalf("consensus stress run %d:\n%s\n%v", seed, scenario, err)
		}
	}
}
