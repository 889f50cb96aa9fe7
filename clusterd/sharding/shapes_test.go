package sharding_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/slots"
)

var (
	firstSeed = flag.Uint64("first", 0, "the first seed of TestRandomizedScenarios")
	seeds     = flag.Uint64("seeds", longtest.Pick[uint64](1, 4), "how many seeds TestRandomizedScenarios plays")
)

// TestRandomizedScenarios: nodes with random roles, weights, versions and settings join, leave and restart
// while all of them and a client send to entities; with an odd seed they also crash, hang, are cut
// off and are removed in mid-move. No entity works beside its successor, planned changes lose
// nothing, and at rest all is where it belongs. With two seeds in four, handlers are also slow, hang,
// panic and fail, and entities get more messages than they can handle.
func TestRandomizedScenarios(t *testing.T) {
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			rnd := rand.New(rand.NewPCG(seed, 9))
			s := &shape{
				rnd: rnd, rough: seed%2 == 1, faulty: seed%4 >= 2, versions: 1 + rnd.IntN(2), daemons: 1 + rnd.IntN(12),
				roles: map[int]role{}, running: map[int]*actor.System{}, books: map[string]*book{},
			}
			clustertest.Run(t, 3, s.config, s.play)
		})
	}
}

// stays is the node that does not leave: the others find the cluster by it.
const stays = 2

type number = wrapperspb.Int64Value

type role struct {
	proxy, back, nonVoting bool
	weight, version, moves int
}

// hosts tells whether a node runs a kind.
func (r role) hosts(kind string) bool {
	return !r.proxy && (r.back || kind != "back" && kind != "single")
}

// shape is the cluster of one scenario.
type shape struct {
	*clustertest.Kit
	rnd               *rand.Rand
	rough, faulty     bool
	versions, daemons int
	roles             map[int]role // of the nodes that run

	mu      sync.Mutex
	running map[int]*actor.System // those that send; 0 is the client
	hot     []string              // if any, the rooms that get all messages
	books   map[string]*book      // by kind and id
	asks    []*boundedAsk
}

// book is what is known of an entity.
type book struct {
	sent, got int64
	term, at  string         // of its newest run; at is "" when that has ended
	node      *clusterd.Node // of its newest run
	work      map[string]int // running calls of actor.Go, by address
	faults    int64          // handlers that are misbehaving
	mayForget bool           // it has failed or hung, which may cost its own state
}

func (s *shape) book(name string) *book {
	if s.books[name] == nil {
		s.books[name] = &book{work: map[string]int{}}
	}
	return s.books[name]
}

// meter counts its messages.
type meter struct {
	s          *shape
	name, term string
	count      int64
	stopDelay  time.Duration
}

func (e *meter) Snapshot() (proto.Message, error) { return wrapperspb.Int64(e.count), nil }
func (e *meter) Restore(m proto.Message) error    { e.count = m.(*number).Value; return nil }

func (e *meter) Started(c *actor.Context[*number]) error {
	e.s.mu.Lock()
	defer e.s.mu.Unlock()
	b, at := e.s.book(e.name), c.System().Address()
	if e.term = sharding.Term(c); e.term < b.term || e.term == b.term && b.at != "" {
		e.s.T.Errorf("%s begins on %s under %s, after %+v", e.name, at, e.term, b)
	}
	e.s.checkPredecessor(e.name, at, b)
	b.term, b.at, b.node = e.term, at, clusterd.NodeOf(c.System())
	return nil
}

func (e *meter) Stopped(*actor.Context[*number], error) {
	time.Sleep(e.stopDelay)
	if e.s.rough && e.count%4 == 3 {
		defer time.Sleep(200 * time.Millisecond) // so that packets come while a removed node stops
	}
	e.s.mu.Lock()
	defer e.s.mu.Unlock()
	if b := e.s.book(e.name); b.term == e.term {
		b.at = ""
	}
}

