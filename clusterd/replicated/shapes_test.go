package replicated_test

import (
	"context"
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
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/store"
)

var (
	firstFlag = flag.Uint64("first", 1, "the first seed of TestRandomizedScenarios")
	seedsFlag = flag.Uint64("seeds", longtest.Pick[uint64](1, 2), "how many seeds TestRandomizedScenarios tries")
	pauseFlag = flag.Duration("pause", time.Second, "how long TestRandomizedScenarios pauses now and then; after 10m tombstones go")
)

// TestRandomizedScenarios: nodes with a store, without one and without the services come, leave together, crash, are
// cut off and all restart. In the end each has all data and knows all subscribers, and a message reaches
// each subscriber and one of a group.
func TestRandomizedScenarios(t *testing.T) {
	for seed := *firstFlag; seed < *firstFlag+*seedsFlag; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			s := &shape{rnd: rand.New(rand.NewPCG(seed, 6)), roles: map[int]role{}, names: map[string]string{}, online: map[string]bool{}}
			clustertest.Run(t, 3, s.config, s.play)
		})
	}
}

var jobs = pubsub.NewTopic[*wrapperspb.StringValue]("jobs")

type role struct {
	guest bool          // it lacks the services
	disk  *store.Memory // nil = none
}

// shape is the cluster of one scenario, and what it should have.
type shape struct {
	*clustertest.Kit
	rnd        *rand.Rand
	roles      map[int]role // of the nodes that run
	names      map[string]string
	online     map[string]bool
	cart       []string
	hits       int64
	all, group atomic.Int64 // messages that have arrived
}

func (s *shape) config(i int) clusterd.Config {
	r, ok := s.roles[i]
	if !ok {
		if r.guest = i > 3 && s.rnd.IntN(4) == 0; !r.guest && s.rnd.IntN(2) == 0 {
			r.disk = &store.Memory{}
		}
		s.roles[i] = r
	}
	cfg := clusterd.Config{Timing: engine.Fast()}
	if !r.guest {
		cfg.Services = []clusterd.Service{pubsub.Host(), replicated.Host(carts)}
	}
	if r.disk != nil {
		cfg.Services = append(cfg.Services, replicated.Host(replicated.StoredIn(r.disk)))
	}
	return cfg
}

func (s *shape) nodes() []int { return slices.Sorted(maps.Keys(s.roles)) }

func (s *shape) hosts() []int {
	return slices.DeleteFunc(s.nodes(), func(i int) bool { return s.roles[i].guest })
}

func (s *shape) one(of []int) int { return of[s.rnd.IntN(len(of))] }

// subscribe gives a node that has started a subscriber for all messages, and one in a group.
func (s *shape) subscribe(i int) {
	if s.roles[i].guest {
		return
	}
	for name, count := range map[string]*atomic.Int64{"": &s.all, "workers": &s.group} {
		ref, err := actor.Spawn(s.Node(i).System(), name, actor.Func(func(*actor.Context[*wrapperspb.StringValue], *wrapperspb.StringValue) error {
			count.Add(1)
			return nil
		}))
		must(s.Kit, err)
		must(s.Kit, jobs.Subscribe(s.Node(i), ref, pubsub.InGroup(name)))
	}
}

func (s *shape) restart(i int) {
	s.T.Logf("node %d restarts: guest %t, store %t", i, s.roles[i].guest, s.roles[i].disk != nil)
	s.Restart(i)
	s.subscribe(i)
}

func (s *shape) play(k *clustertest.Kit) {
	s.Kit = k
	for _, i := range s.nodes() {
		s.subscribe(i)
	}
	for range 10 {
		s.write(s.one(s.hosts()))
		s.change()
		if s.rnd.IntN(8) == 0 {
			s.T.Log("pause")
			time.Sleep(*pauseFlag)
		}
	}
	s.rest()
	for _, i := range s.hosts() {
		must(k, jobs.Publish(k.Node(i), wrapperspb.String("job")))
	}
	time.Sleep(time.Second)
	if n := int64(len(s.hosts())); s.all.Load() != n*n || s.group.Load() != n {
		k.T.Errorf("of %d messages %d subscribers got %d, and their group %d", n, n, s.all.Load(), s.group.Load())
	}
}

// write changes all sorts of data on a node.
func (s *shape) write(i int) {
	n, word := s.Node(i), fmt.Sprintf("w%03d", s.hits)
	s.hits++
	s.names[word], s.online[word], s.cart = word, true, append(s.cart, word)
	must(s.Kit, names.At(n).Set(word, word))
	must(s.Kit, online.At(n).Add(word))
	must(s.Kit, carts.At(n).Set("ada", []string{word}))
	must(s.Kit, hits.At(n).Add(1))
	old := s.cart[s.rnd.IntN(len(s.cart))]
	if _, ok := names.At(n).Get(old); ok && online.At(n).Has(old) && s.rnd.IntN(2) == 0 {
		must(s.Kit, names.At(n).Delete(old))
		must(s.Kit, online.At(n).Remove(old))
		delete(s.names, old)
		delete(s.online, old)
	}
}

