package sim

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
	"github.com/pando-go/pando/seedjoin/member"
)

// Each start of a node in a crash loop leaves a joiner to remove. The others must go on
// all the same: a crashed member is removed, a leaver gets out and a newcomer gets in.
func TestCrashLoopHoldsNobodyUp(t *testing.T) {
	for _, life := range []time.Duration{100 * time.Millisecond, 700 * time.Millisecond, 1200 * time.Millisecond} {
		s := largeCluster(t, Config{Seed: 1}, 7)
		loop := func(d time.Duration) {
			for range d / life {
				s.Crash(7)
				s.Start(7)
				s.Run(life)
			}
		}
		loop(10 * time.Second)
		s.Crash(6)
		s.Start(8)
		if err := s.Leave(5); err != nil {
			t.Fatal(err)
		}
		loop(20 * time.Second)
		status := map[int]member.Status{}
		for _, m := range s.node(1).machine.Snapshot().Members {
			status[idOf(m.Address)] = m.Status
		}
		if status[5] != 0 || status[6] != 0 || status[8] != member.Up {
			t.Errorf("a start every %v: got %v, want 5 and 6 gone and 8 up", life, status)
		}
		if err := s.Finish(time.Minute); err != nil {
			t.Error(err)
		}
	}
}

// Pods that crash at once, each at a new address, are silent long before they are suspected. If
// they became voters meanwhile, one more crash would cost the quorum.
func TestDeadJoinersGetNoVote(t *testing.T) {
	longtest.Only(t)
	race.SkipPure(t)
	for seed := range uint64(4) {
		s := largeCluster(t, Config{Seed: seed}, 6)
		for id := 10; id < 60; id++ {
			s.Start(id)
			s.Run(400 * time.Millisecond)
			s.Crash(id)
			if v := s.node(1).machine.InspectViews().Decided; v.Voters() > 6+3 {
				t.Fatalf("seed %d: view %d has %d voters, of which 6 live", seed, v.Number, v.Voters())
			}
		}
		if err := s.Finish(time.Minute); err != nil {
			t.Error(err)
		}
	}
}
