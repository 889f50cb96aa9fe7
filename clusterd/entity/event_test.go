package entity_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// journal is a kind with an event. Its balance counts the calls of write.
type journal struct {
	kind  *entity.Kind[account]
	run   entity.Command[int, account] // takes a script
	wrote entity.Event[string, account]
}

func newJournal(opts ...entity.KindOption) journal {
	k := entity.Define[account]("journal", opts...)
	return journal{k, entity.NewCommand[int](k, "run"), entity.NewEvent[string](k, "wrote")}
}

func (j journal) with(more ...entity.Handler) []entity.Handler {
	return append(more, j.run.Handle(func(c *turn, i int) error { return scripts.get(i)(c) }))
}

func (j journal) try(u *user, id string, f func(*turn)) error {
	return j.run.Call(u.within(20*time.Second), u, id, script(func(c *turn) error { f(c); return nil }))
}

func (j journal) tryWrite(u *user, id string, texts ...string) error {
	return j.try(u, id, func(c *turn) {
		c.State.Balance++
		for _, text := range texts {
			j.wrote.Emit(c, text)
		}
	})
}

func (j journal) write(u *user, id string, texts ...string) {
	u.Helper()
	u.must(j.tryWrite(u, id, texts...))
}

func (j journal) wantHistory(u *user, id, want string) {
	u.Helper()
	var texts []string
	var last uint64
	for r, err := range j.kind.History(u.Context(), u, id) {
		u.must(err)
		text, ok := j.wrote.From(r)
		equal(u, "the record is valid", ok && r.Number > last && r.ID == id && r.Time.Year() == 2000, true)
		texts, last = append(texts, text), r.Number
	}
	equal(u, "history of "+id, strings.Join(texts, " "), want)
}

func numbers(n int) (texts []string) {
	for i := range n {
		texts = append(texts, fmt.Sprint(i))
	}
	return texts
}

// onJournal is like onShardWith, and also passes the shard's user.
func onJournal(t *testing.T, handlers []entity.Handler, test func(*shard, *user)) {
	onShardWith(t, entity.Config{}, handlers, func(s *shard) { test(s, &s.user) })
}

func TestHistoryIsBoundedAndOutlivesItsEntity(t *testing.T) {
	j := newJournal(entity.KeepHistory(3))
	onJournal(t, j.with(), func(s *shard, u *user) {
		j.write(u, "ada", "a", "b")
		j.write(u, "bob", "x")
		s.restart(0, j.with()...)
		j.write(u, "ada", "c", "d")
		s.want(j.run.Call(s.soon(), s, "ada", script(func(c *turn) error { j.wrote.Emit(c, "no"); c.EraseHistory(); return errFunds })), rejected, "")
		s.must(j.kind.Delete(s.soon(), s, "ada"))
		j.wantHistory(u, "ada", "b c d")

		s.must(j.try(u, "ada", func(c *turn) { j.wrote.Emit(c, "erased"); c.EraseHistory() }))
		j.wantHistory(u, "ada", "erased")
		s.must(j.kind.EraseHistory(s.soon(), s, "ada"))
		j.wantHistory(u, "ada", "")
		j.wantHistory(u, "bob", "x")
		s.must(errors.Join(j.kind.EraseHistory(s.soon(), s, "bob"), j.kind.Delete(s.soon(), s, "bob")))
		advance(time.Hour)
		equal(s, "bytes", s.state.HeapBytes(), 0)
	})
}

func TestExpiryErasesOnlyBoundedHistory(t *testing.T) {
	for want, keep := range map[string]entity.KindOption{"": entity.KeepHistory(5), "a": entity.KeepFullHistory()} {
		j := newJournal(keep, entity.ExpireAfter(time.Hour))
		onJournal(t, j.with(), func(_ *shard, u *user) {
			j.write(u, "ada", "a")
			advance(2 * time.Hour)
			j.wantHistory(u, "ada", want)
		})
	}
}

func TestLongHistoryIsReadInBothDirections(t *testing.T) {
	j := newJournal(entity.KeepHistory(1000))
	onJournal(t, j.with(), func(s *shard, u *user) {
		want := numbers(600)
		j.write(u, "ada", want...)
		for range 4 {
			want = append(want, strings.Repeat("x", 1<<20-2))
			j.write(u, "ada", want[len(want)-1])
		}
		j.wantHistory(u, "ada", strings.Join(want, " "))
		next := uint64(len(want))
		caller.Of(s.sys).History(s.soon(), "ada", &durablepb.HistoryRequest{Kind: "typed:journal", NewestFirst: true}, func(e *durablepb.FeedEntry) bool {
			equal(s, "number", e.Number%1000, next)
			next--
			return true
		})
		equal(s, "unread events", next, 0)
	})
}

