package pubsub_test

import (
	"testing"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/node/barrier"
	"github.com/pando-go/pando/clusterd/pubsub"
)

// A node of release 0.8.0 hands over no subscription unless all members answer its probe.
func TestProbeOfPreviousReleaseIsAnswered(t *testing.T) {
	host := func(int) clusterd.Config { return clusterd.Config{Services: []clusterd.Service{pubsub.Host()}} }
	clustertest.Run(t, 2, host, func(k *clustertest.Kit) {
		if err := barrier.Ask(k.T.Context(), k.Node(1).System(), pa.NewPID(k.Address(2), "$subscribers/probe"), nil); err != nil {
			k.T.Error(err)
		}
	})
}
