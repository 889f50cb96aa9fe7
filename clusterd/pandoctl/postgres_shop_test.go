package main

import (
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

// This file has the application that the tests of copy-to-postgres move.

type till struct {
	Cents           int
	Ticked, Counted bool
	Padding         string
}

var (
	tills     = entity.Define[till]("till", entity.KeepHistory(300))
	tillOpen  = entity.NewCommand[entity.None](tills, "open")
	tillSell  = entity.NewMethod[int, int](tills, "sell")
	tillFill  = entity.NewCommand[entity.None](tills, "fill")
	tillTick  = entity.NewCommand[entity.None](tills, "tick")
	tillCount = entity.NewTask[entity.None, entity.None](tills, "count")
	tillSold  = entity.NewEvent[int](tills, "sold")
	takings   = entity.NewProjection("takings")
	vaults    = entity.Define[till]("vault")
	vaultPut  = entity.NewCommand[int](vaults, "put")

	errNotMoved = entity.NewError("not_moved")
)

// Before the move, the first of these amounts is rejected, and the second stops the projection.
const rejectedCents, stuckCents = 7, 1000

// shopHandlers leave all kinds of work unfinished until the shop has moved.
func shopHandlers(pool *pgxpool.Pool, moved bool) []entity.Handler {
	type turn = *entity.Context[till]
	all := []entity.Handler{
		tillOpen.Handle(func(c turn, none entity.None) error {
			tillTick.Every(c, "tick", time.Second, none)
			tillCount.Start(c, "count", none)
			vaultPut.Send(c, "main", 5)
			tillSell.Send(c, "bob", 2)
			tillSell.Send(c, "bob", rejectedCents)
			return nil
		}),
		tillSell.Handle(func(c turn, cents int) (int, error) {
			if cents == rejectedCents && !moved {
				return 0, errNotMoved
			}
			c.State.Cents += cents
			tillSold.Emit(c, cents)
			return c.State.Cents, nil
		}),
		tillFill.Handle(func(c turn, _ entity.None) error { // needs several statements and pages
			c.State.Padding = strings.Repeat("x", 400<<10)
			for range 100 {
				tillSold.Emit(c, 0)
			}
			return nil
		}),
		tillTick.Handle(func(c turn, _ entity.None) error { c.State.Ticked = moved; return nil }),
		tillCount.Handle(func(_ *entity.Attempt, none entity.None) (entity.None, error) {
			if !moved {
				return none, errors.New("not yet")
			}
			return none, nil
		}, func(c turn, _, _ entity.None, err error) error { c.State.Counted = err == nil; return nil }),
		entity.ProjectInto(postgres.Sink(pool), takings, entity.OnEvent(tillSold, func(tx postgres.Tx, r entity.Record[int]) error {
			if r.Value == stuckCents && !moved {
				return errNotMoved
			}
			_, err := tx.Exec(tx, `INSERT INTO takings VALUES ($1)`, r.Value)
			return err
		})),
	}
	if moved {
		return append(all, vaultPut.Handle(func(c turn, cents int) error { c.State.Cents += cents; return nil }))
	}
	// A send waits for a release that has its method.
	lock := entity.NewCommand[entity.None](entity.Define[till]("vault"), "lock")
	return append(all, lock.Handle(func(turn, entity.None) error { return nil }))
}

type turnstile struct{ visits wrapperspb.Int64Value }

func (b *turnstile) State() proto.Message { return &b.visits }

func (b *turnstile) Receive(c *durable.Context, _ *wrapperspb.BoolValue) error {
	b.visits.Value++
	c.Reply("welcome")
	return nil
}

// movingShop runs the application in real time.
type movingShop struct {
	*testing.T
	url   string
	pool  *pgxpool.Pool
	nodes []*clusterd.Node
	dirs  []string
	admin string
}

func (s *movingShop) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *movingShop) await(what string, done func() bool) {
	s.Helper()
	for deadline := time.Now().Add(time.Minute); !done(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			s.Fatal("timed out waiting for ", what)
		}
	}
}

func (s *movingShop) exec(sql string) {
	s.Helper()
	_, err := s.pool.Exec(s.Context(), sql)
	s.must(err)
}

func (s *movingShop) awaitSQL(condition string) {
	s.Helper()
	s.await(condition, func() (holds bool) {
		s.must(s.pool.QueryRow(s.Context(), `SELECT (SELECT `+condition+`) IS TRUE`).Scan(&holds))
		return holds
	})
}

