package entity_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck/valuescan"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// These tests run a program that the check of stored types refuses, on the only node.

func TestRefusedProgramAnswersOnlyQueries(t *testing.T) {
	onShard(t, func(s *shard) {
		old, changed := newCell[wide](), newCell[int]()
		s.must(old.write(s, wide{1, 2}))
		s.wantPart("the first program", s.missingTypes(), "")
		s.restart(0, changed.handlers...)
		s.want(changed.set.Call(s.soon(), s, "b", 1, entity.Key("k")), retryable, wideToInt)
		s.want(changed.kind.Rewrite(s.soon(), s, "a"), retryable, wideToInt)
		s.must(errOf(changed.get.Call(s.soon(), s, "b", none{})))
		s.deployTypes(old.handlers, "")
		s.must(old.set.Call(s.soon(), s, "b", wide{}, entity.Key("k")))
	})
}

func TestRefusedProgramStoresNoRenamedField(t *testing.T) {
	for _, way := range []string{"item", "event", "timer", "task", "state"} {
		for _, recordable := range []bool{true, false} {
			t.Run(fmt.Sprint(way, "/recordable=", recordable), func(t *testing.T) {
				onShard(t, func(s *shard) {
					old, renamed := newDepot(way, inCents{7}), newDepot(way, inAmount{7})
					old.leaveWork(s)
					s.restartWith(func(b *backend) {
						b.intercept = func(m message) bool {
							call, _ := m.body.(*durablepb.Call)
							return !recordable && m.kind == typecheck.CatalogKind && !call.GetQuery()
						}
					}, renamed.handlers...)
					advance(time.Minute)
					renamed.wantCount(s, 0)
					s.want(renamed.store.Call(s.soon(), s, "called", none{}), retryable, renameText)
					s.deployTypes(old.handlers, "")
					old.wantCount(s, 1)
				})
			})
		}
	}
}

func TestRefusedProgramExpiresNothing(t *testing.T) {
	onShard(t, func(s *shard) {
		old := newCell[wide]()
		s.must(newCell[wide](entity.ExpireAfter(time.Hour)).write(s, wide{1, 2}))
		s.wantPart("the first program", s.missingTypes(), "")
		s.deployTypes(newCell[int](entity.ExpireAfter(time.Hour)).handlers, wideToInt)
		advance(2 * time.Hour)
		old.wantState(s, "{1 2}")
	})
}

func TestRefusedProgramNeverGivesUpSends(t *testing.T) {
	onShard(t, func(s *shard) {
		old := newCell[wide]()
		s.deployTypes(append(program(), old.handlers...), "")
		s.must(old.set.Call(s.soon(), s, "a", wide{1, 2}))
		stall[*durablepb.Delivery](s, 100)
		s.do("ada", func(c *turn) { add.Send(c, "bob", 1); old.set.Send(c, "a", wide{3, 4}) })
		s.restart(24*time.Hour, newCell[int]().handlers...) // it also lacks the accounts
		advance(2 * time.Hour)
		s.deployTypes(append(program(), old.handlers...), "")
		s.wantBalance("bob", 1)
		old.wantState(s, "{3 4}")
	})
}

func TestRefusedProgramBuildsIndexOnceItIsAccepted(t *testing.T) {
	onShard(t, func(s *shard) {
		old, changed := newCell[int](), newCell[int8]()
		s.deployTypes(old.handlers, "")
		s.must(old.set.Call(s.soon(), s, "small", 7))
		s.must(old.set.Call(s.soon(), s, "large", 700))
		index := entity.NewIndex[int8](changed.kind, "all")
		s.deployTypes(append(changed.handlers, index.Handle(func(_ string, n *int8) (group, order string, row int8) { return "all", "", *n })), "int8")
		advance(10 * time.Minute)
		s.want(errOf(index.List.Call(s.soon(), s, "all", entity.Span[string]{})), retryable, "")
		s.must(changed.kind.Delete(s.soon(), s, "large"))
		s.wantPart("not ready", s.missingTypes(), "")
		rows, err := index.List.Call(s.soon(), s, "all", entity.Span[string]{})
		s.must(err)
		equal(s, "rows", len(rows), 1)
	})
}

func TestRefusedProgramReplacesStateUnlessThatDamagesIndex(t *testing.T) {
	for way, refusal := range map[string]string{"item": "", "index": "from int64 to string"} {
		onShard(t, func(s *shard) {
			newDepot(way, 7).leaveWork(s)
			s.deployTypes(newDepot(way, "seven").handlers, "from int64 to string")
			operator, key := caller.Of(s.System()), shardstate.Key{Kind: "typed:depot", ID: "old"}
			state, _ := operator.EditableState(s.soon(), key)
			outcome := operator.Repair(s.soon(), key, typed.Repair{Revision: state.Revision, Version: 1, State: []byte("5")})
			s.wantPart(way, outcome.Text, refusal)
		})
	}
}

func TestOnlyChangedProgramWaitsForOtherShards(t *testing.T) {
	for name, tt := range map[string]struct {
		next  depot
		waits bool
	}{
		"same type":     {next: newDepot("item", inCents{7})},
		"added field":   {next: newDepot("item", inBoth{7, 7})},
		"narrower type": {next: newDepot("item", struct{ Cents int8 }{7}), waits: true},
	} {
		t.Run(name, func(t *testing.T) {
			onShard(t, func(s *shard) {
				newDepot("item", inCents{7}).leaveWork(s)
				began := time.Now()
				s.restartWith(func(b *backend) {
					b.intercept = func(m message) bool {
						call, _ := m.body.(*durablepb.Call)
						isCheck := call.GetMethod() == typed.NamesQuery || call.GetMethod() == valuescan.Query
						return isCheck && time.Since(began) < 5*time.Second
					}
				}, tt.next.handlers...)
				s.rt.CheckStoredNames()
				s.must(tt.next.store.Call(s.Context(), s, "called", none{}))
				equal(s, "the first write has waited", time.Since(began) > 0, tt.waits)
			})
		})
	}
}

func TestRefusedTimerPrecedesCallsOnceProgramIsAccepted(t *testing.T) {
	onShard(t, func(s *shard) {
		old, changed := newCell[wide](), newCell[int]()
		s.deployTypes(append(program(), old.handlers...), "")
		s.must(old.set.Call(s.soon(), s, "a", wide{1, 2}))
		s.do("ada", func(c *turn) { note.After(c, "t", time.Second, "timer") })
		s.deployTypes(append(program(), changed.handlers...), wideToInt)
		advance(10 * time.Second) // the timer's next attempt is almost a minute away
		s.wantNotes("ada", "")
		s.must(changed.kind.Delete(s.soon(), s, "a"))
		s.must(note.Call(s.Context(), s, "ada", "call"))
		s.wantNotes("ada", "timer call")
	})
}
