package entity_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
	"github.com/pando-go/pando/clusterd/internal/entities/rawstate"
)

type rawState struct {
	Version int
	Data    string
}

// rawKind reads and writes the states of a kind as package saved does.
type rawKind[S any] struct {
	*entity.Kind[S]
	set entity.Command[rawState, S]
	get entity.Method[entity.None, rawState, S]
}

func defineRaw[S any](opts ...entity.KindOption) rawKind[S] {
	kind := entity.Define[S]("raw", opts...)
	return rawKind[S]{kind, entity.NewCommand[rawState](kind, "set"), entity.NewMethod[entity.None, rawState](kind, "get")}
}

func (r rawKind[S]) handlers() []entity.Handler {
	return []entity.Handler{
		r.set.Handle(func(c *entity.Context[S], s rawState) error {
			rawstate.Set(c, s.Version, []byte(s.Data))
			return nil
		}),
		r.get.Handle(func(c *entity.Context[S], _ entity.None) (rawState, error) {
			version, data := rawstate.Get(c)
			return rawState{version, string(data)}, nil
		}),
	}
}

type rawBoard struct {
	Tick  int
	Seats []struct{ X, Y int } `json:",omitempty"`
}

// tryRenamedField records the types of a refused program, and rolls it back.
func tryRenamedField(k *entitytest.Kit, boards rawKind[rawBoard], version int) {
	k.Helper()
	if err := boards.set.Call(k.Context(), k, "other", rawState{version, `{"Tick":1}`}); err != nil {
		k.Fatal(err)
	}
	if err := k.Deploy(defineRaw[struct{ Step int }](entity.Version(version)).handlers()); err == nil {
		k.Fatal("a renamed field was accepted")
	}
	if err := k.Deploy(boards.handlers()); err != nil {
		k.Fatal(err)
	}
}

func TestRawStateIsStoredUnchanged(t *testing.T) {
	boards := defineRaw[rawBoard](entity.ReadVersion(2, func(from *int, to *rawBoard) { to.Tick = *from }))
	entitytest.Run(t, boards.handlers(), func(k *entitytest.Kit) {
		tryRenamedField(k, boards, 1)
		var want rawState
		for _, step := range []struct {
			name  string
			state rawState
			err   error
		}{
			{"zero", rawState{1, `{"Tick":0}`}, nil},
			{"from an older program", rawState{1, `{}`}, nil},
			{"added field", rawState{1, `{"Tick":1,"Round":2}`}, nil},
			{"changed added field", rawState{1, `{"Tick":1,"Round":3}`}, nil},
			{"renamed field", rawState{1, `{"Step":4}`}, entity.ErrRetryable},
			{"changed type", rawState{1, `{"Tick":"5"}`}, entity.ErrPermanent},
			{"unknown version", rawState{3, `6`}, entity.ErrRetryable},
			{"readable higher version", rawState{2, `7`}, nil},
			{"lower version", rawState{1, `{"Tick":8}`}, entity.ErrRetryable},
		} {
			if err := boards.set.Call(k.Context(), k, "b", step.state); !errors.Is(err, step.err) {
				k.Errorf("%s: got error %v, want %v", step.name, err, step.err)
			} else if err == nil {
				want = step.state
			}
			if got, err := boards.get.Call(k.Context(), k, "b", entity.None{}); got != want || err != nil {
				k.Errorf("%s: got %v and error %v, want %v", step.name, got, err, want)
			}
		}
	})
}

func TestRawCodec(t *testing.T) {
	boards := defineRaw[rawBoard](entity.Version(2), entity.DropFields[rawBoard]("Old"),
		entity.ReadVersion(1, func(from *struct{ Step int }, to *rawBoard) { to.Tick = from.Step }),
		entity.ReadVersion(3, func(from *int, to *rawBoard) { to.Tick = *from }))
	codec := rawstate.Of(boards.Kind)
	entitytest.Run(t, boards.handlers(), func(k *entitytest.Kit) {
		tryRenamedField(k, boards, 2)
		for _, c := range []struct {
			name   string
			stored rawState
			want   string // the encoding after two ticks, or a part of the error
		}{
			{"same type", rawState{2, `{"Tick":1}`}, `{"Tick":3}`},
			{"added field", rawState{2, `{"Tick":1,"Round":7}`}, `{"Tick":3,"Round":7}`},
			{"dropped field", rawState{2, `{"Old":5}`}, `{"Tick":2}`},
			{"lower version", rawState{1, `{"Step":4}`}, `{"Tick":6}`},
			{"added field in a changed slice", rawState{2, `{"Tick":1,"Seats":[{"X":1,"Y":1,"Z":1},{"X":2,"Y":2,"Z":2}]}`}, `{"Tick":3,"Seats":[{"X":3,"Y":1},{"X":4,"Y":2}]}`},
			{"renamed field", rawState{2, `{"Step":4}`}, "would read as zero"},
			{"added field in a lower version", rawState{1, `{"Step":4,"Round":7}`}, `"Round"`},
			{"higher version", rawState{3, `4`}, "has version 3"},
		} {
			state := rawBoard{Tick: 100}
			var data []byte
			unknown, err := codec.Decode(k.Context(), k.System(), c.stored.Version, []byte(c.stored.Data), &state)
			for i := 0; i < 2 && err == nil; i++ {
				state.Tick++
				for s := range state.Seats {
					state.Seats[s].X++
				}
				data, err = codec.Encode(k.System(), &state, unknown)
			}
			if string(data) != c.want && !strings.Contains(fmt.Sprint(err), c.want) {
				k.Errorf("%s: got %s and error %v, want %s", c.name, data, err, c.want)
			}
		}
	})
}

func TestOnlySavedStatesHoldTimers(t *testing.T) {
	type round struct{ Deadline actor.Timer }
	rounds := defineRaw[round]()
	if err := entity.Host(struct{ entity.Backend }{}, rounds.handlers()...).Install(nil); !strings.Contains(fmt.Sprint(err), "Deadline") {
		t.Errorf("got error %v, want one that names the field", err)
	}
	rawstate.Declare(rounds.Kind)
	entitytest.Run(t, rounds.handlers(), func(k *entitytest.Kit) {
		if err := rounds.set.Call(k.Context(), k, "r", rawState{1, `{"Deadline":"1z"}`}); err != nil {
			k.Error(err)
		}
	})
}
