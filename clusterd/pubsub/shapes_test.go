package pubsub_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/mailbox"
	"github.com/pando-go/pando/remote"
)

var (
	firstFlag = flag.Uint64("first", 1, "the first seed of TestRandomizedScenarios")
	seedsFlag = flag.Uint64("seeds", longtest.Pick[uint64](1, 2), "how many seeds TestRandomizedScenarios tries")
	pauseFlag = flag.Duration("pause", time.Second, "how long TestRandomizedScenarios lets some cuts go on; after 5m a node gives up its tables")
)

// TestRandomizedScenarios: actors subscribe, alone or in groups, unsubscribe, lag, hang, panic, fail, stop and take over
// names, while nodes come, leave, crash, are cut off, join again and publish more than links and
// subscribers can take. No message comes twice or out of order, and a subscriber
// gets all that its own node publishes. In the end all nodes and their routers reach just the subscribers.
func TestRandomizedScenarios(t *testing.T) {
	for seed := *firstFlag; seed < *firstFlag+*seedsFlag; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			s := &shape{rnd: rand.New(rand.NewPCG(seed, 8)), routers: map[int]actor.Ref[text]{}}
			clustertest.Run(t, 3, func(int) clusterd.Config {
				return clusterd.Config{Timing: engine.Fast(), Transport: remote.Config{QueueBytes: queueBytes}, Services: []clusterd.Service{pubsub.Host()}}
			}, s.play)
		})
	}
}

// shape is the cluster of one scenario. Its routers are those of the first topic.
type shape struct {
	*clustertest.Kit
	rnd     *rand.Rand
	routers map[int]actor.Ref[text] // of the nodes that run
	held    int                     // the node whose tables wait; 0 = none
	actors  []*testSubscriber       // those that run
	resting atomic.Bool             // faulty subscribers behave, and catch up
	mu      sync.Mutex              // guards sent, and what is in it
	sent    []*message
}

var topics = []pubsub.Topic[text]{news, pubsub.NewTopic[text]("a/b #1")}

// A testSubscriber keeps to one group: each of two subscriptions may bring it a message.
type testSubscriber struct {
	node   int
	name   string
	slow   bool // it drops most messages
	fault  fault
	ref    actor.Ref[text]
	group  string
	topics map[int]bool
}

// fault is what a subscriber does wrong after it has recorded a message. It may delay the subscriber's
// later messages, but costs none, and delays no other subscriber.
type fault int

const (
	healthy fault = iota
	lags
	hangs
	panics
	fails
)

// misbehave plays a subscriber's fault for its nth message.
func (s *shape) misbehave(c *actor.Context[text], f fault, n int) error {
	switch {
	case s.resting.Load():
	case f == lags:
		time.Sleep(200 * time.Millisecond)
	case f == hangs:
		for !s.resting.Load() && c.Context().Err() == nil {
			time.Sleep(200 * time.Millisecond)
		}
	case n > 3: // more failures would make the supervisor stop it
	case f == panics:
		panic("planned panic")
	case f == fails:
		return errors.New("planned failure")
	}
	return nil
}

// flood publishes more than the send queue of a slow link holds.
func (s *shape) flood(from, to int) {
	s.T.Logf("node %d floods its link to node %d", from, to)
	s.Slow(from, to, 50*time.Millisecond)
	defer s.Slow(from, to, 0)
	first, padding := len(s.sent), strings.Repeat(" ", 16<<10)
	for n := range 2 * queueBytes / len(padding) {
		topic := n / 100 % len(topics)
		err := topics[topic].Publish(s.Node(from), wrapperspb.String(s.message(from, topic, false).Value+padding))
		if !errors.Is(err, actor.ErrMailboxFull) {
			must(s.Kit, err)
		}
	}
	time.Sleep(100 * time.Millisecond)
	s.T.Logf("its dead letters: %+v", s.Node(from).System().DeadLetters())
	s.check(first, false)
	s.busy(time.Second)
}

const queueBytes = 8 << 20

