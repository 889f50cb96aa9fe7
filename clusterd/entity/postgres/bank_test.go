package postgres_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

var failovers = flag.Int("failovers", 1, "how many failovers of each kind TestSystemBankSurvivesFailovers makes")

// payment is unique by its serial number. The handlers do not use that to detect duplicates.
type payment struct {
	Serial, Cents int64
	To            string
}

// A wallet starts empty and may be overdrawn, so all balances add up to zero.
type wallet struct{ Balance int64 }

var (
	wallets      = entity.Define[wallet]("wallet", entity.KeepFullHistory())
	pay          = entity.NewCommand[payment](wallets, "pay")
	forward      = entity.NewCommand[payment](wallets, "forward")
	credit       = entity.NewCommand[payment](wallets, "credit")
	creditByCall = entity.NewTask[payment, none](wallets, "credit-by-call")
	booked       = entity.NewEvent[payment](wallets, "booked")
	bookings     = entity.NewProjection("bookings")
)

// bankProgram debits a payment immediately, and credits it through a send, a timer or a task.
func bankProgram(pool *pgxpool.Pool) []entity.Handler {
	book := func(c *entity.Context[wallet], p payment) error {
		c.State.Balance += p.Cents
		booked.Emit(c, p)
		return nil
	}
	return []entity.Handler{
		pay.Handle(func(c *entity.Context[wallet], p payment) error {
			switch name := fmt.Sprint(p.Serial); p.Serial % 3 {
			case 0:
				credit.Send(c, p.To, p)
			case 1:
				forward.After(c, name, time.Duration(p.Cents)*time.Millisecond, p)
			case 2:
				creditByCall.Start(c, name, p)
			}
			return book(c, payment{Serial: p.Serial, Cents: -p.Cents})
		}),
		forward.Handle(func(c *entity.Context[wallet], p payment) error { credit.Send(c, p.To, p); return nil }),
		creditByCall.Handle(func(a *entity.Attempt, p payment) (none, error) {
			return none{}, credit.Call(a, a, p.To, p, entity.Key(a.Key))
		}, nil),
		credit.Handle(book),
		entity.ProjectInto(postgres.Sink(pool), bookings, entity.OnEvent(booked, func(tx postgres.Tx, r entity.Record[payment]) error {
			return errOf(tx.Exec(tx, `INSERT INTO bookings VALUES ($1, $2, $3)`, r.ID, r.Value.Serial, r.Value.Cents))
		})),
	}
}

// bank is three nodes, each with its own path to a replicated database.
type bank struct {
	*cluster
	pair   *pgtest.Pair
	links  []*pgtest.Link
	random *rand.Rand
	serial atomic.Int64

	mu           sync.Mutex
	acknowledged []int64 // the serial numbers of this round, in that order
}

func TestSystemBankSurvivesFailovers(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	for name, mode := range map[string]pgtest.Mode{"synchronous": pgtest.Synchronous, "asynchronous": pgtest.Asynchronous} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBank(t, mode)
			for round := range *failovers {
				if round > 0 {
					b.pair.AddStandby()
				}
				b.failOver(mode)
			}
		})
	}
}

func newBank(t *testing.T, mode pgtest.Mode) *bank {
	b := &bank{cluster: newCluster(t), pair: pgtest.StartPair(t, mode), random: rand.New(rand.NewPCG(1, 2))}
	b.timing.Accuse, b.timing.Pause = time.Minute, time.Minute // a stall of the machine must not remove a member
	b.pair.Primary.Query(t, `CREATE TABLE bookings (id text COLLATE "C", serial bigint, cents bigint)`)
	for range 3 {
		link := pgtest.NewLink(t, b.pair.Primary)
		pool := connect(t, link.URL()).Pool
		b.links, b.handlers = append(b.links, link), bankProgram(pool)
		b.start(postgres.Config{Shards: 8}.New(pool))
	}
	return b
}