func (e *meter) Receive(c *actor.Context[*number], m *number) error {
	if m.Value < 0 {
		return e.misbehave(c, m.Value)
	}
	if e.count%16 == 15 {
		defer time.Sleep(30 * time.Millisecond) // so that moves find work in hand
	}
	e.s.mu.Lock()
	defer e.s.mu.Unlock()
	b := e.s.book(e.name)
	if b.term != e.term {
		e.s.T.Errorf("%s works under %s beside %+v", e.name, e.term, b)
	}
	if b.got += m.Value; b.got%23 == 0 && m.Value > 0 && e.s.rough {
		if b.got%2 == 0 {
			return errors.New("failed on purpose")
		}
		c.Stop()
	}
	if e.count += m.Value; m.Value == 0 {
		c.Reply(wrapperspb.Int64(e.count))
	}
	return nil
}

var kinds = []string{"room", "back", "idle", "daemon", "single"}

func (s *shape) kind(name string) actor.Kind[*number] {
	return actor.NewKind(name, func(id string) actor.Behavior[*number] { return &meter{s: s, name: name + "/" + id} })
}

func (s *shape) ids(kind string) []string {
	switch kind {
	case "daemon":
		return sharding.Numbered(s.daemons)
	case "single":
		return []string{sharding.SingletonID}
	}
	return append(sharding.Numbered(12), neighbor("0"), neighbor("1"), neighbor("2"), neighbor("3"))
}

// config draws a role. Where nothing may be lost, the node that stays hosts everything.
func (s *shape) config(i int) clusterd.Config {
	all := i == stays && !s.rough
	r := role{
		proxy: !all && s.rnd.IntN(4) == 0, back: all || s.rnd.IntN(2) == 0, nonVoting: i > 3 && s.rnd.IntN(2) == 0,
		weight: []int{1, 1, 3, 1000}[s.rnd.IntN(4)], version: s.rnd.IntN(s.versions), moves: []int{0, 1024, slots.Count}[s.rnd.IntN(3)],
	}
	s.roles[i] = r
	cfg := clusterd.Config{
		Timing: engine.Fast(), NonVoting: r.nonVoting, Version: strconv.Itoa(r.version), Logger: slog.New(slog.DiscardHandler),
		Meta: map[string]string{sharding.WeightKey: strconv.Itoa(r.weight)}, Services: []clusterd.Service{sharding.Proxy()},
	}
	if r.back {
		cfg.Roles = []string{"back"}
	}
	if !r.proxy {
		cfg.Services = []clusterd.Service{
			sharding.Settings{Moves: r.moves},
			sharding.Host(s.kind("room")),
			sharding.Host(s.kind("back"), sharding.OnRole("back"), sharding.Remember()),
			sharding.Host(s.kind("idle"), sharding.PassivateAfter(time.Second), sharding.AtMost(3)),
			sharding.Host(s.kind("daemon"), sharding.Always(s.ids("daemon")...), sharding.AtMost(1)),
			sharding.Host(s.boundedKind(), sharding.MaxQueue(shapeMaxQueue)),
			sharding.Singleton(s.kind("single"), sharding.OnRole("back")),
		}
	}
	cfg.Services = append(cfg.Services, client.Gateway())
	return cfg
}

func (s *shape) play(k *clustertest.Kit) {
	s.Kit = k
	c := connectClient(k, 1, stays, 3)
	defer c.Close()
	s.running[0] = c.System()
	for i := range 3 {
		s.sends(i+1, true)
	}
	ctx, cancel := context.WithCancel(k.T.Context())
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	rnd := rand.New(rand.NewPCG(s.rnd.Uint64(), 9))
	wg.Go(func() { s.send(ctx, rnd) })
	if s.faulty {
		rnd := rand.New(rand.NewPCG(s.rnd.Uint64(), 9))
		wg.Go(func() { s.disturb(ctx, rnd) })
		time.Sleep(3 * time.Second)
	}
	for range 6 {
		if s.rnd.IntN(20) == 0 {
			s.overload(s.one())
		}
		s.change()
		time.Sleep(s.upTo(time.Second) >> s.rnd.IntN(6))
	}
	cancel()
	if s.faulty {
		wg.Wait()
		s.awaitHandlers()
	}
	s.rest()
	s.checkAsks()
}

func (s *shape) upTo(d time.Duration) time.Duration { return time.Duration(s.rnd.Int64N(int64(d))) }

func (s *shape) sends(i int, yes bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if delete(s.running, i); yes {
		s.running[i] = s.Node(i).System()
	}
}

