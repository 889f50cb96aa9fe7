package main

import (
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

type invoice struct {
	Cents int64
	Note  string
	Payer struct{ Name string }
}

type invoiceTurn = entity.Context[invoice]

var (
	invoices       = entity.Define[invoice]("invoice", entity.KeepHistory(10))
	invoiceSet     = entity.NewCommand[invoice](invoices, "set")
	invoiceRemind  = entity.NewCommand[string](invoices, "remind")
	invoiceCollect = entity.NewTask[int, int](invoices, "collect")
	invoiceBilled  = entity.NewEvent[int64](invoices, "billed")
)

// workshop is a node whose invoices an operator repairs.
type workshop struct {
	console
	backend func() entity.Backend
	node    *clusterd.Node
	log     lockedLog

	revenue atomic.Int64 // the result of a projection
	refunds atomic.Bool  // the projection accepts negative amounts
}

func (w *workshop) handlers() []entity.Handler {
	return []entity.Handler{
		invoiceSet.Handle(func(c *invoiceTurn, to invoice) error {
			switch *c.State = to; to.Note {
			case "open":
				invoiceRemind.After(c, "reminder", time.Hour, "")
				invoiceCollect.Start(c, "payment", 1)
			case "fail":
				invoiceRemind.After(c, "reminder", 0, to.Note)
			case "bill":
				invoiceBilled.Emit(c, to.Cents)
			}
			return nil
		}),
		invoiceRemind.Handle(func(*invoiceTurn, string) error { return errors.New("no mail server") }),
		invoiceCollect.Handle(
			func(a *entity.Attempt, _ int) (int, error) { <-a.Done(); return 0, a.Err() },
			func(c *invoiceTurn, _, _ int, err error) error { c.State.Note = fmt.Sprint(err); return nil },
		),
		entity.NewProjection("revenue").Handle(entity.OnEvent(invoiceBilled, func(_ *entity.Attempt, r entity.Record[int64]) error {
			if r.Value < 0 && !w.refunds.Load() {
				return errors.New("negative amount")
			}
			w.revenue.Add(r.Value)
			return nil
		})),
	}
}

// deploy replaces the node with one that has these handlers.
func (w *workshop) deploy(handlers ...entity.Handler) {
	w.restart(true, handlers)
	eventually(w.T, w.node.Healthy)
}

func (w *workshop) restart(ignoreMissingTypes bool, handlers []entity.Handler) {
	if w.node != nil {
		must(w.T, w.node.Close())
	}
	var err error
	w.node, err = clusterd.Start(w.Context(), clusterd.Config{
		Name: "workshop", Listen: "127.0.0.1:0", FoundAlone: true, Timing: engine.Fast(), Logger: slog.New(slog.NewTextHandler(&w.log, nil)),
		Services: []clusterd.Service{entity.Config{IgnoreMissingTypes: ignoreMissingTypes}.Host(w.backend(), handlers...)},
	})
	must(w.T, err)
	w.console = newConsole(w.T, w.node, admin.Config{})
}

func (w *workshop) set(id string, to invoice) {
	w.Helper()
	must(w.T, invoiceSet.Call(w.Context(), w.node, id, to))
}

func (w *workshop) wantState(id string, want invoice) {
	w.Helper()
	var got invoice
	for e, err := range invoices.List(w.Context(), w.node) {
		if must(w.T, err); e.ID == id {
			got = *e.State
		}
	}
	if got != want {
		w.Fatalf("got %.200s, want %.200s", fmt.Sprint(got), fmt.Sprint(want))
	}
}

// edit saves text with some replacements in a new file, and returns its path.
func edit(t *testing.T, text string, oldNew ...string) string {
	path := filepath.Join(t.TempDir(), "state.json")
	must(t, os.WriteFile(path, []byte(strings.NewReplacer(oldNew...).Replace(text)), 0o600))
	return path
}

func TestSystemRepairsOnEmbedded(t *testing.T) {
	t.Parallel()
	disk := new(volume)
	testRepairs(t, func() entity.Backend { return embedded.New(durable.Config{Store: disk, Shards: 2, Replicas: 1}) })
}

func TestSystemRepairsOnPostgres(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	pool, err := pgxpool.New(t.Context(), postgrestest.Start(t).URL())
	must(t, err)
	t.Cleanup(pool.Close)
	testRepairs(t, func() entity.Backend { return postgres.Config{Shards: 2}.New(pool) })
}

func testRepairs(t *testing.T, backend func() entity.Backend) {
	w := &workshop{T: t, backend: backend}
	w.deploy(w.handlers()...)
	w.testMistakes()
	w.testEditors()
	w.testLargeState()
	w.testCancel()
	w.testDelete()
	w.testSkip()
	w.testRebuild()
	w.testChangedProgram()
	w.testMaps()
	w.testReindex()
	w.testChangedSources()
}

func (w *workshop) testMistakes() {
	w.set("a", invoice{Cents: 500, Note: "secret"})
	text := w.expect("state invoice a", 0)
	const cents = `"Cents": 500`
	for _, c := range []struct {
		old, new string
		code     int
		want     string
	}{
		{`"Cents"`, `"Cent"`, 1, `unknown field "Cent"`},
		{`"Name"`, `"Nmae"`, 1, `unknown field ".*Nmae"`},
		{cents, `"Cents": "500"`, 1, "string .*Cents"},
		{cents, `"Cents": 5.5`, 1, "5.5 .*Cents"},
		{cents, `"Cents": 9223372036854775808`, 1, "9223372036854775808 .*Cents"},
		{cents, cents + "," + cents, 1, "duplicate field"},
		{cents, cents + ",", 2, "line 7: invalid character ','"},
		{`"version": 1`, `"version": 2`, 1, `no type for version 2 .*\[1\]`},
		{`"state"`, `"stat"`, 2, `unknown field "stat"`},
		{`"invoice"`, `"order"`, 2, `has the state of "order/a"`},
		{"secret", "caf\xe9", 2, "save it as UTF-8"},
		{"secret", "s\x00e\x00", 2, "without a byte-order mark"},
		{"secret", strings.Repeat("x", 3<<20), 2, "the limit is"},
		{text, "", 2, "is empty"},
		{text, "{" + cents + "}", 2, "use the output of pandoctl state"},
		{text, text + text, 2, "after top-level value"},
		{text, strings.Repeat("[", 100_000), 2, "depth"},
		{text, text, 0, "nothing is changed"},
	} {
		w.expect("replace-state invoice a "+edit(w.T, text, c.old, c.new), c.code, c.want)
	}
	valid, huge := edit(w.T, text, cents, `"Cents": 1`), edit(w.T, "")
	must(w.T, os.Truncate(huge, maxStateFileBytes+1))
	w.expect("replace-state invoice a "+huge, 2, "larger than 32 MiB")
	w.expect("replace-state invoice a "+valid+".missing", 2, "missing: ")
	w.expect("replace-state invoice a -dry-run "+valid, 0, "would do: invoice/a: .* is replaced")
	for _, line := range []string{"state invoice a", "replace-state invoice a " + valid, "cancel invoice a x", "delete invoice a"} {
		w.expect(line+withoutToken, 1, "requires the node's token", "!secret")
	}
	w.expect("state invoice nobody", 1, "no stored state")
	w.expect("delete invoices a", 1, `unknown kind "invoices".*invoice`)
	w.expect("delete invoice/a a", 1, "1 to 48 letters")
	w.expect("delete pando.shard a", 1, "is internal")
	w.wantState("a", invoice{Cents: 500, Note: "secret"})

	w.set("a", invoice{Cents: 600})
	w.expect("replace-state invoice a "+valid, 1, "has changed since it was read")
	w.wantState("a", invoice{Cents: 600})
}

func (w *workshop) testEditors() {
	const id, note = "ü/&=%+", "secret <é😀\ufeff\u009b\r\n"
	for _, save := range []func(string) string{
		func(text string) string { return text },
		func(text string) string { return "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n") },
		func(text string) string {
			data, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+text)))
			return string(data)
		},
	} {
		w.set(id, invoice{Cents: math.MaxInt64, Note: note})
		text := strings.Replace(w.expect("state invoice "+id, 0, "<é😀", "!\u009b"), "775807,", "775806,", 1)
		w.expect("replace-state typed:invoice "+id+" "+edit(w.T, save(text)), 0, "is replaced")
		w.wantState(id, invoice{Cents: math.MaxInt64 - 1, Note: note})
	}
	if w.log.count("invoice/"+id+": the state with revision") != 3 || w.log.count("secret") > 0 {
		w.Error("the log must have each replacement, and no state")
	}
	w.expect("history"+withoutToken, 0, "replace-state: ", "!revision")
}

