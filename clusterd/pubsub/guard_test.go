package pubsub

import (
	"errors"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
)

// TestGoneBeforeItIsWatched: a subscriber stops and another actor takes its name while the guard
// is busy. That one has not subscribed.
func TestGoneBeforeItIsWatched(t *testing.T) {
	hosts := func(int) clusterd.Config { return clusterd.Config{Services: []clusterd.Service{Host()}} }
	clustertest.Run(t, 1, hosts, func(k *clustertest.Kit) {
		n, topic := k.Node(1), NewTopic[string]("news")
		idle := actor.Func(func(*actor.Context[string], string) error { return nil })
		h, _ := hubOf(n)
		slow := &follower{has: map[string]bool{"": true}, change: func(string, bool) { time.Sleep(time.Second) }}
		h.guard.Tell(follow{slow, h.guard})
		first, err := actor.Spawn(n.System(), "reader", idle)
		err = errors.Join(err, topic.Subscribe(n, first), actor.Stop(k.T.Context(), first))
		if _, again := actor.Spawn(n.System(), "reader", idle); err != nil || again != nil {
			k.T.Fatal(err, again)
		}
		time.Sleep(2 * time.Second)
		if got := h.members("news"); len(got) > 0 {
			k.T.Errorf("got the subscriptions %v, want none", got)
		}
	})
}
