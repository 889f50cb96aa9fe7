package remote_test

import (
	"errors"
	"log/slog"
	"math"
	"math/big"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/remote/memnet"
)

type (
	parcel struct {
		Number  string
		ReplyTo map[string]actor.Ref[string]
	}
	label        struct{ Text string }
	sticker      struct{ Text string }
	unregistered struct{ N int }
	lossy        struct{ Inner []struct{ hidden int } }
)

var _ = errors.Join(
	remote.RegisterType[parcel]("test.parcel"),
	remote.RegisterType[*label]("test.label"),
	remote.RegisterType[[]time.Duration]("test.durations"),
)

// echoOn spawns an actor on b that replies with its message, and returns a's ref to it.
func echoOn(t *testing.T, a, b member) actor.Ref[any] {
	t.Helper()
	ref, err := actor.Spawn(b.System, "", actor.Func(func(c *actor.Context[any], m any) error {
		if p, ok := m.(parcel); ok {
			for _, to := range p.ReplyTo {
				to.Tell(p.Number)
			}
		}
		c.Reply(m)
		return nil
	}))
	if err != nil {
		t.Fatal(err)
	}
	return actor.RefOf[any](a.System, ref.PID())
}

func roundTrip(t *testing.T, to actor.Ref[any], m any) (any, error) {
	return actor.Ask[any](t.Context(), to.With(m).Within(time.Second))
}

func TestPlainValuesKeepTypeAndValue(t *testing.T) {
	members(t, func(t *testing.T, _ *memnet.Network, a, b member) {
		echo := echoOn(t, a, b)
		for _, m := range []any{
			true, false, 0, math.MinInt, int8(-128), int16(-1), int32(math.MaxInt32), int64(1<<53 + 1),
			uint(math.MaxUint), uint8(255), uint16(1), uint32(math.MaxUint32), uint64(math.MaxUint64), uintptr(7),
			float32(0.1), math.Inf(-1), math.SmallestNonzeroFloat64, complex64(1 + 2i), 3 - 4i,
			parcel{Number: "<ü>"}, &label{"x"}, []time.Duration{time.Hour},
		} {
			if got, err := roundTrip(t, echo, m); err != nil || !reflect.DeepEqual(got, m) {
				t.Errorf("got %#v and %v, want %#v", got, err, m)
			}
		}
		for _, m := range []float64{math.NaN(), math.Copysign(0, -1)} {
			if got, err := actor.Ask[float64](t.Context(), echo.With(m)); err != nil || math.Float64bits(got) != math.Float64bits(m) {
				t.Errorf("got %v and %v, want %v", got, err, m)
			}
		}
	})
}

func TestRefInMessageArrivesUsable(t *testing.T) {
	members(t, func(t *testing.T, _ *memnet.Network, a, b member) {
		var got []string
		refs := map[string]actor.Ref[string]{}
		for _, name := range []string{"", "exposed", "private"} {
			refs[name], _ = actor.Spawn(a.System, name, actor.Func(func(_ *actor.Context[string], m string) error {
				got = append(got, name+":"+m)
				return nil
			}))
			if _, err := roundTrip(t, echoOn(t, a, b), parcel{"1", map[string]actor.Ref[string]{"to": refs[name]}}); err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
		}
		if strings.Join(got, " ") != ":1 exposed:1" || a.r.Stats().NotExposed != 1 {
			t.Errorf("got %q and %d refusals, want the private actor refused", got, a.r.Stats().NotExposed)
		}
	}, func(_ *actor.Config, c *remote.Config) { c.Expose = []string{"exposed"} })
}

func TestForeignRefIsUndecodable(t *testing.T) {
	members(t, func(t *testing.T, _ *memnet.Network, a, b member) {
		other, err := actor.NewSystem(actor.Config{Name: "other"})
		if err != nil {
			t.Fatal(err)
		}
		defer other.Close(t.Context())
		_, err = roundTrip(t, echoOn(t, a, b), parcel{ReplyTo: map[string]actor.Ref[string]{"to": actor.EntityRef[string](other, "room", "go")}})
		if !errors.Is(err, actor.ErrNotPortable) || !strings.Contains(err.Error(), `cluster "other"`) || b.r.Stats().Undecodable != 1 {
			t.Errorf("got %v, want an undecodable message", err)
		}
	})
}

func TestRegisterTypeRefuses(t *testing.T) {
	for want, err := range map[string]error{
		"lossy.Inner[].hidden: the field is unexported": remote.RegisterType[lossy]("test.lossy"),
		"use a string for the error's text":             remote.RegisterType[struct{ Err error }]("test.error"),
		"an interface loses":                            remote.RegisterType[struct{ A any }]("test.any"),
		"use *big.Int":                                  remote.RegisterType[struct{ A big.Int }]("test.big"),
		"register each type":                            remote.RegisterType[error]("test.error"),
		"needs no registration":                         remote.RegisterType[*wrapperspb.Int64Value]("test.proto"),
		"1 to 256 bytes":                                remote.RegisterType[struct{ B int }](""),
		"belongs to remote_test.parcel":                 remote.RegisterType[struct{ C int }]("test.parcel"),
		`registered as "test.parcel"`:                   remote.RegisterType[parcel]("test.other"),
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	if err := remote.RegisterType[parcel]("test.parcel"); err != nil {
		t.Errorf("a repeated registration: %v", err)
	}
	var log strings.Builder
	members(t, func(t *testing.T, _ *memnet.Network, a, b member) {
		if !strings.Contains(log.String(), "hidden: the field is unexported") {
			t.Errorf("got the log %s, want the refusal", &log)
		}
		for want, m := range map[string]any{
			`var _ = remote.RegisterType[remote_test.unregistered]("remote_test.unregistered")`: unregistered{},
			"hidden: the field is unexported": lossy{[]struct{ hidden int }{{1}}},
			"send the value":                  &parcel{},
			"send a pointer":                  label{},
		} {
			if _, err := roundTrip(t, echoOn(t, a, b), m); !errors.Is(err, actor.ErrNotPortable) || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		}
	}, func(_ *actor.Config, c *remote.Config) { c.Logger = slog.New(slog.NewTextHandler(&log, nil)) })
}

func TestConfiguredCodecWinsOverRegistration(t *testing.T) {
	onB := func(sys *actor.Config, c *remote.Config) {
		if sys.Address == "b:1" {
			c.Codecs = []remote.Codec{remote.JSON(map[string]any{"test.label": sticker{}})}
		}
	}
	members(t, func(t *testing.T, _ *memnet.Network, a, b member) {
		var got any
		ref, _ := actor.Spawn(b.System, "", actor.Func(func(c *actor.Context[any], m any) error { got = m; c.Reply(m); return nil }))
		echo := actor.RefOf[any](a.System, ref.PID())
		if back, err := roundTrip(t, echo, &label{"x"}); err != nil || got != (sticker{"x"}) || !reflect.DeepEqual(back, &label{"x"}) {
			t.Errorf("b got %#v, and a %#v and %v", got, back, err)
		}
		if _, err := roundTrip(t, echo, parcel{}); err != nil {
			t.Errorf("a registered type that the codec lacks: %v", err)
		}
		if _, err := roundTrip(t, echoOn(t, b, a), &label{}); !errors.Is(err, actor.ErrNotPortable) {
			t.Errorf("got %v for a name that the codec uses for another type", err)
		}
	}, onB)
}
