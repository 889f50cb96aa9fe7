package client_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/seedjoin/member"
)

type text = *wrapperspb.StringValue

// echo answers with its id and what it got.
var echo = actor.NewKind("echo", func(id string) actor.Behavior[text] {
	return actor.Func(func(c *actor.Context[text], m text) error {
		c.Reply(wrapperspb.String(id + " " + m.Value))
		return nil
	})()
})

var news = pubsub.NewTopic[text]("news")

func nodes(int) clusterd.Config {
	return clusterd.Config{Services: []clusterd.Service{sharding.Host(echo), durable.Host(durable.Config{Shards: 8, InMemory: true}, account), pubsub.Host(), client.Gateway()}}
}

type dialer = func(ctx context.Context, address string) (net.Conn, error)

// outside lets a program dial that nobody can dial.
func outside(k *clustertest.Kit) dialer {
	k.T.Helper()
	ln, dial := k.ClientNetwork("10.9.9.9:0")
	must(k, ln.Close())
	return dial
}

func connect(k *clustertest.Kit, id string, nodes ...int) *client.Client {
	k.T.Helper()
	return connectOver(k, outside(k), id, nodes...)
}

func connectOver(k *clustertest.Kit, dial dialer, id string, nodes ...int) *client.Client {
	k.T.Helper()
	cfg := client.Config{Name: k.Node(nodes[0]).System().Name(), ID: id, Transport: remote.Config{Dial: dial}}
	for _, i := range nodes {
		cfg.Nodes = append(cfg.Nodes, k.Address(i))
	}
	ctx, cancel := context.WithTimeout(k.T.Context(), 10*time.Second)
	defer cancel()
	c, err := client.Connect(ctx, cfg)
	must(k, err)
	return c
}

func must(k *clustertest.Kit, err error) {
	k.T.Helper()
	if err != nil {
		k.T.Fatal(err)
	}
}

// ask tries until an entity answers.
func ask(k *clustertest.Kit, c *client.Client, id, m string) {
	k.T.Helper()
	k.Eventually(id+" answers", func() bool {
		ref := echo.Ref(c.System(), id)
		got, err := actor.Ask[text](k.T.Context(), ref.With(wrapperspb.String(m)).Within(time.Second))
		return err == nil && got.Value == id+" "+m
	})
}

// TestClient: a program that is no member reaches entities on all nodes, durable ones and
// topics, and goes on when its gateway dies.
func TestClient(t *testing.T) {
	clustertest.Run(t, 3, nodes, func(k *clustertest.Kit) {
		k.Settle()
		c := connect(k, "", 1)
		defer c.Close()
		for i := range 8 {
			ask(k, c, fmt.Sprint("e", i), "hello")
		}
		balance, err := actor.Ask[*wrapperspb.Int64Value](k.T.Context(), account.Ref(c.System(), "ada").With(wrapperspb.Int64(5)).Within(5*time.Second))
		if err != nil || balance.Value != 5 {
			k.T.Errorf("durable entity: got %v, %v, want 5", balance, err)
		}

		var mu sync.Mutex
		var heard []string
		reader, err := actor.Spawn(c.System(), "reader", actor.Func(func(_ *actor.Context[text], m text) error {
			mu.Lock()
			defer mu.Unlock()
			heard = append(heard, m.Value)
			return nil
		}))
		must(k, err)
		must(k, client.Subscribe(k.T.Context(), c, news, reader))
		if err := client.Subscribe(k.T.Context(), c, pubsub.NewTopic[text](""), reader); err == nil || !strings.Contains(err.Error(), "bad name") {
			k.T.Errorf("a topic without a name: got %v", err)
		}
		hears := func(want string, publish func()) {
			k.T.Helper()
			k.Eventually("the client hears "+want, func() bool {
				publish()
				time.Sleep(100 * time.Millisecond)
				mu.Lock()
				defer mu.Unlock()
				return slices.Contains(heard, want)
			})
		}
		hears("from a node", func() { must(k, news.Publish(k.Node(3), wrapperspb.String("from a node"))) })
		hears("from itself", func() { client.Publish(c, news, wrapperspb.String("from itself")) })

		k.Kill(1)
		k.SettleAmong(2, 3)
		ask(k, c, "e1", "after the gateway died")
		hears("again", func() { must(k, news.Publish(k.Node(2), wrapperspb.String("again"))) })
		must(k, actor.Stop(k.T.Context(), reader))
		k.Eventually("the subscription ends with its actor", func() bool {
			for range news.Members(k.Node(2)) {
				return false
			}
			return true
		})
		if n := len(k.Node(2).View().Members); n != 2 {
			k.T.Errorf("the cluster has %d members, want 2: a client is none", n)
		}
	})
}

