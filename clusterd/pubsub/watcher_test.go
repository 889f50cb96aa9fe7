package pubsub

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
)

// TestSubscriberReplacedBeforeWatchIsUnsubscribed: a subscriber stops and another actor takes its name while the watcher
// is busy. That one has not subscribed.
func TestSubscriberReplacedBeforeWatchIsUnsubscribed(t *testing.T) {
	hosts := func(int) clusterd.Config { return clusterd.Config{Services: []clusterd.Service{Host()}} }
	clustertest.Run(t, 1, hosts, func(k *clustertest.Kit) {
		n, topic := k.Node(1), NewTopic[string]("news")
		idle := actor.Func(func(*actor.Context[string], string) error { return nil })
		h, _ := mediatorOf(n)
		slow := &routeeSet{refs: map[string]bool{"": true}, change: func(string, bool) { time.Sleep(time.Second) }}
		h.watcher.Tell(addRouter{slow, h.watcher})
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

// TestRouteeStaysWhileSubscribed: a subscriber that joins a group too is not taken out of a router
// for a moment. Its messages would go to another one meanwhile, or become dead letters.
func TestRouteeStaysWhileSubscribed(t *testing.T) {
	withSubscriber(t, func(t *testing.T, h *mediator, topic Topic[string], who actor.Ref[string]) {
		h.watcher.Tell(addRouter{&routeeSet{topic: topic.name, change: func(ref string, joins bool) {
			if !joins {
				t.Errorf("%s was taken out", ref)
			}
		}}, h.watcher})
		synctest.Wait()
		if err := topic.Subscribe(h.node, who, InGroup("workers")); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		if err := actor.Stop(t.Context(), h.watcher); err != nil { // before the subscriber stops
			t.Fatal(err)
		}
	})
}

// TestRouterOutlivesItsPredecessor: a router follows its topic although the watcher hears only after
// its start that the one before it, of the same name, has stopped.
func TestRouterOutlivesItsPredecessor(t *testing.T) {
	withSubscriber(t, func(t *testing.T, h *mediator, topic Topic[string], who actor.Ref[string]) {
		router, err := Router(h.node, "router", topic, actor.RoundRobin[string])
		if err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		inbox.ProcessOf(h.sys.Proto(), h.watcher.PID()).SendSystemMessage(h.watcher.PID(), &pa.Terminated{Who: router.PID()})
		time.Sleep(time.Second)
		if err := topic.Unsubscribe(h.node, who); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		if got, err := actor.Routees(t.Context(), router); len(got) > 0 || err != nil {
			t.Errorf("got the routees %v and %v, want none", got, err)
		}
	})
}

// withSubscriber runs f on one node, whose topic has one subscriber.
func withSubscriber(t *testing.T, f func(*testing.T, *mediator, Topic[string], actor.Ref[string])) {
	hosts := func(int) clusterd.Config { return clusterd.Config{Services: []clusterd.Service{Host()}} }
	clustertest.Run(t, 1, hosts, func(k *clustertest.Kit) {
		n, topic := k.Node(1), NewTopic[string]("news")
		who, err := actor.Spawn(n.System(), "", actor.Func(func(*actor.Context[string], string) error { return nil }))
		if err = errors.Join(err, topic.Subscribe(n, who)); err != nil {
			k.T.Fatal(err)
		}
		h, _ := mediatorOf(n)
		f(k.T, h, topic, who)
	})
}
