package clusterd

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/core"
	"github.com/pando-go/pando/clusterd/sim"
)

// In the first roll the referee goes on alone by the old strategy. The others, who know the
// next one too, must not give the cluster up.
func TestACutWhileTheStrategyChanges(t *testing.T) {
	referee := downing.KeepReferee{Address: sim.Address(3)}
	cores := map[string]*core.Core{}
	s := sim.New(sim.Config{
		Seed: 1, Seeds: []int{1, 2, 3}, Rejoin: time.Second, Timing: engine.Fast(), Downing: referee,
		New: func(c core.Config) (sim.Machine, error) {
			if c.Self.Address != referee.Address {
				c.Downing = bothStrategies{referee, downing.KeepMajority{}}
			}
			m, err := core.New(c)
			cores[c.Self.Address] = m
			return m, err
		},
	})
	for id := range 3 {
		s.Start(id + 1)
	}
	s.Settle(10 * time.Second)
	s.Cut([]int{1, 2}, []int{3})
	s.Run(time.Minute)
	if got, want := cores[sim.Address(1)].Outline().Identity, cores[referee.Address].Outline().Identity; got != want || s.Err() != nil {
		t.Errorf("got cluster %v beside %v, error %v; want one cluster", got, want, s.Err())
	}
}
