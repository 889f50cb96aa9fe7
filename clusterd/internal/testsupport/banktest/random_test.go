package banktest

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/testsupport/bank"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote"
)

var (
	seeds = flag.Uint64("seeds", 0, "how many seeds each randomized test plays; 0 selects the test's default")
	first = flag.Uint64("first", 1, "the first seed")
)

// forSeeds runs a subtest for each seed.
func forSeeds(t *testing.T, defaultCount uint64, test func(t *testing.T, seed uint64)) {
	for i := range cmp.Or(*seeds, defaultCount) {
		t.Run(fmt.Sprint("seed=", *first+i), func(t *testing.T) { test(t, *first+i) })
	}
}

const (
	nodes        = 3
	accountCount = 6
	year         = 365 * 24 * time.Hour
	// progressBound limits waits for progress. A hung call holds its entity for a minute, and a shard may need
	// a minute and a half to correct its timers.
	progressBound = 3 * time.Minute
)

// shortKeyBank forgets idempotency keys soon, so that a test sees their memory being freed.
var shortKeyBank = bank.NewProgram(entity.KeyTTL(5*time.Second), entity.KeepHistory(10_000))

// TestRandomizedScenarios makes transfers from nodes and a client, through kills, pauses, partitions,
// stalled client connections, wrong clocks, moves, and one fault of the application. Afterwards all work
// must complete within a bound.
func TestRandomizedScenarios(t *testing.T) {
	outcomes := map[bank.Outcome]int{}
	forSeeds(t, longtest.Pick[uint64](1, 24), func(t *testing.T, seed uint64) {
		s := &scenario{applicationFault: applicationFaults[seed%uint64(len(applicationFaults))], rnd: rand.New(rand.NewPCG(seed, 0))}
		clustertest.Run(t, nodes, s.configure, s.play)
		for outcome, n := range s.books.Outcomes() {
			outcomes[outcome] += n
		}
	})
	t.Log("calls by outcome:", outcomes)
	if outcomes[bank.Succeeded] == 0 {
		t.Error("no call has succeeded")
	}
}

type scenario struct {
	*clustertest.Kit
	rnd   *rand.Rand
	books *bank.Books
	disks [nodes + 1]store.Memory
	// systems holds the client at 0, and then the current process of each node.
	systems [nodes + 1]atomic.Pointer[actor.System]
	stalled atomic.Pointer[stall]

	applicationFault func(*scenario)
	application
}

func (s *scenario) configure(i int) clusterd.Config {
	backend := durable.Host(durable.Config{Store: &s.disks[i], Shards: 2}).(entity.Backend)
	host := entity.Config{TurnTimeout: 2 * time.Second, AbandonAfter: time.Second}.Host(backend, s.program(i)...)
	return clusterd.Config{Version: fmt.Sprint("canary=", i == s.canary), Timing: engine.Fast(), Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{host, client.Gateway()}}
}

func (s *scenario) play(k *clustertest.Kit) {
	s.Kit, s.books = k, bank.NewBooks(k.T, shortKeyBank)
	s.crashes, s.ended = make(chan int), make(chan struct{})
	defer close(s.ended)
	c := s.connect()
	defer c.Close()
	s.systems[0].Store(c.System())
	for i := 1; i <= nodes; i++ {
		s.systems[i].Store(k.Node(i).System())
		k.Eventually("the node is healthy", func() bool { return k.Node(i).Healthy() == nil })
	}
	s.must(startBeating.Call(k.T.Context(), k.Node(1), "heart", entity.None{}))
	defer s.books.StartReaders(len(s.systems), s.caller)()
	ctx, stop := context.WithCancel(k.T.Context())
	var callers sync.WaitGroup
	defer callers.Wait()
	defer stop()
	for n := range 6 {
		rnd := rand.New(rand.NewPCG(s.rnd.Uint64(), 0))
		callers.Go(func() {
			for i := 0; ctx.Err() == nil; i++ {
				s.transfer(rnd, s.caller(max(n-2, 0)), fmt.Sprint(n, ".", i))
				time.Sleep(time.Duration(rnd.IntN(600)) * time.Millisecond)
			}
		})
	}
	for _, step := range s.rnd.Perm(5) {
		if step == 0 {
			s.applicationFault(s)
		} else {
			s.fault()
		}
	}
	for i := range s.systems {
		typed.CallerOf(s.systems[i].Load()).Skew.Store(0)
	}
	stop()
	callers.Wait()
	s.checkProgress()
	s.books.Audit(k.Node(1))
}

type caller struct{ sys *actor.System }

func (c caller) System() *actor.System { return c.sys }

// caller returns the client for 0, and otherwise a node. Any goroutine may call it.
func (s *scenario) caller(i int) entity.Caller { return caller{s.systems[i].Load()} }

// insist repeats an idempotent step of the set-up while faults make it fail. The retries of one call are not
// enough: they keep the expiry of an unanswered attempt, which a shard refuses if it stems from a wrong clock.
func (s *scenario) insist(step func(context.Context) error) error {
	for began := time.Now(); ; time.Sleep(100 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(s.T.Context(), 5*time.Second)
		err := step(ctx)
		cancel()
		if !errors.Is(err, entity.ErrRetryable) && !errors.Is(err, entity.ErrUnknownOutcome) || time.Since(began) > progressBound {
			return err
		}
	}
}

