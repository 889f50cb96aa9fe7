package postgres_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/internal/testsupport/bank"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/smallcaps"
)

var failovers = flag.Int("failovers", 1, "how many failovers of each kind TestSystemBankSurvivesFailovers makes")

var bankProgram = bank.NewProgram(entity.KeepFullHistory())

// bankCluster is three nodes, each with its own path to a replicated database.
type bankCluster struct {
	*cluster
	pair   *pgtest.Pair
	links  []*pgtest.Link
	random *rand.Rand
	books  *bank.Books
	lost   int // acknowledged transfers, in all failovers so far

	serial, acknowledged atomic.Int64
}

func TestSystemBankSurvivesFailovers(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	for name, mode := range map[string]pgtest.Mode{"synchronous": pgtest.Synchronous, "asynchronous": pgtest.Asynchronous} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBankCluster(t, mode, 0)
			for round := range *failovers {
				if round > 0 {
					b.pair.AddStandby()
				}
				b.failOver(mode)
			}
		})
	}
}

// Transfers and workflows compete for shards whose caps are ten. Shards move while the provider is down.
func TestSystemBankMakesProgressWithSmallCaps(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	const shardCap = 10
	provider := bank.NewProvider(t)
	b := newBankCluster(t, pgtest.Synchronous, shardCap, provider.Handlers()...)
	start := func(tenant string, first ...bank.Step) {
		id, steps := fmt.Sprintf("{%s}%d", tenant, b.serial.Add(1)), bank.RandomSteps(b.random, 50*time.Millisecond)
		b.must(provider.Start(b.Context(), b, bank.Payout{ID: id, Peer: "peer", Steps: append(first, steps...)}))
	}

	provider.SetDown(true)
	for _, work := range bank.AllWork {
		start(string(work), bank.Step{In: work})
	}
	b.eventually(func() error { return differs("parked sends and outcomes", len(provider.Parked(b)), 2) })
	b.leave(b.nodes[len(b.nodes)-1])
	b.must(differs("unfinished payouts", len(provider.Unfinished(b)), len(bank.AllWork)))
	provider.SetDown(false)
	provider.RetryParked(b)

	stop := b.startPaying()
	defer stop()
	b.awaitTransfers()
	for range 2 * shardCap {
		start("busy", bank.Step{In: bank.Task, Takes: time.Second}, bank.Step{In: bank.Task})
	}
	stop()
	b.eventually(func() error { return provider.Settled(b) })
	b.audit()
}

// newBankCluster keeps the real caps if shardCap is 0.
func newBankCluster(t *testing.T, mode pgtest.Mode, shardCap int, more ...entity.Handler) *bankCluster {
	b := &bankCluster{cluster: newCluster(t), pair: pgtest.StartPair(t, mode), random: rand.New(rand.NewPCG(1, 2)), books: bank.NewBooks(t, bankProgram)}
	b.timing.Accuse, b.timing.Pause = time.Minute, time.Minute // a stall of the machine must not remove a member
	b.pair.Primary.Query(t, bank.Tables)
	for range 3 {
		link := pgtest.NewLink(t, b.pair.Primary)
		pool := connect(t, link.URL()).Pool
		b.links, b.handlers = append(b.links, link), append(bankProgram.Handlers(bank.Hooks{}), bankProgram.Projection(pool))
		b.handlers = append(b.handlers, more...)
		b.start(smallcaps.Backend{Installer: postgres.Config{Shards: 8}.New(pool), Cap: shardCap})
	}
	return b
}

// failOver replaces the primary under load. The nodes reach the new one at different times.
func (b *bankCluster) failOver(mode pgtest.Mode) {
	stop := b.startPaying()
	defer stop()
	b.awaitTransfers()
	if mode == pgtest.Asynchronous {
		b.awaitTransfers()
		b.books.AllowLoss(true)
		b.pair.CatchUp()
		b.pair.Replication.Refuse()
		b.awaitTransfers()
	} else {
		defer b.startReaders()()
	}
	b.pair.Failover()
	for i, node := range b.random.Perm(len(b.links)) {
		time.Sleep(time.Duration(min(i, 1)*(300+b.random.IntN(700))) * time.Millisecond)
		b.links[node].Route(b.pair.Primary)
	}
	b.awaitTransfers()
	if mode == pgtest.Asynchronous {
		b.books.AllowLoss(false)
		defer b.startReaders()() // earlier readers would have seen the lost bookings
	}
	b.awaitTransfers()
	stop()

	lostBefore := b.lost
	b.lost = b.audit()
	b.Logf("so far, %d of %d acknowledged transfers were lost", b.lost, b.acknowledged.Load())
	b.must(differs("the failover has lost transfers", b.lost > lostBefore, mode == pgtest.Asynchronous))
}

// audit checks the books, and that no node reports a problem once the work has completed.
func (b *bankCluster) audit() (lost int) {
	b.Helper()
	lost = b.books.AuditSQL(b, b.pair.Primary)
	for _, n := range b.nodes {
		b.eventually(func() error { return bank.NoFindings(n) })
	}
	return lost
}

const payers, bankAccounts = 12, 32

func (b *bankCluster) startReaders() (finish func()) {
	return b.books.StartReaders(2*len(b.nodes), func(i int) entity.Caller { return b.nodes[i%len(b.nodes)] })
}

func (b *bankCluster) startPaying() (stop func()) {
	var stopped atomic.Bool
	var all sync.WaitGroup
	for i := range payers {
		teller, r := bankProgram.Teller(b.nodes[i%len(b.nodes)]), rand.New(rand.NewPCG(b.random.Uint64(), 0))
		all.Go(func() {
			for ; !stopped.Load(); time.Sleep(5 * time.Millisecond) {
				id := fmt.Sprint(b.serial.Add(1))
				res := b.books.Transfer(b.Context(), teller, r, id, bankAccounts, bank.ByCall)
				if !res.Handled() {
					b.Errorf("transfer %s: %s", id, res.Error)
					return
				}
				if res.Outcome == bank.Succeeded {
					b.acknowledged.Add(1)
				}
			}
		})
	}
	return func() { stopped.Store(true); all.Wait() }
}

// awaitTransfers waits for more transfers than can be in flight.
func (b *bankCluster) awaitTransfers() {
	b.Helper()
	want := b.acknowledged.Load() + 5*payers
	b.eventually(func() error { return differs("acknowledged transfers", min(b.acknowledged.Load(), want), want) })
}
