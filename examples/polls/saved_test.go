package main

import (
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/app"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/saved"
)

// savedPolls is the service of main, with the lines that the manual adds to save the polls.
func savedPolls(int) app.Config {
	service := app.Config{Name: "polls", HTTP: routes}
	tallies := entity.Define[Tally]("tally")
	service.Handlers = saved.Handlers(tallies)
	service.Cluster.Services = []clusterd.Service{sharding.Host(Polls, saved.Every(tallies, 2*time.Second))}
	return service
}

func TestVotesSurviveDeploysAndCrashes(t *testing.T) {
	clustertest.RunApp(t, 3, savedPolls, func(k *clustertest.Kit) { // nodes 1, 2 and 3
		ask := func(e actor.Envelope) any {
			reply, err := actor.Ask[any](k.T.Context(), e.Within(time.Minute))
			if err != nil {
				k.T.Fatal(err)
			}
			return reply
		}
		for i := 1; i <= 3; i++ {
			ask(sharding.Ref(k.Node(i), Polls, "lunch").With(Vote{"soup"}).Ack())
			if err := k.Node(i).Close(); err != nil { // leaves, as in a deploy
				k.T.Fatal(err)
			}
			k.Restart(i)
			k.Settle()

			time.Sleep(3 * time.Second) // until the vote is saved
			k.Kill(i)
			k.Restart(i)
			k.Settle()
		}
		if n := ask(sharding.Ref(k.Node(1), Polls, "lunch").With(Count{"soup"})); n != 3 {
			k.T.Errorf("got %v votes, want 3", n)
		}
	})
}
