package servicetest

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
)

// bursts is two nodes with default settings, and receivers on the second that count their messages.
type bursts struct {
	*clustertest.Kit
	kind  actor.Kind[[]byte]
	id    string            // of an entity
	actor actor.Ref[[]byte] // as node 1 sees it; it has subscribed to burstTopic
	got   atomic.Int64
}

var burstTopic = pubsub.NewTopic[[]byte]("bursts")

// Receive replies to an empty message with 200 KiB, and pauses for a message of one byte.
func (b *bursts) Receive(c *actor.Context[[]byte], m []byte) error {
	switch len(m) {
	case 0:
		c.Reply(strings.Repeat("x", 200<<10))
	case 1:
		time.Sleep(3 * time.Second)
	default:
		b.got.Add(1)
	}
	return nil
}

func runBursts(t *testing.T, f func(b *bursts)) {
	b := new(bursts)
	b.kind = actor.NewKind("sink", func(string) actor.Behavior[[]byte] { return b })
	clustertest.Run(t, 2, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(b.kind), pubsub.Host()}}
	}, func(k *clustertest.Kit) {
		b.Kit = k
		time.Sleep(10 * time.Second) // until the slots have their homes
		for i := 0; sharding.Home(k.Node(1), b.kind.Name, b.id) != k.Address(2) || b.id == ""; i++ {
			b.id = fmt.Sprint(i)
		}
		sink, err := actor.Spawn(k.Node(2).System(), "", func() actor.Behavior[[]byte] { return b })
		if err == nil {
			err = burstTopic.Subscribe(k.Node(2), sink)
		}
		if err == nil {
			b.actor, err = actor.ParseRef[[]byte](k.Node(1).System(), sink.String())
		}
		if err != nil {
			b.T.Fatal(err)
		}
		k.Slow(1, 2, 250*time.Microsecond)
		f(b)
	})
}

func (b *bursts) entityFrom(n *clusterd.Node) func([]byte) { return sharding.Ref(n, b.kind, b.id).Tell }

func (b *bursts) topicFrom(n *clusterd.Node) func([]byte) {
	return func(m []byte) {
		if err := burstTopic.Publish(n, m); err != nil {
			b.T.Fatal(err)
		}
	}
}

// joining starts a third node, whose join takes some milliseconds.
func (b *bursts) joining() *clusterd.Node {
	i := b.Begin()
	b.Slow(1, i, time.Millisecond)
	b.Slow(2, i, time.Millisecond)
	return b.Node(i)
}

// wantAll sends n messages without a pause, and checks that they arrive.
func (b *bursts) wantAll(n, size int, send func([]byte)) {
	b.T.Helper()
	m := make([]byte, size)
	for range n {
		send(m)
	}
	time.Sleep(15 * time.Second)
	if got := b.got.Swap(0); got != int64(n) {
		b.T.Errorf("%d of %d messages have arrived", got, n)
	}
}

func TestBurstOfTellsArrives(t *testing.T) {
	runBursts(t, func(b *bursts) {
		b.wantAll(3000, 10<<10, b.actor.Tell)
		b.wantAll(3000, 10<<10, b.entityFrom(b.Node(1)))
		b.wantAll(3000, 10<<10, b.topicFrom(b.Node(1)))
	})
}

func TestRepliesToConcurrentAsksArrive(t *testing.T) {
	runBursts(t, func(b *bursts) {
		for name, to := range map[string]actor.Ref[[]byte]{"actor": b.actor, "entity": sharding.Ref(b.Node(1), b.kind, b.id)} {
			var asks sync.WaitGroup
			var failed atomic.Int64
			for range 200 {
				asks.Go(func() {
					if _, err := actor.Ask[string](b.T.Context(), to.With(nil).Within(time.Minute)); err != nil {
						failed.Add(1)
					}
				})
			}
			if asks.Wait(); failed.Load() > 0 {
				b.T.Errorf("%d of 200 asks to an %s have failed", failed.Load(), name)
			}
		}
	})
}

func TestTellsRightAfterStartArrive(t *testing.T) {
	runBursts(t, func(b *bursts) { b.wantAll(50_000, 2, b.entityFrom(b.joining())) })
}

func TestPublicationsRightAfterStartArrive(t *testing.T) {
	runBursts(t, func(b *bursts) { b.wantAll(50_000, 2, b.topicFrom(b.joining())) })
}

func TestBurstToAMovingEntityArrives(t *testing.T) {
	longtest.OrRace(t)
	runBursts(t, func(b *bursts) {
		tell, leaving := b.entityFrom(b.Node(2)), b.Node(2)
		tell(make([]byte, 1))
		time.Sleep(time.Millisecond)
		go leaving.Close()
		time.Sleep(900 * time.Millisecond)
		b.wantAll(300_000, 2, tell)
		<-leaving.Done()
	})
}

func TestBuffersOfAJoiningNodeAreBoundedByMemory(t *testing.T) {
	runBursts(t, func(b *bursts) {
		node, m := b.joining(), make([]byte, 2)
		node.System().ServiceHandle().Memory().Set(80, 100)
		for i := range 20_000 {
			sharding.Ref(node, b.kind, fmt.Sprint("{one slot}", i)).Tell(m)
		}
		if got := sharding.Stats(node).Waiting; got != 16384 {
			b.T.Errorf("%d messages for the entities of one slot are waiting, want 16384", got)
		}
		for range 1000 {
			b.entityFrom(node)(m)
		}
		if got := sharding.Stats(node).Waiting - 16384; got == 0 || got > 128 {
			b.T.Errorf("%d messages for one entity are waiting, want a short backlog", got)
		}
	})
}
