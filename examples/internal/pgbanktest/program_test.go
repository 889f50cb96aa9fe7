//go:build unix

package pgbanktest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/examples/internal/launcher"
)

// account starts empty and may be overdrawn, so all balances add up to zero.
type account struct{ Balance, Transfers int64 }

// payment is unique by its serial number. The handlers do not use that to detect duplicates.
type payment struct {
	Serial, Cents int64
	To            string
}

var (
	accounts = entity.Define[account]("account", entity.KeepFullHistory())
	transfer = entity.NewMethod[payment, account](accounts, "transfer")
	credit   = entity.NewCommand[payment](accounts, "credit")
	get      = entity.NewQuery[entity.None, account](accounts, "get")
	debited  = entity.NewEvent[payment](accounts, "debited")
	credited = entity.NewEvent[payment](accounts, "credited")
	ledger   = entity.NewProjection("ledger")
)

// The projection adds up events in one table, and copies states to the other.
const projectionTables = `CREATE TABLE sums (id text PRIMARY KEY, balance bigint, transfers bigint);
	CREATE TABLE copies (LIKE sums INCLUDING ALL)`

func handlers(pool *pgxpool.Pool) []entity.Handler {
	add := func(tx postgres.Tx, id string, cents, transfers int64) error {
		_, err := tx.Exec(tx, `INSERT INTO sums VALUES ($1, $2, $3)
			ON CONFLICT (id) DO UPDATE SET balance = sums.balance + $2, transfers = sums.transfers + $3`, id, cents, transfers)
		return err
	}
	return []entity.Handler{
		transfer.Handle(func(c *entity.Context[account], p payment) (account, error) {
			c.State.Balance -= p.Cents
			c.State.Transfers++
			debited.Emit(c, p)
			credit.Send(c, p.To, p)
			return *c.State, nil
		}),
		credit.Handle(func(c *entity.Context[account], p payment) error {
			c.State.Balance += p.Cents
			credited.Emit(c, p)
			return nil
		}),
		get.Handle(func(a *account, _ entity.None) (account, error) { return *a, nil }),
		entity.ProjectInto(postgres.Sink(pool), ledger,
			entity.OnEvent(debited, func(tx postgres.Tx, r entity.Record[payment]) error { return add(tx, r.ID, -r.Value.Cents, 1) }),
			entity.OnEvent(credited, func(tx postgres.Tx, r entity.Record[payment]) error { return add(tx, r.ID, r.Value.Cents, 0) }),
			entity.OnState(accounts, func(tx postgres.Tx, r entity.Record[*account]) error {
				_, err := tx.Exec(tx, `INSERT INTO copies VALUES ($1, $2, $3)
					ON CONFLICT (id) DO UPDATE SET balance = $2, transfers = $3`, r.ID, r.Value.Balance, r.Value.Transfers)
				return err
			}),
		),
	}
}

// databaseEnv makes the test binary run a node. Its arguments are two addresses and the seeds.
const databaseEnv = "PANDO_BANK_TEST_DATABASE"

func TestMain(m *testing.M) {
	if url := os.Getenv(databaseEnv); url == "" {
		m.Run()
	} else if err := runNode(url, os.Args[1], os.Args[2], os.Args[3:]); err != nil {
		log.Fatal(err)
	}
}

func runNode(url, listen, web string, seeds []string) error {
	ctx := launcher.UntilEOF(context.Background(), os.Stdin)
	pool, err := pgxpool.New(ctx, url)
	if err != nil {
		return err
	}
	defer pool.Close()
	n, err := clusterd.Start(ctx, clusterd.Config{
		Name: "bank", Listen: listen, Seeds: seeds, FoundAlone: len(seeds) == 0,
		Services: []clusterd.Service{entity.Host(postgres.Config{Shards: 16}.New(pool), handlers(pool)...)},
	})
	if err != nil {
		return err
	}
	go func() { log.Fatal(http.ListenAndServe(web, teller{n})) }()
	return n.Run(ctx)
}

// request makes a transfer, reads an account if it has no payment, or checks the node's health if it
// has no account either. Unlike a client, HTTP lets the test choose the node that makes the call.
type request struct {
	Account string
	Payment *payment
	Keyed   bool
}

type response struct {
	Outcome outcome
	State   account
	Error   string
}

type outcome string

const (
	succeeded outcome = "succeeded"
	refused   outcome = "refused"
	unknown   outcome = "unknown"
	failed    outcome = "failed"
)

// callTimeout is shorter than the longer outages, so that all outcomes occur.
const callTimeout = 3 * time.Second

// teller serves requests.
type teller struct{ node *clusterd.Node }

func (t teller) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var req request
	if json.NewDecoder(r.Body).Decode(&req) != nil {
		return
	}
	state, err := t.call(req)
	res := response{failed, state, fmt.Sprint(err)}
	switch {
	case err == nil:
		res.Outcome = succeeded
	case errors.Is(err, entity.ErrRetryable):
		res.Outcome = refused
	case errors.Is(err, entity.ErrUnknownOutcome):
		res.Outcome = unknown
	}
	_ = json.NewEncoder(w).Encode(res) // the test takes a missing response for an unknown outcome
}

func (t teller) call(req request) (account, error) {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	switch {
	case req.Account == "":
		return account{}, t.node.Healthy()
	case req.Payment == nil:
		return get.Call(ctx, t.node, req.Account, entity.None{})
	case req.Keyed:
		return transfer.Call(ctx, t.node, req.Account, *req.Payment, entity.Key(fmt.Sprint(req.Payment.Serial)))
	}
	return transfer.Call(ctx, t.node, req.Account, *req.Payment)
}
