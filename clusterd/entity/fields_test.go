package entity_test

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
)

// wantFieldAlert checks a part of the alerts about fields, or that there are none.
func (u *user) wantFieldAlert(want string) {
	u.Helper()
	got := ""
	for _, f := range health.Findings(u.System()) {
		if f.Condition == health.FieldsUnknown {
			got += f.Text + ": " + f.Remedy + "\n"
		}
	}
	u.wantPart("alerts", got, want)
}

func (u *user) wantPart(what, got, want string) {
	u.Helper()
	if !strings.Contains(got, want) || want == "" && got != "" {
		u.Errorf("%s: got %q, want %q", what, got, want)
	}
}

// deployTypes restarts the shard with a program, and checks why its node is not ready.
func (s *shard) deployTypes(handlers []entity.Handler, notReady string) {
	s.Helper()
	s.restart(0, handlers...)
	s.wantPart("not ready", s.missingTypes(), notReady)
}

func TestOlderProgramKeepsUnknownNestedField(t *testing.T) {
	onShard(t, func(s *shard) {
		newer, older := newCell[[]wide](), newCell[[]narrow]()
		s.must(newer.write(s, []wide{{2, 20}, {1, 10}}))
		s.must(older.write(s, []narrow{{1}, {2}, {3}}))
		s.wantFieldAlert("")
		newer.wantState(s, "[{1 10} {2 20} {3 0}]")
	})
}

func TestFieldThatCannotBeKeptIsReportedAndCanBeDropped(t *testing.T) {
	onShard(t, func(s *shard) {
		newer, older := newCell[[]wide](), newCell[[]narrow]()
		s.must(newer.write(s, []wide{{1, 10}, {2, 20}, {3, 0}}))
		s.must(older.write(s, []narrow{{1}, {2}, {4}}))
		s.want(older.write(s, []narrow{{1}, {5}}), retryable, `would lose the stored "B"`)
		s.wantFieldAlert(`entity.DropFields[[]entity_test.narrow]("B")`)
		advance(time.Hour)
		s.wantFieldAlert("")
		newer.wantState(s, "[{1 10} {2 20} {4 0}]")

		s.must(newCell[[]narrow](entity.DropFields[[]narrow]("B")).write(s, []narrow{{1}, {5}}))
		s.wantFieldAlert("")
		newer.wantState(s, "[{1 0} {5 0}]")
	})
}

func TestOtherVersionMayLoseZeroAndDroppedFields(t *testing.T) {
	read := entity.ReadVersion(1, func(from *narrow, to *int) { *to = from.A })
	for b, next := range []cell[int]{newCell[int](entity.Version(2), read), newCell[int](entity.Version(2), read, entity.DropFields[narrow]("B"))} {
		onShard(t, func(s *shard) {
			s.must(errors.Join(newCell[wide]().write(s, wide{1, b}), next.write(s, 2)))
			next.wantState(s, "2")
		})
	}
}

func TestMistakenDropFieldsFailsHost(t *testing.T) {
	for want, opt := range map[string]entity.KindOption{
		"still has that field":       entity.DropFields[wide]("b"),
		"does not use that type":     entity.DropFields[narrow]("C"),
		"has no fields":              entity.DropFields[time.Time]("C"),
		"number of a protobuf field": entity.DropFields[wrapperspb.Int64Value]("value"),
	} {
		err := entity.Host(new(backend), newCell[wide](opt).handlers...).Install(nil)
		(&user{TB: t}).wantPart("error", fmt.Sprint(err), want)
	}
}

// These types omit empty fields, so no value reveals the rename by itself.
type (
	inCents struct {
		Cents int `json:",omitempty"`
	}
	inAmount struct {
		Amount int `json:",omitempty"`
	}
	inBoth struct {
		Cents, Amount int `json:",omitempty"`
	}
	retagged struct {
		Amount int `json:"Cents"`
	}
)

const renameText = `lost "Cents" and gained "Amount"`

// till is a program that can store a V in every way, and notes the first field of each V that it is given.
type till[V any] struct {
	kind     *entity.Kind[V]
	store    entity.Command[string, V] // takes the way
	look     entity.Query[none, none, V]
	take     entity.Command[V, V]
	price    entity.Query[none, V, V]
	handlers []entity.Handler
	project  entity.Handler
	stuck    bool // tasks and the handlers of their outcomes fail
	seen     registry[int64]
}

