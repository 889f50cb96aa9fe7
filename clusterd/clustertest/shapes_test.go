package clustertest

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/engine/gossip"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/lease"
	"github.com/pando-go/pando/seedjoin/discovery"
	"github.com/pando-go/pando/seedjoin/member"
)

var (
	firstSeed = flag.Uint64("first", 1, "the first seed of TestRandomizedScenarios")
	seedCount = flag.Uint64("seeds", longtest.Pick[uint64](1, 2), "how many seeds TestRandomizedScenarios plays")
	logLevel  = flag.Int("level", 99, "from which slog level on the nodes of TestRandomizedScenarios log")
)

// TestRandomizedScenarios: whole nodes with a configuration drawn at random go through what operators do
// and through faults. No node acts that another one has gone on without, what is done in order
// is quick and costs no other node its membership, and the cluster always comes to rest.
func TestRandomizedScenarios(t *testing.T) {
	for seed := *firstSeed; seed < *firstSeed+*seedCount; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			s := newShape(seed)
			t.Logf("%d nodes, of which %v do not vote, with %+v", s.size, s.workers, s.cfg)
			Run(t, 0, s.config, s.play)
		})
	}
}

// shape is the cluster of one scenario.
type shape struct {
	*Kit
	rnd      *rand.Rand
	size     int
	cfg      clusterd.Config
	workers  []int        // they ask for no vote
	old      bool         // nodes may still start with protocol version 4 instead of a simulated 5
	older    map[int]bool // whether a node speaks that
	wished   bool         // an upgrade may have been finalized
	branched bool         // Recover was called during faults
	alone    bool         // the next node starts with FoundAlone
}

func pick[T any](rnd *rand.Rand, of ...T) T { return of[rnd.IntN(len(of))] }

func newShape(seed uint64) *shape {
	rnd := rand.New(rand.NewPCG(seed, 1))
	s := &shape{rnd: rnd, size: 2 + rnd.IntN(5), older: map[int]bool{}}
	if seed%16 == 15 {
		s.size += 8 // most lean on the leases of monitor nodes
	}
	for i := 2; i <= s.size && seed%2 == 0; i++ {
		if rnd.IntN(2) == 0 {
			s.workers = append(s.workers, i)
		}
	}
	s.old = rnd.IntN(3) == 0
	s.cfg = clusterd.Config{
		Timing: engine.Fast(), Downing: s.strategy(), Gossip: gossip.Kind(rnd.IntN(4)), GossipFanout: rnd.IntN(4),
		Seeds: []string{"n1:1", "n2:1", "n3:1"}[:1+rnd.IntN(min(3, s.size))], Symmetric: rnd.IntN(2) == 0,
		MinMembers: pick(rnd, 0, 0, s.size-len(s.workers)), FinalizeUpgrades: !s.old && rnd.IntN(2) == 0, ReportIslands: rnd.IntN(4) == 0,
	}
	if rnd.IntN(5) == 0 {
		s.cfg.Downing = lease.Majority{Store: lease.New(&register{})}
	}
	if rnd.IntN(4) == 0 {
		s.cfg.MinByRole = map[string]int{fmt.Sprint("r", s.size): 1}
	}
	if rnd.IntN(3) == 0 {
		s.cfg.Discovery.Source, s.cfg.Expect, s.cfg.Seeds = discovery.Static(s.cfg.Seeds), len(s.cfg.Seeds), []string{}
	}
	return s
}

func (s *shape) strategy() downing.Strategy {
	voters := s.size
	if s.size > 2 {
		voters = max(2, s.size-len(s.workers))
	}
	return pick[downing.Strategy](s.rnd, downing.KeepMajority{}, downing.KeepOldest{}, downing.DownAll{},
		downing.StaticQuorum{Size: voters/2 + 1}, downing.KeepReferee{Address: fmt.Sprintf("n%d:1", 1+s.rnd.IntN(s.size))})
}

