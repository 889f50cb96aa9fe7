package banktest

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/backup"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/testsupport/bank"
	"github.com/pando-go/pando/clusterd/internal/testsupport/faultydisk"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

var (
	seeds    = flag.Uint64("seeds", 0, "how many seeds each randomized test plays; 0 selects the test's default")
	first    = flag.Uint64("first", 1, "the first seed")
	nodeLogs = flag.Bool("logs", false, "print the logs of the nodes")
)

func nodeLogger(output io.Writer) *slog.Logger {
	if *nodeLogs {
		return slog.New(slog.NewTextHandler(output, nil))
	}
	return slog.New(slog.DiscardHandler)
}

// forSeeds runs a subtest for each seed. The default run plays only the first.
func forSeeds(t *testing.T, defaultCount uint64, test func(t *testing.T, seed uint64)) {
	for i := range cmp.Or(*seeds, defaultCount) {
		t.Run(fmt.Sprint("seed=", *first+i), func(t *testing.T) {
			if i > 0 && *seeds == 0 {
				longtest.OrRace(t)
			}
			test(t, *first+i)
		})
	}
}

const (
	accountCount = 6
	cardCount    = 8 // the load deletes cards beyond it
	year         = 365 * 24 * time.Hour
	shortRebuild = 3 * time.Second
	// progressBound limits waits for progress. A hung call holds its entity for a minute, and a shard may need
	// a minute and a half to correct its timers.
	progressBound = 3 * time.Minute
)

// shortKeyBank forgets idempotency keys soon, so that a test sees their memory being freed.
var shortKeyBank = bank.NewProgram(entity.KeyTTL(5*time.Second), entity.KeepHistory(10_000))

// TestRandomizedScenarios makes transfers, and creates, lists and deletes cards, from three or four nodes and a
// client. Each seed has brief faults that overlap, one fault of the application, and one fault that lasts. Some
// also have drains, a backup, or the setting Existing. Besides the audit, these rules must hold:
//
//   - A listing may fail, but never lacks an acknowledged entity or has a deleted one.
//   - While a fault of one node lasts, calls through the others succeed. On full disks, reads and deletions do.
//   - Elections end while that fault lasts, and there are none at rest.
//   - A drain ends, and the node's disk is not needed afterwards. No shard shrinks.
//   - After the last fault, all work completes within a bound.
//   - A restored backup passes the audit too, with all that was acknowledged before the backup began.
func TestRandomizedScenarios(t *testing.T) {
	forSeeds(t, longtest.Pick[uint64](1, 24), func(t *testing.T, seed uint64) {
		s := newScenario(seed)
		s.output = t.Output()
		t.Logf("%+v", s.traits)
		clustertest.Run(t, s.nodes, s.configure, s.play)
	})
}

// traits are the choices that hold for a whole scenario.
type traits struct {
	nodes, shards, briefFaults int
	existing                   bool
	views                      bool // the stores are store.Viewers
	drains, restores           bool
}

type scenario struct {
	*clustertest.Kit
	traits
	output io.Writer
	rnd    *rand.Rand
	books  *bank.Books
	cards  *bank.Cards
	// These are indexed by node. systems has the current process of each, and the client at 0.
	systems []atomic.Pointer[actor.System]
	disks   []*faultydisk.Disk
	agents  []*backup.Agent

	stalled     atomic.Pointer[stall]
	background  sync.WaitGroup // calls that have a timeout
	faultsEnd   time.Time      // of the brief faults that end by themselves
	cooldown    time.Time      // the earliest time at which a faulty disk gets primaries back, or zero
	readsFailed bool           // on any disk
	probes      atomic.Int64   // numbers their transfers
	backupDue   bool
	saved       *savedBackup
	// unwritableShards has the shards whose disks mostly refuse all writes, as they were before that fault.
	unwritableShards []durable.Row

	applicationFault func(*scenario)
	application
}

func newScenario(seed uint64) *scenario {
	rnd := rand.New(rand.NewPCG(seed, 7)) // in this stream, seed 1 of the default run is short and has every option
	oneIn := func(n int) bool { return rnd.IntN(n) == 0 }
	s := &scenario{rnd: rnd, applicationFault: applicationFaults[seed%uint64(len(applicationFaults))]}
	s.traits = traits{
		nodes: replicas + rnd.IntN(2), briefFaults: 1 + rnd.IntN(5),
		existing: oneIn(2), views: !oneIn(3), drains: oneIn(2), restores: oneIn(2),
		shards: 1 + rnd.IntN(2),
	}
	s.systems, s.agents = make([]atomic.Pointer[actor.System], s.nodes+1), make([]*backup.Agent, s.nodes+1)
	s.disks = make([]*faultydisk.Disk, s.nodes+1)
	for i := 1; i <= s.nodes; i++ {
		s.replaceDisk(i)
	}
	return s
}