// catchUp waits until the faulty subscribers have all that their own nodes have published.
func (s *shape) catchUp() {
	for _, e := range s.actors {
		if e.fault == healthy || e.group != "" {
			continue
		}
		s.Eventually(fmt.Sprint(e, " catches up"), func() bool {
			s.mu.Lock()
			defer s.mu.Unlock()
			return !slices.ContainsFunc(s.sent, func(m *message) bool {
				return m.from == e.node && !m.routed && slices.Contains(m.to, e) && !m.reached(e)
			})
		})
	}
}

// message travels as its index.
type message struct {
	from, topic int
	routed      bool
	to, got     []*testSubscriber // the subscribers when it was sent, and those that have got it
}

// reached reports whether a subscriber has got it, or another one of its group.
func (m *message) reached(e *testSubscriber) bool {
	return slices.ContainsFunc(m.got, func(o *testSubscriber) bool { return o == e || e.group != "" && o.group == e.group })
}

func (s *shape) nodes() []int { return slices.Sorted(maps.Keys(s.routers)) }

func oneOf[T any](s *shape, list []T) T { return list[s.rnd.IntN(len(list))] }

func (s *shape) play(k *clustertest.Kit) {
	s.Kit = k
	for i := 1; i <= 3; i++ {
		s.started(i)
	}
	for range 8 {
		s.busy(time.Duration(s.rnd.IntN(1000)) * time.Millisecond)
		if s.change(); s.rnd.IntN(3) == 0 {
			s.rest()
		}
	}
	s.rest()
}

func (s *shape) started(i int) {
	r, err := pubsub.Router(s.Node(i), "", topics[0], actor.RoundRobin[text])
	must(s.Kit, err)
	s.routers[i] = r
}

// ends forgets a node and its subscribers.
func (s *shape) ends(i int) {
	delete(s.routers, i)
	s.actors = slices.DeleteFunc(s.actors, func(e *testSubscriber) bool { return e.node == i })
}

func (s *shape) change() {
	i := oneOf(s, s.nodes()[1:]) // the first is the others' seed
	others := slices.DeleteFunc(s.nodes(), func(j int) bool { return j == i })
	if s.rnd.IntN(4) == 0 {
		s.flood(i, oneOf(s, others))
	}
	switch what := s.rnd.IntN(8); {
	case what == 0 && len(s.routers) < 6 || len(s.routers) < 3:
		s.started(s.Begin())
		s.T.Logf("node %d joins", s.Len())
		s.until("it is up", func() bool { return len(s.Up(s.Len())) == len(s.routers) })
	case what == 1:
		s.T.Logf("node %d leaves", i)
		s.ends(i)
		left := make(chan error, 1)
		go func(n *clusterd.Node) { left <- n.Leave(s.T.Context()) }(s.Node(i))
		s.until("it has left", func() bool { return len(left) > 0 })
		if err := <-left; errors.Is(err, clusterd.ErrRemoved) || errors.Is(err, context.DeadlineExceeded) {
			s.T.Error(err) // other errors report what hanging subscribers and floods have left unfinished
		}
	case what == 2:
		s.T.Logf("node %d crashes, and restarts", i)
		s.ends(i)
		s.Kill(i)
		s.busy(time.Duration(s.rnd.IntN(3)) * time.Second)
		s.Restart(i)
		s.started(i)
	case what == 3 && len(s.routers) == 3 && s.nodes()[1] == 2:
		i = s.nodes()[2]
		s.T.Logf("the seeds form a new cluster, which node %d joins", i)
		s.Split([]int{1, 2}, []int{i})
		for j := 1; j <= 2; j++ {
			s.ends(j)
			s.Kill(j)
		}
		for j := 1; j <= 2; j++ {
			s.Restart(j)
			s.started(j)
		}
	case what == 4:
		j := oneOf(s, others)
		s.T.Logf("the link from node %d to %d is slow, then cut", i, j)
		s.Slow(i, j, 100*time.Millisecond)
		s.busy(time.Second)
		s.CutOneWay(i, j)
		s.busy(time.Duration(s.rnd.IntN(14)) * time.Second)
		s.Slow(i, j, 0)
	default:
		d := time.Duration(s.rnd.IntN(6000)) * time.Millisecond
		s.T.Logf("node %d is cut off for %v", i, d)
		if what == 5 {
			defer s.hold(i)()
		}
		s.Split([]int{i}, others)
		if s.busy(d); what == 6 {
			time.Sleep(*pauseFlag)
		}
	}
	s.HealAll()
	s.until("all are up", func() bool {
		return !slices.ContainsFunc(s.nodes(), func(j int) bool { return len(s.Up(j)) != len(s.routers) })
	})
	s.busy(300 * time.Millisecond)
	s.Settle()
}

