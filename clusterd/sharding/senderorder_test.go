package sharding_test

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
)

// line is a message of the form "SENDER NUMBER".
type line = *wrapperspb.StringValue

// lineAudit numbers the messages of senders, and checks their order on arrival.
type lineAudit struct {
	mu         sync.Mutex
	sent, last map[string]int
	faults     []string
}

func newLineAudit() *lineAudit { return &lineAudit{sent: map[string]int{}, last: map[string]int{}} }

func (a *lineAudit) next(sender string) line {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.sent[sender]++
	return wrapperspb.String(fmt.Sprint(sender, " ", a.sent[sender]))
}

func (a *lineAudit) behavior() actor.Behavior[line] { return a }

func (a *lineAudit) Receive(_ *actor.Context[line], m line) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	sender, n := "", 0
	_, err := fmt.Sscan(m.Value, &sender, &n)
	if n != a.last[sender]+1 {
		a.faults = append(a.faults, fmt.Sprintf("%s: %d after %d", sender, n, a.last[sender]))
	}
	a.last[sender] = n
	return err
}

func (a *lineAudit) check(t testing.TB) {
	t.Helper()
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.faults) > 0 {
		t.Errorf("%d messages are out of order, first from %s", len(a.faults), a.faults[0])
	} else if len(a.sent) == 0 || fmt.Sprint(a.last) != fmt.Sprint(a.sent) {
		t.Errorf("received %v, want %v", a.last, a.sent)
	}
}

// speakerKind returns a kind whose entities call speak for each message.
func speakerKind(speak func(c *actor.Context[line], id string, m line) error) actor.Kind[line] {
	return actor.NewKind("speaker", func(id string) actor.Behavior[line] {
		return actor.Func(func(c *actor.Context[line], m line) error { return speak(c, id, m) })()
	})
}

// runSpeakers runs four nodes. The first hosts no entities, and has the actor "audit".
func runSpeakers(t *testing.T, a *lineAudit, hosts []clusterd.Service, f func(k *clustertest.Kit, audit actor.Ref[line])) {
	config := func(i int) clusterd.Config {
		cfg := clusterd.Config{Logger: slog.New(slog.DiscardHandler), Expose: []string{"*"}, Services: []clusterd.Service{pubsub.Host()}}
		if i > 1 {
			cfg.Services = append(cfg.Services, hosts...)
		}
		return cfg
	}
	clustertest.Run(t, 4, config, func(k *clustertest.Kit) {
		audit, err := actor.Spawn(k.Node(1).System(), "audit", a.behavior)
		if err != nil {
			k.T.Fatal(err)
		}
		time.Sleep(8 * time.Second)
		f(k, audit)
		time.Sleep(time.Second)
		a.check(k.T)
	})
}

func tellAudit(sys *actor.System, m line) error {
	ref, err := actor.ParseRef[line](sys, "pando://test@n1:1/audit")
	ref.Tell(m)
	return err
}

// repeatEvery calls f at an interval until stop is called.
func repeatEvery(d time.Duration, f func()) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(d) {
			f()
		}
	})
	return func() { cancel(); wg.Wait() }
}

// speakerHomes returns the node that hosts an entity, and another host.
func speakerHomes(k *clustertest.Kit, id string) (home, other int) {
	for i := 2; i <= 4; i++ {
		if sharding.Home(k.Node(2), "speaker", id) == k.Address(i) {
			home = i
		} else {
			other = i
		}
	}
	return home, other
}

func TestMovingSenderKeepsItsOrder(t *testing.T) {
	for _, receiver := range []string{"actor", "topic", "entity"} {
		for _, change := range []string{"leave", "join"} {
			t.Run(receiver+"/"+change, func(t *testing.T) { testMovingSender(t, receiver, change) })
		}
	}
}

