package client_test

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/client"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/remote/reliable"
)

// withConsumers runs three gateways with entities that are reliable consumers.
func withConsumers(t *testing.T, handle func(*reliable.Context, text) error, f func(*clustertest.Kit)) {
	consumer := reliable.Consumer(reliable.Func(handle), reliable.ConsumerConfig{})
	kind := actor.NewKind("ledger", func(string) actor.Behavior[any] { return consumer() })
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(kind, sharding.PassivateAfter(10*time.Second)), client.Gateway()}}
	}, func(k *clustertest.Kit) {
		time.Sleep(5 * time.Second)
		f(k)
	})
}

// produce sends a message to a consumer, and waits for its confirmation.
func produce(k *clustertest.Kit, sys *actor.System, id string) {
	ctx, cancel := context.WithTimeout(k.T.Context(), 2*time.Minute)
	defer cancel()
	p, err := reliable.NewProducer[text](sys, "shop", actor.EntityRef[any](sys, "ledger", id), reliable.Config{})
	must(k, err)
	must(k, errors.Join(p.Send(ctx, wrapperspb.String("x")), p.Flush(ctx), p.Close(ctx)))
}

// TestProducerAtAClient: most of its consumers are not at its gateway.
func TestProducerAtAClient(t *testing.T) {
	withConsumers(t, func(*reliable.Context, text) error { return nil }, func(k *clustertest.Kit) {
		c := connect(k, "", 1)
		defer c.Close()
		for i := range 12 {
			produce(k, c.System(), fmt.Sprint(i))
		}
	})
}

func TestConsumerIsNotPassivatedWhileItHolds(t *testing.T) {
	var calls atomic.Int32
	withConsumers(t, func(c *reliable.Context, _ text) error {
		calls.Add(1)
		time.AfterFunc(time.Minute, c.Hold().Confirm)
		return nil
	}, func(k *clustertest.Kit) {
		if produce(k, k.Node(1).System(), "a"); calls.Load() != 1 {
			k.T.Errorf("the message was handled %d times", calls.Load())
		}
	})
}
