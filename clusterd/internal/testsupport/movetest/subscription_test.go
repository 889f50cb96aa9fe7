package movetest

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
)

var (
	quotes     = pubsub.NewTopic[note]("quotes")
	jsonQuotes = pubsub.NewJSONTopic[note]("quotes")
	rawQuotes  = pubsub.NewTopic[int]("quotes")
)

// quoteReader counts quotes. It counts one that does not follow the previous one a million times.
type quoteReader struct {
	sharding.Movable[struct{ Count, Last int }]
	inStarted, inHandler func(*actor.Context[note]) error
	skips                bool // it shares the quotes with others
}

func (b *quoteReader) Started(c *actor.Context[note]) error {
	if b.inStarted == nil {
		return nil
	}
	return b.inStarted(c)
}

func (b *quoteReader) Receive(c *actor.Context[note], m note) error {
	switch m.Op {
	case "set":
		if b.inHandler != nil {
			return b.inHandler(c)
		}
	case "quote":
		if b.State.Count++; !b.skips && m.N != b.State.Last+1 {
			b.State.Count += 1e6
		}
		b.State.Last = m.N
	case "get":
		c.Reply(b.State.Count)
	case "fail":
		return errors.New("on purpose")
	case "unsubscribe":
		return quotes.Unsubscribe(clusterd.NodeOf(c.System()), c.Self())
	case "stop":
		c.Stop()
	}
	return nil
}

func subscribeSelf(t pubsub.Topic[note], opts ...pubsub.Option) func(*actor.Context[note]) error {
	return func(c *actor.Context[note]) error { return t.Subscribe(clusterd.NodeOf(c.System()), c.Self(), opts...) }
}

func subscribeAdapter(c *actor.Context[note]) error {
	return rawQuotes.Subscribe(clusterd.NodeOf(c.System()), actor.Adapt(c.Self(), func(n int) note { return note{Op: "quote", N: n} }))
}

func publishQuote(t pubsub.Topic[note]) func(*clusterd.Node, int) error {
	return func(n *clusterd.Node, i int) error { return t.Publish(n, note{Op: "quote", N: i}) }
}

// startReaders starts 16 entities on node 3, and gives the links different latencies.
func startReaders(k *clustertest.Kit, kind actor.Kind[note]) []string {
	ids := idsOn(k, kind, 3, 16)
	tellReaders(k, kind, ids, "set")
	k.Slow(1, 3, 7*time.Millisecond)
	k.Slow(2, 3, 3*time.Millisecond)
	k.Slow(1, 2, time.Millisecond)
	time.Sleep(time.Second)
	return ids
}

func tellReaders(k *clustertest.Kit, kind actor.Kind[note], ids []string, op string) {
	for _, id := range ids {
		sharding.Ref(k.Node(1), kind, id).Tell(note{Op: op})
	}
}

// sendDuring calls send with 1, 2 and so on while f runs and a little longer, and returns the last number.
func sendDuring(k *clustertest.Kit, send func(int) error, f func()) (sent int) {
	var stop atomic.Bool
	var sender sync.WaitGroup
	sender.Go(func() {
		for ; !stop.Load(); time.Sleep(4 * time.Millisecond) {
			if sent++; send(sent) != nil {
				k.T.Error("cannot send")
			}
		}
	})
	time.Sleep(50 * time.Millisecond)
	f()
	time.Sleep(300 * time.Millisecond)
	stop.Store(true)
	sender.Wait()
	time.Sleep(time.Second)
	return sent
}

func wantSubscriptions(k *clustertest.Kit, want int) {
	k.T.Helper()
	if stats, err := pubsub.StatsOf(k.Node(1)); err != nil || stats.Subscriptions != want {
		k.T.Errorf("got %d subscriptions and error %v, want %d", stats.Subscriptions, err, want)
	}
}

func joinAndLeave(k *clustertest.Kit, kind actor.Kind[note], ids []string) {
	k.Add()
	byLeave(k, kind, ids)
}

func byFailure(k *clustertest.Kit, kind actor.Kind[note], ids []string) {
	tellReaders(k, kind, ids, "fail")
	time.Sleep(time.Second)
}