func (s *scenario) transfer(rnd *rand.Rand, via entity.Caller, id string) {
	ctx, cancel := context.WithTimeout(s.T.Context(), time.Duration(200+rnd.IntN(6000))*time.Millisecond)
	defer cancel()
	s.books.Transfer(ctx, shortKeyBank.Teller(via), rnd, id, accountCount, bank.ByTask)
}

// fault injects one fault, and ends it.
func (s *scenario) fault() {
	i, length := 1+s.rnd.IntN(nodes), time.Duration(100+s.rnd.IntN(3500))*time.Millisecond
	s.Slow(i, i%nodes+1, time.Duration(s.rnd.IntN(20))*time.Millisecond) // faults then find calls in flight
	skew := []time.Duration{0, 2 * time.Second, time.Hour, year}[s.rnd.IntN(4)] * time.Duration(1-2*s.rnd.IntN(2))
	typed.CallerOf(s.systems[s.rnd.IntN(nodes+1)].Load()).Skew.Store(int64(skew))
	time.Sleep(time.Duration(s.rnd.IntN(800)) * time.Millisecond)
	switch s.rnd.IntN(6) {
	case 0:
		s.Kill(i)
		s.disks[i].Crash()
		time.Sleep(length)
		s.restart(i)
	case 1:
		s.Freeze(i)
		time.Sleep(length)
		s.Thaw(i)
	case 2:
		s.Split([]int{i}, []int{i%nodes + 1, (i+1)%nodes + 1})
		time.Sleep(length)
		s.HealAll()
	case 3, 4:
		s.stalled.Store(&stall{time.Now(), time.Now().Add(2 * length), s.rnd.IntN(2) == 0})
		time.Sleep(length)
	default:
		ctx, cancel := context.WithTimeout(s.T.Context(), length)
		defer cancel()
		_ = durable.Transfer(ctx, s.Node(i), uint16(s.rnd.IntN(slots.Count)), s.Address(i)) // a move that fails is a fault too
	}
	s.Settle()
}

func (s *scenario) restart(i int) {
	s.Restart(i)
	s.systems[i].Store(s.Node(i).System())
}

func (s *scenario) must(err error) {
	if s.T.Helper(); err != nil {
		s.T.Fatal(err)
	}
}

// checkProgress waits for all work after the last fault.
func (s *scenario) checkProgress() {
	began, beats := time.Now(), s.beats.Load()
	for i := range accountCount {
		tooMuch := bank.Request{Action: bank.Debit, Account: fmt.Sprint(i), Transfer: bank.Transfer{ID: "last", Cents: 1<<30 + 1}, Keyed: true}
		var res bank.Response
		for res.Outcome != bank.Rejected {
			if time.Since(began) > progressBound {
				s.T.Fatalf("account %d does not handle a call: %+v", i, res)
			}
			ctx, cancel := context.WithTimeout(s.T.Context(), 2*time.Second)
			res = shortKeyBank.Teller(s.Node(1))(ctx, tooMuch)
			cancel()
		}
	}
	for !s.idle() || s.beats.Load() < beats+2 {
		if time.Since(began) > progressBound {
			for i := 1; i <= nodes; i++ {
				s.T.Logf("node %d: %+v", i, entities.Of(s.Node(i).System()).TypedStats().Usage)
			}
			s.T.Errorf("%v after the last fault, work remains; the repeating timer has fired %d times", progressBound, s.beats.Load()-beats)
			return
		}
	}
}

// stall delays one direction of the client's existing connections. New ones overtake them.
type stall struct {
	from, until time.Time
	replies     bool
}

type stallingConn struct {
	net.Conn
	s      *scenario
	opened time.Time
}

func (c stallingConn) wait(replies bool) {
	if st := c.s.stalled.Load(); st != nil && st.replies == replies && !c.opened.After(st.from) {
		time.Sleep(time.Until(st.until))
	}
}

func (c stallingConn) Write(b []byte) (int, error) {
	c.wait(false)
	return c.Conn.Write(b)
}

func (c stallingConn) Read(b []byte) (int, error) {
	defer c.wait(true)
	return c.Conn.Read(b)
}

func (s *scenario) connect() *client.Client {
	ln, dial := s.ClientNetwork("10.9.9.9:0")
	ln.Close()
	c, err := client.Connect(s.T.Context(), client.Config{
		Name: s.Node(1).System().Name(), Nodes: []string{s.Address(1)},
		Transport: remote.Config{Logger: slog.New(slog.DiscardHandler), Dial: func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := dial(ctx, address)
			if err != nil {
				return nil, err
			}
			return stallingConn{conn, s, time.Now()}, nil
		}},
	})
	if err != nil {
		s.T.Fatal(err)
	}
	return c
}

func (s *scenario) idle() bool {
	time.Sleep(time.Second)
	for i := 1; i <= nodes; i++ {
		if st := entities.Of(s.Node(i).System()).TypedStats(); st.Handlers+st.QueuedBytes != 0 || st.Usage != (shardstate.Usage{}) {
			return false
		}
	}
	return s.books.Settled(s.Node(1)) == nil
}
