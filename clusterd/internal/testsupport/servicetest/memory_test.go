package servicetest

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
)

// clicker counts its messages. Each is the time that it takes, in milliseconds.
type clicker struct{ sharding.Movable[int] }

func (t *clicker) Receive(c *actor.Context[int], millis int) error {
	time.Sleep(time.Duration(millis) * time.Millisecond)
	if t.State++; millis == 0 {
		c.Reply(t.State)
	}
	return nil
}

var clickers = actor.NewKind("clicker", func(string) actor.Behavior[int] { return &clicker{} })

func hostClickers(int) clusterd.Config {
	return clusterd.Config{Services: []clusterd.Service{sharding.Host(clickers), pubsub.Host()}}
}

func clickersOn(k *clustertest.Kit, node, n int) (ids []string) {
	time.Sleep(10 * time.Second) // until the slots have their homes
	for i := 0; len(ids) < n; i++ {
		if id := fmt.Sprint(i); sharding.Home(k.Node(node), clickers.Name, id) == k.Address(node) {
			ids = append(ids, id)
		}
	}
	return ids
}

func askClicker(k *clustertest.Kit, from int, id string) (int, error) {
	return actor.Ask[int](k.T.Context(), sharding.Ref(k.Node(from), clickers, id).With(0).Within(time.Minute))
}

func TestMemoryLimitRefusesNewAndBackloggedEntities(t *testing.T) {
	for from, name := range map[int]string{1: "same node", 2: "other node"} {
		t.Run(name, func(t *testing.T) {
			var log warnings
			clustertest.Run(t, 2, log.nodes(sharding.Host(clickers)), func(k *clustertest.Kit) {
				ids, gauge := clickersOn(k, 1, 3), k.Node(1).System().ServiceHandle().Memory()
				slow, healthy, unused, elsewhere := ids[0], ids[1], ids[2], clickersOn(k, 2, 1)[0]
				expect := func(id string, want int, wantErr error) {
					k.T.Helper()
					if got, err := askClicker(k, from, id); got != want || !errors.Is(err, wantErr) {
						k.T.Errorf("entity %s: got %d, %v; want %d, %v", id, got, err, want, wantErr)
					}
				}
				expect(healthy, 1, nil)
				for range 1000 {
					sharding.Ref(k.Node(from), clickers, slow).Tell(10)
				}
				time.Sleep(time.Second)
				gauge.Set(80, 100)
				expect(slow, 0, sharding.ErrFull)
				expect(unused, 0, sharding.ErrFull)
				expect(healthy, 2, nil)
				expect(elsewhere, 1, nil)
				if err := sharding.Ref(k.Node(1), clickers, unused).Send(k.T.Context(), 0); !errors.Is(err, sharding.ErrFull) {
					k.T.Errorf("Send to a new entity: got %v, want ErrFull", err)
				}
				sharding.Ref(k.Node(from), clickers, slow).Tell(10)
				time.Sleep(10 * time.Second)
				if got := k.Node(1).System().DeadLetters().MailboxFull; got != 3 {
					k.T.Errorf("got %d dead letters, want 3", got)
				}
				if lines := log.with("refuse messages"); len(lines) != 1 {
					k.T.Errorf("got the warnings %q, want one", lines)
				}
				expect(slow, 1001, nil)
				gauge.Set(50, 100)
				expect(unused, 1, nil)
			})
		})
	}
}

func TestMemoryLimitAcceptsMovedStatesAndMailboxes(t *testing.T) {
	clustertest.Run(t, 2, hostClickers, func(k *clustertest.Kit) {
		ids := clickersOn(k, 2, 20)
		for _, id := range ids {
			sharding.Ref(k.Node(2), clickers, id).Tell(1)
		}
		for range 2999 {
			sharding.Ref(k.Node(1), clickers, ids[0]).Tell(10)
		}
		time.Sleep(time.Second)
		k.Node(1).System().ServiceHandle().Memory().Set(89<<20, 100<<20)
		k.Node(2).System().ServiceHandle().Memory().Set(100, 100)
		if err := k.Node(2).Leave(k.T.Context()); err != nil {
			k.T.Fatal(err)
		}
		time.Sleep(time.Minute)
		for i, id := range ids {
			want := 2
			if i == 0 {
				want = 3001
			}
			if got, err := askClicker(k, 1, id); got != want || err != nil {
				k.T.Errorf("entity %s: got %d, %v; want %d", id, got, err, want)
			}
		}
	})
}

func TestSlowSubscriberStaysWithinTheStatedLimit(t *testing.T) {
	const published, size, fitting = 2000, 100 << 10, 128 << 20 / (100 << 10)
	for name, c := range map[string]struct {
		from, others int
		opts         []pubsub.Option
	}{
		"same node":                 {from: 1},
		"other node":                {from: 2},
		"group":                     {from: 1, opts: []pubsub.Option{pubsub.InGroup("g")}},
		"among many":                {from: 1, others: 20},
		"among many, on other node": {from: 2, others: 20},
	} {
		t.Run(name, func(t *testing.T) {
			clustertest.Run(t, 2, hostClickers, func(k *clustertest.Kit) {
				topic, image, resume := pubsub.NewTopic[[]byte]("images"), []byte(strings.Repeat("x", size)), make(chan struct{})
				subscribe := func(gate chan struct{}, opts ...pubsub.Option) *atomic.Int64 {
					got := new(atomic.Int64)
					ref, _ := actor.Spawn(k.Node(1).System(), "", actor.Func(func(*actor.Context[[]byte], []byte) error {
						if got.Add(1); gate != nil {
							<-gate
						}
						return nil
					}))
					if err := topic.Subscribe(k.Node(1), ref, opts...); err != nil {
						k.T.Fatal(err)
					}
					return got
				}
				publish := func(n int) {
					for range n {
						_ = topic.Publish(k.Node(c.from), image)
						time.Sleep(time.Millisecond)
					}
					time.Sleep(time.Second)
				}
				slow, fast := subscribe(resume, c.opts...), subscribe(nil)
				for range c.others {
					subscribe(nil)
				}
				time.Sleep(time.Second)
				publish(published)
				close(resume)
				time.Sleep(time.Second)
				kept, lost := slow.Load(), int64(k.Node(1).System().DeadLetters().MailboxFull)
				if kept < fitting-20 || kept > fitting+20 || kept+lost != published || fast.Load() != published {
					k.T.Errorf("the slow subscriber got %d and lost %d, and the other got %d; want about %d of %d, and all", kept, lost, fast.Load(), fitting, published)
				}
				if publish(10); slow.Load() != kept+10 {
					k.T.Errorf("after catching up, the subscriber got %d of 10", slow.Load()-kept)
				}
			})
		})
	}
}

func TestSmallPublicationsOutlastABacklog(t *testing.T) {
	clustertest.Run(t, 1, hostClickers, func(k *clustertest.Kit) {
		topic, resume, got := pubsub.NewTopic[string]("lines"), make(chan struct{}), new(atomic.Int64)
		ref, _ := actor.Spawn(k.Node(1).System(), "", actor.Func(func(*actor.Context[string], string) error { <-resume; got.Add(1); return nil }))
		if err := topic.Subscribe(k.Node(1), ref); err != nil {
			k.T.Fatal(err)
		}
		for range 100_000 {
			_ = topic.Publish(k.Node(1), "line")
		}
		_ = topic.Publish(k.Node(1), strings.Repeat("x", 1<<20))
		close(resume)
		if time.Sleep(time.Second); got.Load() != 100_001 {
			k.T.Errorf("got %d publications, want 100001", got.Load())
		}
	})
}