func newTill[V any](value V, opts ...entity.KindOption) *till[V] {
	k := entity.Define[V]("till", append(opts, entity.KeepHistory(10))...)
	p := &till[V]{
		kind: k, store: entity.NewCommand[string](k, "store"), look: entity.NewQuery[none, none](k, "look"),
		take: entity.NewCommand[V](k, "take"), price: entity.NewQuery[none, V](k, "price"),
	}
	charge, quote := entity.NewTask[V, none](k, "charge"), entity.NewTask[none, V](k, "quote")
	deny, back, paid := entity.NewCommand[V](k, "deny"), entity.NewFallback[V](k, "back"), entity.NewEvent[V](k, "paid")
	see := func(v V) error { p.seen.add(reflect.ValueOf(v).Field(0).Int()); return nil }
	p.project = entity.NewProjection("sales").Handle(
		entity.OnEvent(paid, func(_ *entity.Attempt, r entity.Record[V]) error { return see(r.Value) }),
		entity.OnState(k, func(_ *entity.Attempt, r entity.Record[*V]) error { return see(*r.Value) }),
	)
	p.handlers = []entity.Handler{
		p.look.Handle(func(v *V, _ none) (none, error) { return none{}, see(*v) }),
		p.take.Handle(func(_ *entity.Context[V], v V) error { return see(v) }),
		p.price.Handle(func(*V, none) (V, error) { return value, nil }),
		deny.Handle(func(*entity.Context[V], V) error { return errFunds }),
		back.Handle(func(_ *entity.Context[V], f entity.FailedSend[V]) error { return see(f.Request) }),
		charge.Handle(func(_ *entity.Attempt, v V) (none, error) {
			if p.stuck {
				return none{}, errors.New("not now")
			}
			return none{}, see(v)
		}, nil, entity.GiveUpAfter(time.Minute)),
		quote.Handle(func(*entity.Attempt, none) (V, error) { return value, nil },
			func(_ *entity.Context[V], _ none, v V, _ error) error {
				if p.stuck { // so the outcome is stored
					return errors.New("not now")
				}
				return see(v)
			}),
		p.store.Handle(func(c *entity.Context[V], way string) error {
			map[string]func(){
				"state":    func() { *c.State = value },
				"timer":    func() { p.take.After(c, "t", time.Second, value) },
				"send":     func() { p.take.Send(c, "b", value) },
				"fallback": func() { deny.SendOr(c, "b", value, back) },
				"task":     func() { charge.Start(c, "", value) },
				"outcome":  func() { quote.Start(c, "", none{}) },
				"event":    func() { paid.Emit(c, value) },
			}[way]()
			return nil
		}),
	}
	return p
}

func (p *till[V]) wantSeen(t testing.TB, want string) {
	t.Helper()
	advance(0)
	equal(t, "values given to handlers", fmt.Sprint(p.seen.all), want)
}

func TestStoredValueWithRenamedFieldWaitsForRemedy(t *testing.T) {
	for _, way := range []string{"state", "timer", "send", "fallback", "task", "outcome", "event"} {
		for _, remedy := range []string{"tag", "drop"} {
			t.Run(way+"/"+remedy, func(t *testing.T) {
				onShard(t, func(s *shard) {
					old := newTill(inCents{500})
					old.stuck = true
					s.deployTypes(old.handlers, "")
					stalled := stall[*durablepb.Delivery](s, 100)
					if s.must(old.store.Call(s.Context(), s, "a", way)); way == "fallback" {
						(<-stalled).deliver()
					}
					renamed := newTill(inAmount{})
					s.deployTypes(append(renamed.handlers, renamed.project), renameText)
					renamed.wantSeen(s, "[]")

					s.cfg.IgnoreMissingTypes = true // now each value is refused by itself
					s.deployTypes(append(renamed.handlers, renamed.project), "")
					s.cfg.IgnoreMissingTypes = false
					advance(10 * time.Minute)
					renamed.wantSeen(s, "[]")
					s.wantFieldAlert(renameText)
					s.wantFieldAlert(`entity.DropFields[entity_test.inAmount]("Cents")`)

					if remedy == "tag" {
						fixed := newTill(retagged{})
						s.deployTypes(append(fixed.handlers, fixed.project), "")
						fixed.wantSeen(s, "[500]")
					} else {
						declared := newTill(inAmount{}, entity.DropFields[inAmount]("Cents"))
						s.deployTypes(append(declared.handlers, declared.project), "")
						declared.wantSeen(s, "[0]")
					}
					s.wantFieldAlert("")
					s.wantParked(0)
				})
			})
		}
	}
}

