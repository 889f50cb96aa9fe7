package client_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// Asks reach a restarted gateway before a ping tells the client that the old incarnation is gone.
func TestAsksThroughARestartedGateway(t *testing.T) {
	var handled sync.Map
	slowEcho := actor.NewKind("slow-echo", func(string) actor.Behavior[text] {
		return actor.Func(func(c *actor.Context[text], m text) error {
			handled.Store(m.Value, true)
			r := c.Replier()
			time.AfterFunc(5*time.Second, func() { r.Reply(m) })
			return nil
		})()
	})
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Seeds: []string{"n1:1"}, Services: []clusterd.Service{sharding.Host(slowEcho), client.Gateway()}}
	}, func(k *clustertest.Kit) {
		c := connect(k, "", 1)
		defer c.Close()
		time.Sleep(2100 * time.Millisecond) // just after a ping
		k.Kill(1)
		k.Restart(1)
		var asks sync.WaitGroup
		for i := range 30 {
			time.Sleep(100 * time.Millisecond)
			asks.Go(func() {
				m := wrapperspb.String(fmt.Sprint(i))
				_, err := actor.Ask[text](k.T.Context(), slowEcho.Ref(c.System(), "a").With(m).Within(time.Minute))
				time.Sleep(10 * time.Second)
				if _, ok := handled.Load(m.Value); ok != (err == nil) {
					k.T.Errorf("ask %d: handled is %t, but got error %v", i, ok, err)
				}
			})
		}
		asks.Wait()
		if _, ok := handled.Load("29"); !ok {
			k.T.Error("the last ask was not handled")
		}
	})
}

// The entity's host or the gateway crashes after the reply, before it has acknowledged the request.
func TestAnsweredAskIsNoDeadLetter(t *testing.T) {
	echo := actor.NewKind("plain-echo", func(string) actor.Behavior[text] {
		return actor.Func(func(c *actor.Context[text], m text) error { c.Reply(m); return nil })()
	})
	const gateway, host = 2, 3
	for name, crashed := range map[string]int{"gateway": gateway, "host": host} {
		t.Run(name, func(t *testing.T) {
			clustertest.Run(t, 3, func(i int) clusterd.Config {
				if i == host {
					return clusterd.Config{Services: []clusterd.Service{sharding.Host(echo)}}
				}
				return clusterd.Config{Services: []clusterd.Service{sharding.Proxy(), client.Gateway()}}
			}, func(k *clustertest.Kit) {
				c := connect(k, "", gateway)
				defer c.Close()
				for _, sys := range []*actor.System{c.System(), k.Node(gateway).System()} {
					sys.Subscribe(func(event any) {
						if l, ok := event.(*actor.DeadLetter); ok && l.From != nil && strings.Contains(l.To.GetId(), echo.Name) {
							k.T.Errorf("after node %d crashed, %s has the dead letter %+v", crashed, sys.Address(), l)
						}
					})
				}
				time.Sleep(10 * time.Second) // until the host has its slots
				_, err := actor.Ask[text](k.T.Context(), echo.Ref(c.System(), "a").With(wrapperspb.String("hello")).Within(time.Minute))
				must(k, err)
				k.Kill(crashed)
				time.Sleep(time.Minute)
			})
		})
	}
}
