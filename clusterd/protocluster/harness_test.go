package protocluster

import (
	"fmt"
	"log/slog"
	"strconv"
	"sync"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/cluster"
	"github.com/asynkron/protoactor-go/remote"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// world is a cluster in virtual time. Direct calls between the actor systems replace gRPC. They
// ignore the kit's faults, which is the worst case: a stale grain stays reachable.
type world struct {
	*clustertest.Kit
	clusters  sync.Map // gRPC address to *cluster.Cluster
	contacted sync.Map // the gRPC addresses to which a message was sent
}

// role describes one process of a world.
type role struct {
	client   bool
	kinds    []*cluster.Kind
	services []clusterd.Service
}

func hosting(kinds ...*cluster.Kind) func(int) role {
	return func(int) role { return role{kinds: kinds} }
}

func runWorld(t *testing.T, n int, roleOf func(i int) role, f func(w *world)) {
	w := &world{}
	clustertest.Run(t, n, func(i int) clusterd.Config { return w.configure(i, roleOf(i)) }, func(k *clustertest.Kit) {
		w.Kit = k
		k.T.Cleanup(func() { time.Sleep(time.Minute) }) // for the goroutines of protoactor-go's log throttles
		k.Settle()
		f(w)
	})
}

// configure does what cluster.Cluster.StartMember does, without gRPC and gossip.
func (w *world) configure(i int, r role) clusterd.Config {
	p := New(clusterd.Config{Services: r.services})
	c := newCluster(p, p.Lookup(), r.kinds...)
	c.Remote = remote.NewRemote(c.ActorSystem, c.Config.RemoteConfig)
	registry := c.ActorSystem.ProcessRegistry
	registry.Address = grpcAddress(i)
	registry.RegisterAddressResolver(func(pid *pa.PID) (pa.Process, bool) {
		w.contacted.Store(pid.Address, true)
		return w.at(pid.Address).ActorSystem.ProcessRegistry.GetLocal(pid.Id)
	})
	c.IdentityLookup = p.Lookup()
	c.PubSub.Start()
	w.clusters.Store(registry.Address, c)
	s := newService(c)
	cfg := s.nodeConfig(p.cfg, r.client)
	cfg.Services = append(cfg.Services, afterStart(func() { p.service.Store(s); s.start() }))
	return cfg
}

// afterStart is a service that runs once the kit has started the node.
type afterStart func()

func (f afterStart) Install(n *clusterd.Node) error {
	go func() {
		time.Sleep(time.Nanosecond)
		n.View() // orders f after the start for the race detector
		f()
	}()
	return nil
}

func newCluster(p cluster.ClusterProvider, l cluster.IdentityLookup, kinds ...*cluster.Kind) *cluster.Cluster {
	system := pa.NewActorSystem(pa.WithLoggerFactory(func(*pa.ActorSystem) *slog.Logger { return slog.New(slog.DiscardHandler) }))
	return cluster.New(system, cluster.Configure("test", p, l, remote.Configure("127.0.0.1", 0), cluster.WithKinds(kinds...)))
}

func grpcAddress(i int) string { return fmt.Sprintf("n%d:2", i) }

func (w *world) at(address string) *cluster.Cluster {
	c, _ := w.clusters.Load(address)
	return c.(*cluster.Cluster)
}

func (w *world) cluster(i int) *cluster.Cluster { return w.at(grpcAddress(i)) }

// identityOn returns an identity of kind that node i hosts.
func (w *world) identityOn(i int, kind string) (id string) {
	n := 0
	w.Eventually("the node hosts the kind", func() bool {
		n++
		id = strconv.Itoa(n)
		return sharding.Home(w.Node(i), ownerKind(kind), id) == w.Address(i)
	})
	return id
}

// call sends a command from node i to a probe, and returns the PID that replied.
func (w *world) call(i int, kind, id, command string) *pa.PID {
	w.T.Helper()
	reply, err := w.cluster(i).Request(id, kind, wrapperspb.String(command))
	if err != nil {
		w.T.Fatalf("%s %s/%s from node %d: %v", command, kind, id, i, err)
	}
	return reply.(*pa.PID)
}

// probeKind returns a kind that replies with its PID, and calls record whenever its code starts to
// run: in its middleware and in continuations.
func probeKind(name string, record func(id, instance, event string), opts ...pa.PropsOption) *cluster.Kind {
	note := func(c pa.ReceiverContext, event string) {
		record(cluster.GetClusterIdentity(c).Identity, c.ActorSystem().ID+"/"+c.Self().Id, event)
	}
	props := pa.PropsFromFunc(func(c pa.Context) {
		command, ok := c.Message().(*wrapperspb.StringValue)
		if !ok {
			return
		}
		switch command.Value {
		case "reenter":
			c.ReenterAfter(pa.NewFuture(c.ActorSystem(), 8*time.Second), func(any, error) { note(c, "continuation") })
		case "passivate":
			c.Poison(c.Self())
		case "sleep":
			time.Sleep(time.Second)
		case "panic":
			panic("requested")
		}
		c.Respond(c.Self())
	}, onMessage(func(c pa.ReceiverContext, msg any) { note(c, fmt.Sprintf("%T", msg)) }))
	return cluster.NewKind(name, props.Configure(opts...))
}

// onMessage returns middleware that calls f before each message.
func onMessage(f func(c pa.ReceiverContext, msg any)) pa.PropsOption {
	return pa.WithReceiverMiddleware(func(next pa.ReceiverFunc) pa.ReceiverFunc {
		return func(c pa.ReceiverContext, e *pa.MessageEnvelope) { f(c, e.Message); next(c, e) }
	})
}

// The events of a probe.
const (
	started = "*actor.Started"
	stopped = "*actor.Stopped"
	called  = "*wrapperspb.StringValue"
)

// ledger fails its test if an instance of a grain runs after a later one has.
type ledger struct {
	t      *testing.T
	mu     sync.Mutex
	newest map[string]string // instance by identity
	seen   map[string]bool   // by instance
	events map[string]int
}

func newLedger(t *testing.T) *ledger {
	return &ledger{t: t, newest: map[string]string{}, seen: map[string]bool{}, events: map[string]int{}}
}

func (l *ledger) record(id, instance, event string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.events[event]++
	if !l.seen[instance] {
		l.seen[instance], l.newest[id] = true, instance
	}
	if l.newest[id] != instance && !l.t.Failed() {
		l.t.Errorf("%s ran %s after %s had started", instance, event, l.newest[id])
	}
}

func (l *ledger) count(event string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.events[event]
}

func (l *ledger) expect(event string, want int) {
	l.t.Helper()
	if got := l.count(event); got != want {
		l.t.Errorf("%s: got %d events, want %d", event, got, want)
	}
}

// eventually waits for a condition in real time.
func eventually(t testing.TB, what string, ok func() bool) {
	t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !ok(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}
