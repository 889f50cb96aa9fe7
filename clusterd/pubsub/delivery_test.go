package pubsub_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/mailbox"
)

// TestPublicationsStayOrderedAcrossSizesAndStalls: small messages do not overtake large ones, and nothing comes twice, also
// where the network stands still now and then.
func TestPublicationsStayOrderedAcrossSizesAndStalls(t *testing.T) {
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		k.Settle()
		l := listen(k, 2)
		must(k, news.Subscribe(k.Node(2), l.ref))
		members(k, 1, 1)
		k.Slow(1, 2, time.Millisecond)
		rng := rand.New(rand.NewPCG(1, 2))
		var want []string
		for i := range 300 {
			text := fmt.Sprint(i)
			if i%10 == 0 {
				text += strings.Repeat("x", 300<<10)
			}
			want = append(want, text)
			publish(k, 1, text)
			switch time.Sleep(time.Duration(rng.IntN(2)) * time.Millisecond); {
			case i%50 == 20:
				k.Cut(1, 2)
			case i%50 == 40:
				time.Sleep(200 * time.Millisecond)
				k.Heal(1, 2)
			}
		}
		time.Sleep(10 * time.Second)
		for i, got := range strings.Fields(l.text()) {
			if i >= len(want) || got != want[i] {
				k.T.Fatalf("message %d: got %.10s", i, got)
			}
		}
		if got := len(strings.Fields(l.text())); got != len(want) {
			k.T.Errorf("%d of %d messages arrived", got, len(want))
		}
	})
}

// TestGroupForwardsOnceWhenSubscriberIsGone: a node whose member has just gone passes a message on to another
// one, once, and nobody gets it twice.
func TestGroupForwardsOnceWhenSubscriberIsGone(t *testing.T) {
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		k.Settle()
		a, b := listen(k, 2), listen(k, 3)
		must(k, news.Subscribe(k.Node(2), a.ref, pubsub.InGroup("g")))
		must(k, news.Subscribe(k.Node(3), b.ref, pubsub.InGroup("g")))
		members(k, 2, 1, 2, 3)
		for _, pair := range [][2]int{{1, 2}, {1, 3}, {2, 3}} {
			k.Slow(pair[0], pair[1], 20*time.Millisecond)
		}
		const messages = 40
		must(k, news.Unsubscribe(k.Node(3), b.ref))
		publish(k, 1, strings.Fields(strings.Repeat("x ", messages))...)
		time.Sleep(time.Second)
		if got := len(strings.Fields(a.text() + " " + b.text())); got != messages {
			k.T.Errorf("after one of two members has gone %d messages were heard %d times", messages, got)
		}
		must(k, news.Subscribe(k.Node(3), b.ref, pubsub.InGroup("g")))
		members(k, 2, 1, 2, 3)
		must(k, news.Unsubscribe(k.Node(2), a.ref))
		must(k, news.Unsubscribe(k.Node(3), b.ref))
		before := lost(k)
		publish(k, 1, strings.Fields(strings.Repeat("x ", messages))...)
		time.Sleep(time.Second)
		if got := lost(k) - before; got != messages {
			k.T.Errorf("after both have gone %d of %d messages are dead letters", got, messages)
		}
	})
}

// Two nodes that each see a member only on the other one would otherwise pass a message back and forth.
func TestGroupDoesNotForwardTwice(t *testing.T) {
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		worker := listen(k, 2)
		must(k, news.Subscribe(k.Node(2), worker.ref, pubsub.InGroup("g")))
		members(k, 1, 1, 2)
		k.Node(1).System().ServiceHandle().Deliver("$topic/0/g/news/", nil, wrapperspb.String("direct"))
		k.Node(1).System().ServiceHandle().Deliver("$topic/1/g/news/", nil, wrapperspb.String("forwarded"))
		wantHeard(k, "direct", worker)
		if got := lost(k); got != 1 {
			k.T.Errorf("got %d dead letters, want 1", got)
		}
	})
}

