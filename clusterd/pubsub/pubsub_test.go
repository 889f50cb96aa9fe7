package pubsub_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
)

type text = *wrapperspb.StringValue

var news = pubsub.NewTopic[text]("news")

func hosts(int) clusterd.Config {
	return clusterd.Config{Services: []clusterd.Service{pubsub.Host()}}
}

// listener is an actor that keeps what it hears.
type listener struct {
	mu    sync.Mutex
	heard []string
	ref   actor.Ref[text]
}

func listen(k *clustertest.Kit, node int) *listener {
	k.T.Helper()
	return listenAs(k, node, "")
}

func listenAs(k *clustertest.Kit, node int, name string) *listener {
	k.T.Helper()
	l := &listener{}
	ref, err := actor.Spawn(k.Node(node).System(), name, actor.Func(func(_ *actor.Context[text], m text) error {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.heard = append(l.heard, m.Value)
		return nil
	}))
	must(k, err)
	l.ref = ref
	return l
}

func (l *listener) text() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.Join(l.heard, " ")
}

func must(k *clustertest.Kit, err error) {
	k.T.Helper()
	if err != nil {
		k.T.Fatal(err)
	}
}

// members waits until all running nodes know as many subscribers.
func members(k *clustertest.Kit, want int, nodes ...int) {
	k.T.Helper()
	k.Eventually(fmt.Sprintf("%d subscribers, as nodes %v see it", want, nodes), func() bool {
		return !slices.ContainsFunc(nodes, func(i int) bool {
			n := 0
			for m := range news.Members(k.Node(i)) {
				if m.Reachable {
					n++
				}
			}
			return n != want
		})
	})
}

func publish(k *clustertest.Kit, node int, words ...string) {
	k.T.Helper()
	for _, w := range words {
		must(k, news.Publish(k.Node(node), wrapperspb.String(w)))
	}
}

// TestPublish: every subscriber on every node gets each message, in order, until it
// unsubscribes or stops.
func TestPublish(t *testing.T) {
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		k.Settle()
		var all []*listener
		for i := 1; i <= 3; i++ {
			for range 2 {
				l := listen(k, i)
				must(k, news.Subscribe(k.Node(i), l.ref))
				must(k, news.Subscribe(k.Node(i), l.ref))
				all = append(all, l)
			}
		}
		members(k, 6, 1, 2, 3)
		var words []string
		for i := range 100 {
			words = append(words, fmt.Sprint(i))
		}
		publish(k, 1, words...)
		time.Sleep(time.Second)
		for i, l := range all {
			if got := l.text(); got != strings.Join(words, " ") {
				k.T.Errorf("subscriber %d heard %s", i, got)
			}
		}
		must(k, news.Unsubscribe(k.Node(1), all[0].ref))
		must(k, actor.Stop(k.T.Context(), all[2].ref))
		members(k, 4, 1, 2, 3)
		publish(k, 3, "last")
		time.Sleep(time.Second)
		for i, l := range all {
			if got, want := strings.HasSuffix(l.text(), "last"), i != 0 && i != 2; got != want {
				k.T.Errorf("subscriber %d heard the last message: %t, want %t", i, got, want)
			}
		}
	})
}

// TestGroup: one member of a group gets each message, and nobody who cannot be reached.
func TestGroup(t *testing.T) {
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		k.Settle()
		var all []*listener
		for i := 1; i <= 3; i++ {
			l := listen(k, i)
			must(k, news.Subscribe(k.Node(i), l.ref, pubsub.InGroup("a/b #1")))
			all = append(all, l)
		}
		members(k, 3, 1, 2, 3)
		heard := func() (n int) {
			for _, l := range all {
				n += len(strings.Fields(l.text()))
			}
			return n
		}
		for i := range 90 {
			publish(k, i%3+1, "x")
		}
		time.Sleep(time.Second)
		if n := heard(); n != 90 {
			k.T.Errorf("90 messages were heard %d times", n)
		}
		for i, l := range all {
			if n := len(strings.Fields(l.text())); n < 10 {
				k.T.Errorf("member %d got %d of 90", i+1, n)
			}
		}
		k.Split([]int{1, 2}, []int{3})
		members(k, 2, 1)
		for range 20 {
			publish(k, 1, "x")
		}
		time.Sleep(100 * time.Millisecond)
		if n := heard(); n != 110 {
			k.T.Errorf("with a node that cannot be reached 110 messages were heard %d times", n)
		}
		k.HealAll()
		k.Settle()
		members(k, 3, 1, 2, 3)
		k.Kill(3)
		k.Settle()
		for range 10 {
			publish(k, 1, "x")
		}
		time.Sleep(time.Second)
		if n := heard(); n != 120 {
			k.T.Errorf("after a node was killed 120 messages were heard %d times", n)
		}
	})
}

