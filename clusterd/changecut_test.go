package clusterd

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/membership/sim"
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
				c.Downing = jointStrategy{referee, downing.KeepMajority{}}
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

// The referee has just become a voter and goes on alone by the old strategy. n2 has acknowledged
// that view, and knows the next strategy too: the restart of n1 must not let it go on.
func TestARestartWhileTheStrategyChanges(t *testing.T) {
	referee := downing.KeepReferee{Address: sim.Address(3)}
	_, err := sim.ParseScript(`timing fast
seeds n1
start n1 n2
settle 10s
lose commit heartbeat n1 n3 > n2
start n3
run 160ms
cut n1 n2 | n3
crash n1
start n1
run 20s`).Run(sim.Config{Downing: referee, New: func(c core.Config) (sim.Machine, error) {
		if c.Self.Address != referee.Address {
			c.Downing = jointStrategy{referee, downing.KeepMajority{}}
		}
		return core.New(c)
	}})
	if err != nil {
		t.Error(err)
	}
}
