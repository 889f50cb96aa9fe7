package client_test

import (
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// TestClientLosesNoReplyInRollingRestart: a client gets all answers while one node after the other leaves and starts again,
// its gateway among them.
func TestClientLosesNoReplyInRollingRestart(t *testing.T) {
	longtest.OrRace(t)
	clustertest.Run(t, 3, nodes, func(k *clustertest.Kit) {
		k.Settle()
		c := connect(k, "", 1, 2, 3)
		defer c.Close()
		var asking sync.WaitGroup
		end := make(chan struct{})
		for i := range 4 {
			asking.Go(func() {
				for n := 0; ; n++ {
					select {
					case <-end:
						return
					case <-time.After(time.Duration(i+1) * time.Millisecond):
					}
					ref := echo.Ref(c.System(), string(rune('a'+n%26)))
					if _, err := actor.Ask[text](k.T.Context(), ref.With(wrapperspb.String("hi")).Within(5*time.Second)); err != nil {
						k.T.Errorf("after %d answers: %v", n, err)
						return
					}
				}
			})
		}
		time.Sleep(time.Second)
		for i := 1; i <= 3; i++ {
			must(k, k.Node(i).Leave(k.T.Context()))
			k.Restart(i)
			k.Settle()
			time.Sleep(3 * time.Second)
		}
		close(end)
		asking.Wait()
	})
}

// TestGatewaysLeaveAtOneTime: the gateway that a client turns to may be leaving too. The client
// learns that at once, and gets all answers.
func TestGatewaysLeaveAtOneTime(t *testing.T) {
	config := func(i int) clusterd.Config {
		entities := sharding.Proxy()
		if i == 1 {
			entities = sharding.Host(echo)
		}
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{entities, client.Gateway()}}
	}
	for range 4 { // the client chooses at random
		clustertest.Run(t, 5, config, func(k *clustertest.Kit) {
			k.Settle()
			c := connect(k, "", 5)
			defer c.Close()
			var leaving sync.WaitGroup
			defer leaving.Wait()
			for i := 3; i <= 5; i++ {
				leaving.Go(func() { _ = k.Node(i).Close() })
			}
			for n := range 200 {
				if _, err := actor.Ask[text](k.T.Context(), echo.Ref(c.System(), "a").With(wrapperspb.String("hi")).Within(5*time.Second)); err != nil {
					k.T.Fatalf("after %d answers: %v", n, err)
				}
				time.Sleep(10 * time.Millisecond)
			}
		})
	}
}