// TestSubscriptionsFollowTheMembers: those of a node that is gone go with it; who was cut
// off and joins again has his subscribers still.
func TestSubscriptionsFollowTheMembers(t *testing.T) {
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		k.Settle()
		a, b := listen(k, 2), listen(k, 3)
		must(k, news.Subscribe(k.Node(2), a.ref))
		must(k, news.Subscribe(k.Node(3), b.ref))
		members(k, 2, 1, 2, 3)
		k.Split([]int{1, 2}, []int{3})
		k.SettleAmong(1, 2)
		members(k, 1, 1, 2)
		k.HealAll()
		k.Settle()
		members(k, 2, 1, 2, 3)
		publish(k, 1, "again")
		k.Eventually("both hear it", func() bool { return a.text() == "again" && b.text() == "again" })
		k.Kill(2)
		k.Settle()
		members(k, 1, 1, 3)
	})
}

// TestStopWhileSubscribing: an actor that stops while others subscribe it to more topics leaves
// nothing behind.
func TestStopWhileSubscribing(t *testing.T) {
	clustertest.Run(t, 1, hosts, func(k *clustertest.Kit) {
		for range 200 {
			l := listen(k, 1)
			must(k, news.Subscribe(k.Node(1), l.ref))
			var both sync.WaitGroup
			for i := range 8 {
				both.Go(func() { _ = pubsub.NewTopic[text](fmt.Sprint("topic", i)).Subscribe(k.Node(1), l.ref) })
			}
			both.Go(func() { must(k, actor.Stop(k.T.Context(), l.ref)) })
			both.Wait()
		}
		synctest.Wait()
		if s, err := pubsub.StatsOf(k.Node(1)); err != nil || s.Subscriptions != 0 {
			k.T.Errorf("got %+v, %v, want no subscription", s, err)
		}
	})
}

// TestReusedActorNameInheritsNoSubscription: who takes the name of a subscriber that has just stopped has the
// subscriptions that it makes itself, and none of the other's.
func TestReusedActorNameInheritsNoSubscription(t *testing.T) {
	clustertest.Run(t, 1, hosts, func(k *clustertest.Kit) {
		old := pubsub.NewTopic[text]("old")
		all := make([]*listener, 400)
		for i := range all {
			all[i] = listenAs(k, 1, fmt.Sprint(i))
			must(k, news.Subscribe(k.Node(1), all[i].ref))
			must(k, old.Subscribe(k.Node(1), all[i].ref))
		}
		for i := range all {
			must(k, actor.Stop(k.T.Context(), all[i].ref))
			all[i] = listenAs(k, 1, fmt.Sprint(i))
			must(k, news.Subscribe(k.Node(1), all[i].ref))
		}
		time.Sleep(time.Second)
		must(k, old.Publish(k.Node(1), wrapperspb.String("old")))
		publish(k, 1, "new")
		time.Sleep(time.Second)
		for i, l := range all {
			if got := l.text(); got != "new" {
				k.T.Fatalf("subscriber %d heard %q, want new", i, got)
			}
			must(k, actor.Stop(k.T.Context(), l.ref))
		}
		members(k, 0, 1)
	})
}

