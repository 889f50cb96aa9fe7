package embedded_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// Node 3 sends far more than its links carry, until its queues overflow.
func TestFloodDelaysNoOtherTraffic(t *testing.T) {
	for _, flood := range []string{"tells", "publications"} {
		t.Run(flood, func(t *testing.T) { testFlood(t, flood == "tells") })
	}
}

func testFlood(t *testing.T, tells bool) {
	type counter struct{ Sum int }
	add := entity.NewMethod[int, int](entity.Define[counter]("counter"), "add")
	handler := add.Handle(func(c *entity.Context[counter], n int) (int, error) {
		c.State.Sum += n
		return c.State.Sum, nil
	})
	echo := actor.Func(func(c *actor.Context[[]byte], m []byte) error {
		if len(m) == 0 {
			c.Reply(m)
		}
		return nil
	})
	rooms := actor.NewKind("room", func(string) actor.Behavior[[]byte] { return echo() })
	frames := pubsub.NewTopic[[]byte]("frames")
	config := func(int) clusterd.Config {
		backend := embedded.New(durable.Config{Store: new(store.Memory), Shards: 4})
		return clusterd.Config{
			Expose: []string{"*"}, Logger: slog.New(slog.DiscardHandler),
			Services: []clusterd.Service{entity.Host(backend, handler), pubsub.Host(), sharding.Host(rooms)},
		}
	}
	clustertest.Run(t, 3, config, func(k *clustertest.Kit) {
		check := func(what string, err error) {
			if err != nil {
				k.T.Errorf("%s: %v", what, err)
			}
		}
		soon := func() context.Context {
			ctx, cancel := context.WithTimeout(k.T.Context(), 2*time.Second)
			k.T.Cleanup(cancel)
			return ctx
		}
		spawn := func(name string, on, from int) (local, remote actor.Ref[[]byte]) {
			local, err := actor.Spawn(k.Node(on).System(), name, echo)
			check("spawn", err)
			remote, err = actor.ParseRef[[]byte](k.Node(from).System(), local.String())
			check("parse", err)
			return local, remote
		}
		var sinks []actor.Ref[[]byte]
		for node := 1; node <= 2; node++ {
			for _, name := range []string{"echo0", "echo2"} { // one on each lane
				local, remote := spawn(name, node, 3)
				check("subscribe", frames.Subscribe(k.Node(node), local))
				sinks = append(sinks, remote)
			}
		}
		time.Sleep(5 * time.Second)
		for i := range 1000 {
			sharding.Ref(k.Node(1), rooms, fmt.Sprint(i)).Tell([]byte{1})
		}
		k.Node(3).System().ServiceHandle().Memory().Set(0, 32<<20) // so that the queues overflow soon
		k.Slow(1, 3, 50*time.Millisecond)
		k.Slow(2, 3, 50*time.Millisecond)
		flooding, stop := context.WithCancel(k.T.Context())
		var wg sync.WaitGroup
		defer wg.Wait()
		defer stop()
		wg.Go(func() {
			for i, frame := 0, make([]byte, 20_000); flooding.Err() == nil; i++ {
				if tells {
					sinks[i%len(sinks)].Tell(frame)
				} else {
					_ = frames.Publish(k.Node(3), frame) // it fails at a full queue, and once the node has left
				}
				if i > 2000 {
					time.Sleep(3 * time.Millisecond)
				}
			}
		})
		time.Sleep(time.Second)

		for i := range 6 {
			_, err := add.Call(soon(), k.Node(3), fmt.Sprint(i), 1)
			check("typed call", err)
		}
		_, err := pubsub.NewTopic[[]byte]("other").Listen(soon(), k.Node(1))
		check("Listen", err)
		_, flooder := spawn("echo", 3, 1)
		_, err = actor.Ask[[]byte](soon(), flooder.With([]byte{}))
		check("reply", err)
		if !tells {
			_, err = actor.Ask[[]byte](soon(), sinks[0].With([]byte{}))
			check("ask", err)
		}
		if err := k.Node(3).Close(); errors.Is(err, context.DeadlineExceeded) || errors.Is(err, clusterd.ErrRemoved) {
			check("leave", err) // other errors report the unsent part of the flood
		}
	})
}
