package movetest

import (
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

func TestManySubscribersCostOneCopyPerNode(t *testing.T) {
	kind := actor.NewKind("reader", func(string) actor.Behavior[note] { return &quoteReader{inHandler: subscribeSelf(quotes)} })
	run(t, hosting(kind), func(k *clustertest.Kit) {
		const publications = 100
		ids, from := idsOn(k, kind, 3, 500), k.Node(1)
		tellReaders(k, kind, ids, "set")
		time.Sleep(time.Second)
		byLeave(k, kind, ids)
		time.Sleep(time.Second)
		wantSubscriptions(k, len(ids))
		before := from.TransportStats().Sent
		for i := range publications {
			if err := publishQuote(quotes)(from, i+1); err != nil {
				k.T.Fatal(err)
			}
		}
		if sent := from.TransportStats().Sent - before; sent > 2*publications {
			k.T.Errorf("%d publications took %d messages to the other node", publications, sent)
		}
		time.Sleep(time.Second)
		expectAll(k, kind, ids, publications, "publications")
	})
}

// The publications share one buffer, and each counts as 1 MiB.
func TestMovedSubscriberHasABoundedBacklog(t *testing.T) {
	kind := things("viewer", func(b *thing, c *actor.Context[note], m note) {
		switch m.Op {
		case "set":
			_ = subscribeSelf(quotes)(c)
		case "hang":
			time.Sleep(time.Second)
		case "get":
			c.Reply(b.State.N)
		default:
			b.State.N++
		}
	})
	run(t, hosting(kind), func(k *clustertest.Kit) {
		ids := idsOn(k, kind, 3, 1)
		tellReaders(k, kind, ids, "set")
		time.Sleep(time.Second)
		byLeave(k, kind, ids)
		home := k.Node(1)
		if sharding.Home(home, kind.Name, ids[0]) != k.Address(1) {
			home = k.Node(2)
		}
		tellReaders(k, kind, ids, "hang")
		time.Sleep(100 * time.Millisecond)
		image := note{Pad: make([]byte, 1<<20)}
		for range 300 {
			if err := quotes.Publish(home, image); err != nil {
				k.T.Fatal(err)
			}
		}
		if got, err := ask(sharding.Ref(home, kind, ids[0]), "get"); err != nil || got < 128 || got > 140 {
			k.T.Errorf("got %d publications and error %v, want about 128", got, err)
		}
	})
}
