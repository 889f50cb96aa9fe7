package pubsub

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
)

// Other nodes forget the mark of an ended subscription. If its own node did not, their broadcasts would skip
// the actor's next subscription.
func TestMarkEndsWithItsSubscription(t *testing.T) {
	hosts := func(int) clusterd.Config { return clusterd.Config{Services: []clusterd.Service{Host()}} }
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		settle := func(err error) {
			k.T.Helper()
			if err != nil {
				k.T.Fatal(err)
			}
			time.Sleep(time.Second)
		}
		var received [2]atomic.Int32
		var refs [2]actor.Ref[string]
		for i := range refs {
			var err error
			refs[i], err = actor.Spawn(k.Node(i+1).System(), "", actor.Func(func(*actor.Context[string], string) error {
				received[i].Add(1)
				return nil
			}))
			settle(err)
		}
		topic, publisher, subscriber := NewTopic[string]("news"), k.Node(1), k.Node(2)
		settle(topic.Subscribe(publisher, refs[0])) // so that the nodes keep the topic
		h, err := mediatorOf(subscriber)
		settle(errors.Join(err, h.Resume(topic.name, actor.RefOf[any](subscriber.System(), refs[1].PID()))))
		settle(topic.Unsubscribe(subscriber, refs[1]))
		settle(topic.Subscribe(subscriber, refs[1]))
		settle(topic.Publish(publisher, "hello"))
		for i := range received {
			if got := received[i].Load(); got != 1 {
				k.T.Errorf("the subscriber on node %d got %d messages, want 1", i+1, got)
			}
		}
	})
}
