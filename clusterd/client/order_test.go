package client_test

import (
	"context"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
)

// numbered is a cluster whose node 1 records the numbers that a client of node 3 sends to an entity
// or a topic. The entity replies to a duration after that time.
type numbered struct {
	*clustertest.Kit
	client       *client.Client
	entity       actor.Ref[string]
	stalledUntil atomic.Int64 // in Unix nanoseconds; until then, node 3 receives nothing from the client

	mu   sync.Mutex
	list []int
}

func runNumbered(t *testing.T, f func(n *numbered)) {
	n := new(numbered)
	kind := actor.NewKind("log", func(string) actor.Behavior[string] { return n })
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		entities := sharding.Proxy()
		if i == 1 {
			entities = sharding.Host(kind)
		}
		return clusterd.Config{Services: []clusterd.Service{entities, pubsub.Host(), client.Gateway()}}
	}, func(k *clustertest.Kit) {
		reader, err := actor.Spawn(k.Node(1).System(), "", func() actor.Behavior[string] { return n })
		must(k, err)
		must(k, words.Subscribe(k.Node(1), reader))
		dial := slow(k, time.Millisecond)
		n.Kit, n.client = k, connectOver(k, func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := dial(ctx, address)
			if err != nil || address != k.Address(3) {
				return conn, err
			}
			near, far := net.Pipe()
			go carry(k.T.Context(), stallingConn{conn, &n.stalledUntil}, far, 0)
			go carry(k.T.Context(), far, conn, 0)
			return near, nil
		}, "", 3)
		defer n.client.Close()
		n.entity = kind.Ref(n.client.System(), "a")
		time.Sleep(3 * time.Second)
		f(n)
	})
}

type stallingConn struct {
	net.Conn
	until *atomic.Int64
}

func (c stallingConn) Write(b []byte) (int, error) {
	time.Sleep(time.Until(time.Unix(0, c.until.Load())))
	return c.Conn.Write(b)
}

func (n *numbered) stall() { n.stalledUntil.Store(time.Now().Add(3 * time.Second).UnixNano()) }

func (n *numbered) Receive(c *actor.Context[string], m string) error {
	if i, err := strconv.Atoi(strings.TrimSpace(m)); err == nil {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.list = append(n.list, i)
	} else if d, err := time.ParseDuration(m); err == nil {
		time.Sleep(d)
		c.Reply(m)
	}
	return nil
}

func (n *numbered) publish(m string) { client.Publish(n.client, words, m) }

func sendNumbers(count int, pause time.Duration, send func(string)) {
	for i := range count {
		send(strconv.Itoa(i))
		time.Sleep(pause)
	}
}

func (n *numbered) wantInOrder(atLeast int) {
	n.T.Helper()
	time.Sleep(5 * time.Second)
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.list) < atLeast || !slices.IsSorted(n.list) {
		n.T.Errorf("got %d messages (in order: %v), want %d in order", len(n.list), slices.IsSorted(n.list), atLeast)
	}
}

func TestOrderSurvivesLeaveOfGateway(t *testing.T) {
	for name, send := range map[string]func(*numbered, string){
		"Publish": (*numbered).publish,
		"Tell":    func(n *numbered, m string) { n.entity.Tell(m) },
		"Send":    func(n *numbered, m string) { must(n.Kit, n.entity.Send(n.T.Context(), m)) },
		"large": func(n *numbered, m string) {
			if m == "199" {
				m += strings.Repeat(" ", 1<<20)
			}
			n.publish(m)
		},
	} {
		t.Run(name, func(t *testing.T) {
			runNumbered(t, func(n *numbered) {
				n.Slow(1, 3, 30*time.Millisecond)
				time.AfterFunc(200*time.Millisecond, func() { _ = n.Node(3).Close() })
				sendNumbers(1000, time.Millisecond, func(m string) { send(n, m) })
				n.wantInOrder(1000)
			})
		})
	}
}

