package movetest

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// repeatCounter subscribes in Started, which on node 4 does not get that far. It counts the quotes that it gets twice.
type repeatCounter struct {
	sharding.Movable[struct{ Last int }]
	repeats *atomic.Int64
}

func (b *repeatCounter) Started(c *actor.Context[note]) error {
	if c.System().Address() == "n4:1" {
		time.Sleep(2 * time.Second)
	}
	return subscribeSelf(quotes)(c)
}

func (b *repeatCounter) Receive(c *actor.Context[note], m note) error {
	switch {
	case m.Op == "get":
		c.Reply(b.State.Last)
	case m.Op == "quote" && m.N <= b.State.Last:
		b.repeats.Add(1)
	case m.Op == "quote":
		b.State.Last = m.N
	}
	return nil
}

// The new home crashes before it has taken over the subscriptions, so the next instances do not inherit them.
func TestSubscriptionIsNotDoubledAfterCrashOfNewHome(t *testing.T) {
	var repeats atomic.Int64
	kind := actor.NewKind("reader", func(string) actor.Behavior[note] { return &repeatCounter{repeats: &repeats} })
	run(t, hosting(kind), func(k *clustertest.Kit) {
		k.Add()
		time.Sleep(time.Second)
		ids := idsOn(k, kind, 3, 24)
		tellReaders(k, kind, ids, "set")
		time.Sleep(time.Second)
		left, leaver := make(chan error, 1), k.Node(3)
		go func() { left <- leaver.Close() }()
		time.Sleep(500 * time.Millisecond)
		k.Kill(4)
		sent := sendDuring(k, func(i int) error {
			time.Sleep(50 * time.Millisecond)
			return publishQuote(quotes)(k.Node(1), i)
		}, func() {
			time.Sleep(8 * time.Second)
			tellReaders(k, kind, ids, "set") // the crash may also have ended a subscription
			time.Sleep(2 * time.Second)
		})
		if err := <-left; fmt.Sprint(err) != "sharding: entity states are lost, because n4:1 crashed during the leave, after it had taken them over" {
			k.T.Errorf("leave: got %v, want only the loss of the states", err)
		}
		expectAll(k, kind, ids, sent, "their last quote")
		if n := repeats.Load(); n > 0 {
			k.T.Errorf("%d quotes have arrived twice", n)
		}
	})
}