// lost returns how many messages found nobody, on all nodes.
func lost(k *clustertest.Kit) (n int) {
	for i := range k.Len() {
		n += int(k.Node(i + 1).System().DeadLetters().NoActor)
	}
	return n
}

// TestFullSubscriber: a subscriber whose bounded mailbox is full loses messages, which are
// counted, and the others get all.
func TestFullSubscriber(t *testing.T) {
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		k.Settle()
		hang := make(chan struct{})
		defer close(hang)
		stuck, err := actor.Spawn(k.Node(2).System(), "", actor.Func(func(*actor.Context[text], text) error {
			<-hang
			return nil
		}), actor.WithMailbox(mailbox.Bounded(10, mailbox.DropNewest)))
		must(k, err)
		l := listen(k, 2)
		must(k, news.Subscribe(k.Node(2), stuck))
		must(k, news.Subscribe(k.Node(2), l.ref))
		members(k, 2, 1, 2)
		publish(k, 1, "x")
		time.Sleep(time.Second) // it is being handled
		for range 99 {
			publish(k, 1, "x")
		}
		time.Sleep(time.Second)
		if got := len(strings.Fields(l.text())); got != 100 {
			k.T.Errorf("the other subscriber heard %d of 100", got)
		}
		if got := k.Node(2).System().DeadLetters().MailboxFull; got != 89 {
			k.T.Errorf("%d messages were counted as lost, want 89", got)
		}
	})
}

// TestOldSubscribersAfterRestart: a node that comes back with its store knows the
// subscribers of the others, however long ago they subscribed.
func TestOldSubscribersAfterRestart(t *testing.T) {
	stores := []*store.Memory{{}, {}, {}}
	both := func(i int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{pubsub.Host(), replicated.Host(replicated.StoredIn(stores[i-1]))}}
	}
	clustertest.Run(t, 3, both, func(k *clustertest.Kit) {
		k.Settle()
		l := listen(k, 1)
		must(k, news.Subscribe(k.Node(1), l.ref))
		members(k, 1, 1, 2, 3)
		time.Sleep(12 * time.Minute) // tombstones of that time are gone
		k.Restart(3)
		members(k, 1, 1, 2, 3)
	})
}

// TestEndMakesNoDeadLetters: a node's actors stop before its services do. What the service tells
// its own actor meanwhile is no dead letter.
func TestEndMakesNoDeadLetters(t *testing.T) {
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		k.Settle()
		_, err := pubsub.Router(k.Node(1), "", news, actor.RoundRobin)
		must(k, err)
		time.Sleep(time.Second)
		late := listen(k, 1).ref
		must(k, k.Node(1).System().Close(k.T.Context()))
		must(k, news.Subscribe(k.Node(1), late))
		must(k, news.Subscribe(k.Node(2), listen(k, 2).ref))
		k.Kill(3)
		time.Sleep(10 * time.Second)
		if got := k.Node(1).System().DeadLetters(); got != (actor.DeadLetterCounts{}) {
			k.T.Errorf("got the dead letters %+v, and nobody sent anything", got)
		}
	})
}

// TestGroupAvoidsALeavingNode: what is on its way when that node ends would be lost.
func TestGroupAvoidsALeavingNode(t *testing.T) {
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		k.Settle()
		a, b := listen(k, 2), listen(k, 3)
		must(k, news.Subscribe(k.Node(2), a.ref, pubsub.InGroup("g")))
		must(k, news.Subscribe(k.Node(3), b.ref, pubsub.InGroup("g")))
		members(k, 2, 1, 2, 3)
		for _, pair := range [][2]int{{1, 2}, {1, 3}, {2, 3}} {
			k.Slow(pair[0], pair[1], 50*time.Millisecond)
		}
		const messages = 2000
		go k.Node(3).Close()
		for range messages {
			publish(k, 1, "x")
			time.Sleep(time.Millisecond)
		}
		time.Sleep(time.Second)
		if got := len(strings.Fields(a.text() + " " + b.text())); got != messages {
			k.T.Errorf("%d of %d messages arrived", got, messages)
		}
	})
}