func (s *shape) send(ctx context.Context, rnd *rand.Rand) {
	for ; ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
		kind := kinds[rnd.IntN(len(kinds))]
		ids := s.ids(kind)
		s.mu.Lock()
		if s.hot != nil {
			kind, ids = "room", s.hot
		}
		id := ids[rnd.IntN(len(ids))]
		from := slices.Sorted(maps.Keys(s.running))
		sys := s.running[from[rnd.IntN(len(from))]]
		s.book(kind+"/"+id).sent++
		s.mu.Unlock()
		s.kind(kind).Ref(sys, id).Tell(wrapperspb.Int64(1))
	}
}

func (s *shape) nodes() []int { return slices.Sorted(maps.Keys(s.roles)) }

func (s *shape) one() int { return s.nodes()[s.rnd.IntN(len(s.roles))] }

func (s *shape) change() {
	i, j, what := s.one(), s.one(), s.rnd.IntN(4)
	if s.rough {
		what = s.rnd.IntN(11)
	}
	s.T.Logf("%s: change %d of nodes %d and %d among %+v", time.Now().Format("04:05.000"), what, i, j, s.roles)
	switch {
	case what == 0 || i == stays && what < 5:
		j := s.Begin()
		for _, o := range s.nodes()[:len(s.roles)-1] {
			s.Slow(o, j, s.upTo(20*time.Millisecond))
		}
		if err := s.Node(j).Ready(s.T.Context()); err != nil {
			s.T.Fatal(err)
		}
		s.sends(j, true)
	case what == 1:
		s.leave(i, j)
	case what < 4:
		s.leave(i)
		s.Restart(i)
		s.sends(i, true)
	case what == 4:
		if s.voters() > 2 || s.roles[i].nonVoting {
			s.Kill(i)
			time.Sleep(s.upTo(3 * time.Second))
			s.Restart(i)
			s.sends(i, true)
		}
	case what == 5:
		s.Freeze(i)
		time.Sleep(s.upTo(6 * time.Second))
		s.Thaw(i)
		s.Settle()
	case what >= 8 && s.voters() > 2:
		for range what - 7 { // again while it joins, or while slots come to it
			former := s.Node(i).System().UID()
			_ = s.Node(j).Down(s.T.Context(), s.Address(i))
			for n := 0; n < 2000 && (s.Node(i).System().UID() == former || s.Node(i).Self().Status == 0); n++ {
				time.Sleep(5 * time.Millisecond)
			}
			time.Sleep(s.upTo(300*time.Millisecond) >> s.rnd.IntN(4))
		}
		time.Sleep(3 * time.Second)
		s.Settle()
	default:
		for _, o := range s.nodes() {
			if o != i && (what == 7 || o == j) {
				if s.CutOneWay(o, i); s.rnd.IntN(4) > 0 {
					s.CutOneWay(i, o)
				}
			}
		}
		time.Sleep(s.upTo(6 * time.Second))
		for _, o := range s.nodes() { // one by one
			s.Heal(i, o)
			time.Sleep(s.upTo(200 * time.Millisecond))
		}
		s.Settle()
	}
}

// overload sends all messages to the rooms of one node, for about as long as it takes to move some.
func (s *shape) overload(i int) {
	hot := slices.DeleteFunc(s.ids("room"), func(id string) bool { return sharding.Home(s.Node(i), "room", id) != s.Address(i) })
	if len(hot) > 1 {
		s.mu.Lock()
		s.hot = hot
		s.mu.Unlock()
		time.Sleep(30*time.Second + s.upTo(10*time.Second))
	}
}

func (s *shape) voters() (n int) {
	for _, r := range s.roles {
		if !r.nonVoting {
			n++
		}
	}
	return n
}

// isLastHost reports whether a node hosts a kind that only the leaving nodes host.
func (s *shape) isLastHost(i int, leaving []int) bool {
	return !s.roles[i].proxy && !slices.ContainsFunc(s.nodes(), func(j int) bool {
		return (j == stays || !slices.Contains(leaving, j)) && !s.roles[j].proxy && (s.roles[j].back || !s.roles[i].back)
	})
}