func (w *workshop) testLargeState() {
	note := strings.Repeat("é", longtest.Pick(50_000, 1_500_000))
	w.set("large", invoice{Note: note})
	path := edit(w.T, w.expect("state invoice large", 0), `"Cents": 0`, `"Cents": 1`)
	w.expect("replace-state invoice large "+path+withoutToken, 1, "requires the node's token")
	w.expect("replace-state invoice large "+path, 0)
	w.wantState("large", invoice{Cents: 1, Note: note})
}

func (w *workshop) testCancel() {
	w.set("b", invoice{Note: "open"})
	w.expect("cancel invoice b remind", 1, `no timer or task named "remind"`)
	w.expect("cancel invoice b reminder -dry-run", 0, "would do")
	w.expect("cancel invoice b reminder", 0, `the timer "reminder" is removed`)
	w.expect("entity invoice b", 0, "!reminder", "payment +collect +running")
	w.expect("cancel invoice b payment", 0, `the task "payment" is cancelled`)
	w.await("entity invoice b", 0, "outcome unknown", "!payment")

	w.set("b", invoice{Note: "fail"})
	w.expect("cancel invoice b reminder", 0)
	w.expect("entity invoice b", 0, "!reminder")
}

func (w *workshop) testDelete() {
	w.expect("help delete", 0, "PurgeOnDelete")
	w.set("c", invoice{Note: "open"})
	w.expect("delete invoice c -dry-run", 0, "1 timers are deleted; 1 unfinished tasks continue")
	w.expect("cancel invoice c payment", 0)
	w.await("entity invoice c", 0, "!payment", "reminder")
	w.expect("delete invoice c", 0, "!tasks")
	w.expect("delete invoice c", 1, "no stored state, timers or tasks")

	const deletions = 30 // more than a throttled log would keep
	for range deletions {
		w.set("d", invoice{Cents: 1})
		w.expect("delete invoice d", 0)
	}
	if got := w.log.count("invoice/d: "); got != deletions {
		w.Errorf("the log has %d of %d deletions", got, deletions)
	}
}

