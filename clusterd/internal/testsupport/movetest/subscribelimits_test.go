package movetest

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
)

func TestSubscribeOnANewMemberWaitsForTheOthers(t *testing.T) {
	topic := pubsub.NewTopic[note]("new member")
	runServices(t, 3, func(k *clustertest.Kit) {
		added := k.Begin()
		for i := 1; i < added; i++ {
			k.Slow(i, added, far/2)
		}
		k.Eventually("the node is up", func() bool { return len(k.Up(added)) == added })
		var got atomic.Int32
		if err := topic.Subscribe(k.Node(added), spawn(k, added, added, func(*actor.Context[note], note) { got.Add(1) })); err != nil {
			k.T.Fatal(err)
		}
		for i := 1; i < added; i++ {
			if err := topic.Publish(k.Node(i), note{}); err != nil {
				k.T.Fatal(err)
			}
		}
		if time.Sleep(time.Second); got.Load() != 3 {
			k.T.Errorf("got %d publications, want 3", got.Load())
		}
	}, pubsub.Host())
}

func TestLeaveFailsIfSubscriptionsAreNotTakenOver(t *testing.T) {
	topic := pubsub.NewTopic[note]("take-over")
	kind := things("subscriber", func(_ *thing, c *actor.Context[note], _ note) {
		if err := topic.Subscribe(clusterd.NodeOf(c.System()), c.Self()); err != nil {
			t.Error(err)
		}
	})
	runServices(t, 3, func(k *clustertest.Kit) {
		tellEach(k, kind, idsOn(k, kind, 3, 4), note{})
		k.Slow(1, 2, 4*far) // each step of a take-over crosses this link
		ctx, cancel := context.WithTimeout(k.T.Context(), 3*time.Second)
		defer cancel()
		if err := k.Node(3).Leave(ctx); err == nil || errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "subscribers that have moved") {
			k.T.Errorf("got %v, want an error about the subscribers", err)
		}
	}, sharding.Host(kind), pubsub.Host())
}