func TestSubscriberMissesNothing(t *testing.T) {
	for name, c := range map[string]struct {
		reader  quoteReader
		publish func(*clusterd.Node, int) error
	}{
		"in a handler": {quoteReader{inHandler: subscribeSelf(quotes)}, publishQuote(quotes)},
		"in Started":   {quoteReader{inStarted: subscribeSelf(quotes)}, publishQuote(quotes)},
		"JSON":         {quoteReader{inHandler: subscribeSelf(jsonQuotes)}, publishQuote(jsonQuotes)},
		"an adapter":   {quoteReader{inStarted: subscribeAdapter}, rawQuotes.Publish},
	} {
		for how, move := range map[string]cause{"a join and a leave": joinAndLeave, "a restart": byFailure} {
			t.Run(name+"/"+how, func(t *testing.T) {
				kind := actor.NewKind("reader", func(string) actor.Behavior[note] { return new(c.reader) })
				run(t, hosting(kind), func(k *clustertest.Kit) {
					ids, from := startReaders(k, kind), k.Node(1)
					sent := sendDuring(k, func(i int) error { return c.publish(from, i) }, func() { move(k, kind, ids) })
					expectAll(k, kind, ids, sent, "publications")
					wantSubscriptions(k, len(ids))
				})
			})
		}
	}
}

func TestSubscriberMissesNothingOfAMovingPublisher(t *testing.T) {
	kind := actor.NewKind("reader", func(string) actor.Behavior[note] { return &quoteReader{inHandler: subscribeSelf(quotes)} })
	source := things("source", func(_ *thing, c *actor.Context[note], m note) { _ = quotes.Publish(clusterd.NodeOf(c.System()), m) })
	run(t, hosting(kind, source), func(k *clustertest.Kit) {
		ids, publisher := startReaders(k, kind), sharding.Ref(k.Node(1), source, idsOn(k, source, 3, 1)[0])
		sent := sendDuring(k, func(i int) error { publisher.Tell(note{Op: "quote", N: i}); return nil }, func() { joinAndLeave(k, kind, ids) })
		expectAll(k, kind, ids, sent, "publications")
	})
}

func TestMovingSubscribersShareEachMessage(t *testing.T) {
	for _, via := range []string{"group", "router", "router and adapter"} {
		t.Run(via, func(t *testing.T) {
			reader := quoteReader{skips: true, inHandler: subscribeSelf(quotes, pubsub.InGroup("g"))}
			if via == "router and adapter" {
				reader = quoteReader{skips: true, inStarted: subscribeAdapter}
			}
			kind := actor.NewKind("reader", func(string) actor.Behavior[note] { return new(reader) })
			run(t, hosting(kind), func(k *clustertest.Kit) {
				ids, from := startReaders(k, kind), k.Node(1)
				send := func(i int) error { return publishQuote(quotes)(from, i) }
				switch via {
				case "router":
					router, err := pubsub.Router(from, "", quotes, actor.RoundRobin[note])
					send = func(i int) error { router.Tell(note{Op: "quote", N: i}); return err }
				case "router and adapter":
					router, err := pubsub.Router(from, "", rawQuotes, actor.RoundRobin[int])
					send = func(i int) error { router.Tell(i); return err }
				}
				sent, got := sendDuring(k, send, func() { joinAndLeave(k, kind, ids) }), 0
				for _, id := range ids {
					n, _ := ask(sharding.Ref(from, kind, id), "get")
					got += n
				}
				if members := len(slices.Collect(quotes.Members(from))); got != sent || members != len(ids) {
					k.T.Errorf("%d members got %d messages, want %d and %d", members, got, len(ids), sent)
				}
			})
		})
	}
}