func (w *workshop) wantRevenue(want int64) {
	w.Helper()
	w.await("projections", 0, "revenue +0 .* running")
	if got := w.revenue.Load(); got != want {
		w.Fatalf("got a revenue of %d, want %d", got, want)
	}
}

func (w *workshop) testSkip() {
	w.expect("resume-projection revenue", 1, "has not stopped")
	w.set("e", invoice{Cents: -1, Note: "bill"})
	w.set("e", invoice{Cents: 100, Note: "bill"})
	failing := regexp.MustCompile(`revenue +invoice +e +(\d+) +billed .*negative amount`)
	number := failing.FindStringSubmatch(w.await("projections", 1, failing.String()))[1]
	w.expect("projections"+withoutToken, 1, "stopped", "!billed|negative")
	w.expect("resume-projection revenue", 0, "tries again in 1 shards")
	w.expect("skip-event revenue invoice e 1e3", 1, "want the number")
	w.expect("skip-event revenue invoice f "+number, 1, "has not stopped at that record")
	skip := "skip-event revenue invoice e " + number
	for _, line := range []string{skip, "resume-projection revenue", "rebuild-projection revenue", "rebuild-projection -start revenue"} {
		w.expect(line+withoutToken, 1, "requires the node's token")
	}
	w.await(skip, 0, "skips record") // once it has failed again
	w.wantRevenue(100)
	w.expect("projections", 0, "may lack records that an operator has skipped")
	w.expect(skip, 1, "has not stopped at that record")
}

func (w *workshop) testRebuild() {
	w.refunds.Store(true)
	w.expect("rebuild-projection -start revenue", 1, "is not paused")
	w.expect("rebuild-projection revenue", 1, "add -accept-partial-history")
	w.expect("rebuild-projection revenue -accept-partial-history", 0, "is paused")
	w.set("e", invoice{Cents: 1000, Note: "bill"})
	w.expect("projections", 1, "is paused: .* -start revenue")
	w.expect("resume-projection revenue", 1, "is paused")
	w.revenue.Store(0)
	w.expect("rebuild-projection -start revenue", 0)
	w.wantRevenue(1099)
	w.expect("projections", 0, "!may lack")
}