func TestRenamedFieldOfStateHarmsOnlyItsEntities(t *testing.T) {
	onShard(t, func(s *shard) {
		old, renamed := newTill(inCents{500}), newTill(inAmount{7})
		s.deployTypes(old.handlers, "")
		s.must(old.store.Call(s.Context(), s, "a", "state"))
		s.cfg.IgnoreMissingTypes = true
		s.deployTypes(renamed.handlers, "")
		s.want(errOf(renamed.look.Call(s.soon(), s, "a", none{})), retryable, renameText)
		s.want(renamed.store.Call(s.soon(), s, "a", "state"), retryable, renameText)
		s.must(renamed.store.Call(s.soon(), s, "b", "state"))

		s.cfg.IgnoreMissingTypes = false
		s.deployTypes(old.handlers, "")
		s.must(errOf(old.look.Call(s.soon(), s, "a", none{})))
		s.want(errOf(old.look.Call(s.soon(), s, "b", none{})), retryable, `lost "Amount" and gained "Cents"`)
		old.wantSeen(s, "[500]")
	})
}

func TestCallerWithRenamedFieldIsTold(t *testing.T) {
	onShard(t, func(s *shard) {
		host, caller := newTill(inCents{500}), newTill(inAmount{})
		s.deployTypes(host.handlers, "")
		s.must(errors.Join(host.store.Call(s.Context(), s, "a", "state"), host.store.Call(s.Context(), s, "a", "event")))
		s.want(caller.take.Call(s.soon(), s, "a", inAmount{1}), permanent, `lost "Amount" and gained "Cents"`)
		s.set(func() { s.upgrading = true })
		s.want(caller.take.Call(s.soon(), s, "a", inAmount{1}), retryable, `lost "Amount"`)
		s.want(errOf(caller.price.Call(s.soon(), s, "a", none{})), permanent, renameText)
		var listed, history error
		for _, listed = range caller.kind.List(s.Context(), s) {
		}
		for _, history = range caller.kind.History(s.Context(), s, "a") {
		}
		s.want(listed, retryable, renameText)
		s.want(history, permanent, renameText)
		host.wantSeen(s, "[]")
	})
}

func TestRenameInTypeThatIsNotStored(t *testing.T) {
	onShard(t, func(s *shard) {
		old, renamed := newTill(inCents{}), newTill(inAmount{7})
		s.deployTypes(old.handlers, "")
		s.restart(0, renamed.handlers...)
		s.set(func() { s.upgrading = true })
		s.wantPart("beside the old program", s.missingTypes(), renameText)
		s.deployTypes(renamed.handlers, "")
		s.want(old.take.Call(s.soon(), s, "a", inCents{1}), permanent, renameText)
		s.must(renamed.store.Call(s.soon(), s, "a", "state"))
		s.deployTypes(renamed.handlers, "")
	})
}

func TestOmittedFieldIsNoRename(t *testing.T) {
	onShard(t, func(s *shard) {
		older, newer := newTill(inCents{}), newTill(inBoth{Amount: 7})
		s.deployTypes(older.handlers, "")
		s.must(newer.take.Call(s.soon(), s, "a", inBoth{Amount: 7}))
		s.deployTypes(newer.handlers, "")
		s.must(errOf(older.price.Call(s.soon(), s, "a", none{})))
		s.must(errors.Join(newer.store.Call(s.soon(), s, "a", "state"), newer.store.Call(s.soon(), s, "a", "timer")))
		s.deployTypes(older.handlers, "")
		older.wantSeen(s, "[0 0]")
		s.wantFieldAlert("")
	})
}

func TestFieldMovedBehindNilPointerIsRefused(t *testing.T) {
	type before struct {
		A, B  int
		Inner *narrow
	}
	type after struct {
		A     int
		Inner *wide
	}
	onShard(t, func(s *shard) {
		old, moved := newTill(before{B: 500}), newTill(after{})
		s.deployTypes(old.handlers, "")
		s.must(old.store.Call(s.soon(), s, "a", "timer"))
		s.deployTypes(moved.handlers, `lost "B" and gained "Inner.B"`)
		moved.wantSeen(s, "[]")
	})
}