func (s *shape) change() {
	i := s.one(s.nodes())
	switch r, what := s.roles[i], s.rnd.IntN(9); {
	case what < 2 && len(s.roles) < 7 || len(s.hosts()) < 3:
		j := s.Add()
		s.T.Logf("node %d has joined: guest %t, store %t", j, s.roles[j].guest, s.roles[j].disk != nil)
		s.subscribe(j)
	case what == 2:
		s.leave(i, s.one(s.nodes()), s.one(s.nodes()))
	case what == 3 && i > 1:
		s.leave(i)
		s.roles[i] = r
		s.restart(i)
	case what == 4 && i > 1:
		s.rest()
		if s.Kill(i); s.rnd.IntN(2) == 0 {
			delete(s.roles, i) // it draws another role
		}
		s.restart(i)
	case what == 5:
		d := time.Duration(1+s.rnd.IntN(8)) * time.Second
		s.T.Logf("node %d is cut off for %v", i, d)
		if !r.guest && r.disk == nil && s.rnd.IntN(2) == 0 { // a store would wait for the lock of the tables
			s.cutWhileHeld(i, d)
			return
		}
		s.Split([]int{i}, slices.DeleteFunc(s.nodes(), func(j int) bool { return j == i }))
		time.Sleep(d)
		s.write(s.one(s.hosts()))
		if !r.guest {
			s.write(i)
		}
		s.HealAll()
		s.Settle()
	case what == 8 && i > 2 && slices.Contains(s.nodes(), 2) && s.roles[1].disk != nil:
		s.rest()
		time.Sleep(time.Second)
		s.T.Logf("the others restart behind a cut, and node %d joins their new cluster", i)
		others := slices.DeleteFunc(s.nodes(), func(j int) bool { return j == i })
		s.Split([]int{i}, others)
		for _, j := range others {
			s.Kill(j)
		}
		for _, j := range others {
			s.restart(j)
		}
		if s.write(1); !r.guest {
			s.write(i)
		}
		s.HealAll()
		s.Settle()
	case what == 6 && slices.ContainsFunc(s.nodes(), func(j int) bool { return s.roles[j].disk != nil }):
		s.rest()
		time.Sleep(time.Second)
		s.T.Log("all nodes end")
		for _, j := range s.nodes() {
			s.Kill(j)
		}
		for _, j := range s.nodes() {
			s.restart(j)
			if !s.roles[j].guest && s.rnd.IntN(2) == 0 {
				s.write(j)
			}
		}
	default:
		ctx, cancel := context.WithTimeout(s.T.Context(), 5*time.Second)
		defer cancel()
		key := fmt.Sprint("most", s.hits)
		s.names[key] = "x"
		must(s.Kit, names.At(s.Node(s.one(s.hosts()))).SetAt(ctx, replicated.Quorum, key, "x"))
		if got, _, err := names.At(s.Node(s.one(s.hosts()))).GetAt(ctx, replicated.Quorum, key); got != "x" {
			s.T.Errorf("at Quorum: got %q, %v, want x", got, err)
		}
	}
}

// cutWhileHeld has packets wait in the inbox of a node until it is back, perhaps under another UID.
func (s *shape) cutWhileHeld(i int, d time.Duration) {
	s.T.Log("its inbox waits")
	back, others := make(chan struct{}), slices.DeleteFunc(s.hosts(), func(j int) bool { return j == i })
	defer close(back)
	tables.Of(s.Node(i)).Inbox.Put(func(time.Time, *gossipstore.Machine) { <-back }, 0)
	s.write(s.one(others))
	time.Sleep(time.Second)
	s.Split([]int{i}, slices.DeleteFunc(s.nodes(), func(j int) bool { return j == i }))
	time.Sleep(d)
	s.write(s.one(others))
	s.HealAll()
	s.Settle()
}

// leave has nodes leave at one time, but for the first, which is the others' seed.
func (s *shape) leave(nodes ...int) {
	var wg sync.WaitGroup
	for _, i := range nodes {
		if _, runs := s.roles[i]; !runs || i == 1 {
			continue
		}
		s.T.Logf("node %d leaves", i)
		delete(s.roles, i)
		wg.Go(func() {
			began := time.Now()
			if err := s.Node(i).Leave(s.T.Context()); err != nil || time.Since(began) > 6*time.Second {
				s.T.Errorf("node %d has left after %v with %v", i, time.Since(began), err)
			}
		})
	}
	wg.Wait()
}

// rest waits until all nodes have all data, and know all subscribers.
func (s *shape) rest() {
	s.T.Helper()
	want := fmt.Sprintln(s.names, strings.Join(slices.Sorted(maps.Keys(s.online)), " "), strings.Join(s.cart, " "), s.hits, 2*len(s.hosts()))
	began := time.Now()
	for _, i := range s.hosts() {
		for n := s.Node(i); ; time.Sleep(100 * time.Millisecond) {
			got := fmt.Sprintln(maps.Collect(names.At(n).All()), elements(n), cartOf("ada")(n), hits.At(n).Value(), len(slices.Collect(jobs.Members(n))))
			if got == want {
				break
			}
			if time.Since(began) > 20*time.Second {
				s.T.Fatalf("node %d has\n%swant\n%s", i, got, want)
			}
		}
	}
}
