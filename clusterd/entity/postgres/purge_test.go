package postgres_test

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote"
)

// These tests store a text in every part of an entity, purge it, and search the raw rows of each backend.

const purgedText, keptText = "text-to-purge", "text-to-keep"

var (
	dossiers     = entity.Define[account]("dossier", entity.KeepFullHistory())
	openDossier  = entity.NewCommand[string](dossiers, "open")
	addToDossier = entity.NewMethod[string, string](dossiers, "add")
	refuseText   = entity.NewCommand[string](dossiers, "refuse")
	holdText     = entity.NewTask[string, string](dossiers, "hold")
	textAdded    = entity.NewEvent[string](dossiers, "added")
	dossierItems = entity.NewMap[string, string](dossiers, "items")
	dossierIndex = entity.NewIndex[string](dossiers, "all")
)

// purgeTest is the program of the tests, and what it has seen.
type purgeTest struct {
	holder   atomic.Pointer[string] // the entity whose task got the permit last
	notified atomic.Bool            // OnState has seen a deletion
}

func (p *purgeTest) program() []entity.Handler {
	return []entity.Handler{
		openDossier.Handle(func(c *turn, text string) error {
			refuseText.Send(c, "other", text)
			openDossier.After(c, text, 24*time.Hour, text)
			holdText.Start(c, text, text)
			holdText.Start(c, "", text)
			return addNote(c, text)
		}),
		addToDossier.Handle(func(c *turn, text string) (string, error) {
			for range longtest.Pick(1, 40) { // more than one transaction deletes
				dossierItems.Put(c, fmt.Sprintf("%s%08d", text, dossierItems.Len(c)), text)
				textAdded.Emit(c, text)
			}
			return text, nil
		}),
		refuseText.Handle(func(*turn, string) error { return errFunds }),
		holdText.Handle(
			func(a *entity.Attempt, text string) (string, error) {
				p.holder.Store(&a.ID)
				<-a.Done()
				return text, nil
			},
			func(c *turn, text, _ string, _ error) error { return addNote(c, text) },
			holdText.Limit(1, func(string, string) string { return "all" }), entity.AttemptTimeout(time.Hour)),
		dossierIndex.Handle(func(_ string, a *account) (group, order, value string) { return "all", a.Notes[0], a.Notes[0] }),
		entity.NewProjection("dossiers").Handle(
			entity.OnEvent(textAdded, func(*entity.Attempt, entity.Record[string]) error { return nil }),
			entity.OnState(dossiers, func(_ *entity.Attempt, r entity.Record[*account]) error {
				p.notified.CompareAndSwap(false, r.Value == nil)
				return nil
			})),
	}
}

func (p *purgeTest) checkHolder(want string) error {
	got := p.holder.Load()
	return differs(want+" holds the permit", got != nil && *got == want, true)
}

// run purges one of two entities. find returns the places that contain a text, and skip lets the receipts of
// calls expire.
func (p *purgeTest) run(c *cluster, via entity.Caller, find func(text string) []string, skip func(time.Duration)) {
	const keys = 300 // more than a page
	ctx := c.Context()
	addText := func(id, text string, key int) error {
		return errOf(addToDossier.Call(ctx, via, id, text, entity.Key(fmt.Sprint(key))))
	}
	c.must(openDossier.Call(ctx, via, "a", purgedText))
	c.eventually(func() error { return p.checkHolder("a") })
	c.must(errors.Join(openDossier.Call(ctx, via, "ab", keptText), addText("ab", keptText, 0)))
	var calls errgroup.Group
	calls.SetLimit(16)
	for i := range keys {
		calls.Go(func() error { return addText("a", purgedText, i) })
	}
	c.must(calls.Wait())
	c.eventually(func() error {
		parked := 0
		for _, err := range entity.Parked(ctx, via) {
			c.must(err)
			parked++
		}
		return differs("parked sends", parked, 2)
	})
	c.must(differs("the text is found", len(find(purgedText)) > 0, true))

	c.must(dossiers.Purge(ctx, via, "a"))
	skip(typed.MaxCallTime + 15*time.Second)
	c.eventually(func() error {
		return errors.Join(differs("rows with the text", fmt.Sprint(find(purgedText)), "[]"), p.checkHolder("ab"), differs("OnState was notified", p.notified.Load(), true))
	})
	c.wantError(addText("a", purgedText, 99), entity.ErrUnknownOutcome)
	c.must(addText("ab", keptText, 0))
	c.must(differs("the other text is found", len(find(keptText)) > 0, true))
}