func TestRenumberedProtobufFieldIsRefused(t *testing.T) {
	type after = descriptorpb.ServiceOptions // it lacks the field 1
	old := entity.NewCommand[none](entity.Define[wrapperspb.Int64Value]("till"), "set")
	renumbered := func(opts ...entity.KindOption) []entity.Handler {
		set := entity.NewCommand[none](entity.Define[after]("till", opts...), "set")
		return []entity.Handler{set.Handle(func(*entity.Context[after], none) error { return nil })}
	}
	onShard(t, func(s *shard) {
		s.deployTypes([]entity.Handler{old.Handle(func(c *entity.Context[wrapperspb.Int64Value], _ none) error { c.State.Value++; return nil })}, "")
		s.must(old.Call(s.soon(), s, "a", none{}))
		s.deployTypes(renumbered(), `lost "1" (value) and gained "33" (deprecated)`)
		s.want(old.Call(s.soon(), s, "a", none{}), retryable, `DropFields[descriptorpb.ServiceOptions]("1")`)
		s.deployTypes(renumbered(entity.DropFields[after]("1")), "")
		s.must(old.Call(s.soon(), s, "a", none{}))
	})
}

func TestOnlyDoubtfulValuesNeedRecordedFields(t *testing.T) {
	onShard(t, func(s *shard) {
		older, newer := newTill(inCents{1}), newTill(inBoth{Amount: 7})
		setAvailable := func(available bool) {
			s.set(func() { s.intercept = func(m message) bool { return !available && m.kind == typecheck.CatalogKind } })
		}
		s.deployTypes(newer.handlers, "")
		s.must(newer.store.Call(s.soon(), s, "a", "state"))
		s.cfg.IgnoreMissingTypes = true // or nothing is written without the record
		s.restart(0, older.handlers...)
		setAvailable(false)
		s.wantPart("not ready", s.missingTypes(), "")
		s.must(older.store.Call(s.soon(), s, "b", "state"))
		s.want(errOf(older.look.Call(s.within(10*time.Second), s, "a", none{})), retryable, "")
		setAvailable(true)
		advance(time.Minute)
		setAvailable(false) // the node has a copy now
		s.must(older.store.Call(s.Context(), s, "a", "state"))
	})
}

func TestReplyWithAddedFieldNeedsNoRecordedFields(t *testing.T) {
	onShardWith(t, entity.Config{}, newTill(inBoth{Amount: 7}).handlers, func(s *shard) {
		s.set(func() { s.intercept = func(m message) bool { return m.kind == typecheck.CatalogKind } })
		s.must(errOf(newTill(inCents{}).price.Call(s.soon(), s, "a", none{})))
	})
}

// renameWarnings collects log lines about renamed fields.
type renameWarnings struct{ registry[string] }

func (w *renameWarnings) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte("may have been renamed")) {
		w.add(strings.ReplaceAll(string(line), `\`, ""))
	}
	return len(line), nil
}

// Releases before protocol version 4 stored no catalog.
func TestRenameOnlyWarnsIfValuesPredateTheCatalog(t *testing.T) {
	old, renamed := newTill(inCents{500}), newTill(struct{ Amount int }{7})
	warnings := new(renameWarnings)
	onShardWith(t, entity.Config{}, old.handlers, func(s *shard) {
		s.must(old.store.Call(s.Context(), s, "a", "state"))
		s.plant(&durablepb.Change{Kind: typecheck.CatalogKind, Id: "till", Delete: true})
		s.logTo = slog.NewTextHandler(warnings, nil)
		s.deployTypes(renamed.handlers, "")
		s.must(errOf(renamed.look.Call(s.Context(), s, "a", none{})))
		s.must(old.take.Call(s.Context(), s, "a", inCents{1}))
		s.must(errOf(old.price.Call(s.Context(), s, "a", none{})))
		s.deployTypes(newTill(narrow{}).handlers, `lost "Amount" and gained "A"`)
	})
	(&user{TB: t}).wantPart("warnings", fmt.Sprint(warnings.all), `type="till state version 1" change="`+renameText)
}