func testMovingSender(t *testing.T, receiver, change string) {
	a, topic := newLineAudit(), pubsub.NewTopic[line]("lines")
	hearers := actor.NewKind("hearer", func(string) actor.Behavior[line] { return a })
	speakers := speakerKind(func(c *actor.Context[line], id string, _ line) error {
		switch receiver {
		case "actor":
			return tellAudit(c.System(), a.next(id))
		case "topic":
			return topic.Publish(clusterd.NodeOf(c.System()), a.next(id))
		}
		for i := range 6 { // some of these move before the sender, some with it, and some after it
			to := fmt.Sprint(id, "-", i)
			if i == 0 {
				to = id
			}
			hearers.Ref(c.System(), to).Tell(a.next(to))
		}
		return nil
	})
	hosts := []clusterd.Service{sharding.Singleton(speakers), sharding.Host(hearers)}
	runSpeakers(t, a, hosts, func(k *clustertest.Kit, audit actor.Ref[line]) {
		if err := topic.Subscribe(k.Node(1), audit); err != nil {
			k.T.Fatal(err)
		}
		time.Sleep(time.Second)
		home, other := speakerHomes(k, sharding.SingletonID)
		k.Slow(home, 1, 50*time.Millisecond)
		if receiver == "entity" {
			k.Slow(home, 2+3+4-home-other, 30*time.Millisecond)
			k.Slow(home, other, 2*time.Millisecond)
		}
		driver := k.Node(other)
		defer repeatEvery(10*time.Millisecond, func() {
			sharding.Ref(driver, speakers, sharding.SingletonID).Tell(wrapperspb.String(""))
			for i := range 40 {
				sharding.Ref(driver, speakers, fmt.Sprint(i)).Tell(wrapperspb.String(""))
			}
		})()
		time.Sleep(300 * time.Millisecond)
		if change == "join" {
			k.Add()
			time.Sleep(2 * time.Second)
		} else if err := k.Node(home).Close(); err != nil {
			k.T.Error(err)
		}
	})
}

// greeter calls a function when it starts and when it stops.
type greeter func(*actor.System)

func (g greeter) Started(c *actor.Context[line]) error    { g(c.System()); return nil }
func (g greeter) Stopped(c *actor.Context[line], _ error) { g(c.System()) }
func (greeter) Receive(*actor.Context[line], line) error  { return nil }

// The sender's last message waits in the router of its old node.
func TestMovingSenderDoesNotOvertakeBufferedMessages(t *testing.T) {
	for name, afterJoin := range map[string]bool{"receiver moves too": false, "receiver has just moved": true} {
		t.Run(name, func(t *testing.T) {
			a := newLineAudit()
			var active atomic.Bool
			var ids []string
			for i := range 20 {
				ids = append(ids, fmt.Sprint(i))
			}
			hearers := actor.NewKind("hearer", func(string) actor.Behavior[line] { return a })
			greet := func(sys *actor.System, id string) {
				for _, to := range ids {
					if active.Load() && (afterJoin || to == id) {
						hearers.Ref(sys, to).Tell(a.next(id + "-" + to))
					}
				}
			}
			speakers := actor.NewKind("speaker", func(id string) actor.Behavior[line] {
				return greeter(func(sys *actor.System) { greet(sys, id) })
			})
			hosts := []clusterd.Service{sharding.Host(speakers, sharding.Always(ids...)), sharding.Host(hearers)}
			runSpeakers(t, a, hosts, func(k *clustertest.Kit, _ actor.Ref[line]) {
				active.Store(true)
				slow := 3
				if afterJoin {
					greet(k.Node(4).System(), "plain") // node 4 uses the old routes
					time.Sleep(time.Millisecond)
					active.Store(false)
					slow = k.Add()
					time.Sleep(time.Second)
					active.Store(true)
				}
				k.Slow(4, slow, 50*time.Millisecond)
				if err := k.Node(4).Close(); err != nil {
					k.T.Error(err)
				}
			})
		})
	}
}