// TestClientStartsAgain: a program that comes back under its ID takes the place of its former
// self, of which nobody has noticed that it is gone.
func TestClientStartsAgain(t *testing.T) {
	clustertest.Run(t, 2, nodes, func(k *clustertest.Kit) {
		k.Settle()
		former := connect(k, "web", 1)
		defer former.Close()
		ask(k, former, "e1", "first")
		time.Sleep(time.Second)
		c := connect(k, "web", 1)
		defer c.Close()
		for i := range 4 {
			ask(k, c, fmt.Sprint("e", i), "second")
		}
	})
}

// TestClockWasSetBack: who comes back under its ID is let in whatever its clock says, also by
// a member that only its former self has talked to.
func TestClockWasSetBack(t *testing.T) {
	clustertest.Run(t, 3, nodes, func(k *clustertest.Kit) {
		k.Settle()
		cfg := remote.Config{Dial: outside(k), UserLanes: 1}
		address, err := remote.TunnelAddress("web", cfg)
		must(k, err)
		name := k.Node(1).System().Name()
		former, err := actor.NewSystem(actor.Config{Name: name, Address: address, UID: member.NextUID(time.Now().Add(time.Hour), 0, 0)})
		must(k, err)
		way, err := remote.Connect(former, cfg)
		must(k, err)
		for _, i := range []int{2, 3} {
			former.Proto().Root.Send(&pa.PID{Address: k.Address(i), Id: "nobody"}, wrapperspb.String("hello"))
		}
		time.Sleep(time.Second)
		must(k, errors.Join(way.Close(k.T.Context()), former.Close(k.T.Context())))

		c := connect(k, "web", 1)
		defer c.Close()
		hears := listen(k, c)
		ask(k, c, "e1", "through a member that did not know it")
		k.Kill(1)
		k.SettleAmong(2, 3)
		ask(k, c, "e1", "through those that did")
		hears("again", 2)
	})
}

// listen has an actor of the client subscribe, and returns a check that it hears what a node
// publishes.
func listen(k *clustertest.Kit, c *client.Client) func(want string, node int) {
	k.T.Helper()
	var heard atomic.Value
	heard.Store("")
	reader, err := actor.Spawn(c.System(), "", actor.Func(func(_ *actor.Context[text], m text) error {
		heard.Store(m.Value)
		return nil
	}))
	must(k, err)
	must(k, client.Subscribe(k.T.Context(), c, news, reader))
	return func(want string, node int) {
		k.T.Helper()
		k.Eventually("the client hears "+want, func() bool {
			must(k, news.Publish(k.Node(node), wrapperspb.String(want)))
			time.Sleep(100 * time.Millisecond)
			return heard.Load() == want
		})
	}
}

// TestGatewayStartsAgain: a gateway that has forgotten its clients is told anew what they want.
func TestGatewayStartsAgain(t *testing.T) {
	clustertest.Run(t, 1, nodes, func(k *clustertest.Kit) {
		k.Settle()
		c := connect(k, "", 1)
		defer c.Close()
		hears := listen(k, c)
		hears("before", 1)
		k.Kill(1)
		k.Restart(1)
		k.Settle()
		hears("after", 1)
	})
}

// TestLongOutage: while no node answers, a client says so more and more seldom.
func TestLongOutage(t *testing.T) {
	clustertest.Run(t, 2, nodes, func(k *clustertest.Kit) {
		var log strings.Builder
		c, err := client.Connect(k.T.Context(), client.Config{
			Name: k.Node(1).System().Name(), Nodes: []string{k.Address(1), k.Address(2)},
			Transport: remote.Config{Dial: outside(k), Logger: slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))},
		})
		must(k, err)
		for range 2 {
			k.Kill(1)
			k.Kill(2)
			time.Sleep(3 * time.Minute)
			k.Restart(1)
			k.Restart(2)
			ask(k, c, "ada", "hello")
			time.Sleep(5 * time.Second)
		}
		must(k, c.Close())
		if n := strings.Count(log.String(), "gateway is not responding"); n < 12 || n > 20 {
			k.T.Errorf("%d lines for two times three minutes without a node, want 12 to 20:\n%s", n, log.String())
		}
	})
}

