package sharding_test

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/sharding"
)

// office is where the clerk, a singleton, stamps.
type office struct {
	mu     sync.Mutex
	term   string    // of the newest clerk
	last   time.Time // when he stamped last
	faults []string
}

type clerk struct {
	o    *office
	term string
}

func (b *clerk) Started(c *actor.Context[*wrapperspb.StringValue]) error {
	b.o.mu.Lock()
	defer b.o.mu.Unlock()
	if b.term = sharding.Term(c); b.term <= b.o.term {
		b.o.faults = append(b.o.faults, fmt.Sprintf("%s begins after %s", b.term, b.o.term))
	}
	b.o.term = b.term
	c.After(stamps, wrapperspb.String("stamp"))
	return nil
}

const stamps = 50 * time.Millisecond

func (b *clerk) Receive(c *actor.Context[*wrapperspb.StringValue], m *wrapperspb.StringValue) error {
	b.o.mu.Lock()
	defer b.o.mu.Unlock()
	if b.term != b.o.term {
		b.o.faults = append(b.o.faults, fmt.Sprintf("%s stamps beside %s", b.term, b.o.term))
	}
	b.o.last = time.Now()
	c.After(stamps, m)
	return nil
}

// TestSingletonUnderRandomFaults: nodes are killed, cut off, held still and restarted at random,
// at last all at once. There is never a second clerk, each has a higher term than the one
// before, and at rest there is one.
func TestSingletonUnderRandomFaults(t *testing.T) {
	for seed := range uint64(2) {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) { runRandomFaults(t, rand.New(rand.NewPCG(seed, 24))) })
	}
}

func runRandomFaults(t *testing.T, rnd *rand.Rand) {
	o := new(office)
	kind := actor.NewKind("clerk", func(string) actor.Behavior[*wrapperspb.StringValue] { return &clerk{o: o} })
	hosts := func(int) clusterd.Config {
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{sharding.Singleton(kind)}}
	}
	clustertest.Run(t, 3, hosts, func(k *clustertest.Kit) {
		present := func() bool {
			o.mu.Lock()
			defer o.mu.Unlock()
			return time.Since(o.last) <= stamps
		}
		for range 6 {
			i, j := 1+rnd.IntN(3), 1+rnd.IntN(3)
			switch rnd.IntN(4) {
			case 0:
				k.Kill(i)
				time.Sleep(time.Duration(rnd.Int64N(int64(5 * time.Second))))
				k.Restart(i)
			case 1:
				k.Freeze(i)
				time.Sleep(time.Duration(rnd.Int64N(int64(10 * time.Second))))
				k.Thaw(i)
			case 2:
				if i != j {
					k.Cut(i, j)
					time.Sleep(time.Duration(rnd.Int64N(int64(10 * time.Second))))
					k.Heal(i, j)
				}
			default:
				if err := k.Node(i).Leave(k.T.Context()); err == nil {
					k.Restart(i)
				}
			}
			k.Eventually("there is a clerk", present)
		}
		for i := range 3 {
			k.Kill(i + 1)
		}
		for i := range 3 {
			k.Restart(i + 1)
		}
		k.Eventually("there is a clerk after a restart of all nodes", present)
		o.mu.Lock()
		defer o.mu.Unlock()
		for _, fault := range o.faults {
			k.T.Error(fault)
		}
	})
}

// TestTermsOutliveTheCluster: after a restart of all nodes there is another cluster, whose
// views count from 1 again, and the clerk has a higher term all the same; not so if terms do
// not begin with the cluster.
func TestTermsOutliveTheCluster(t *testing.T) {
	for _, bare := range []bool{false, true} {
		o := new(office)
		kind := actor.NewKind("clerk", func(string) actor.Behavior[*wrapperspb.StringValue] { return &clerk{o: o} })
		config := func(int) clusterd.Config {
			services := []clusterd.Service{sharding.Singleton(kind)}
			if bare {
				services = append(services, sharding.BareTerm())
			}
			return clusterd.Config{Timing: engine.Fast(), Services: services}
		}
		clustertest.Run(t, 2, config, func(k *clustertest.Kit) {
			read := func() (term string, faults int) {
				o.mu.Lock()
				defer o.mu.Unlock()
				return o.term, len(o.faults)
			}
			k.Eventually("there is a clerk", func() bool { term, _ := read(); return term != "" })
			before, _ := read()
			for i := range 2 {
				k.Kill(i + 1)
			}
			for i := range 2 {
				k.Restart(i + 1)
			}
			k.Eventually("there is another clerk", func() bool { term, faults := read(); return term != before || faults > 0 })
			if _, faults := read(); faults > 0 != bare {
				k.T.Errorf("without the cluster in the term: %v, faults %d", bare, faults)
			}
		})
	}
}

// lingerer counts the runs of an entity, and takes a second to stop on the third node.
type lingerer struct{ runs *atomic.Int32 }

func (b lingerer) Started(*actor.Context[*wrapperspb.StringValue]) error {
	b.runs.Add(1)
	return nil
}

func (b lingerer) Receive(*actor.Context[*wrapperspb.StringValue], *wrapperspb.StringValue) error {
	return nil
}

func (b lingerer) Stopped(c *actor.Context[*wrapperspb.StringValue], _ error) {
	if b.runs.Add(-1); c.System().Address() == "n3:1" {
		time.Sleep(time.Second)
	}
}

// TestHandOffToAFormerIncarnation: a hand-off hangs in a cut link, and its sender takes it back.
// It arrives while the receiver, which was removed, stops its entities. The next incarnation must
// not run it.
func TestHandOffToAFormerIncarnation(t *testing.T) {
	runs := make([]atomic.Int32, 64)
	kind := actor.NewKind("daemon", func(id string) actor.Behavior[*wrapperspb.StringValue] {
		i, _ := strconv.Atoi(id)
		return lingerer{&runs[i]}
	})
	clustertest.Run(t, 2, func(int) clusterd.Config {
		return clusterd.Config{Timing: engine.Fast(), Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{
			sharding.Host(kind, sharding.Always(sharding.Numbered(len(runs))...)), sharding.Settings{Moves: 1024},
		}}
	}, func(k *clustertest.Kit) {
		time.Sleep(time.Second)
		k.Begin()
		k.Slow(2, 3, 40*time.Millisecond)
		k.Eventually("the second node has handed over some", func() bool { return sharding.Stats(k.Node(2)).Moved > 0 })
		k.Split([]int{1, 2}, []int{3})
		k.SettleAmong(1, 2)
		former := k.Node(3).Self().UID
		k.Heal(1, 3)
		k.Eventually("the third node stops its entities", func() bool { return sharding.Stats(k.Node(3)).Kinds[0].Slots == 0 })
		k.Heal(2, 3)
		k.Eventually("it has a new UID", func() bool { return k.Node(3).System().UID() != former })
		k.Settle()
		for range 500 {
			for id := range runs {
				if n := runs[id].Load(); n > 1 {
					k.T.Fatalf("entity %d runs %d times", id, n)
				}
			}
			time.Sleep(10 * time.Millisecond)
		}
	})
}