// A new member that is far from the coordinator receives slots before it knows their old routes.
func TestMovingSenderKeepsItsOrderIfTheHandOffOvertakesThePlan(t *testing.T) {
	a := newLineAudit()
	var active atomic.Bool
	var ids []string
	for i := range 100 {
		ids = append(ids, fmt.Sprint(i))
	}
	hearers := actor.NewKind("hearer", func(string) actor.Behavior[line] { return a })
	speakers := actor.NewKind("speaker", func(id string) actor.Behavior[line] {
		return greeter(func(sys *actor.System) {
			if active.Load() {
				hearers.Ref(sys, id).Tell(a.next(id))
			}
		})
	})
	config := func(int) clusterd.Config {
		return clusterd.Config{
			Logger:   slog.New(slog.DiscardHandler),
			Services: []clusterd.Service{sharding.Host(speakers, sharding.Always(ids...)), sharding.Host(hearers)},
		}
	}
	clustertest.Run(t, 3, config, func(k *clustertest.Kit) {
		if err := k.Node(3).Close(); err != nil {
			k.T.Fatal(err)
		}
		k.Settle()
		for _, id := range ids { // a running hearer stops together with its speaker
			sharding.Ref(k.Node(1), hearers, id).Tell(a.next("plain-" + id))
		}
		time.Sleep(10 * time.Second)
		k.Slow(3, 1, 100*time.Millisecond)
		k.Slow(3, 2, time.Millisecond)
		active.Store(true)
		k.Restart(3)
		k.Settle()
		time.Sleep(5 * time.Second)
		active.Store(false)
		a.check(k.T)
	})
}

// The entity does not stop as part of its slot's hand-off, but before or after it.
func TestSenderThatStopsApartFromItsSlotKeepsItsOrder(t *testing.T) {
	for _, how := range []string{"stopped", "detached"} {
		t.Run(how, func(t *testing.T) {
			a := newLineAudit()
			speakers := speakerKind(func(c *actor.Context[line], id string, m line) error {
				switch m.Value {
				case "stopped":
					defer c.Stop()
				case "detached":
					time.Sleep(4 * time.Second)
				}
				m = a.next(id)
				if m.Value == "ada 1" {
					m.Value += fmt.Sprintf("%1000000s", "") // it takes a second to arrive
				}
				return tellAudit(c.System(), m)
			})
			runSpeakers(t, a, []clusterd.Service{sharding.Host(speakers)}, func(k *clustertest.Kit, _ actor.Ref[line]) {
				home, other := speakerHomes(k, "ada")
				k.Slow(home, 1, 70*time.Millisecond)
				ada := sharding.Ref(k.Node(other), speakers, "ada")
				ada.Tell(wrapperspb.String(how))
				time.Sleep(time.Millisecond)
				defer repeatEvery(10*time.Millisecond, func() {
					if sharding.Home(k.Node(home), "speaker", "ada") != k.Address(home) {
						ada.Tell(wrapperspb.String(""))
					}
				})()
				if err := k.Node(home).Close(); err != nil {
					k.T.Error(err)
				}
			})
		})
	}
}

// Batches of slots wait for the slow peer together, and not one after the other.
func TestLeaveBesideASlowReceiverIsQuick(t *testing.T) {
	a := newLineAudit()
	speakers := speakerKind(func(*actor.Context[line], string, line) error { return nil })
	runSpeakers(t, a, []clusterd.Service{sharding.Host(speakers)}, func(k *clustertest.Kit, _ actor.Ref[line]) {
		for i := range 3000 {
			sharding.Ref(k.Node(2), speakers, fmt.Sprint(i)).Tell(wrapperspb.String(""))
		}
		k.Slow(4, 1, 200*time.Millisecond)
		slots := sharding.Stats(k.Node(4)).Kinds[0].Slots
		var moving atomic.Int64 // in ticks
		defer repeatEvery(10*time.Millisecond, func() {
			if s := sharding.Stats(k.Node(4)); s.Kinds[0].Entities > 0 {
				if s.Kinds[0].Slots < slots {
					moving.Add(1)
				}
				_ = tellAudit(k.Node(4).System(), a.next("plain"))
			}
		})()
		if err := k.Node(4).Close(); err != nil || moving.Load() > 100 {
			k.T.Errorf("stopping the entities took %d ms: %v", 10*moving.Load(), err)
		}
	})
}