// testChangedProgram repairs states that the program can no longer read.
func (w *workshop) testChangedProgram() {
	text := w.expect("state invoice a", 0)
	type total struct{ Total int }
	touch := entity.NewCommand[int](entity.Define[total]("invoice", entity.Version(2)), "touch")
	w.deploy(touch.Handle(func(c *entity.Context[total], n int) error { c.State.Total += n; return nil }))
	w.expect("replace-state invoice a "+edit(w.T, text), 1, `no type for version 1 .*\[2\]`)
	header, _, _ := strings.Cut(text, `"state"`)
	w.expect("replace-state invoice a "+edit(w.T, header+`"state": {"Total": 600}}`, `"version": 1`, `"version": 2`), 0)
	must(w.T, touch.Call(w.Context(), w.node, "a", 1))

	w.deploy(w.handlers()...)
	text = w.expect("state invoice a", 0, `"Total": 601`)
	w.expect("replace-state invoice a "+edit(w.T, text, `"version": 2`, `"version": 1`, "Total", "Cents"), 1, "upgrade it first")

	w.deploy(entity.Job("report", "0 0 29 2 *", "UTC", func(*entity.Attempt, time.Time) error { return nil }))
	w.expect("replace-state invoice a "+edit(w.T, text), 1, "no type for version 2")
	w.expect("delete invoice a", 0, "are deleted")
	w.await("cancel pando.job report tick", 1, "its schedule is part of the program")
}

func TestRepairsAreRelayed(t *testing.T) {
	runShop(t, func(s *shop) {
		s.send("x", "charge", 1)
		text := s.expect("state order x", 0, `"state": "charge"`)
		s.expect("replace-state order x "+edit(s.T, text, `"charge"`, "7"), 1, "does not fit the stored type")
		s.expect("replace-state order x "+edit(s.T, text, "charge", strings.Repeat("<", 1<<20)), 1, "too large to relay", "!may still")
		s.expect("replace-state order x "+edit(s.T, text, "charge", "paid"), 0)
		s.expect("cancel order x remind", 0)
		s.expect("entity order x", 0, `STATE.*\n  "paid"`, "!remind")
		s.expect("delete cart x", 1, "only typed entities")
		s.expect("state wallet x", 1, "only typed entities")
		s.expect("delete order x", 0)
		s.expect("entity order x", 0, "no stored state")
	})
}

// The check of the revision passes while the slow turn runs, so the replacement must repeat it.
func TestReplacementLosesToARunningTurn(t *testing.T) {
	runShop(t, func(s *shop) {
		s.send("x", "first", 1)
		path := edit(s.T, s.expect("state order x", 0), "first", "edited")
		go func() { _ = shopSet.Call(s.T.Context(), s.Node(2), "x", "slow") }() // the state shows its result
		time.Sleep(100 * time.Millisecond)
		s.expect("replace-state order x -dry-run "+path, 0)
		s.expect("replace-state order x "+path, 1, "has changed")
		s.expect("state order x", 0, "slow")
	})
}

func TestRepairsInterruptAStuckTimer(t *testing.T) {
	runShop(t, func(s *shop) {
		s.send("x", "hang later", 1)
		s.send("y", "hang later", 1)
		time.Sleep(11 * time.Second)
		s.expect("status", 1, "order has been in set .* -> .*pandoctl cancel, replace-state or delete")
		s.expect("replace-state order x "+edit(s.T, s.expect("state order x", 0), "hang later", "edited"), 0)
		s.expect("cancel order x hang", 0)
		s.expect("delete order y", 0)
		s.expect("entity order x", 0, `STATE.*\n  "edited"`, "!hang +set")
		s.expect("status", 0, "ignored their deadline")
		s.expect("stuck", 0, `order/x .*\(abandoned\)\n(  .*\n)+.*setOrder`)
		must(s.T, shopSet.Call(s.T.Context(), s.Node(2), "x", "works"))
		s.expect("entities", 0, "!pando.shard")
	})
}

func TestParkedTimerIsShown(t *testing.T) {
	due := time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)
	turn := typed.Turn{Clock: new(typed.Clock), Kind: typed.NewKind("typed:order"), ID: "x", In: new(durablepb.Invocation), Due: due}
	turn.ParkTimer("remind", "set", nil)
	parked := turn.Change().Timers[0]
	timer := &shardstate.Timer{Key: shardstate.Key{Kind: turn.Kind.Name}, Name: parked.Name, Due: parked.Due, Msg: shardstate.Message{Data: parked.Data}}
	var contents inspect.Contents
	typed.DescribeTimers(&contents, []*shardstate.Timer{timer})
	var out strings.Builder
	if printContents(&out, &contents); !strings.Contains(out.String(), "2030-01-02T03:04:05Z (parked)") {
		t.Errorf("got %q, want a parked timer", &out)
	}
}
