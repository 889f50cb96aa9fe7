package entity_test

import (
	"errors"
	"fmt"
	"math/big"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// cell is one program's declaration of a kind whose state can be set and read.
type cell[S any] struct {
	kind     *entity.Kind[S]
	set      entity.Command[S, S]
	get      entity.Query[none, S, S]
	handlers []entity.Handler
}

func newCell[S any](opts ...entity.KindOption) (c cell[S]) {
	c.kind = entity.Define[S]("cell", opts...)
	c.set, c.get = entity.NewCommand[S](c.kind, "set"), entity.NewQuery[none, S](c.kind, "get")
	c.handlers = []entity.Handler{
		c.set.Handle(func(c *entity.Context[S], v S) error { *c.State = v; return nil }),
		c.get.Handle(func(v *S, _ none) (S, error) { return *v, nil }),
	}
	return c
}

// write restarts the shard with the cell's program, and sets the state.
func (c cell[S]) write(s *shard, v S) error {
	s.restart(0, c.handlers...)
	return c.set.Call(s.soon(), s, "a", v)
}

// wantState restarts the shard with the cell's program, and checks the state.
func (c cell[S]) wantState(s *shard, want string) {
	s.Helper()
	s.restart(0, c.handlers...)
	got, err := c.get.Call(s.soon(), s, "a", none{})
	s.must(err)
	equal(s, "state", fmt.Sprint(got), want)
}

func TestTypesWithMarshalersAreStored(t *testing.T) {
	type state struct {
		At    time.Time
		Sum   *big.Int
		Cache func() `json:"-"`
	}
	onShard(t, func(s *shard) {
		c := newCell[state]()
		s.must(c.write(s, state{At: time.Unix(0, 1).UTC(), Sum: new(big.Int).Lsh(big.NewInt(1), 70)}))
		c.wantState(s, "{1970-01-01 00:00:00.000000001 +0000 UTC 1180591620717411303424 <nil>}")
	})
}

func TestProtobufStateKeepsUnknownFields(t *testing.T) {
	type number = wrapperspb.Int64Value
	sum := entity.NewMethod[*number, *number](entity.Define[number]("sum"), "add")
	handler := sum.Handle(func(c *entity.Context[number], n *number) (*number, error) {
		c.State.Value += n.Value
		return c.State, nil
	})
	onShardWith(t, entity.Config{}, []entity.Handler{handler}, func(s *shard) {
		s.plant(&durablepb.Change{Kind: "typed:sum", Id: "newer", Replace: true, State: []byte("\x01\x10\x07")})
		for id, want := range map[string]string{"plain": "\x01", "newer": "\x01\x10\x07"} {
			for _, step := range [][2]int64{{2, 2}, {0, 2}, {-2, 0}} {
				got, err := sum.Call(s.Context(), s, id, wrapperspb.Int64(step[0]))
				s.must(err)
				equal(s, "sum", got.Value, step[1])
			}
			equal(s, "stored state", string(s.state.Get(shardstate.Key{Kind: "typed:sum", ID: id}).State), want)
		}
	})
}

type (
	narrow struct{ A int }
	wide   struct{ A, B int }
)

func TestOlderProgramKeepsUnknownTopLevelField(t *testing.T) {
	onShard(t, func(s *shard) {
		s.must(newCell[wide]().write(s, wide{1, 2}))
		s.must(newCell[narrow]().write(s, narrow{3}))
		newCell[wide]().wantState(s, "{3 2}")
	})
}

func TestNewVersionRollsOutInTwoSteps(t *testing.T) {
	original := newCell[int]()
	reader := newCell[int](entity.ReadVersion(2, func(from *narrow, to *int) { *to = from.A }))
	writer := newCell[narrow](entity.Version(2), entity.ReadVersion(1, func(from *int, to *narrow) { to.A = *from }))
	onShard(t, func(s *shard) {
		s.must(reader.write(s, 1))
		writer.wantState(s, "{1}")
		s.must(writer.write(s, narrow{1})) // without a change it does not upgrade the state
		original.wantState(s, "1")
		s.must(writer.write(s, narrow{2}))
		reader.wantState(s, "2")
		s.want(reader.write(s, 3), retryable, "version 2")
		s.want(original.write(s, 3), retryable, "version 2")
		s.want(newCell[int](entity.Version(3)).write(s, 3), permanent, "no ReadVersion")
	})
}

func TestRollbackAcrossVersionsRaisesAlert(t *testing.T) {
	readNew := entity.ReadVersion(2, func(from *narrow, to *int) { *to = from.A })
	onShard(t, func(s *shard) {
		s.must(newCell[narrow](entity.Version(2)).write(s, narrow{2}))
		s.want(newCell[int](readNew).write(s, 3), retryable, "version 2")
		s.wantFieldAlert("entity.Version(3)")

		remedy := newCell[int](entity.Version(3), readNew)
		remedy.wantState(s, "2")
		s.must(remedy.write(s, 3))
		s.wantFieldAlert("")
	})
}

func TestUnknownFieldsDoNotLeakIntoAnotherVersion(t *testing.T) {
	type changed struct{ B string }
	onShard(t, func(s *shard) {
		s.must(newCell[wide]().write(s, wide{1, 2}))
		incomplete := newCell[changed](entity.Version(2), entity.ReadVersion(1, func(_ *narrow, to *changed) { to.B = "old" }))
		s.want(incomplete.write(s, changed{"new"}), retryable, "ReadVersion(1)")
		incomplete.wantState(s, "{old}")
	})
}

func TestStoredTimerFindsRenamedMethod(t *testing.T) {
	renamed := entity.NewCommand[string](entity.Define[account]("account"), "remark", "note")
	onShard(t, func(s *shard) {
		s.do("ada", func(c *turn) { note.After(c, "t", time.Second, "timer") })
		s.restart(time.Hour) // a program without the kind keeps the timer
		s.restart(0, renamed.Handle(addNote))
		s.must(note.Call(s.Context(), s, "ada", "call"))
		s.restart(0, program()...)
		s.wantNotes("ada", "timer call")
	})
}

// missingTypes runs the check of a starting node.
func (s *shard) missingTypes() string {
	s.rt.CheckStoredNames()
	advance(time.Minute)
	return s.rt.Waiting()
}

func TestStartingNodeNamesMissingTypes(t *testing.T) {
	onShard(t, func(s *shard) {
		stall[*durablepb.Delivery](s, 100)
		s.do("ada", func(c *turn) {
			c.State.Balance++
			add.After(c, "t", time.Hour, 1)
			note.Send(c, "bob", "")
			work.Start(c, "w", attempts(awaitCancel))
		})
		equal(s, "with all types", s.missingTypes(), "")
		s.restart(0)
		if got, want := s.missingTypes(), "account method add, account method note, account method work, account version 1;"; !strings.Contains(got, want) {
			s.Errorf("got %q, want %q", got, want)
		}
		s.cfg.IgnoreMissingTypes = true
		s.restart(0)
		equal(s, "when ignored", s.missingTypes(), "")
		s.must(accounts.Delete(s.Context(), s, "ada"))
		equal(s, "states after deletion", len(listIDs(&s.user, accounts)), 0)
	})
}

func TestDamagedStateFailsOnlyItsEntity(t *testing.T) {
	for _, state := range []string{"\x01{", "\x01[]", "\x01", "\xff", "\x00{}"} {
		onShard(t, func(s *shard) {
			s.plant(&durablepb.Change{Kind: "typed:account", Id: "ada", Replace: true, State: []byte(state)})
			equal(s, "missing types", s.missingTypes(), "")
			s.want(s.add("ada", 1), permanent, "stored state")
			s.must(s.add("bob", 1))
			listed := ""
			for e, err := range accounts.List(s.Context(), s) {
				listed += e.ID + ":" + classOf(err) + " "
			}
			equal(s, "listed", listed, "ada:permanent bob: ")
			s.must(errors.Join(accounts.Delete(s.Context(), s, "ada"), s.add("ada", 1)))
		})
	}
}

func TestOlderProgramDoesNotExpireNewerState(t *testing.T) {
	onShard(t, func(s *shard) {
		s.must(newCell[int](entity.Version(2), entity.ExpireAfter(time.Hour)).write(s, 7))
		s.restart(2*time.Hour, newCell[int](entity.ExpireAfter(time.Hour)).handlers...)
		newCell[int](entity.Version(2)).wantState(s, "7")
	})
}

func TestTypesOfUnavailableShardAreCheckedWhenItReturns(t *testing.T) {
	onShard(t, func(s *shard) {
		s.must(s.add("ada", 1))
		s.restart(0)
		stall[*durablepb.Call](s, 1000)
		equal(s, "while the shard is unavailable", s.missingTypes(), "")
		stall[*durablepb.Call](s, 0)
		advance(time.Minute)
		equal(s, "the kind is named", strings.Contains(s.rt.Waiting(), "account version 1"), true)
	})
}