// TestErrors: what cannot be done is refused at once.
func TestErrors(t *testing.T) {
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		l := listen(k, 1)
		if err := news.Subscribe(k.Node(2), l.ref); !errors.Is(err, pubsub.ErrNotLocal) {
			k.T.Errorf("on another node: got %v", err)
		}
		if err := pubsub.NewTopic[text]("").Subscribe(k.Node(1), l.ref); !errors.Is(err, pubsub.ErrBadName) {
			k.T.Errorf("a topic without a name: got %v", err)
		}
		k.Kill(1)
		if err := news.Publish(k.Node(1), wrapperspb.String("x")); !errors.Is(err, clusterd.ErrStopped) {
			k.T.Errorf("publish after the end: got %v", err)
		}
		if err := news.Subscribe(k.Node(1), l.ref); !errors.Is(err, clusterd.ErrStopped) {
			k.T.Errorf("after the end: got %v", err)
		}
	})
	clustertest.Run(t, 1, nil, func(k *clustertest.Kit) {
		if err := news.Publish(k.Node(1), wrapperspb.String("x")); !errors.Is(err, pubsub.ErrNotInstalled) {
			k.T.Errorf("without the service: got %v", err)
		}
	})
}

// TestRouter: routers on all nodes give equal keys to the same subscriber, and nothing to
// who cannot be reached until he is back.
func TestRouter(t *testing.T) {
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		k.Settle()
		var all []*listener
		var routers []actor.Ref[text]
		for i := 1; i <= 3; i++ {
			r, err := pubsub.Router(k.Node(i), "", news, actor.ConsistentHash(func(m text) string { return m.Value }))
			must(k, err)
			routers = append(routers, r)
			l := listenAs(k, i, fmt.Sprint("worker", i)) // whose names nobody has exposed
			must(k, news.Subscribe(k.Node(i), l.ref))
			all = append(all, l)
		}
		routees := func(want int, nodes ...int) {
			k.T.Helper()
			k.Eventually(fmt.Sprintf("%d routees on nodes %v", want, nodes), func() bool {
				return !slices.ContainsFunc(nodes, func(i int) bool {
					list, err := actor.Routees(k.T.Context(), routers[i-1])
					return err != nil || len(list) != want
				})
			})
		}
		routees(3, 1, 2, 3)
		for i := range 30 {
			for _, r := range routers {
				r.Tell(wrapperspb.String(fmt.Sprint("key", i)))
			}
		}
		time.Sleep(time.Second)
		total := 0
		for i, l := range all {
			words := strings.Fields(l.text())
			total += len(words)
			times := map[string]int{}
			for _, w := range words {
				times[w]++
			}
			for w, n := range times {
				if n != 3 {
					k.T.Errorf("subscriber %d got %s from %d of 3 routers", i+1, w, n)
				}
			}
		}
		if total != 90 {
			k.T.Errorf("90 messages were heard %d times", total)
		}
		k.Split([]int{1, 2}, []int{3})
		routees(2, 1, 2)
		k.HealAll()
		k.Settle()
		routees(3, 1, 2, 3)
		must(k, actor.Stop(k.T.Context(), all[0].ref))
		routees(2, 1, 2, 3)
	})
}

// TestManyRouters: who subscribes to the topic of one costs the others nothing.
func TestManyRouters(t *testing.T) {
	if race.Enabled {
		t.Skip("the race detector allocates, too")
	}
	const many = 2000
	clustertest.Run(t, 1, hosts, func(k *clustertest.Kit) {
		k.Settle()
		for i := range many {
			_, err := pubsub.Router(k.Node(1), "", pubsub.NewTopic[text](fmt.Sprint(i)), actor.RoundRobin[text])
			must(k, err)
		}
		reader, err := actor.Spawn(k.Node(1).System(), "", actor.Func(func(*actor.Context[text], text) error { return nil }))
		must(k, err)
		topic := 0
		allocs := testing.AllocsPerRun(20, func() {
			topic++
			must(k, pubsub.NewTopic[text](fmt.Sprint(topic)).Subscribe(k.Node(1), reader))
			time.Sleep(time.Millisecond)
		})
		if allocs > many/4 {
			k.T.Errorf("a subscription beside %d routers allocates %v times", many, allocs)
		}
	})
}

// TestRouterBeforeJoining: a node reaches its own subscribers before it is a member.
func TestRouterBeforeJoining(t *testing.T) {
	clustertest.Run(t, 1, hosts, func(k *clustertest.Kit) {
		k.Kill(1)
		i := k.Begin()
		l := listenAs(k, i, "worker")
		must(k, news.Subscribe(k.Node(i), l.ref))
		r, err := pubsub.Router(k.Node(i), "", news, actor.RoundRobin[text])
		must(k, err)
		r.Tell(wrapperspb.String("job"))
		time.Sleep(time.Second)
		if got := l.text(); got != "job" {
			k.T.Errorf("got %q, want the job", got)
		}
	})
}