// wire counts the bytes that a client sends.
type wire struct {
	net.Conn
	sent *atomic.Int64
}

func (w wire) Write(b []byte) (int, error) {
	w.sent.Add(int64(len(b)))
	return w.Conn.Write(b)
}

// TestManySubscriptions: each costs the same, however many there are, and nothing later.
func TestManySubscriptions(t *testing.T) {
	const many = 2500
	clustertest.Run(t, 1, nodes, func(k *clustertest.Kit) {
		k.Settle()
		var sent atomic.Int64
		dial := outside(k)
		c := connectOver(k, func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := dial(ctx, address)
			return wire{conn, &sent}, err
		}, "", 1)
		defer c.Close()
		reader, err := actor.Spawn(c.System(), "", actor.Func(func(*actor.Context[text], text) error { return nil }))
		must(k, err)
		for i := range many {
			must(k, client.Subscribe(k.T.Context(), c, pubsub.NewTopic[text](fmt.Sprint("topic ", i)), reader))
		}
		if got := sent.Load() / many; got > 1000 {
			k.T.Errorf("each of %d subscriptions took %d bytes, want less than 1000", many, got)
		}
		before := sent.Load()
		time.Sleep(10 * time.Second)
		if got := sent.Load() - before; got > 20_000 {
			k.T.Errorf("ten seconds at rest took %d bytes, want less than 20,000", got)
		}
		k.Kill(1)
		k.Restart(1)
		k.Settle()
		k.Eventually("a gateway that starts anew has all of them", func() bool {
			s, err := pubsub.StatsOf(k.Node(1))
			return err == nil && s.Subscriptions == many
		})
	})
}

// TestUnsubscribe: it ends all that an actor has to one topic, and nothing else.
func TestUnsubscribe(t *testing.T) {
	clustertest.Run(t, 1, nodes, func(k *clustertest.Kit) {
		c := connect(k, "", 1)
		defer c.Close()
		other := pubsub.NewTopic[text]("other")
		quiet := actor.Func(func(*actor.Context[text], text) error { return nil })
		for range 2 {
			reader, err := actor.Spawn(c.System(), "", quiet)
			must(k, err)
			for _, to := range []pubsub.Topic[text]{news, other} {
				must(k, client.Subscribe(k.T.Context(), c, to, reader))
				must(k, client.Subscribe(k.T.Context(), c, to, reader, pubsub.InGroup("a")))
			}
			must(k, client.Unsubscribe(k.T.Context(), c, news, reader))
		}
		k.Eventually("the other topic keeps its subscriptions", func() bool {
			s, err := pubsub.StatsOf(k.Node(1))
			return err == nil && s == pubsub.Stats{Topics: 1, Subscriptions: 4}
		})
	})
}

// TestReusedActorNameKeepsOwnSubscription: who takes the name of a subscriber that has just stopped has the
// subscription that it makes itself.
func TestReusedActorNameKeepsOwnSubscription(t *testing.T) {
	clustertest.Run(t, 1, nodes, func(k *clustertest.Kit) {
		c := connect(k, "", 1)
		defer c.Close()
		heard := make([]atomic.Int32, 400)
		refs := make([]actor.Ref[text], len(heard))
		var all sync.WaitGroup
		begin := func(i int) {
			ref, err := actor.Spawn(c.System(), fmt.Sprint(i), actor.Func(func(*actor.Context[text], text) error {
				heard[i].Add(1)
				return nil
			}))
			must(k, err)
			refs[i] = ref
			all.Go(func() { must(k, client.Subscribe(k.T.Context(), c, news, ref)) })
		}
		for i := range refs {
			begin(i)
		}
		all.Wait()
		for i := range refs {
			must(k, actor.Stop(k.T.Context(), refs[i]))
			begin(i)
		}
		all.Wait()
		time.Sleep(10 * time.Second)
		must(k, news.Publish(k.Node(1), wrapperspb.String("x")))
		time.Sleep(time.Second)
		for i := range heard {
			if n := heard[i].Load(); n != 1 {
				k.T.Fatalf("subscriber %d heard one message %d times", i, n)
			}
		}
	})
}