func TestCloseDuringSwitchSendsHeldMessages(t *testing.T) {
	runNumbered(t, func(n *numbered) {
		n.Slow(1, 3, 100*time.Millisecond)
		time.AfterFunc(50*time.Millisecond, func() { _ = n.Node(3).Close() })
		sendNumbers(100, time.Millisecond, n.publish)
		must(n.Kit, n.client.Close())
		n.wantInOrder(100)
	})
}

func TestLatePublicationsOfStalledGatewayAreDropped(t *testing.T) {
	runNumbered(t, func(n *numbered) {
		time.AfterFunc(500*time.Millisecond, n.stall)
		sendNumbers(500, 10*time.Millisecond, n.publish)
		n.wantInOrder(300)
	})
}

// The gateway replies to pings before it has joined again, but holds the publications until then.
func TestLatePublicationsOfRestartedGatewayAreDropped(t *testing.T) {
	runNumbered(t, func(n *numbered) {
		var publisher sync.WaitGroup
		publisher.Go(func() { sendNumbers(1000, 10*time.Millisecond, n.publish) })
		time.Sleep(100 * time.Millisecond)
		n.Restart(3)
		publisher.Wait()
		n.wantInOrder(800)
	})
}

func TestTellsOfStalledGatewayArriveLate(t *testing.T) {
	runNumbered(t, func(n *numbered) {
		time.AfterFunc(500*time.Millisecond, n.stall)
		sendNumbers(500, 10*time.Millisecond, n.entity.Tell)
		time.Sleep(5 * time.Second)
		n.mu.Lock()
		defer n.mu.Unlock()
		if distinct := slices.Compact(slices.Sorted(slices.Values(n.list))); slices.IsSorted(n.list) || len(distinct) != len(n.list) {
			n.T.Errorf("got %v, want some numbers late and none twice", n.list)
		}
	})
}

func TestLatePublicationsAreKeptUnlessOvertaken(t *testing.T) {
	runNumbered(t, func(n *numbered) {
		n.stall()
		sendNumbers(10, time.Millisecond, n.publish)
		n.wantInOrder(10)
	})
}

func TestMessagesHeldInASwitchAreBounded(t *testing.T) {
	runNumbered(t, func(n *numbered) {
		n.Slow(1, 3, 100*time.Millisecond)
		n.publish("0")
		go n.Node(3).Close()
		time.Sleep(50 * time.Millisecond)
		large := strings.Repeat(" ", 1<<20)
		for range 20 {
			n.publish(large)
		}
		if got := n.client.System().DeadLetters().MailboxFull; got != 4 {
			n.T.Errorf("got %d dead letters, want the 4 messages beyond 16 MiB", got)
		}
		n.wantInOrder(1)
	})
}

func TestGatewayCrashesDuringSwitch(t *testing.T) {
	runNumbered(t, func(n *numbered) {
		n.Slow(1, 3, 100*time.Millisecond)
		go n.Node(3).Close()
		time.AfterFunc(50*time.Millisecond, func() { n.Kill(3) })
		sendNumbers(500, time.Millisecond, n.publish)
		n.wantInOrder(490)
	})
}

func TestLeavingGatewayRelaysReplies(t *testing.T) {
	runNumbered(t, func(n *numbered) {
		reply := actor.AskFuture[string](n.T.Context(), n.entity.With("3s").Within(time.Minute))
		time.Sleep(100 * time.Millisecond)
		began := time.Now()
		must(n.Kit, n.Node(3).Close())
		if took := time.Since(began); took > 3500*time.Millisecond {
			n.T.Errorf("the leave took %v, want it to continue after the reply", took)
		}
		_, err := reply.Result()
		must(n.Kit, err)
	})
}

func TestUnansweredAskDoesNotFailTheLeave(t *testing.T) {
	runNumbered(t, func(n *numbered) {
		actor.AskFuture[string](n.T.Context(), n.entity.With("never").Within(time.Hour))
		ctx, cancel := context.WithTimeout(n.T.Context(), 3*time.Second)
		defer cancel()
		must(n.Kit, n.Node(3).Leave(ctx))
	})
}