func TestSubscriptionEndsWithItsEntity(t *testing.T) {
	for name, c := range map[string]struct {
		subscribe func(*actor.Context[note]) error
		op        string
	}{
		"it unsubscribes": {subscribeSelf(quotes), "unsubscribe"},
		"it stops":        {subscribeSelf(quotes), "stop"},
	} {
		t.Run(name, func(t *testing.T) {
			kind := actor.NewKind("reader", func(string) actor.Behavior[note] { return &quoteReader{inHandler: c.subscribe} })
			run(t, hosting(kind), func(k *clustertest.Kit) {
				ids := startReaders(k, kind)
				wantSubscriptions(k, len(ids))
				byLeave(k, kind, ids)
				tellReaders(k, kind, ids, c.op)
				time.Sleep(time.Second)
				wantSubscriptions(k, 0)
			})
		})
	}
}

// TestNewSubscriptionDuringAHandOverGetsNothingTwice: the former node still passes on publications for the
// subscription that has ended.
func TestNewSubscriptionDuringAHandOverGetsNothingTwice(t *testing.T) {
	for name, c := range map[string]struct {
		subscribe func(*actor.Context[note]) error
		publish   func(*clusterd.Node, int) error
		ops       []string
	}{
		"it unsubscribes":           {subscribeSelf(quotes), publishQuote(quotes), []string{"unsubscribe", "subscribe"}},
		"it unsubscribes twice":     {subscribeSelf(quotes), publishQuote(quotes), []string{"unsubscribe", "subscribe", "unsubscribe", "subscribe"}},
		"it stops":                  {subscribeSelf(quotes), publishQuote(quotes), []string{"stop", "start"}},
		"it stops, with an adapter": {subscribeAdapter, rawQuotes.Publish, []string{"stop", "start"}},
	} {
		t.Run(name, func(t *testing.T) {
			var twice, last atomic.Int64
			kind := actor.NewKind("reader", func(string) actor.Behavior[note] {
				return &resubscriber{inStarted: c.subscribe, read: func(n int64) {
					if n <= last.Load() {
						twice.Add(1)
					} else {
						last.Store(n)
					}
				}}
			})
			run(t, hosting(kind), func(k *clustertest.Kit) {
				ids := idsOn(k, kind, 3, 1)
				k.Slow(1, 2, time.Millisecond)
				k.Slow(1, 3, 3*time.Millisecond)
				k.Slow(2, 3, 2*time.Millisecond)
				tellReaders(k, kind, ids, "start")
				time.Sleep(time.Second)
				for _, op := range append([]string{"pause"}, c.ops...) {
					tellReaders(k, kind, ids, op)
				}
				from := k.Node(1)
				sent := sendDuring(k, func(i int) error { return c.publish(from, i) }, func() { byLeave(k, kind, ids) })
				if twice.Load() > 0 || last.Load() != int64(sent) {
					k.T.Errorf("%d publications came twice or late, and the last was %d of %d", twice.Load(), last.Load(), sent)
				}
				wantSubscriptions(k, 1)
			})
		})
	}
}

// resubscriber reports its quotes to the test, because its state ends when it stops.
type resubscriber struct {
	quoteReader
	read func(int64)
}

func (b *resubscriber) Receive(c *actor.Context[note], m note) error {
	switch m.Op {
	case "pause": // so that the next messages move with the entity
		time.Sleep(900 * time.Millisecond)
	case "subscribe":
		return b.inStarted(c)
	case "quote":
		b.read(int64(m.N))
	}
	return b.quoteReader.Receive(c, m)
}

func TestSubscriptionEndsWithTheState(t *testing.T) {
	kind := actor.NewKind("reader", func(string) actor.Behavior[note] { return &quoteReader{inHandler: subscribeSelf(quotes)} })
	restart := sharding.WithSupervisor(actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.Restart(0) }))
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{pubsub.Host(), sharding.Host(kind, restart)}}
	}, func(k *clustertest.Kit) {
		time.Sleep(2 * time.Second)
		ids := startReaders(k, kind)
		wantSubscriptions(k, len(ids))
		byFailure(k, kind, ids)
		wantSubscriptions(k, 0)
	})
}

// statelessReader counts quotes in a variable of the test.
type statelessReader struct{ count *atomic.Int32 }

func (statelessReader) Started(c *actor.Context[note]) error { return subscribeSelf(quotes)(c) }

func (b statelessReader) Receive(_ *actor.Context[note], m note) error {
	if m.Op == "quote" {
		b.count.Add(1)
	}
	return nil
}