// TestGatewayDiesWhileManySubscribe: one silent second is enough to turn to another gateway,
// however many wait to tell the old one what they want.
func TestGatewayDiesWhileManySubscribe(t *testing.T) {
	clustertest.Run(t, 3, nodes, func(k *clustertest.Kit) {
		k.Settle()
		c := connect(k, "", 1)
		defer c.Close()
		k.Kill(1)
		began := time.Now()
		var wg sync.WaitGroup
		for range 60 {
			reader, err := actor.Spawn(c.System(), "", actor.Func(func(*actor.Context[text], text) error { return nil }))
			must(k, err)
			wg.Go(func() { _ = client.Subscribe(k.T.Context(), c, news, reader) }) // the first is told that nobody answers
		}
		wg.Wait()
		if took := time.Since(began); took > 10*time.Second {
			k.T.Errorf("it took %v", took)
		}
	})
}

// TestBadNameAmongOthers: a name that is refused is no harm to those who subscribe meanwhile.
func TestBadNameAmongOthers(t *testing.T) {
	clustertest.Run(t, 1, nodes, func(k *clustertest.Kit) {
		k.Settle()
		c := connect(k, "", 1)
		defer c.Close()
		reader, err := actor.Spawn(c.System(), "", actor.Func(func(*actor.Context[text], text) error { return nil }))
		must(k, err)
		var wg sync.WaitGroup
		for i := range 40 {
			name := strings.Repeat("x", i%2*1000+i+1) // every other one is too long
			wg.Go(func() {
				err := client.Subscribe(k.T.Context(), c, pubsub.NewTopic[text](name), reader)
				if (err != nil) != (len(name) > 512) {
					k.T.Errorf("a name of %d bytes: got %v", len(name), err)
				}
			})
		}
		wg.Wait()
		must(k, client.Unsubscribe(k.T.Context(), c, news, reader))
	})
}

// TestClosedClientFailsImmediately: a closed client returns an error immediately.
func TestClosedClientFailsImmediately(t *testing.T) {
	clustertest.Run(t, 1, nodes, func(k *clustertest.Kit) {
		k.Settle()
		c := connect(k, "", 1)
		reader, err := actor.Spawn(c.System(), "", actor.Func(func(*actor.Context[text], text) error { return nil }))
		must(k, err)
		must(k, c.Close())
		must(k, c.Close()) // twice is once
		began := time.Now()
		if err := client.Subscribe(k.T.Context(), c, news, reader); !errors.Is(err, actor.ErrStopped) {
			k.T.Errorf("subscribe: got %v, want %v", err, actor.ErrStopped)
		}
		if _, err := actor.Ask[text](k.T.Context(), echo.Ref(c.System(), "e").With(wrapperspb.String("x")).Within(time.Minute)); !errors.Is(err, actor.ErrStopped) {
			k.T.Errorf("ask: got %v, want %v", err, actor.ErrStopped)
		}
		if took := time.Since(began); took > time.Second {
			k.T.Errorf("it took %v to say so", took)
		}
	})
}

// TestConnectFailsAtDeadline: Connect returns its error at the deadline, and not later.
func TestConnectFailsAtDeadline(t *testing.T) {
	clustertest.Run(t, 1, nil, func(k *clustertest.Kit) {
		ln, dial := k.ClientNetwork("10.9.9.9:0")
		must(k, ln.Close())
		ctx, cancel := context.WithTimeout(k.T.Context(), 3*time.Second)
		defer cancel()
		_, err := client.Connect(ctx, client.Config{Name: "x", Nodes: []string{"10.0.0.99:1"}, Transport: remote.Config{Dial: dial}})
		if !errors.Is(err, client.ErrNoGateway) {
			k.T.Errorf("got %v, want %v", err, client.ErrNoGateway)
		}
		silent := func(ctx context.Context, _ string) (net.Conn, error) { <-ctx.Done(); return nil, ctx.Err() }
		short, cancel := context.WithTimeout(k.T.Context(), 500*time.Millisecond)
		defer cancel()
		began := time.Now()
		_, err = client.Connect(short, client.Config{Name: "x", Nodes: []string{"10.0.0.99:1"}, Transport: remote.Config{Dial: silent}})
		if took := time.Since(began); !errors.Is(err, client.ErrNoGateway) || took > time.Second {
			k.T.Errorf("got %v after %v, want %v after half a second", err, took, client.ErrNoGateway)
		}
		if _, err := client.Connect(ctx, client.Config{Name: "x", Nodes: []string{"10.0.0.99"}}); err == nil || !strings.Contains(err.Error(), "missing port") {
			k.T.Errorf("an address without a port: got %v", err)
		}
	})
}