func (s *shape) config(i int) clusterd.Config {
	cfg := s.cfg
	cfg.NonVoting, cfg.Roles = slices.Contains(s.workers, i), []string{fmt.Sprint("r", i)}
	cfg.StopWhenRemoved = s.rnd.IntN(5) == 0
	cfg.FoundAlone, s.alone = s.alone && !cfg.NonVoting, false
	cfg.Services = []clusterd.Service{&witness{drain: pick(s.rnd, 0, 0, 100*time.Millisecond, time.Second)}}
	cfg.Logger = slog.New(slog.NewTextHandler(s.T.Output(), &slog.HandlerOptions{Level: slog.Level(*logLevel)}))
	if cfg.Harness.Protocol = 5; s.old {
		cfg.Services = append(cfg.Services, unfinalizedData{})
	}
	if s.older[i] = s.old && s.rnd.IntN(3) == 0; s.older[i] {
		cfg.Harness.Protocol = 4
	}
	return cfg
}

// unfinalizedData keeps a cluster open to the older release.
type unfinalizedData struct{}

func (unfinalizedData) Install(n *clusterd.Node) error { return n.ServiceHandle().RequireProtocol(4) }

func (s *shape) play(k *Kit) {
	s.Kit = k
	for range s.size {
		for i, j := k.Begin(), 1; j < i; j++ {
			k.Slow(i, j, time.Duration(s.rnd.IntN(15))*time.Millisecond)
		}
	}
	s.rest()
	for range 6 {
		if s.rnd.IntN(2) == 0 {
			pick(s.rnd, s.leave, s.leave, s.shutDown, s.roll, s.recover)()
		} else {
			s.faults()
		}
		s.rest()
	}
}

func (s *shape) log(format string, args ...any) {
	s.T.Helper()
	s.T.Logf(time.Now().Format("04:05.000 ")+format, args...)
}

// some returns from one to all but one of the nodes, and the others.
func (s *shape) some() (these, others []int) {
	all := s.rnd.Perm(s.size)
	for i := range all {
		all[i]++
	}
	n := 1 + s.rnd.IntN(s.size-1)
	return all[:n], all[n:]
}

func (s *shape) runs(i int) bool {
	select {
	case <-s.Node(i).Done():
		return false
	default:
		return true
	}
}

func (s *shape) restart(nodes ...int) {
	for _, i := range nodes {
		s.Kill(i)
	}
	for _, i := range nodes {
		s.start(i)
	}
}

func (s *shape) faults() {
	for range 1 + s.rnd.IntN(6) {
		s.fault()
		s.pass(pick(s.rnd, 0, 50*time.Millisecond, 50*time.Millisecond, time.Second, 2*time.Second, 4*time.Second, 20*time.Second))
	}
}

// fault does one thing and does not wait for what comes of it.
func (s *shape) fault() {
	these, others := s.some()
	ctx, cancel := context.WithTimeout(s.T.Context(), time.Second)
	defer cancel()
	switch n := s.Node(these[0]); s.rnd.IntN(14) {
	case 0:
		s.log("%v restart", these)
		s.restart(these...)
	case 1:
		s.log("%d crashes", these[0])
		s.Kill(these[0])
	case 2, 13:
		s.log("cut %v | %v", these, others)
		s.Split(these, others)
	case 3:
		s.log("cut %d > %d", these[0], others[0])
		s.CutOneWay(these[0], others[0])
	case 4:
		s.log("%d freezes", these[0])
		s.Freeze(these[0])
	case 5:
		i := pick(s.rnd, these[0], others[0])
		s.log("%d takes %d down: %v", these[0], i, n.Down(ctx, s.Address(i)))
	case 6:
		s.log("%d begins to leave", these[0])
		go n.Close()
	case 7:
		s.log("heal")
		s.HealAll()
	case 8:
		s.log("shutdown at %d: %v", these[0], n.Shutdown(ctx))
	case 9:
		d := n.Description()
		d.Zone = fmt.Sprint("z", s.rnd.Uint32())
		s.log("%d moves to %s: %v", these[0], d.Zone, n.Describe(ctx, d))
	case 10:
		if _, leased := s.cfg.Downing.(lease.Majority); !leased {
			s.branched = true
			s.log("recover at %d: %v", these[0], n.Recover(ctx))
		}
	case 11:
		if _, leased := s.cfg.Downing.(lease.Majority); !leased {
			s.log("%d restarts alone", these[0])
			s.alone = true
			s.restart(these[0])
		}
	case 12:
		s.log("finalize at %d: %v", these[0], n.FinalizeUpgrade(ctx))
		s.wished = s.wished || !s.older[these[0]]
	}
}