// failOver replaces the primary under load. The nodes reach the new one at different times.
func (b *bank) failOver(mode pgtest.Mode) {
	stop := b.startPaying()
	defer stop()
	b.awaitPayments()
	var lossFrom, lossTo int // the acknowledged payments that may be lost
	if mode == pgtest.Asynchronous {
		lossFrom = b.awaitPayments()
		b.pair.CatchUp()
		b.pair.Replication.Refuse()
		b.awaitPayments()
	}
	b.pair.Failover()
	for i, node := range b.random.Perm(len(b.links)) {
		time.Sleep(time.Duration(min(i, 1)*(300+b.random.IntN(700))) * time.Millisecond)
		b.links[node].Route(b.pair.Primary)
	}
	if resumed := b.awaitPayments(); mode == pgtest.Asynchronous {
		lossTo = resumed
	}
	b.awaitPayments()
	stop()

	b.audit()
	lost := b.countLost(b.acknowledged)
	b.Logf("%d of %d acknowledged payments were lost", lost, len(b.acknowledged))
	b.must(differs("lost payments", lost, b.countLost(b.acknowledged[lossFrom:lossTo])))
	b.must(differs("the failover has lost payments", lost > 0, mode == pgtest.Asynchronous))
}

const payers, walletCount = 12, 32

func (b *bank) startPaying() (stop func()) {
	b.acknowledged = nil
	var stopped atomic.Bool
	var all sync.WaitGroup
	for i := range payers {
		via, r := b.nodes[i%len(b.nodes)], rand.New(rand.NewPCG(b.random.Uint64(), 0))
		all.Go(func() {
			for ; !stopped.Load(); time.Sleep(5 * time.Millisecond) {
				p := payment{b.serial.Add(1), 1 + r.Int64N(100), fmt.Sprint(r.IntN(walletCount))}
				if err := pay.Call(b.Context(), via, fmt.Sprint(r.IntN(walletCount)), p); err != nil {
					b.Errorf("payment %d: %v", p.Serial, err)
					return
				}
				b.mu.Lock()
				b.acknowledged = append(b.acknowledged, p.Serial)
				b.mu.Unlock()
			}
		})
	}
	return func() { stopped.Store(true); all.Wait() }
}

// awaitPayments waits for more payments than can be in flight, and returns the number in this round.
func (b *bank) awaitPayments() int {
	b.Helper()
	count := func() int { b.mu.Lock(); defer b.mu.Unlock(); return len(b.acknowledged) }
	want := count() + 5*payers
	b.eventually(func() error { return differs("acknowledged payments", min(count(), want), want) })
	return want
}

const bookedEvents = `(SELECT id, (json_text::jsonb->'Serial')::bigint AS serial, (json_text::jsonb->'Cents')::bigint AS cents FROM pando.history)`

// audit waits for all pending work, and checks that states, histories and the projection agree.
func (b *bank) audit() {
	b.Helper()
	b.pair.Primary.Await(b, `NOT EXISTS (SELECT FROM pando.outbox) AND NOT EXISTS (SELECT FROM pando.timers WHERE kind = 'wallet')`)
	b.must(differs("total", b.pair.Primary.Query(b, totalBalance), "0"))
	b.must(bookings.WaitAll(b.Context(), b))
	for what, rows := range map[string]string{
		"payments without one debit and one credit": `SELECT FROM ` + bookedEvents + ` e GROUP BY serial HAVING count(*) <> 2 OR sum(cents) <> 0`,
		"balances that differ from their history": `SELECT id, sum(cents) FROM ` + bookedEvents + ` e GROUP BY id HAVING sum(cents) <> 0
			EXCEPT SELECT id, (state->'Balance')::bigint FROM pando.entities`,
		"events that were not projected":  bookedEvents + ` EXCEPT ALL TABLE bookings`,
		"projected rows without an event": `TABLE bookings EXCEPT ALL ` + bookedEvents,
	} {
		b.must(differs(what, b.pair.Primary.Query(b, `SELECT count(*) FROM (`+rows+`) found`), "0"))
	}
}

func (b *bank) countLost(serials []int64) (lost int) {
	stored := strings.Fields(b.pair.Primary.Query(b, `SELECT string_agg(serial::text, ' ') FROM `+bookedEvents+` e`))
	for _, serial := range serials {
		if !slices.Contains(stored, fmt.Sprint(serial)) {
			lost++
		}
	}
	return lost
}