// leave has nodes leave at one time.
func (s *shape) leave(nodes ...int) {
	var wg sync.WaitGroup
	for _, i := range nodes {
		if _, runs := s.roles[i]; !runs || i == stays {
			continue
		}
		lastHost := s.isLastHost(i, nodes)
		delete(s.roles, i)
		s.sends(i, false)
		wg.Go(func() {
			if !s.rough {
				time.Sleep(time.Second) // what it has sent arrives
			}
			leave := s.Node(i).Close
			// The others remove it if a handler hangs, or if slow ones have queued work that no host takes over.
			if s.faulty && (!s.rough || lastHost) {
				leave = func() error { return s.Node(i).Leave(s.T.Context()) }
			}
			if err := leave(); err != nil && !(s.faulty && isCausedByHandlers(err, lastHost)) {
				s.T.Errorf("node %d leaves: %v", i, err)
			}
		})
	}
	wg.Wait()
}

// isCausedByHandlers reports whether a leave has failed as it must beside hanging or slow handlers.
func isCausedByHandlers(err error, lastHost bool) bool {
	return errors.Is(err, clusterd.ErrRemoved) || lastHost && strings.Contains(err.Error(), "have not finished their queued work")
}

// rest waits until all is where it belongs, and asks each entity what it has got.
func (s *shape) rest() {
	s.Settle()
	time.Sleep(12 * time.Second)
	for _, kind := range kinds {
		if fault := s.unsettled(kind); fault != "" {
			s.T.Errorf("%s: %s, among %+v", kind, fault, s.roles)
		}
		if s.weight(kind) == 0 {
			continue
		}
		for _, id := range s.ids(kind) {
			ctx, cancel := context.WithTimeout(s.T.Context(), time.Second)
			from := s.running[append(s.nodes(), 0)[s.rnd.IntN(len(s.roles)+1)]]
			count, err := actor.Ask[*number](ctx, s.kind(kind).Ref(from, id).With(wrapperspb.Int64(0)))
			cancel()
			s.mu.Lock()
			b := *s.book(kind + "/" + id)
			s.mu.Unlock()
			if err != nil || b.got > b.sent || !s.rough && (b.got < b.sent || kind != "idle" && !b.mayForget && count.Value != b.sent) {
				s.T.Errorf("%s/%s has counted %v, %v: %+v", kind, id, count, err, b)
			}
		}
	}
}

// weight is that of all hosts of a kind.
func (s *shape) weight(kind string) (total int) {
	for _, r := range s.roles {
		if r.hosts(kind) {
			total += r.weight
		}
	}
	return total
}

func (s *shape) unsettled(kind string) string {
	table, held := sharding.Table(s.Node(stays), kind), map[string]int{}
	for _, r := range table {
		held[r.Address] += int(r.Last-r.First) + 1
	}
	for i, r := range s.roles {
		n, share := s.Node(i), 0.0
		if r.hosts(kind) {
			share = float64(slots.Count*r.weight) / float64(s.weight(kind))
		}
		if !slices.Equal(sharding.Table(n, kind), table) {
			return fmt.Sprintf("node %d has another table than the others", i)
		}
		if got := held[s.Address(i)]; (s.versions == 1 || share == 0) && math.Abs(float64(got)-share) >= 1 {
			return fmt.Sprintf("node %d has %d slots, want %.1f", i, got, share)
		}
		stats := sharding.Stats(n)
		for _, c := range stats.Kinds {
			if c.Kind == kind && (c.Slots != held[s.Address(i)] || kind == "idle" && c.Entities > 0 || stats.Waiting > 0) {
				return fmt.Sprintf("node %d has %+v", i, stats)
			}
		}
		ended, cancel := context.WithCancel(s.T.Context())
		cancel()
		for p := range sharding.Events(ended, n) {
			if p.Left > 0 {
				return fmt.Sprintf("node %d tells of %+v", i, p)
			}
		}
	}
	if moves := sharding.Preview(s.Node(stays), kind, sharding.Change{}); len(moves) > 0 && s.versions == 1 {
		return fmt.Sprintf("without a change, %d movements are previewed", len(moves))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range s.ids(kind) {
		if b, home := s.book(kind+"/"+id), sharding.Home(s.Node(stays), kind, id); (kind == "daemon" || kind == "single") && b.at != home {
			return fmt.Sprintf("%s does not run on %s: %+v", id, home, b)
		}
	}
	return ""
}