// TestRouterKeepsSuccessors: a subscriber whose name another one takes over at once, also
// where a whole node starts again, has its place in routers on other nodes.
func TestRouterKeepsSuccessors(t *testing.T) {
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		k.Settle()
		r, err := pubsub.Router(k.Node(1), "", news, actor.RoundRobin)
		must(k, err)
		all := make([]*listener, 200)
		check := func(when string) {
			k.T.Helper()
			time.Sleep(time.Minute)
			if list, err := actor.Routees(k.T.Context(), r); err != nil || len(list) != len(all) {
				k.T.Errorf("%s: %d routees, %v, want %d", when, len(list), err, len(all))
			}
		}
		begin := func(i int) {
			all[i] = listenAs(k, 2, fmt.Sprint("worker", i))
			must(k, news.Subscribe(k.Node(2), all[i].ref))
		}
		for i := range all {
			begin(i)
		}
		check("at first")
		for i := range all {
			must(k, actor.Stop(k.T.Context(), all[i].ref))
			begin(i)
		}
		check("after each was replaced")
		k.Restart(2)
		for i := range all {
			begin(i)
		}
		check("after their node started again")
	})
}

// TestManySubscribers: a message costs one more for each other node, however many
// subscribe there, and one that hangs delays nobody.
func TestManySubscribers(t *testing.T) {
	const nodes, each, messages = 5, 2000, 20
	clustertest.Run(t, nodes, hosts, func(k *clustertest.Kit) {
		k.Settle()
		var heard atomic.Int64
		hang := make(chan struct{})
		defer close(hang)
		for i := 1; i <= nodes; i++ {
			for j := range each {
				hangs := i == 2 && j == 0
				ref, err := actor.Spawn(k.Node(i).System(), "", actor.Func(func(*actor.Context[text], text) error {
					if hangs {
						<-hang
					}
					heard.Add(1)
					return nil
				}))
				must(k, err)
				must(k, news.Subscribe(k.Node(i), ref))
			}
		}
		members(k, nodes*each, 1)
		synctest.Wait() // the table of subscriptions sends messages, too
		before := k.Node(1).TransportStats().Sent
		for range messages {
			publish(k, 1, "x")
		}
		if sent := k.Node(1).TransportStats().Sent - before; sent != messages*(nodes-1) {
			k.T.Errorf("%d messages left for %d, want %d for each", sent, messages, nodes-1)
		}
		time.Sleep(100 * time.Millisecond)
		if got, want := heard.Load(), int64(messages*(nodes*each-1)); got != want {
			k.T.Errorf("heard %d times while one subscriber hangs, want %d", got, want)
		}
	})
}

// Subscriptions must not wait for the interval between the batches of other writes.
func TestSubscribeTakesAtMostTwoRoundTrips(t *testing.T) {
	const latency, callers, each = 100 * time.Microsecond, 8, 20
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		k.Settle()
		k.Slow(1, 2, latency)
		must(k, news.Subscribe(k.Node(1), listen(k, 1).ref)) // opens the connections
		began := time.Now()
		var all sync.WaitGroup
		for range callers {
			all.Go(func() {
				for range each {
					if err := news.Subscribe(k.Node(1), listen(k, 1).ref); err != nil {
						k.T.Error(err)
					}
				}
			})
			time.Sleep(latency / 3)
		}
		all.Wait()
		if took, limit := time.Since(began), (each+1)*4*latency; took > limit {
			k.T.Errorf("the subscriptions took %v, want at most %v", took, limit)
		}
	})
}

// reader is an entity that subscribes wherever it runs.
type reader struct {
	id    string
	heard *sync.Map // counts by id
}

func (r reader) Started(c *actor.Context[text]) error {
	return news.Subscribe(clusterd.NodeOf(c.System()), c.Self())
}

func (r reader) Receive(*actor.Context[text], text) error {
	n, _ := r.heard.LoadOrStore(r.id, new(atomic.Int32))
	n.(*atomic.Int32).Add(1)
	return nil
}