// TestNoGateway: who connects to a node without Gateway is told so, whenever his time is up.
func TestNoGateway(t *testing.T) {
	clustertest.Run(t, 1, nil, func(k *clustertest.Kit) {
		for _, patience := range []time.Duration{time.Second, 1050 * time.Millisecond} {
			ctx, cancel := context.WithTimeout(k.T.Context(), patience)
			_, err := client.Connect(ctx, client.Config{Name: "test", Nodes: []string{k.Address(1)}, Transport: remote.Config{Dial: outside(k)}})
			cancel()
			if !errors.Is(err, client.ErrNoGateway) || !strings.Contains(err.Error(), k.Address(1)+" has no client.Gateway()") {
				k.T.Errorf("after %v: got %v, want that the node has no gateway", patience, err)
			}
		}
	})
}

// TestWrongName: who connects to a cluster of another name is told that name, however long
// he tries.
func TestWrongName(t *testing.T) {
	clustertest.Run(t, 1, nodes, func(k *clustertest.Kit) {
		for patience := time.Second; patience < 20*time.Second; patience += 700 * time.Millisecond {
			ctx, cancel := context.WithTimeout(k.T.Context(), patience)
			_, err := client.Connect(ctx, client.Config{Name: "another", Nodes: []string{k.Address(1)}, Transport: remote.Config{Dial: outside(k)}})
			cancel()
			if !errors.Is(err, client.ErrNoGateway) || !strings.Contains(err.Error(), k.Node(1).System().Name()) {
				k.T.Errorf("after %v: got %v, want the cluster's name", patience, err)
			}
		}
	})
}

// savings is a durable entity that adds up.
type savings struct{ sum wrapperspb.Int64Value }

func (s *savings) State() proto.Message { return &s.sum }

func (s *savings) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	s.sum.Value += m.Value
	c.Reply(wrapperspb.Int64(s.sum.Value))
	return nil
}

var account = durable.NewKind("account", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &savings{} })

// mute never answers.
var mute = actor.NewKind("mute", func(string) actor.Behavior[text] {
	return actor.Func(func(*actor.Context[text], text) error { return nil })()
})

// TestNodeOfAnEntityDies: who asked an entity hears that its node, or the gateway to it, was
// removed, and does not wait for the end of the time.
func TestNodeOfAnEntityDies(t *testing.T) {
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		cfg := nodes(i)
		cfg.Services = append(cfg.Services, sharding.Host(mute))
		return cfg
	}, func(k *clustertest.Kit) {
		k.Settle()
		c := connect(k, "", 1)
		defer c.Close()
		waits := map[int]chan error{}
		for i := 0; len(waits) < 2; i++ {
			id := fmt.Sprint("e", i)
			for _, node := range []int{2, 3} {
				if waits[node] != nil || sharding.Home(k.Node(1), "mute", id) != k.Address(node) {
					continue
				}
				told := make(chan error, 1)
				waits[node] = told
				go func() {
					_, err := actor.Ask[text](k.T.Context(), mute.Ref(c.System(), id).With(wrapperspb.String("x")).Within(time.Hour))
					told <- err
				}()
			}
		}
		time.Sleep(time.Second)
		for _, step := range []struct {
			kill, asked int
			what        string
		}{{3, 3, "the entity's node"}, {1, 2, "the gateway"}} {
			k.Kill(step.kill)
			select {
			case err := <-waits[step.asked]:
				if !errors.Is(err, actor.ErrNodeRemoved) {
					k.T.Errorf("%s died: got %v, want %v", step.what, err, actor.ErrNodeRemoved)
				}
			case <-time.After(30 * time.Second):
				k.T.Errorf("%s died, and who asked is not told", step.what)
			}
			if step.kill == 3 {
				k.SettleAmong(1, 2)
				k.Add()
				k.Settle()
			}
		}
	})
}