// hold has packets wait in the inbox of a node's tables, perhaps until it has another UID.
func (s *shape) hold(i int) (release func()) {
	s.T.Log("its inbox waits")
	time.Sleep(2 * time.Second) // the tables are locked meanwhile, so nothing may be left to write
	back := make(chan struct{})
	tables.Of(s.Node(i)).Inbox.Put(func(time.Time, *gossipstore.Machine) { <-back }, 0)
	s.held = i
	s.busy(time.Second)
	return func() { close(back); s.held = 0 }
}

func (s *shape) busy(d time.Duration) {
	end := time.Now().Add(d)
	s.until("time has passed", func() bool { return !time.Now().Before(end) })
}

// until has the actors do things until something holds.
func (s *shape) until(what string, ok func() bool) {
	s.T.Helper()
	for began := time.Now(); !ok(); {
		if time.Since(began) > 2*time.Minute {
			s.T.Fatal("not in time:", what)
		}
		first, free := len(s.sent), slices.DeleteFunc(s.nodes(), func(i int) bool { return i == s.held })
		for range 1 + s.rnd.IntN(4) {
			s.act(oneOf(s, free))
		}
		time.Sleep(10 * time.Millisecond) // until the end of a subscriber is known, the next of its name gets its messages
		s.publish(oneOf(s, free), s.rnd.IntN(len(topics)))
		time.Sleep(time.Duration(10+s.rnd.IntN(20)) * time.Millisecond) // slow subscribers may keep the pool busy for a moment
		s.check(first, false)
	}
}

func (s *shape) act(i int) {
	name, topic := fmt.Sprint("ear", s.rnd.IntN(6)), s.rnd.IntN(len(topics))
	at := slices.IndexFunc(s.actors, func(e *testSubscriber) bool { return e.node == i && e.name == name })
	if at < 0 {
		at, s.actors = len(s.actors), append(s.actors, s.spawn(i, name))
	}
	e := s.actors[at]
	switch what := s.rnd.IntN(4); {
	case what == 0 && !e.slow && e.fault == healthy:
		must(s.Kit, actor.Stop(s.T.Context(), e.ref))
		s.actors = slices.Delete(s.actors, at, at+1)
	case what == 1:
		must(s.Kit, topics[topic].Unsubscribe(s.Node(i), e.ref))
		delete(e.topics, topic)
	default:
		must(s.Kit, topics[topic].Subscribe(s.Node(i), e.ref, pubsub.InGroup(e.group)))
		e.topics[topic] = true
	}
}

