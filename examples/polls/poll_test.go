package main

import (
	"testing"
	"time"

	"github.com/pando-go/pando/actor/actortest"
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