// leave has nodes leave at about one time.
func (s *shape) leave() {
	these, others := s.some()
	s.log("%v leave", these)
	s.inOrder(these, others, func() {
		for _, i := range these {
			go s.Node(i).Close()
			s.pass(pick(s.rnd, 0, 300*time.Millisecond))
		}
	})
}

func (s *shape) shutDown() {
	these, others := s.some()
	s.log("shutdown at %d", these[0])
	s.inOrder(append(these, others...), nil, func() {
		if err := s.Node(these[0]).Shutdown(s.T.Context()); err != nil {
			s.T.Fatal(err)
		}
	})
}

// inOrder expects some nodes to end soon and well, and the others to go on as the members that they are.
func (s *shape) inOrder(ending, staying []int, do func()) {
	s.T.Helper()
	selves := func() (list []member.Node) {
		for _, i := range staying {
			list = append(list, s.Node(i).Self().Node)
		}
		return list
	}
	before, began := selves(), time.Now()
	do()
	s.until("nodes end", func() bool { return !slices.ContainsFunc(ending, s.runs) })
	for _, i := range ending {
		if err := s.Node(i).Err(); err != nil || time.Since(began) > 9*time.Second {
			s.T.Fatalf("node %d has ended with %v, the last one after %v", i, err, time.Since(began))
		}
	}
	s.until("the others go on", func() bool { return s.agree(staying) })
	if after := selves(); !slices.Equal(after, before) {
		s.T.Fatalf("the members that stay are %v, and were %v", after, before)
	}
}

// roll upgrades all nodes and finalizes that, or takes the next step to another strategy and timing.
func (s *shape) roll() {
	_, leased := s.cfg.Downing.(lease.Majority)
	finalize := s.old
	switch c := &s.cfg; {
	case s.old || leased:
		s.old = false
	case c.NextDowning == nil:
		c.NextDowning, c.NextTiming = s.strategy(), pick(s.rnd, engine.Fast(), engine.Lan())
	default:
		c.Downing, c.Timing, c.NextDowning, c.NextTiming = c.NextDowning, c.NextTiming, nil, engine.Timing{}
	}
	s.log("roll to %v, next %v", s.cfg.Downing, s.cfg.NextDowning)
	these, others := s.some()
	all := append(these, others...)
	for at, i := range all {
		s.log("%d rolls", i)
		s.inOrder([]int{i}, slices.Delete(slices.Clone(all), at, at+1), func() { go s.Node(i).Close() })
		if s.rnd.IntN(6) == 0 {
			s.faults()
		}
		s.rest()
	}
	if finalize {
		ctx, cancel := context.WithTimeout(s.T.Context(), 5*time.Second)
		defer cancel()
		if err := s.Node(all[0]).FinalizeUpgrade(ctx); err != nil {
			s.T.Fatal(err)
		}
	}
}

// recover loses nodes for good. The others go on, with an operator's word if they need it.
func (s *shape) recover() {
	these, others := s.some()
	s.log("%v are lost", these)
	for _, i := range these {
		s.Kill(i)
	}
	s.pass(10 * time.Second)
	if !s.Node(others[0]).MayAct() {
		s.log("recover at %d: %v", others[0], s.Node(others[0]).Recover(s.T.Context()))
	}
	s.until("the others go on", func() bool { return s.agree(others) })
}

// rest ends all faults, starts what has ended, and waits until all have agreed for a while.
func (s *shape) rest() {
	s.T.Helper()
	s.log("rest")
	s.HealAll()
	var all []int
	for i := 1; i <= s.size; i++ {
		s.Thaw(i)
		all = append(all, i)
	}
	s.old = s.old && !s.wished
	since, yields, recoveries := time.Now(), 0, 0
	began := since
	s.until("the cluster rests", func() bool {
		if (s.branched || s.cfg.ReportIslands) && time.Since(began) > time.Duration(yields+1)*20*time.Second {
			turn := yields%s.size + 1 // two clusters may wait for an operator
			yields++
			s.log("%d yields: %v", turn, s.Node(turn).Yield(s.T.Context()))
		}
		if _, leased := s.cfg.Downing.(lease.Majority); leased && time.Since(began) > time.Duration(recoveries+1)*25*time.Second {
			turn := recoveries%s.size + 1 // all members that knew the last view may have stopped
			recoveries++
			s.log("recover at %d: %v", turn, s.Node(turn).Recover(s.T.Context()))
		}
		for _, i := range all {
			if !s.runs(i) || s.older[i] && s.wished {
				s.log("%d starts, after %v", i, s.Node(i).Err())
				s.restart(i)
			}
		}
		if !s.agree(all) {
			since = time.Now()
		}
		return time.Since(since) > time.Second
	})
	s.branched = false
}

