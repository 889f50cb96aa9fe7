package entity_test

import (
	"testing"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/fieldguard"
	"github.com/pando-go/pando/clusterd/internal/entities/valuescan"
)

const wideToInt = "changed its type from struct to int64"

// interceptValues counts the queries for stored values, and drops them if the shard is to be unavailable.
func (s *shard) interceptValues(available bool) *registry[string] {
	queries := new(registry[string])
	s.set(func() {
		s.intercept = func(m message) bool {
			call, _ := m.body.(*durablepb.Call)
			if call.GetMethod() != valuescan.Query {
				return false
			}
			queries.add(m.id)
			return !available
		}
	})
	return queries
}

func TestBrokenProgramThatRecordsFirstBlocksNoOther(t *testing.T) {
	onShard(t, func(s *shard) {
		right, broken := newCell[wide](), newCell[int]()
		s.must(right.write(s, wide{1, 2}))
		const withoutTypes = `{"state version 1":{"entries":[{"structs":[{"fields":[{"name":"A"},{"name":"B"}]}]}]}}`
		s.plant(&durablepb.Change{Kind: fieldguard.CatalogKind, Id: "cell", Replace: true, State: []byte("\x01" + withoutTypes)})
		s.deployTypes(broken.handlers, "")
		s.deployTypes(right.handlers, "")
		s.deployTypes(broken.handlers, wideToInt)

		s.restart(0, right.handlers...)
		queries := s.interceptValues(true)
		s.wantPart("not ready", s.missingTypes(), "")
		equal(s, "queries for values that were checked before", len(queries.all), 0)

		s.cfg.IgnoreMissingTypes = true
		s.deployTypes(broken.handlers, "")
	})
}

func TestValuesOfUnavailableShardAreCheckedWhenItReturns(t *testing.T) {
	onShard(t, func(s *shard) {
		s.must(newCell[wide]().write(s, wide{1, 2}))
		s.wantPart("the first program", s.missingTypes(), "")
		s.restart(0, newCell[int]().handlers...)
		s.interceptValues(false)
		s.wantPart("before the shard is available", s.missingTypes(), "")
		s.interceptValues(true)
		s.wantPart("once it is", s.missingTypes(), wideToInt)
		s.interceptValues(false)
		s.wantPart("when it fails again", s.missingTypes(), wideToInt)
	})
}

func TestTypeOfRunningProgramStaysRecorded(t *testing.T) {
	onShard(t, func(s *shard) {
		old, changed := newCell[wide](), newCell[int]()
		s.deployTypes(old.handlers, "")
		s.restart(0, changed.handlers...)
		s.set(func() { s.upgrading = true })
		s.wantPart("while nothing is stored", s.missingTypes(), "")
		s.must(old.write(s, wide{1, 2})) // it records nothing, like a node that is running already
		s.deployTypes(changed.handlers, wideToInt)
	})
}

func TestTimersOfUnconvertedShardAreChecked(t *testing.T) {
	old, renamed := newTill(inCents{500}), newTill(inAmount{})
	(&shard{unconverted: true}).runTest(t, old.handlers, func(s *shard) {
		s.wantPart("the first program", s.missingTypes(), "")
		s.must(old.store.Call(s.Context(), s, "a", "timer"))
		s.deployTypes(renamed.handlers, renameText)
	})
}
