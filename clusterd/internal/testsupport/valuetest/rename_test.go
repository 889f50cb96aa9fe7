package valuetest

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/remote"
)

// These are one type in two versions of a program.
type (
	payBefore struct{ Cents int }
	payAfter  struct{ Amount int }
)

func isRename(err error) bool { return strings.Contains(fmt.Sprint(err), `"Cents" and lacks "Amount"`) }

func TestRenamedFieldOfMessageIsRefused(t *testing.T) {
	clustertest.Run(t, 2, func(i int) clusterd.Config {
		codec := remote.JSON(map[string]any{"pay": []any{payBefore{}, payAfter{}}[i-1]})
		return clusterd.Config{Logger: quiet, Transport: remote.Config{Codecs: []remote.Codec{codec}}}
	}, func(k *clustertest.Kit) {
		till := must(actor.Spawn(k.Node(2).System(), "", actor.Func(func(c *actor.Context[payAfter], m payAfter) error { c.Reply(m.Amount); return nil })))
		if got, err := ask[int](k, must(actor.ParseRef[payBefore](k.Node(1).System(), till.String())), payBefore{250}); !isRename(err) {
			k.T.Errorf("got %d, %v, want an error that names both fields", got, err)
		}
	})
}

func TestJSONTopicRefusesUnrelatedType(t *testing.T) {
	runCluster(t, nil, func(c cluster) {
		messages := must(pubsub.NewJSONTopic[payAfter]("payments").Listen(c.T.Context(), c.Node(2)))
		if got := first(messages, pubsub.NewJSONTopic[payBefore]("payments").Publish(c.Node(1), payBefore{250})); !isRename(errors.New(got.saw)) {
			c.T.Errorf("got %+v, want an error that names both fields", got)
		}
	})
}

type (
	accountBefore struct{ sharding.Movable[payBefore] }
	accountAfter  struct{ sharding.Movable[payAfter] }
)

func (a *accountBefore) Receive(c *actor.Context[int], cents int) error {
	a.State.Cents += cents
	c.Reply(a.State.Cents)
	return nil
}

func (a *accountAfter) Receive(c *actor.Context[int], _ int) error {
	c.Reply(a.State.Amount)
	return nil
}

func TestRenamedFieldOfStateStopsUpgradeAndLosesNothing(t *testing.T) {
	const accounts, upgraded = 30, 3
	clustertest.Run(t, 2, func(node int) clusterd.Config {
		return clusterd.Config{Logger: quiet, Services: []clusterd.Service{sharding.Host(actor.NewKind("account", func(string) actor.Behavior[int] {
			if node == upgraded {
				return new(accountAfter)
			}
			return new(accountBefore)
		}))}}
	}, func(k *clustertest.Kit) {
		refused := func(cents int) (n int) {
			time.Sleep(5 * time.Second)
			for i := range accounts {
				got, err := ask[int](k, actor.EntityRef[int](k.Node(1).System(), "account", strconv.Itoa(i)), cents)
				if errors.Is(err, sharding.ErrNotStarted) && isRename(err) {
					n++
				} else if got != 250 || err != nil {
					k.T.Errorf("account %d: got %d, %v, want 250", i, got, err)
				}
			}
			return n
		}
		refused(250)
		if k.Add(); refused(0) == 0 {
			k.T.Error("the upgraded node has refused no state")
		}
		if err := k.Node(upgraded).Close(); err != nil || refused(0) != 0 {
			k.T.Errorf("states are still refused after the rollback: %v", err)
		}
	})
}