// TestEntitiesSubscribe: each hears every message once, also after a node has died.
func TestEntitiesSubscribe(t *testing.T) {
	heard := new(sync.Map)
	readers := actor.NewKind("reader", func(id string) actor.Behavior[text] { return reader{id, heard} })
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{pubsub.Host(), sharding.Host(readers, sharding.Always(sharding.Numbered(6)...))}}
	}, func(k *clustertest.Kit) {
		for round := range 2 {
			k.Settle()
			time.Sleep(10 * time.Second) // the readers of a node that has died start again
			members(k, 6, 2, 3)
			must(k, news.Publish(k.Node(3), wrapperspb.String("hello")))
			time.Sleep(time.Second)
			for _, id := range sharding.Numbered(6) {
				if n, ok := heard.Load(id); !ok || n.(*atomic.Int32).Load() != int32(round+1) {
					k.T.Errorf("round %d: reader %s has not heard each message once", round, id)
				}
			}
			if round == 0 {
				k.Kill(1)
			}
		}
	})
	alone, err := actor.NewSystem(actor.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer alone.Close(t.Context())
	if n := clusterd.NodeOf(alone); n != nil {
		t.Errorf("a system of its own has node %v", n)
	}
}

// TestExposedUntilItStops: the names of subscribers, one for each session perhaps, do not add up.
func TestExposedUntilItStops(t *testing.T) {
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		reached := func(l *listener) bool {
			ref, err := actor.ParseRef[text](k.Node(2).System(), l.ref.String())
			must(k, err)
			ref.Tell(wrapperspb.String("hello"))
			time.Sleep(time.Second)
			return l.text() != ""
		}
		first := listenAs(k, 1, "session")
		must(k, news.Subscribe(k.Node(1), first.ref))
		if !reached(first) {
			k.T.Error("the subscriber is not reached")
		}
		must(k, actor.Stop(k.T.Context(), first.ref))
		time.Sleep(time.Hour) // a connection remembers what it may reach
		if reached(listenAs(k, 1, "session")) {
			k.T.Error("the next actor of its name is reached, which has not subscribed")
		}
	})
}

// lingering is an actor that takes a second for its last words. Its name is free by then.
type lingering struct{}

func (lingering) Receive(*actor.Context[text], text) error { return nil }
func (lingering) Stopped(*actor.Context[text], error)      { time.Sleep(time.Second) }

// TestSubscriptionByParsedRefEndsWithActor: an actor takes the name of a subscriber whose end is not known yet,
// and is subscribed by a ref that was read from text. That subscription too ends with it.
func TestSubscriptionByParsedRefEndsWithActor(t *testing.T) {
	clustertest.Run(t, 1, hosts, func(k *clustertest.Kit) {
		n := k.Node(1)
		first, err := actor.Spawn(n.System(), "reader", func() actor.Behavior[text] { return lingering{} })
		must(k, err)
		must(k, news.Subscribe(n, first))
		time.Sleep(time.Second)
		go actor.Stop(k.T.Context(), first)
		time.Sleep(time.Second / 2)
		next := listenAs(k, 1, "reader")
		parsed, err := actor.ParseRef[text](n.System(), next.ref.String())
		must(k, err)
		must(k, news.Subscribe(n, parsed))
		time.Sleep(time.Second)
		members(k, 1, 1)
		must(k, actor.Stop(k.T.Context(), next.ref))
		members(k, 0, 1)
	})
}

// TestSubscriberThatWaitsForItsChild: an actor under protoactor's own context answers each watch
// with Terminated while it stops, though it still has its name.
func TestSubscriberThatWaitsForItsChild(t *testing.T) {
	clustertest.Run(t, 1, hosts, func(k *clustertest.Kit) {
		n := k.Node(1)
		child := pa.PropsFromFunc(func(c pa.Context) {
			if _, ok := c.Message().(*pa.Stopping); ok {
				time.Sleep(time.Second)
			}
		})
		root := n.System().Proto().Root
		parent := root.Spawn(pa.PropsFromFunc(func(c pa.Context) {
			if _, ok := c.Message().(*pa.Started); ok {
				c.Spawn(child)
			}
		}))
		must(k, news.Subscribe(n, actor.RefOf[text](n.System(), parent)))
		members(k, 1, 1)
		root.Stop(parent)
		time.Sleep(2 * time.Second) // no virtual time passes while the watcher spins
		members(k, 0, 1)
	})
}