func (s *movingShop) start(backend entity.Backend, moved bool, more ...entity.Handler) *clusterd.Node {
	cfg := clusterd.Config{
		Name: "shop", Listen: "127.0.0.1:0", FoundAlone: len(s.nodes) == 0, Logger: slog.New(slog.DiscardHandler),
		Services: []clusterd.Service{entity.Config{IgnoreMissingTypes: !moved}.Host(backend, append(shopHandlers(s.pool, moved), more...)...)},
	}
	if !cfg.FoundAlone {
		cfg.Seeds = []string{s.nodes[0].System().Address()}
	}
	n, err := clusterd.Start(s.Context(), cfg)
	s.must(err)
	s.Cleanup(func() { _ = n.Close() })
	s.nodes = append(s.nodes, n)
	return n
}

func (s *movingShop) startEmbedded() {
	turnstiles := durable.NewKind("turnstile", func(string) durable.Behavior[*wrapperspb.BoolValue] { return new(turnstile) })
	for range 3 {
		dir := s.TempDir()
		data, err := datadir.Open(filepath.Join(dir, "entities"))
		s.must(err)
		n := s.start(embedded.New(durable.Config{Store: data, Shards: 4}, turnstiles), false)
		server, err := admin.Serve(n, "127.0.0.1:0", admin.Config{Token: token, Backup: data.Snapshot})
		s.must(err)
		s.dirs, s.admin = append(s.dirs, dir), server.Address()
	}
	for _, n := range s.nodes {
		s.await("a healthy node", func() bool { return n.Healthy() == nil })
	}
}

func (s *movingShop) stop() {
	s.must(s.nodes[0].Shutdown(s.Context()))
	for _, n := range s.nodes {
		<-n.Done()
	}
	s.nodes = nil
}

func (s *movingShop) sell(cents, want int, opts ...entity.CallOption) {
	s.Helper()
	if got, err := tillSell.Call(s.Context(), s.nodes[0], "ada", cents, opts...); got != want || err != nil {
		s.Fatalf("sell %d: got %d, %v; want %d", cents, got, err, want)
	}
}

func (s *movingShop) parked() (all []entity.ParkedSend) {
	for p, err := range entity.Parked(s.Context(), s.nodes[0]) {
		s.must(err)
		all = append(all, p)
	}
	return all
}

// trade stores one or more records of every sort.
func (s *movingShop) trade() {
	ctx, n := s.Context(), s.nodes[0]
	s.sell(10, 10, entity.Key("first"))
	s.must(tillOpen.Call(ctx, n, "ada", entity.None{}))
	s.await("a parked send", func() bool { return len(s.parked()) == 1 })
	s.must(takings.WaitAll(ctx, n))
	s.sell(stuckCents, 1010)
	for i := range 4 {
		s.must(tillFill.Call(ctx, n, fmt.Sprint("{ada}'\"ü", i), entity.None{}))
	}
	_, err := durable.AskOnce[string](ctx, actor.EntityRef[*wrapperspb.BoolValue](n.System(), "turnstile", "a"), "key", wrapperspb.Bool(true))
	s.must(err)
}

// resume checks that all work of trade continues on PostgreSQL, and that none is repeated.
func (s *movingShop) resume(more ...entity.Handler) {
	ctx, n := s.Context(), s.start(postgres.New(s.pool), true, more...)
	s.await("a healthy node", func() bool { return n.Healthy() == nil })
	s.sell(10, 10, entity.Key("first"))
	s.sell(100, 1110)
	s.must(s.parked()[0].Retry(ctx, n))
	s.awaitSQL(`count(*) = 0 FROM pando.outbox`)
	s.must(takings.WaitAll(ctx, n))
	s.awaitSQL(`state @> '{"Ticked": true, "Counted": true}' FROM pando.entities WHERE id = 'ada'`)
	s.awaitSQL(`state->'Cents' = '9' FROM pando.entities WHERE id = 'bob'`)
	s.awaitSQL(`state->'Cents' = '5' FROM pando.entities WHERE kind = 'vault'`)
	s.awaitSQL(`sum(cents) = 1119 AND count(*) = 405 FROM takings`)
	var history []any
	for r, err := range tills.History(ctx, n, "ada") {
		s.must(err)
		history = append(history, r.Value)
	}
	if got, want := fmt.Sprint(history), "[10 1000 100]"; got != want {
		s.Errorf("got the history %s, want %s", got, want)
	}
}