func (s *scenario) configure(i int) clusterd.Config {
	s.disks[i] = faultydisk.New(s.disks[i].Memory) // a node does not start on a failing disk
	settings := durable.Config{
		Store: s.disks[i], Shards: s.shards, Expect: s.nodes, Rebuild: shortRebuild,
		Existing: s.existing && s.Kit != nil, // not in the first start
	}
	if s.views {
		settings.Store = faultydisk.Viewer{Disk: s.disks[i]}
	}
	host := entity.Config{TurnTimeout: 2 * time.Second, AbandonAfter: time.Second}.Host(embedded.New(settings), s.program(i)...)
	cfg := clusterd.Config{
		Version: fmt.Sprint("canary=", i == s.canary), Timing: engine.Fast(),
		Logger: nodeLogger(s.output), Services: []clusterd.Service{host, client.Gateway()},
	}
	if s.Kit == nil {
		return cfg
	}
	for _, seed := range s.allBut() {
		cfg.Seeds = append(cfg.Seeds, s.Address(seed))
	}
	return cfg
}

func (s *scenario) play(k *clustertest.Kit) {
	s.Kit, s.books, s.cards = k, bank.NewBooks(k.T, shortKeyBank), bank.NewCards(k.T)
	s.crashes, s.ended = make(chan int), make(chan struct{})
	defer close(s.ended)
	for i := 1; i <= s.nodes; i++ {
		s.enlist(i)
		for j := 1; j < i; j++ {
			s.Slow(i, j, 250*time.Microsecond<<s.rnd.IntN(4))
		}
	}
	s.awaitHealthy()
	s.must(startBeating.Call(k.T.Context(), k.Node(1), "heart", entity.None{}))
	s.playFaults()
	outcomes := s.books.Outcomes()
	if k.T.Log("transfers by outcome:", outcomes); outcomes[bank.Succeeded] == 0 {
		k.T.Error("no transfer has succeeded")
	}
	if s.saved != nil && !k.T.Failed() {
		s.restore()
		s.audit()
	}
}

func (s *scenario) playFaults() {
	c := s.connect()
	defer c.Close()
	s.systems[0].Store(c.System())
	defer s.books.StartReaders(len(s.systems), s.caller)()
	stop := s.startLoad()
	defer stop()
	steps := append(slices.Repeat([]func(){s.briefFault}, s.briefFaults), s.lastingFault, func() { s.applicationFault(s) })
	if s.drains && s.nodes > replicas {
		steps = append(steps, s.drainAndReplace)
	}
	backupFrom := s.rnd.IntN(len(steps))
	for n, step := range s.rnd.Perm(len(steps)) {
		s.backupDue = s.restores && s.saved == nil && n >= backupFrom
		steps[step]()
		s.checkVoters(1)
	}
	s.endFaults()
	if s.restores && s.saved == nil {
		s.must(s.backUp(s.agents[s.anyNode()]))
	}
	stop()
	s.audit()
}

// audit runs after the last fault and the last call.
func (s *scenario) audit() {
	rested, began := s.awaitRest(s.allBut()), time.Now()
	s.checkProgress()
	s.books.Audit(s.Node(1))
	s.must(s.cards.List(s.T.Context(), s.Node(1)))
	s.must(s.cards.ListIDs(s.T.Context(), s.Node(1)))
	if table := s.table(1); elections(rested, table) > 0 && (s.cooldown.IsZero() || time.Now().Before(s.cooldown)) {
		s.T.Errorf("elections within %v at rest:\n%+v\n%+v", time.Since(began), rested, table)
	}
}

func (s *scenario) startLoad() (stop func()) {
	var stopped atomic.Bool
	repeat := func(call func(rnd *rand.Rand, i int)) {
		rnd := rand.New(rand.NewPCG(s.rnd.Uint64(), 0))
		s.background.Go(func() {
			for i := 0; !stopped.Load(); i++ {
				call(rnd, i)
				time.Sleep(time.Duration(rnd.IntN(600)) * time.Millisecond)
			}
		})
	}
	for n := range 3 + s.nodes { // the client has three callers
		repeat(func(rnd *rand.Rand, i int) { s.transfer(rnd, s.caller(max(n-2, 0)), fmt.Sprint(n, ".", i)) })
	}
	repeat(func(rnd *rand.Rand, _ int) {
		ctx, cancel := context.WithTimeout(s.T.Context(), 2*time.Second)
		defer cancel()
		via := s.caller(rnd.IntN(len(s.systems)))
		if ids := s.cards.Known().Existing(); len(ids) > cardCount {
			s.allowFault(s.cards.Cancel(ctx, via, ids[0]))
			s.allowFault(s.cards.ListIDs(ctx, via))
		} else {
			s.issueAndList(ctx, via)
		}
	})
	return func() { stopped.Store(true); s.background.Wait() }
}