// agree reports whether the nodes are healthy, and their services have a view of just them.
func (s *shape) agree(nodes []int) bool {
	return !slices.ContainsFunc(nodes, func(i int) bool {
		v := s.view(i)
		for _, j := range nodes {
			self, zone := s.Node(j).Self().Node, s.Node(j).Description().Zone
			if !slices.ContainsFunc(v.Members, func(m clusterd.Member) bool { return m.Node == self && m.Info.Zone == zone }) {
				return true
			}
		}
		return s.Node(i).Healthy() != nil || len(v.Members) != len(nodes) || len(s.Up(i)) != len(nodes) || v.Number != s.view(nodes[0]).Number
	})
}

func (s *shape) pass(d time.Duration) {
	end := time.Now().Add(d)
	s.until("time passes", func() bool { return !time.Now().Before(end) })
}

// until waits, and checks meanwhile that no node acts which a later view of its cluster lacks.
func (s *shape) until(what string, ok func() bool) {
	s.T.Helper()
	defer func() {
		for i := 1; i <= s.size && s.T.Failed(); i++ {
			s.log("node %d: view %d of %.4s/%d, %v", i, s.view(i).Number, s.Node(i).View().ClusterID, s.Node(i).View().Branch, s.Node(i).Healthy())
		}
	}()
	s.Eventually(what, func() bool {
		synctest.Wait()
		for i := 1; i <= s.size; i++ {
			for j := 1; j <= s.size; j++ {
				a, b, self := s.view(i), s.view(j), s.Node(i).Self().Node
				if a.Number > 0 && b.Number > a.Number && s.Node(i).MayAct() && s.Node(i).View().ClusterID == s.Node(j).View().ClusterID && s.Node(i).View().Branch == s.Node(j).View().Branch &&
					s.Node(i).Self().Status == member.Up && !slices.ContainsFunc(b.Members, func(m clusterd.Member) bool { return m.Node == self }) {
					s.T.Fatalf("node %d acts in view %d, and node %d has view %d without it", i, a.Number, j, b.Number)
				}
			}
		}
		return ok()
	})
}

// view is the last view that the services of a node were given.
func (s *shape) view(i int) clusterd.ViewActive {
	return *s.Node(i).ServiceHandle().Attachment("witness").(*witness).view.Load()
}

// witness is a service that keeps the last view, and takes some time to hand over.
type witness struct {
	node  *clusterd.Node
	drain time.Duration
	view  atomic.Pointer[clusterd.ViewActive]
}

func (w *witness) Install(n *clusterd.Node) error {
	w.node = n
	return errors.Join(w.Removed(context.Background()), n.ServiceHandle().Attach("witness", w))
}

func (w *witness) Removed(context.Context) error {
	w.view.Store(&clusterd.ViewActive{})
	return nil
}

func (w *witness) ViewActive(v clusterd.ViewActive) { w.view.Store(&v) }
func (w *witness) Leaving() {
	time.AfterFunc(w.drain, func() { w.node.ServiceHandle().Drained("witness") })
}
func (*witness) Receive(member.Node, []byte)           {}
func (*witness) SendFailed(member.Node, []byte, error) {}
func (*witness) Fenced(bool)                           {}
func (*witness) Tick(time.Time) time.Time              { return time.Time{} }
func (*witness) Stop(context.Context)                  {}

// register keeps a lease in memory.
type register struct {
	mu     sync.Mutex
	record lease.Record
}

func (r *register) Load(context.Context) (lease.Record, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.record, nil
}

func (r *register) Swap(_ context.Context, old, next lease.Record) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.record != old {
		return lease.ErrConflict
	}
	r.record = next
	return nil
}
