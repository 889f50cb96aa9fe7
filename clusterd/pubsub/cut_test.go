package pubsub_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/replicated"
)

// TestBothSidesPublishDuringPartition: while the network is cut 3 | 2 each side writes, and hears what it publishes
// itself. Afterwards all nodes have the writes of both sides, and hear everybody again. -v
// prints what each node sees.
func TestBothSidesPublishDuringPartition(t *testing.T) {
	both := func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{pubsub.Host(), replicated.Host()}}
	}
	data := replicated.NewMap[string]("data")
	clustertest.Run(t, 5, both, func(k *clustertest.Kit) {
		k.Settle()
		var actors []*listener
		for i := 1; i <= 5; i++ {
			l := listen(k, i)
			must(k, news.Subscribe(k.Node(i), l.ref))
			actors = append(actors, l)
		}
		members(k, 5, 1, 2, 3, 4, 5)
		sees := func(i int) string {
			var list []string
			for _, key := range []string{"x", "majority", "minority"} {
				v, _ := data.At(k.Node(i)).Get(key)
				list = append(list, key+"="+v)
			}
			return fmt.Sprintf("%s; heard %s", strings.Join(list, " "), actors[i-1].text())
		}
		check := func(when string, majority, minority string) {
			k.T.Helper()
			for i, want := range []string{majority, majority, majority, minority, minority} {
				got := sees(i + 1)
				if k.T.Logf("%s, node %d: %s", when, i+1, got); got != want {
					k.T.Errorf("%s, node %d: got %s, want %s", when, i+1, got, want)
				}
			}
		}
		say := func(node int, text string) {
			must(k, news.Publish(k.Node(node), wrapperspb.String(text)))
			time.Sleep(time.Second)
		}

		k.Split([]int{1, 2, 3}, []int{4, 5})
		k.SettleAmong(1, 2, 3)
		must(k, data.At(k.Node(1)).Set("x", "1"))
		must(k, data.At(k.Node(2)).Set("majority", "a"))
		say(1, "from1")
		must(k, data.At(k.Node(5)).Set("x", "2"))
		must(k, data.At(k.Node(4)).Set("minority", "b"))
		say(4, "from4")
		check("cut", "x=1 majority=a minority=; heard from1", "x=2 majority= minority=b; heard from4")

		k.HealAll()
		k.Settle()
		members(k, 5, 1, 2, 3, 4, 5)
		time.Sleep(5 * time.Second)
		say(2, "again")
		check("healed", "x=2 majority=a minority=b; heard from1 again", "x=2 majority=a minority=b; heard from4 again")
	})
}