// issueAndList lists the cards as soon as a new one is acknowledged.
func (s *scenario) issueAndList(ctx context.Context, via entity.Caller) {
	s.allowFault(s.cards.Issue(ctx, via))
	s.allowFault(s.cards.List(ctx, via))
}

// allowFault fails the test unless a fault can explain the error.
func (s *scenario) allowFault(err error) {
	if s.T.Helper(); err != nil && !isTransient(err) {
		s.T.Error(timestamp(), err)
	}
}

func isTransient(err error) bool {
	return errors.Is(err, entity.ErrRetryable) || errors.Is(err, entity.ErrUnknownOutcome)
}

type systemCaller struct{ sys *actor.System }

func (c systemCaller) System() *actor.System { return c.sys }

// caller returns the client for 0, and otherwise a node. Any goroutine may call it.
func (s *scenario) caller(i int) entity.Caller { return systemCaller{s.systems[i].Load()} }

// insist repeats an idempotent step of the set-up while faults make it fail. The retries of one call are not
// enough: they keep the expiry of an unanswered attempt, which a shard refuses if it stems from a wrong clock.
func (s *scenario) insist(step func(context.Context) error) error {
	for began := time.Now(); ; time.Sleep(100 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(s.T.Context(), 5*time.Second)
		err := step(ctx)
		cancel()
		if !isTransient(err) || time.Since(began) > progressBound {
			return err
		}
	}
}

func (s *scenario) transfer(rnd *rand.Rand, via entity.Caller, id string) {
	ctx, cancel := context.WithTimeout(s.T.Context(), time.Duration(200+rnd.IntN(6000))*time.Millisecond)
	defer cancel()
	s.books.Transfer(ctx, shortKeyBank.Teller(via), rnd, id, accountCount, bank.ByTask)
}

// allBut returns the numbers of all nodes except the given ones.
func (s *scenario) allBut(except ...int) (nodes []int) {
	for i := 1; i <= s.nodes; i++ {
		if !slices.Contains(except, i) {
			nodes = append(nodes, i)
		}
	}
	return nodes
}

func (s *scenario) anyNode() int { return 1 + s.rnd.IntN(s.nodes) }

// victim returns a random node, which is often the primary of the first shard.
func (s *scenario) victim() int {
	i, preferPrimary, primary := s.anyNode(), s.rnd.IntN(2) == 0, s.table(1)[0].Primary
	for _, j := range s.allBut() {
		if preferPrimary && s.Address(j) == primary {
			return j
		}
	}
	return i
}

// upTo returns a random duration.
func (s *scenario) upTo(limit time.Duration) time.Duration {
	return time.Duration(s.rnd.Int64N(int64(limit)))
}

func (s *scenario) crash(i int) {
	s.logf("node %d crashes", i)
	s.Kill(i)
	s.disks[i].Crash()
}

func (s *scenario) leave(i int) {
	s.logf("node %d leaves", i)
	_ = s.Node(i).Close() // a leave that fails is a fault too
}

func (s *scenario) replaceDisk(i int) { s.disks[i] = faultydisk.New(new(store.Memory)) }

func (s *scenario) restart(i int) {
	s.logf("node %d restarts", i)
	s.Restart(i)
	s.enlist(i)
}

func (s *scenario) enlist(i int) {
	agent, err := backup.StartAgent(s.Node(i), nil)
	s.must(err)
	s.agents[i] = agent
	s.systems[i].Store(s.Node(i).System())
}

func (s *scenario) awaitHealthy() {
	for i := 1; i <= s.nodes; i++ {
		s.Eventually("the node is healthy", func() bool { return s.Node(i).Healthy() == nil })
	}
}

func (s *scenario) logf(format string, args ...any) {
	s.T.Helper()
	s.T.Log(timestamp(), fmt.Sprintf(format, args...))
}

func (s *scenario) must(err error) {
	if s.T.Helper(); err != nil {
		s.T.Fatal(timestamp(), err)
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
			for i := 1; i <= s.nodes; i++ {
				s.T.Logf("node %d: %+v", i, entities.Of(s.Node(i).System()).TypedStats().Usage)
			}
			s.T.Errorf("%v after the last fault, work remains; the repeating timer has fired %d times", progressBound, s.beats.Load()-beats)
			return
		}
	}
}

func (s *scenario) idle() bool {
	time.Sleep(time.Second)
	for i := 1; i <= s.nodes; i++ {
		if st := entities.Of(s.Node(i).System()).TypedStats(); st.Handlers+st.QueuedBytes != 0 || st.Usage != (shardstate.Usage{}) {
			return false
		}
	}
	return s.books.Settled(s.Node(1)) == nil
}
