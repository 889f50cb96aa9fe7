package entity_test

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/seedjoin/member"
)

var news = pubsub.NewTopic[string]("news")

// cluster is real nodes with two shards. Its user calls through the first node.
type cluster struct {
	user
	*clustertest.Kit
}

func onCluster(t *testing.T, nodes int, cfg func(int) clusterd.Config, test func(*cluster)) {
	if *evicting {
		t.Skip("the flag does not affect clusters")
	}
	clustertest.Run(t, nodes, cfg, func(k *clustertest.Kit) {
		c := &cluster{user{k.T, k.Node(1)}, k}
		for i := range nodes {
			c.awaitHealthy(i + 1)
		}
		c.Eventually("every node has every shard", func() bool {
			rows, err := durable.Table(c.Node(1))
			return err == nil && !slices.ContainsFunc(rows, func(r durable.Row) bool { return r.Voters < nodes || r.To != "" })
		})
		test(c)
	})
}

func (c *cluster) awaitHealthy(i int) {
	c.Eventually("the node is healthy", func() bool { return c.Node(i).Healthy() == nil })
}

func (c *cluster) primaryOf(id string) (node int) {
	row, err := durable.RowOf(c.Node(1), slots.Of(id))
	c.must(err)
	c.must(errOf(fmt.Sscanf(row.Primary, "n%d:1", &node)))
	return node
}

func nodeWith(service clusterd.Service) clusterd.Config {
	return clusterd.Config{Timing: engine.Fast(), Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{service, pubsub.Host(), client.Gateway()}}
}

func hostOn(disk store.Store, handlers []entity.Handler, kinds ...durable.AnyKind) clusterd.Config {
	return nodeWith(entity.Host(durable.Host(durable.Config{Store: disk, Shards: 2, Expect: 1}, kinds...).(entity.Backend), handlers...))
}

func newHost(int) clusterd.Config { return hostOn(new(store.Memory), program()) }

func TestClientsWithWrongClocksCall(t *testing.T) {
	onCluster(t, 3, newHost, func(c *cluster) {
		listener, dial := c.ClientNetwork("client:1") // in memory
		c.must(listener.Close())
		ids := []string{" ", "$x", "a#1", "a/b", "{a}", strings.Repeat("é", 256)}
		for i, skew := range []time.Duration{-24 * time.Hour, 24 * time.Hour} {
			outside, err := client.Connect(c.Context(), client.Config{Name: "test", Nodes: []string{c.Address(1)}, Transport: remote.Config{Dial: dial}})
			c.must(err)
			defer outside.Close()
			caller.Of(outside.System()).Skew.Store(int64(skew))
			u := &user{c.T, outside}
			for _, id := range ids {
				u.must(errOf(add.Call(u.within(5*time.Second), u, id, 1)))
				c.wantBalance(id, i+1)
			}
			equal(u, "the declared error matches", errors.Is(u.add("ada", -1), errFunds), true)
			equal(u, "ids", fmt.Sprint(listIDs(u, accounts)), fmt.Sprint(ids))
			if i == 0 {
				u.must(errOf(pad.Call(u.Context(), u, "large", 3<<20-1024)))
				u.must(accounts.Delete(u.Context(), u, "large"))
			}
		}
	})
}

func TestJobRunsOnOneNodeAndSurvivesIt(t *testing.T) {
	var runs registry[string]
	job := entity.Job("report", "* * * * *", "UTC", func(a *entity.Attempt, planned time.Time) error {
		if runs.add(planned.Format("15:04 ")+a.Key) == 0 {
			return errOf(awaitCancel(a))
		}
		return nil
	})
	sleepUntil := func(second int) { time.Sleep(time.Until(time.Date(2000, 1, 1, 0, 0, second, 0, time.UTC))) }
	onCluster(t, 3, func(int) clusterd.Config {
		sleepUntil(45) // idle nodes would cost CPU time
		return hostOn(new(store.Memory), []entity.Handler{job})
	}, func(c *cluster) {
		sleepUntil(61)
		c.Kill(c.primaryOf("report"))
		advance(15 * time.Second)
	})
	if r := runs.all; len(r) != 2 || r[0] != r[1] || !strings.HasPrefix(r[0], "00:01") {
		t.Errorf("got %q, want two attempts of the run at 00:01", r)
	}
}

