package main

import (
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

func TestPollCloses(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		lunch := actortest.Spawn(k, newPoll)
		lunch.Tell(Vote{"soup"})
		k.Advance(59 * time.Minute)
		lunch.Tell(Vote{"soup"})
		k.Advance(time.Minute)
		lunch.Tell(Vote{"soup"}) // too late
		if n := actortest.Ask[int](k, lunch.With(Count{"soup"})); n != 2 {
			k.Errorf("got %d votes, want 2", n)
		}
	})
}

func TestDeployKeepsTheVotes(t *testing.T) {
	config := func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(Polls)}}
	}
	clustertest.Run(t, 3, config, func(k *clustertest.Kit) { // nodes 1, 2 and 3
		for i := 1; i <= 3; i++ {
			vote := sharding.Ref(k.Node(i), Polls, "lunch").With(Vote{"soup"}).Ack()
			if _, err := actor.Ask[any](k.T.Context(), vote.Within(time.Minute)); err != nil {
				k.T.Fatal(err)
			}
			if err := k.Node(i).Close(); err != nil { // leaves gracefully
				k.T.Fatal(err)
			}
			k.Restart(i)
			k.Settle()
		}
		count := sharding.Ref(k.Node(1), Polls, "lunch").With(Count{"soup"})
		if n, err := actor.Ask[int](k.T.Context(), count.Within(time.Minute)); n != 3 || err != nil {
			k.T.Errorf("got %d votes and error %v, want 3", n, err)
		}
	})
}