func TestPurgeThroughClientLeavesNoEmbeddedRow(t *testing.T) {
	var p purgeTest
	var disks [3]store.Memory
	find := func(text string) (places []string) {
		for i := range disks {
			counts := map[string]int{} // by the tag of the key
			_ = disks[i].Range([]byte{0}, []byte{0xff}, func(key, value []byte) error {
				if bytes.Contains(key, []byte(text)) || bytes.Contains(value, []byte(text)) {
					counts[string(key[:1])]++
				}
				return nil
			})
			if len(counts) > 0 {
				places = append(places, fmt.Sprint("disk ", i, ": ", counts))
			}
		}
		return places
	}
	clustertest.Run(t, len(disks), func(i int) clusterd.Config {
		host := entity.Host(embedded.New(durable.Config{Store: &disks[i-1], Shards: 2}), p.program()...)
		return clusterd.Config{Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{host, client.Gateway()}}
	}, func(k *clustertest.Kit) {
		c := &cluster{TB: k.T}
		listener, dial := k.ClientNetwork("client:1")
		c.must(listener.Close())
		outside, err := client.Connect(c.Context(), client.Config{Name: "test", Nodes: []string{k.Address(1)}, Transport: remote.Config{Dial: dial}})
		c.must(err)
		defer outside.Close()
		p.run(c, outside, find, time.Sleep)
	})
}

func TestSystemPurgeLeavesNoRowInDatabase(t *testing.T) {
	t.Parallel()
	var p purgeTest
	db, c := newDatabase(t), newCluster(t)
	c.handlers = p.program()
	c.start(small.WithLease(2 * time.Second).New(db.Pool))
	rows, _ := db.Query(c.Context(), `SELECT tablename FROM pg_tables WHERE schemaname = 'pando'`)
	tables, err := pgx.CollectRows(rows, pgx.RowTo[string])
	c.must(err)
	find := func(text string) (places []string) {
		time.Sleep(200 * time.Millisecond) // a search is too costly for frequent polling
		for _, table := range tables {
			if db.differs(fmt.Sprintf(`EXISTS (SELECT FROM pando.%s t WHERE t::text ~ '%s|%[2]x')`, table, text), "false") != nil {
				places = append(places, table)
			}
		}
		return places
	}
	p.run(c, c, find, c.advanceClock)
}

func (c *cluster) advanceClock(d time.Duration) { caller.Of(c.System()).Skew.Add(int64(d)) }

func TestSystemQuietShardDeletesExpiredKeys(t *testing.T) {
	t.Parallel()
	db, c := newDatabase(t), newCluster(t)
	backend := small.WithLease(2 * time.Second).New(db.Pool)
	first := c.start(backend)
	c.add("ada", 1, 1, entity.Key("early"))
	c.advanceClock(2 * time.Hour)
	c.add("ada", 1, 2, entity.Key("late"))
	c.leave(first)
	db.exec(`DELETE FROM pando.calls`) // their expiry would advance the shard's stored time
	c.start(backend)
	c.advanceClock(25 * time.Hour)
	c.eventually(func() error { return db.differs(`SELECT string_agg(key, ' ') FROM pando.idempotency_keys`, "late") })
}

func TestSystemLaggingSinkGetsPurgeBeforeNextState(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	for _, name := range []string{"embedded", "postgres"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db, backend := newDatabase(t), backends[name](t)
			c, id := newSinkCluster(db, db.Pool), idIn(0, "ada")
			const insert = `INSERT INTO pages (text) VALUES ($1)`
			c.handlers[1] = entity.ProjectInto(postgres.Sink(db.Pool), pages,
				entity.OnEvent(wrote, func(tx postgres.Tx, r entity.Record[string]) error { return postgres.Queue(tx, insert, r.Value) }),
				entity.OnState(diaries, func(tx postgres.Tx, r entity.Record[*int]) error {
					if r.Value == nil {
						return postgres.Queue(tx, insert, "nil")
					}
					return postgres.Queue(tx, insert, fmt.Sprint(*r.Value))
				}))
			first := c.start(backend(0))
			c.wantPages(db, "")
			c.write(id, "bad")
			c.write(id, "old")
			c.must(diaries.Purge(c.Context(), c, id))
			c.write(id, "new")
			c.leave(first)
			db.exec(`ALTER TABLE pages DROP CONSTRAINT not_bad`)
			c.start(backend(0))
			c.wantPages(db, "bad old nil new 1")
		})
	}
}
