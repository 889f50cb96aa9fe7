package sharding_test

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

type replier struct{}

func (replier) Receive(c *actor.Context[*number], n *number) error { c.Reply(n); return nil }

func replierKind(name string) actor.Kind[*number] {
	return actor.NewKind(name, func(string) actor.Behavior[*number] { return replier{} })
}

func TestHostAcceptsEveryKindName(t *testing.T) {
	for _, name := range []string{strings.Repeat("k", 128), `größe: {a} "b" 100%?`} {
		kind := replierKind(name)
		clustertest.Run(t, 2, func(int) clusterd.Config {
			return clusterd.Config{Services: []clusterd.Service{sharding.Host(kind)}}
		}, func(k *clustertest.Kit) {
			for id := range 20 {
				ref := sharding.Ref(k.Node(1), kind, strconv.Itoa(id))
				if _, err := actor.Ask[*number](k.T.Context(), ref.With(&number{}).Within(time.Minute)); err != nil {
					k.T.Fatal(err)
				}
			}
		})
	}
}

func TestHostRejectsInvalidKindNames(t *testing.T) {
	for _, name := range []string{"", strings.Repeat("k", 129), "a/b", "a#b", "$a", "\xff"} {
		n, err := clusterd.Start(t.Context(), clusterd.Config{
			Name: "test", Listen: "127.0.0.1:0", FoundAlone: true, Services: []clusterd.Service{sharding.Host(replierKind(name))},
		})
		if err == nil {
			n.Close()
		}
		if err == nil || !strings.Contains(err.Error(), "1 to 128 bytes") {
			t.Errorf("kind %q: got %v, want an error that states the rule", name, err)
		}
	}
}