// TestPendingAskFailsAfterClusterRestart: an ask to a crashed single-node cluster fails when the node restarts.
func TestPendingAskFailsAfterClusterRestart(t *testing.T) {
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(mute), sharding.Host(echo), client.Gateway()}}
	}, func(k *clustertest.Kit) {
		c := connect(k, "", 1)
		defer c.Close()
		told := make(chan error, 1)
		go func() {
			_, err := actor.Ask[text](k.T.Context(), mute.Ref(c.System(), "e").With(wrapperspb.String("x")).Within(time.Hour))
			told <- err
		}()
		time.Sleep(time.Second)
		k.Restart(1)
		ask(k, c, "e", "hello")
		time.Sleep(2 * time.Second)
		select {
		case err := <-told:
			if !errors.Is(err, actor.ErrNodeRemoved) {
				k.T.Errorf("got %v, want %v", err, actor.ErrNodeRemoved)
			}
		default:
			k.T.Error("who asked still waits")
		}
	})
}

// pausing is a connection on which nothing arrives for a while.
type pausing struct {
	net.Conn
	paused *atomic.Bool
}

func (p pausing) Read(b []byte) (int, error) {
	n, err := p.Conn.Read(b)
	for p.paused.Load() {
		time.Sleep(time.Millisecond)
	}
	return n, err
}

// TestGatewayFailoverDuplicatesNoPublication: who turns away from a gateway that was silent for a moment gets nothing twice,
// though that one still takes him for its client.
func TestGatewayFailoverDuplicatesNoPublication(t *testing.T) {
	clustertest.Run(t, 2, nodes, func(k *clustertest.Kit) {
		k.Settle()
		var paused atomic.Bool
		dial := outside(k)
		c := connectOver(k, func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := dial(ctx, address)
			if err == nil && address == k.Address(1) {
				conn = pausing{conn, &paused}
			}
			return conn, err
		}, "", 1)
		defer c.Close()
		var mu sync.Mutex
		times := map[string]int{}
		reader, err := actor.Spawn(c.System(), "", actor.Func(func(_ *actor.Context[text], m text) error {
			mu.Lock()
			defer mu.Unlock()
			times[m.Value]++
			return nil
		}))
		must(k, err)
		must(k, client.Subscribe(k.T.Context(), c, news, reader))
		paused.Store(true)
		time.Sleep(3 * time.Second)
		paused.Store(false)
		for i := range 50 {
			must(k, news.Publish(k.Node(2), wrapperspb.String(fmt.Sprint(i))))
			time.Sleep(100 * time.Millisecond)
		}
		mu.Lock()
		defer mu.Unlock()
		for i := range 50 {
			if n := times[fmt.Sprint(i)]; n != 1 {
				k.T.Fatalf("message %d came %d times", i, n)
			}
		}
	})
}

// TestGatewayIsCutOff: a client leaves a gateway that answers but reaches no quorum, for a member
// that it has never been told to use. While there is no such member it stays.
func TestGatewayIsCutOff(t *testing.T) {
	clustertest.Run(t, 3, nodes, func(k *clustertest.Kit) {
		k.Settle()
		before := connect(k, "", 3)
		defer before.Close()
		dial := outside(k)
		sameSide := connectOver(k, func(ctx context.Context, address string) (net.Conn, error) {
			if address != k.Address(3) {
				<-ctx.Done()
				return nil, ctx.Err()
			}
			return dial(ctx, address)
		}, "", 3)
		defer sameSide.Close()
		var heard atomic.Int32
		reader, err := actor.Spawn(sameSide.System(), "", actor.Func(func(*actor.Context[text], text) error {
			heard.Add(1)
			return nil
		}))
		must(k, err)
		must(k, client.Subscribe(k.T.Context(), sameSide, news, reader))

		k.Split([]int{1, 2}, []int{3})
		k.SettleAmong(1, 2)
		after := connect(k, "", 3)
		defer after.Close()
		for range 20 {
			must(k, news.Publish(k.Node(3), wrapperspb.String("on this side")))
			time.Sleep(500 * time.Millisecond)
		}
		if got := heard.Load(); got != 20 {
			k.T.Errorf("the client that reaches no other member has heard %d of 20", got)
		}
		for _, c := range []*client.Client{before, after} {
			if _, err := actor.Ask[text](k.T.Context(), echo.Ref(c.System(), "e").With(wrapperspb.String("m")).Within(time.Second)); err != nil {
				k.T.Error(err)
			}
		}
	})
}

