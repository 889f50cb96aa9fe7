package servicetest

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// spawnFor starts an actor on one node, and returns another node's ref to it.
func spawnFor[M any](k *clustertest.Kit, host, user int, name string, receive func(*actor.Context[M], M)) actor.Ref[M] {
	ref, err := actor.Spawn(k.Node(host).System(), name, actor.Func(func(c *actor.Context[M], m M) error {
		receive(c, m)
		return nil
	}))
	if err != nil {
		k.T.Fatal(err)
	}
	if name != "" {
		k.Node(host).Expose(name)
	}
	return actor.RefOf[M](k.Node(user).System(), pa.NewPID(k.Address(host), ref.PID().Id))
}

type count struct {
	ID string
	N  int
}

var counts = pubsub.NewJSONTopic[count]("counts")

// checkOrderDuringLeave has entities publish increasing numbers, while a host with a slow link to the
// subscriber leaves.
func checkOrderDuringLeave(t *testing.T, host func(durable.Config) clusterd.Service, publish func(*clustertest.Kit, count) error) {
	const ids, calls = 8, 100
	config := func(i int) clusterd.Config {
		cfg := clusterd.Config{FinalizeUpgrades: true, Services: []clusterd.Service{pubsub.Host()}}
		if i < 4 {
			cfg.Services = append(cfg.Services, host(durable.Config{Store: new(store.Memory), Shards: 4}))
		}
		return cfg
	}
	for _, delay := range []time.Duration{50 * time.Millisecond, 400 * time.Millisecond} { // the second outlasts a Raft transfer
		clustertest.Run(t, 4, config, func(k *clustertest.Kit) {
			var inOrder atomic.Int32
			last := map[string]int{}
			subscriber, _ := actor.Spawn(k.Node(4).System(), "", actor.Func(func(_ *actor.Context[count], c count) error {
				if c.N > last[c.ID] {
					last[c.ID] = c.N
					inOrder.Add(1)
				}
				return nil
			}))
			counts.Subscribe(k.Node(4), subscriber)
			time.Sleep(5 * time.Second)
			var callers sync.WaitGroup
			for id := range ids {
				callers.Go(func() {
					for n := range calls {
						if err := publish(k, count{fmt.Sprint(id), n + 1}); err != nil {
							k.T.Error(err)
						}
						time.Sleep(delay / 4)
					}
				})
			}
			time.Sleep(delay)
			k.Slow(3, 4, delay)
			time.Sleep(delay)
			err := k.Node(3).Close()
			callers.Wait()
			if time.Sleep(time.Second); err != nil || inOrder.Load() != ids*calls {
				k.T.Errorf("delay %v: Close() = %v, and %d of %d publications arrived in order", delay, err, inOrder.Load(), ids*calls)
			}
		})
	}
}

func TestTypedPublicationsStayOrderedAcrossMove(t *testing.T) {
	set := entity.NewMethod[int, int](entity.Define[int]("counter"), "set")
	handler := set.Handle(func(c *entity.Context[int], n int) (int, error) {
		*c.State = n
		entity.Publish(c, counts, count{c.ID, n})
		return n, nil
	})
	host := func(cfg durable.Config) clusterd.Service { return entity.Host(embedded.New(cfg), handler) }
	checkOrderDuringLeave(t, host, func(k *clustertest.Kit, c count) error {
		_, err := set.Call(k.T.Context(), k.Node(1), c.ID, c.N)
		return err
	})
}

func TestRemovalDoesNotOvertakeLastReply(t *testing.T) {
	clustertest.Run(t, 3, nil, func(k *clustertest.Kit) {
		k.Settle()
		handedOver := make(chan struct{})
		echo := spawnFor(k, 2, 3, "", func(c *actor.Context[string], m string) {
			if m == "last" {
				<-handedOver
			}
			c.Reply(m)
		})
		k.Node(2).OnLeave(clusterd.HandedOver, "reply", func(context.Context) error {
			k.Slow(2, 3, 300*time.Millisecond)
			close(handedOver)
			time.Sleep(time.Millisecond)
			return nil
		})
		time.AfterFunc(time.Second, func() { _ = k.Node(2).Close() })
		for _, m := range []string{"first", "last"} {
			if _, err := actor.Ask[string](k.T.Context(), echo.With(m)); err != nil {
				k.T.Error(err)
			}
		}
		<-k.Node(2).Done()
	})
}

func TestAdminRequestBypassesTells(t *testing.T) {
	clustertest.Run(t, 2, nil, func(k *clustertest.Kit) {
		k.Settle()
		k.Slow(1, 2, 50*time.Millisecond)
		admin := spawnFor(k, 1, 2, "pando.admin", func(c *actor.Context[string], m string) { c.Reply(m) })
		for i := range 16 { // enough for all lanes
			sink := spawnFor(k, 1, 2, fmt.Sprint("sink", i), func(*actor.Context[[]byte], []byte) {})
			for range 100 {
				sink.Tell(make([]byte, 8<<10))
			}
		}
		if _, err := actor.Ask[string](k.T.Context(), admin.With("status").Within(time.Second)); err != nil {
			k.T.Error(err)
		}
	})
}

// announcer is a durable entity that stores a number, and then publishes it.
type announcer struct {
	counter
	publish func(*actor.System, count)
}

func (a *announcer) Receive(c *durable.Context, n *wrapperspb.Int64Value) error {
	a.State().(*wrapperspb.Int64Value).Value = n.Value
	sys, stored := c.System(), count{c.ID(), int(n.Value)}
	c.Then(func() { a.publish(sys, stored) })
	c.Reply("")
	return nil
}

func TestDurablePublicationsStayOrderedAcrossMove(t *testing.T) {
	var nodes sync.Map // by actor system
	publish := func(sys *actor.System, c count) {
		node, _ := nodes.Load(sys)
		_ = counts.Publish(node.(*clusterd.Node), c) // the subscriber notices a loss
	}
	kind := durable.NewKind("announcer", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &announcer{publish: publish} })
	host := func(cfg durable.Config) clusterd.Service { return durable.Host(cfg, kind) }
	checkOrderDuringLeave(t, host, func(k *clustertest.Kit, c count) error {
		for i := 1; i <= 3; i++ {
			nodes.Store(k.Node(i).System(), k.Node(i))
		}
		_, err := actor.Ask[string](k.T.Context(), durable.Ref(k.Node(1), kind, c.ID).With(wrapperspb.Int64(int64(c.N))))
		return err
	})
}
