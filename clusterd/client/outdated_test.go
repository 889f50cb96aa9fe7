package client_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
	"github.com/pando-go/pando/remote"
)

// outdatedGateway replies to pings without canFlush.
type outdatedGateway struct{}

func (outdatedGateway) Install(n *clusterd.Node) error {
	n.System().ServiceHandle().HandlePrefix("$client/", inbox.Func(func(_ *pa.PID, msg any) {
		reply := actor.ProtocolBytes(`{"self":"n1:1","nodes":["n1:1"],"canConfirm":true}`)
		n.System().Proto().Root.Send(pa.UnwrapEnvelopeSender(msg), reply)
	}))
	return nil
}

func TestOutdatedGatewayIsRefused(t *testing.T) {
	cfg := func(int) clusterd.Config { return clusterd.Config{Services: []clusterd.Service{outdatedGateway{}}} }
	clustertest.Run(t, 1, cfg, func(k *clustertest.Kit) {
		ctx, cancel := context.WithTimeout(k.T.Context(), time.Minute)
		defer cancel()
		began := time.Now()
		_, err := client.Connect(ctx, client.Config{Name: "test", Nodes: []string{k.Address(1)}, Transport: remote.Config{Dial: outside(k)}})
		if want := "gateway n1:1: its release is too old for this client; upgrade the cluster"; !errors.Is(err, client.ErrNoGateway) || !strings.Contains(err.Error(), want) {
			k.T.Errorf("got %v, want ErrNoGateway with %q", err, want)
		}
		if took := time.Since(began); took > time.Second {
			k.T.Errorf("the refusal took %v, want at most a second", took)
		}
	})
}