func TestInvalidEventFailsItsTurn(t *testing.T) {
	j, foreign := newJournal(entity.KeepHistory(3)), entity.NewEvent[int](entity.Define[account]("other"), "e")
	onJournal(t, j.with(), func(s *shard, u *user) {
		s.want(j.tryWrite(u, "ada", "ok", "\x00"), permanent, "encode the event journal.wrote")
		s.want(j.tryWrite(u, "ada", strings.Repeat("x", 1<<20)), permanent, "the limit is")
		s.want(j.tryWrite(u, "ada", slices.Repeat([]string{"x"}, 20_000)...), permanent, "events of one turn exceed")
		s.want(j.try(u, "ada", func(c *turn) {
			c.State.Notes = []string{strings.Repeat("x", 3<<20-10_000)}
			j.wrote.Emit(c, c.State.Notes[0][:20_000])
		}), permanent, "stores more than")
		s.want(j.try(u, "ada", func(c *turn) { foreign.Emit(c, 1) }), permanent, "does not belong")
		s.set(func() { s.capacity = entities.Capacity{MemoryFull: true} })
		s.want(j.try(u, "ada", func(c *turn) { j.wrote.Emit(c, "x") }), retryable, "memory limit")
		s.must(j.kind.EraseHistory(s.soon(), s, "bob"))
		j.wantHistory(u, "ada", "")
	})
}

func TestEventsAreReadUnderFormerNames(t *testing.T) {
	type message = *wrapperspb.StringValue
	var got recorder
	version := func(name string, aliases ...string) (journal, entity.Event[message, account], entity.Handler) {
		j := newJournal(entity.KeepHistory(5))
		e := entity.NewEvent[message](j.kind, name, aliases...)
		return j, e, report.Handle(entity.OnEvent(e, func(_ *entity.Attempt, r entity.Record[message]) error { return got.add(r.Name + ":" + r.Value.Value) }))
	}
	j, old, _ := version("old")
	onJournal(t, j.with(), func(s *shard, u *user) {
		s.must(j.try(u, "ada", func(c *turn) { old.Emit(c, wrapperspb.String("a")); j.wrote.Emit(c, "skipped") }))
		history := func(j journal) (text string) {
			for r, err := range j.kind.History(s.soon(), s, "ada") {
				text += fmt.Sprintf("%s(%s)", r.Name, classOf(err))
			}
			return text
		}

		j, _, project := version("new")
		s.restart(0, j.with(project)...)
		u.wantStopped(`no event with the name or alias "old"`)
		equal(s, "history", history(j), "old(permanent)wrote()")

		j, _, project = version("new", "old")
		s.restart(0, j.with(project)...)
		got.want(u, "new:a")
		equal(s, "history", history(j), "new()wrote()")
	})
}

func TestHostReportsMistakesInEventsAndProjections(t *testing.T) {
	j, r := newJournal(), new(recorder)
	twice, lossy := newJournal(), newJournal()
	entity.NewEvent[int](twice.kind, "other", "wrote")
	entity.NewEvent[map[string]any](lossy.kind, "lossy")
	for want, handlers := range map[string][]entity.Handler{
		`"wrote" is declared twice`:    twice.with(),
		"event lossy":                  lossy.with(),
		"positive limit":               newJournal(entity.KeepHistory(-1)).with(),
		"keeps histories in memory":    newJournal(entity.KeepFullHistory()).with(),
		"no sources":                   j.with(report.Handle()),
		"source 1 lacks":               j.with(report.Handle(entity.OnEvent[*entity.Attempt](j.wrote, nil))),
		"source 2 repeats":             j.with(report.Handle(r.events(j), r.events(j))),
		"two handlers":                 j.with(report.Handle(r.events(j)), report.Handle(r.states(j))),
		"no handlers for kind journal": {report.Handle(r.events(j))},
		`name "a b"`:                   j.with(entity.NewProjection("a b").Handle(r.events(j))),
		"sink is nil":                  j.with(entity.ProjectInto(nil, report, r.events(j))),
	} {
		if err := entity.Host(embedded.New(durable.Config{}), handlers...).Install(nil); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
