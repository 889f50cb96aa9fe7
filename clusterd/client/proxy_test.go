package client_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
)

// TestRouterAsksAClient: a subscriber at a client answers like any routee, at its gateway and beyond.
func TestRouterAsksAClient(t *testing.T) {
	clustertest.Run(t, 2, nodes, func(k *clustertest.Kit) {
		k.Settle()
		c := connect(k, "", 1)
		defer c.Close()
		worker, err := actor.Spawn(c.System(), "", func() actor.Behavior[text] { return echo.New("worker") })
		must(k, err)
		must(k, client.Subscribe(k.T.Context(), c, news, worker))
		time.Sleep(time.Second)
		for i := 1; i <= 2; i++ {
			router, err := pubsub.Router(k.Node(i), "", news, actor.RoundRobin[text])
			must(k, err)
			question := router.With(wrapperspb.String("job")).Within(time.Second)
			for _, e := range []actor.Envelope{question, question.Ack()} {
				if got, err := actor.Ask[text](k.T.Context(), e); got.GetValue() != "worker job" {
					k.T.Errorf("node %d: got %v, %v, want the worker's answer", i, got, err)
				}
			}
		}
	})
}
