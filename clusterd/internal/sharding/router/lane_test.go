package router

import (
	"context"
	"testing"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/node/barrier"
	"github.com/pando-go/pando/clusterd/internal/testsupport/lanetest"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/seedjoin/member"
)

func TestTransportKnowsIDs(t *testing.T) {
	lanetest.Check(t, openID, lanetest.Services)
	lanetest.Check(t, shardOpenID, lanetest.Services)
}

// TestBarrierSkipsForwardedMessages checks that package remote recognizes the hop count in an entity's ID,
// and that the barrier finds the transport.
func TestBarrierSkipsForwardedMessages(t *testing.T) {
	for hops := 1; hops <= maxHops; hops++ {
		id := new(Tokens).address(target{kind: "cart", id: "7", hops: hops}, member.Node{UID: 1}).Id
		lanetest.Queue(t, id, func(sys *actor.System, _ *remote.Remote) {
			if got, want := barrier.Wait(context.Background(), sys) == nil, hops > 1; got != want {
				t.Errorf("barrier behind an unacknowledged message for %q: got %t, want %t; see remote/barrier.go", id, got, want)
			}
		})
	}
}