// TestSubscribeRejectsUnencodableName: a name that no ping can carry is refused at once, and holds up
// no other subscription.
func TestSubscribeRejectsUnencodableName(t *testing.T) {
	clustertest.Run(t, 1, nodes, func(k *clustertest.Kit) {
		c := connect(k, "", 1)
		defer c.Close()
		reader, err := actor.Spawn(c.System(), "", actor.Func(func(*actor.Context[text], text) error { return nil }))
		must(k, err)
		subscribe := func(topic, group string) error {
			ctx, cancel := context.WithTimeout(k.T.Context(), time.Second)
			defer cancel()
			return client.Subscribe(ctx, c, pubsub.NewTopic[text](topic), reader, pubsub.InGroup(group))
		}
		for _, name := range []string{"a\xff", "a\x00", strings.Repeat("x", 513), strings.Repeat("x", 5<<20)} {
			for _, err := range []error{subscribe(name, ""), subscribe("news", name)} {
				if !errors.Is(err, pubsub.ErrBadName) {
					k.T.Errorf("%.10q of %d bytes: got %.100v, want %v", name, len(name), err, pubsub.ErrBadName)
				}
			}
		}
		must(k, subscribe(strings.Repeat("x", 512), strings.Repeat("x", 128)))
	})
}

// TestGatewayWithoutTopics: who subscribes hears why the gateway refuses.
func TestGatewayWithoutTopics(t *testing.T) {
	bare := func(int) clusterd.Config { return clusterd.Config{Services: []clusterd.Service{client.Gateway()}} }
	clustertest.Run(t, 1, bare, func(k *clustertest.Kit) {
		c := connect(k, "", 1)
		defer c.Close()
		reader, err := actor.Spawn(c.System(), "", actor.Func(func(*actor.Context[text], text) error { return nil }))
		must(k, err)
		if err := client.Subscribe(k.T.Context(), c, news, reader); err == nil || !strings.Contains(err.Error(), "pubsub.Host") {
			k.T.Errorf("got %v, want an error that names pubsub.Host", err)
		}
	})
}

// lingering takes a second to stop.
type lingering struct{}

func (lingering) Receive(*actor.Context[text], text) error { return nil }
func (lingering) Stopped(*actor.Context[text], error)      { time.Sleep(time.Second) }

// TestSubscriptionByParsedRefEndsWithActor: an actor takes the name of a subscriber whose end is not known yet,
// and is subscribed by a ref that was read from text. The third of that name inherits nothing.
func TestSubscriptionByParsedRefEndsWithActor(t *testing.T) {
	clustertest.Run(t, 1, nodes, func(k *clustertest.Kit) {
		c, ctx := connect(k, "", 1), k.T.Context()
		defer c.Close()
		first, err := actor.Spawn(c.System(), "reader", func() actor.Behavior[text] { return lingering{} })
		must(k, err)
		must(k, client.Subscribe(ctx, c, news, first))
		time.Sleep(time.Second)
		go actor.Stop(ctx, first)
		time.Sleep(time.Second / 2)
		var heard atomic.Int32
		reader := actor.Func(func(*actor.Context[text], text) error { heard.Add(1); return nil })
		second, err := actor.Spawn(c.System(), "reader", reader)
		must(k, err)
		parsed, err := actor.ParseRef[text](c.System(), second.String())
		must(k, err)
		must(k, client.Subscribe(ctx, c, news, parsed))
		for _, who := range []string{"the second", "the third"} {
			time.Sleep(5 * time.Second)
			must(k, news.Publish(k.Node(1), wrapperspb.String("x")))
			time.Sleep(time.Second)
			if n := heard.Load(); n != 1 {
				k.T.Errorf("with %s: %d messages were heard in all, want 1", who, n)
			}
			must(k, actor.Stop(ctx, parsed))
			time.Sleep(time.Second)
			_, err = actor.Spawn(c.System(), "reader", reader)
			must(k, err)
		}
	})
}

// TestSubscribeAfterClose: a client that has ended confirms nothing, also what its gateway once had.
func TestSubscribeAfterClose(t *testing.T) {
	clustertest.Run(t, 2, nodes, func(k *clustertest.Kit) {
		c := connect(k, "", 1)
		reader, err := actor.Spawn(c.System(), "", func() actor.Behavior[text] { return echo.New("") })
		must(k, err)
		must(k, client.Subscribe(k.T.Context(), c, news, reader))
		must(k, c.Close())
		for range 50 {
			if err := client.Subscribe(k.T.Context(), c, news, reader); !errors.Is(err, actor.ErrStopped) {
				k.T.Fatalf("Subscribe() = %v, want actor.ErrStopped", err)
			}
		}
	})
}