func TestPublicationWaitsForCommit(t *testing.T) {
	onCluster(t, 3, newHost, func(c *cluster) {
		c.must(c.add("ada", 1))
		primary, received := c.primaryOf("ada"), make(chan string, 8)
		c.Caller = c.Node(primary)
		subscriber, err := actor.Spawn(c.System(), "", actor.Func(func(_ *actor.Context[string], m string) error { received <- m; return nil }))
		c.must(err)
		c.must(news.Subscribe(c.Node(primary), subscriber))
		c.Split([]int{1}, []int{2}, []int{3})
		var ran atomic.Bool
		done := background(func() error {
			return c.try("ada", func(t *turn) { t.State.Balance++; entity.Publish(t, news, "paid"); ran.Store(true) })
		})
		c.Eventually("the handler has run", ran.Load)
		equal(c, "publications before the commit", len(received), 0)
		c.HealAll()
		c.must(<-done)
		advance(time.Second)
		equal(c, "publications", len(received), 1)
	})
}

func TestNewStoreDoesNotFinalizeLaterUpgrades(t *testing.T) {
	disk, protocol := new(store.Memory), uint32(member.Protocol)
	onCluster(t, 1, func(int) clusterd.Config {
		cfg := hostOn(disk, program())
		cfg.Harness.Protocol = protocol
		return cfg
	}, func(c *cluster) {
		c.must(c.add("ada", 1))
		protocol++
		c.Kill(1)
		c.Restart(1)
		c.Caller = c.Node(1)
		c.must(c.add("ada", 1))
		advance(5 * time.Second)
		equal(c, "finalized version", c.Node(1).Finalized(), member.Protocol)
	})
}

func TestStoreOfDurableKindsHasAllFeatures(t *testing.T) {
	disk, upgraded := new(store.Memory), false
	onCluster(t, 1, func(int) clusterd.Config {
		if upgraded {
			return hostOn(disk, program(), counters(nil))
		}
		return nodeWith(durable.Host(durable.Config{Store: disk, Shards: 2, Expect: 1}, counters(nil)))
	}, func(c *cluster) {
		upgraded = true
		c.Kill(1)
		c.Restart(1)
		c.awaitHealthy(1)
		c.Caller = c.Node(1)
		c.must(errOf(c.askOnce("a", "k", "add")))
		c.must(c.add("ada", 1))
	})
}

func TestJoiningNodeIsUnhealthyWhileItLacksStoredKind(t *testing.T) {
	onCluster(t, 1, func(i int) clusterd.Config {
		if i == 1 {
			return newHost(i)
		}
		return hostOn(new(store.Memory), nil)
	}, func(c *cluster) {
		c.must(c.add("ada", 1))
		joined := c.Node(c.Add())
		c.Eventually("the node names the kind", func() bool { return strings.Contains(fmt.Sprint(joined.Healthy()), "account version 1") })
		c.must(accounts.Delete(c.Context(), c, "ada"))
		c.awaitHealthy(2)
	})
}

func TestKeysTasksAndParkedSendsSurviveRestoreAndReplication(t *testing.T) {
	var serviceUp atomic.Bool
	var original, restored store.Memory
	onCluster(t, 1, func(int) clusterd.Config { return hostOn(&original, program()) }, func(c *cluster) {
		c.must(c.add("ada", 5, entity.Key("k")))
		c.do("ada", func(t *turn) {
			add.Send(t, "ada", -7)
			work.Start(t, "pay", attempts(func(a *entity.Attempt) (string, error) {
				if serviceUp.Load() {
					return returnPaid(a)
				}
				return returnBroken(a)
			}))
		})
		advance(time.Second)
	})
	if err := durable.Restore(t.Context(), []store.Store{&restored}, []store.Store{&original}, nil); err != nil {
		t.Fatal(err)
	}
	onCluster(t, 1, func(i int) clusterd.Config {
		if i == 1 {
			return hostOn(&restored, program())
		}
		return newHost(i)
	}, func(c *cluster) {
		c.Caller = c.Node(c.Add()) // the new nodes receive the shards as snapshots
		c.awaitHealthy(2)
		c.awaitHealthy(c.Add())
		c.must(c.Node(1).Leave(c.Context()))
		serviceUp.Store(true)
		c.must(errors.Join(c.add("ada", 5, entity.Key("k")), c.add("ada", 3)))
		c.must(c.wantParked(1)[0].Retry(c.Context(), c))
		c.Eventually("the task and the send have ended", func() bool { return fmt.Sprint(c.account("ada")) == "{1 [paid]}" })
	})
}