func TestSubscribersWithoutAState(t *testing.T) {
	var counted, ignored atomic.Int32
	always := actor.NewKind("always", func(string) actor.Behavior[note] { return statelessReader{&counted} })
	idle := actor.NewKind("idle", func(string) actor.Behavior[note] { return statelessReader{&ignored} })
	const running = 9
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{
			pubsub.Host(), sharding.Host(always, sharding.Always(sharding.Numbered(running)...)), sharding.Host(idle, sharding.PassivateAfter(3*time.Second)),
		}}
	}, func(k *clustertest.Kit) {
		time.Sleep(2 * time.Second)
		ids, from := startReaders(k, idle), k.Node(1)
		wantSubscriptions(k, running+len(ids))
		time.Sleep(10 * time.Second)
		wantSubscriptions(k, running)
		sent := sendDuring(k, func(i int) error { return publishQuote(quotes)(from, i) }, func() { byLeave(k, always, nil) })
		if got := int(counted.Load()); got != running*sent {
			k.T.Errorf("the entities that always run got %d publications, want %d", got, running*sent)
		}
	})
}

func TestSubscribeWaitsForTheOtherNodes(t *testing.T) {
	run(t, nil, func(k *clustertest.Kit) {
		k.Slow(1, 3, 20*time.Millisecond)
		var got atomic.Int32
		reader := spawn(k, 3, 3, func(*actor.Context[note], note) { got.Add(1) })
		if err := errors.Join(quotes.Subscribe(k.Node(3), reader), quotes.Publish(k.Node(1), note{})); err != nil {
			k.T.Fatal(err)
		}
		if time.Sleep(time.Second); got.Load() != 1 {
			k.T.Errorf("got %d publications, want 1", got.Load())
		}
		subscribeMany := func(when string, limit time.Duration) {
			began := time.Now()
			for i := range 100 {
				if err := pubsub.NewTopic[note](fmt.Sprint(when, i)).Subscribe(k.Node(3), reader); err != nil {
					k.T.Fatal(err)
				}
			}
			if took := time.Since(began); took > limit {
				k.T.Errorf("%s: 100 subscriptions took %v, want at most %v", when, took, limit)
			}
		}
		k.Slow(1, 3, 0)
		subscribeMany("without latency", 100*time.Millisecond)
		k.Kill(2)
		subscribeMany("after a crash", 2100*time.Millisecond)
	})
}

func TestSubscriberMissesNothingInHardLeaves(t *testing.T) {
	for name, move := range map[string]func(*clustertest.Kit) error{
		"two at once": func(k *clustertest.Kit) error {
			other := make(chan error)
			go func() { time.Sleep(20 * time.Millisecond); other <- leave(k, 2) }()
			return errors.Join(leave(k, 3), <-other)
		},
		"a member without entities crashes": func(k *clustertest.Kit) error {
			time.AfterFunc(30*time.Millisecond, func() { k.Kill(4) })
			return leave(k, 3)
		},
	} {
		t.Run(name, func(t *testing.T) {
			kind := actor.NewKind("reader", func(string) actor.Behavior[note] { return &quoteReader{inStarted: subscribeSelf(quotes)} })
			clustertest.Run(t, 5, func(i int) clusterd.Config {
				if i > 3 {
					return clusterd.Config{Services: []clusterd.Service{pubsub.Host()}}
				}
				return clusterd.Config{Services: []clusterd.Service{pubsub.Host(), sharding.Host(kind)}}
			}, func(k *clustertest.Kit) {
				time.Sleep(2 * time.Second)
				ids, from := startReaders(k, kind), k.Node(5)
				sent := sendDuring(k, func(i int) error { return publishQuote(quotes)(from, i) }, func() {
					if err := move(k); err != nil {
						k.T.Error(err)
					}
				})
				expectAll(k, kind, ids, sent, "publications")
				began := time.Now()
				_ = k.Node(2).Close()
				if err := k.Node(1).Close(); time.Since(began) > 5*time.Second {
					k.T.Errorf("the last hosts left after %v with %v, although nothing can take over", time.Since(began), err)
				}
			})
		})
	}
}
