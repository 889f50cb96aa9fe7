package movetest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
)

var readers = actor.NewKind("reader", func(string) actor.Behavior[note] { return &quoteReader{inHandler: subscribeSelf(quotes)} })

// A node may copy the subscriptions when it is too late to see the former outlet of a subscriber, and too early to
// see that the next one has taken over. The delays cover the end of the last hand-overs.
func TestSubscriberMissesNothingOfANodeThatJoinsDuringItsMove(t *testing.T) {
	for delay := 10 * far; delay < 15*far; delay += far / 2 {
		t.Run(fmt.Sprint(delay), func(t *testing.T) {
			run(t, hosting(readers), func(k *clustertest.Kit) {
				ids := idsOn(k, readers, 3, 16)
				tellReaders(k, readers, ids, "set")
				time.Sleep(time.Second)
				home := k.Begin()
				for i := 1; i < home; i++ {
					k.Slow(i, home, far)
				}
				k.Eventually("a subscriber on the new node", func() bool {
					return slices.ContainsFunc(slices.Collect(quotes.Members(k.Node(home))), func(m pubsub.Member[note]) bool { return m.Node == k.Address(home) })
				})
				time.Sleep(delay)
				publisher := k.Begin()
				k.Slow(publisher, home, far)
				if err := k.Node(publisher).Ready(k.T.Context()); err != nil {
					k.T.Fatal(err)
				}
				sent := sendDuring(k, func(i int) error { return publishQuote(quotes)(k.Node(publisher), i) }, func() {})
				time.Sleep(5 * time.Second)
				expectAll(k, readers, ids, sent, "publications")
			})
		})
	}
}

func TestSubscriberMissesNothingOfANodeThatJoinsAfterItsMove(t *testing.T) {
	run(t, hosting(readers), func(k *clustertest.Kit) {
		ids, publisher := startReaders(k, readers), k.Begin()
		k.Split([]int{1, 2, 3}, []int{publisher})
		sent := sendDuring(k, func(i int) error { return publishQuote(quotes)(k.Node(publisher), i) }, func() { byLeave(k, readers, ids) })
		k.HealAll()
		k.Settle()
		time.Sleep(5 * time.Second)
		expectAll(k, readers, ids, sent, "publications")
	})
}