// spawn starts an actor, with a name that it chooses or without.
func (s *shape) spawn(i int, name string) *testSubscriber {
	e, last := &testSubscriber{node: i, name: name, group: []string{"", "", "g", "h/1"}[(i+int(name[3]))%4], topics: map[int]bool{}}, map[[2]int]int{}
	var opts []actor.SpawnOption
	if name == "ear0" {
		name = ""
		if e.slow = e.group == "" && s.rnd.IntN(5) == 0; e.slow {
			opts = append(opts, actor.WithMailbox(mailbox.Bounded(2, mailbox.DropNewest)))
		}
	}
	if name >= "ear4" {
		e.fault = oneOf(s, []fault{lags, hangs, panics, fails})
	}
	record := func(m text) {
		var n int
		fmt.Sscan(m.Value, &n)
		s.mu.Lock()
		defer s.mu.Unlock()
		sent := s.sent[n]
		if sent.reached(e) {
			s.T.Errorf("%s gets message %d twice", e, n)
		}
		sent.got = append(sent.got, e)
		if e.group == "" && !sent.routed {
			way := [2]int{sent.from, sent.topic}
			if n < last[way] {
				s.T.Errorf("%s gets message %d after %d", e, n, last[way])
			}
			last[way] = n
		}
	}
	handled := 0
	ref, err := actor.Spawn(s.Node(i).System(), name, actor.Func(func(c *actor.Context[text], m text) error {
		if record(m); e.slow {
			time.Sleep(time.Second)
		}
		handled++
		return s.misbehave(c, e.fault, handled)
	}), opts...)
	must(s.Kit, err)
	e.ref = ref
	return e
}

func (e *testSubscriber) String() string {
	return fmt.Sprintf("%s of node %d, in group %q,", e.name, e.node, e.group)
}

func (s *shape) subscribers(topic int) []*testSubscriber {
	return slices.DeleteFunc(slices.Clone(s.actors), func(e *testSubscriber) bool { return !e.topics[topic] })
}

func (s *shape) message(from, topic int, routed bool) text {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sent = append(s.sent, &message{from: from, topic: topic, routed: routed, to: s.subscribers(topic)})
	return wrapperspb.String(fmt.Sprint(len(s.sent) - 1))
}

func (s *shape) publish(from, topic int) {
	must(s.Kit, topics[topic].Publish(s.Node(from), s.message(from, topic, false)))
}

// check looks who has got the messages from one on. While the cluster changes, only the publisher's node counts.
func (s *shape) check(first int, atRest bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for n, m := range s.sent[first:] {
		for _, e := range m.to {
			if !m.reached(e) && !e.slow && (atRest || e.node == m.from && e.group == "" && e.fault == healthy) {
				s.T.Fatalf("%s lacks message %d of node %d", e, first+n, m.from)
			}
		}
		for _, e := range m.got {
			if !slices.Contains(m.to, e) && (atRest || e.node == m.from) {
				s.T.Fatalf("%s gets message %d of node %d, and is no subscriber", e, first+n, m.from)
			}
		}
	}
}

// rest waits until all nodes know the subscribers, and sees that topics and routers reach them.
func (s *shape) rest() {
	s.resting.Store(true)
	defer s.resting.Store(false)
	s.catchUp()
	began := time.Now()
	for t, topic := range topics {
		var want []string
		for _, e := range s.subscribers(t) {
			want = append(want, fmt.Sprintln(e.ref, e.group, true))
		}
		slices.Sort(want)
		for _, i := range s.nodes() {
			for ; ; time.Sleep(100 * time.Millisecond) {
				var got []string
				for m := range topic.Members(s.Node(i)) {
					got = append(got, fmt.Sprintln(m.Ref, m.Group, m.Reachable))
				}
				if slices.Sort(got); slices.Equal(got, want) {
					break
				}
				if time.Since(began) > 20*time.Second {
					s.T.Fatalf("node %d knows of\n%s\nwant\n%s", i, got, want)
				}
			}
		}
	}
	time.Sleep(time.Second)
	for _, i := range s.nodes() {
		first := len(s.sent)
		for t := range topics {
			s.publish(i, t)
		}
		time.Sleep(time.Second)
		s.check(first, true)
		s.route(i)
	}
}

// route sees that one round of a node's router reaches each subscriber.
func (s *shape) route(i int) {
	first, want := len(s.sent), s.subscribers(0)
	for range want {
		s.routers[i].Tell(s.message(i, 0, true))
	}
	time.Sleep(time.Second)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, e := range want {
		if !e.slow && !slices.ContainsFunc(s.sent[first:], func(m *message) bool { return slices.Contains(m.got, e) }) {
			s.T.Fatalf("the router of node %d leaves out %s which is %s", i, e, e.ref)
		}
	}
}
