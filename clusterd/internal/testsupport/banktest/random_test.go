package banktest

import (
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
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote"
)

var (
	seeds = flag.Uint64("seeds", longtest.Pick[uint64](1, 24), "how many seeds TestRandomizedScenarios plays")
	first = flag.Uint64("first", 1, "its first seed")
)

const nodes = 3

// TestRandomizedScenarios makes transfers from nodes and a client, through kills, pauses, partitions,
// stalled client connections, wrong clocks, moves, and one fault of the application. Afterwards all work
// must complete within a bound.
func TestRandomizedScenarios(t *testing.T) {
	classes := map[error]int{}
	for seed := *first; seed < *first+*seeds; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			s := &scenario{applicationFault: applicationFaults[seed%uint64(len(applicationFaults))], rnd: rand.New(rand.NewPCG(seed, 0)), outcomes: map[string]error{}}
			clustertest.Run(t, nodes, s.configure, s.play)
			for _, class := range s.outcomes {
				classes[class]++
			}
		})
	}
	t.Log("calls by outcome:", classes)
	if classes[nil] == 0 {
		t.Error("no call has succeeded")
	}
}

type scenario struct {
	*clustertest.Kit
	rnd   *rand.Rand
	disks [nodes + 1]store.Memory
	// systems holds the client at 0, and then the current process of each node.
	systems [nodes + 1]atomic.Pointer[actor.System]
	stalled atomic.Pointer[stall]

	applicationFault func(*scenario)
	application

	mu       sync.Mutex
	outcomes map[string]error // by transfer: nil, or the class of its error
}

func (s *scenario) configure(i int) clusterd.Config {
	backend := durable.Host(durable.Config{Store: &s.disks[i], Shards: 2}).(entity.Backend)
	host := entity.Config{TurnTimeout: 2 * time.Second, AbandonAfter: time.Second}.Host(backend, s.program(i)...)
	return clusterd.Config{Version: fmt.Sprint("canary=", i == s.canary), Timing: engine.Fast(), Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{host, client.Gateway()}}
}

func (s *scenario) play(k *clustertest.Kit) {
	s.Kit = k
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
	defer s.startLiveReaders()()
	ctx, stop := context.WithCancel(k.T.Context())
	var callers sync.WaitGroup
	defer callers.Wait()
	defer stop()
	for n := range 6 {
		rnd := rand.New(rand.NewPCG(s.rnd.Uint64(), 0))
		callers.Go(func() {
			for i := 0; ctx.Err() == nil; i++ {
				s.transfer(rnd, caller{s.systems[max(n-2, 0)].Load()}, fmt.Sprint(n, ".", i))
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
	s.checkPermits()
	s.audit()
	s.auditMaps()
}

type caller struct{ sys *actor.System }

func (c caller) System() *actor.System { return c.sys }

func (s *scenario) transfer(rnd *rand.Rand, via entity.Caller, id string) {
	from, t := fmt.Sprint(rnd.IntN(accountCount)), transfer{id, fmt.Sprint(rnd.IntN(accountCount)), 1 + rnd.IntN(50), route(rnd.IntN(int(routes)))}
	if rnd.IntN(8) == 0 {
		t.To = closedID
	}
	var opts []entity.CallOption
	if rnd.IntN(4) == 0 {
		opts = append(opts, entity.Key(id))
	}
	ctx, cancel := context.WithTimeout(s.T.Context(), time.Duration(200+rnd.IntN(6000))*time.Millisecond)
	defer cancel()
	reply, err := debit.Call(ctx, via, from, t, opts...)
	var class error
	for _, c := range []error{errFunds, entity.ErrRetryable, entity.ErrUnknownOutcome} {
		if errors.Is(err, c) {
			class = c
		}
	}
	if class == nil && (err != nil || reply != id) {
		s.T.Errorf("transfer %s: got %q, %v", id, reply, err)
	}
	if err == nil && rnd.IntN(4) == 0 {
		if n, err := debited.Call(ctx, via, from, id); err == nil && n != 1 {
			s.T.Errorf("transfer %s: a query after its reply finds %d debits", id, n)
		}
	}
	if t.Cents%4 == 0 {
		s.checkStatement(ctx, via, t)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.outcomes[id] = class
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

// checkProgress waits for all work after the last fault. A hung call holds its entity for a minute, and a
// shard may need a minute and a half to correct its timers.
func (s *scenario) checkProgress() {
	const bound = 3 * time.Minute
	began, beats := time.Now(), s.beats.Load()
	for i := range accountCount {
		var err error
		for !errors.Is(err, errFunds) {
			if time.Since(began) > bound {
				s.T.Fatalf("account %d does not handle a call: %v", i, err)
			}
			ctx, cancel := context.WithTimeout(s.T.Context(), 2*time.Second)
			_, err = debit.Call(ctx, s.Node(1), fmt.Sprint(i), transfer{Cents: 1<<30 + 1}, entity.Key("last"))
			cancel()
		}
	}
	for !s.idle() || s.beats.Load() < beats+2 {
		if time.Since(began) > bound {
			total, _ := s.books()
			s.audit()
			for i := 1; i <= nodes; i++ {
				s.T.Logf("node %d: %+v", i, entities.Of(s.Node(i).System()).TypedStats().Usage)
			}
			s.T.Fatalf("%v after the last fault, the total is %d, and the repeating timer has fired %d times", bound, total, s.beats.Load()-beats)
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
	total, _ := s.books()
	return total == 0 // otherwise money is in transit, or lost
}

func (s *scenario) books() (total int, steps map[string]int) {
	steps = map[string]int{}
	for e, err := range accounts.List(s.T.Context(), s.Node(1)) {
		if err != nil {
			s.T.Fatal(err)
		}
		if total += e.State.Balance; e.State.Balance < -overdraft {
			s.T.Errorf("account %s is overdrawn to %d", e.ID, e.State.Balance)
		}
		for step, n := range e.State.Steps {
			steps[step] += n
		}
	}
	return total, steps
}

func (s *scenario) audit() {
	_, steps := s.books()
	for id, class := range s.outcomes {
		debits, credits := steps["debit "+id], steps["credit "+id]
		allowed := debits == 0 && class != nil || debits == 1 && (class == nil || class == entity.ErrUnknownOutcome)
		if !allowed || credits != debits {
			s.T.Errorf("transfer %s returned %v, and has %d debits and %d credits", id, class, debits, credits)
		}
	}
}
