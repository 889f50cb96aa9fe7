package durable_test

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

// greedy sets as many timers as it is told, and keeps the number. A timer's message is
// negative, and refused.
type greedy struct{ n wrapperspb.Int64Value }

func (g *greedy) State() proto.Message { return &g.n }

func (g *greedy) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	if m.Value < 0 {
		return errors.New("not now")
	}
	g.n.Value = m.Value
	for i := range m.Value {
		_ = c.After(time.Hour, fmt.Sprint(i), wrapperspb.Int64(-1)) // an error that is ignored undoes all the same
	}
	c.Reply(m)
	return nil
}

// TestTimersAreBounded: beyond 1000 timers a message is undone as a whole, and a timer whose
// message is refused stays.
func TestTimersAreBounded(t *testing.T) {
	kind := durable.NewKind("greedy", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &greedy{} })
	durabletest.Run(t, func(k *durabletest.Kit) {
		set := func(n int64) error {
			_, err := durable.Ask[*wrapperspb.Int64Value](k.Context(), kind.Ref(k.System(), "g").With(wrapperspb.Int64(n)))
			return err
		}
		if err := set(1000); err != nil {
			k.Fatal(err)
		}
		var state wrapperspb.Int64Value
		if err := set(1001); !errors.Is(err, durable.ErrFull) || !k.State(kind, "g", &state) || state.Value != 1000 {
			k.Errorf("1001 timers: got %v and the state %d, want ErrFull and 1000", err, state.Value)
		}
		if n := len(k.Timers(kind, "g")); n != 1000 {
			k.Errorf("%d timers are left, want 1000", n)
		}
		k.Advance(time.Hour + time.Second)
		if n := len(k.Timers(kind, "g")); n != 1000 {
			k.Errorf("%d timers are left after their messages were refused, want 1000", n)
		}
	}, kind)
}

// stubborn cannot start.
type stubborn struct{ tries *int }

func (s stubborn) Started(*durable.Context) error {
	*s.tries++
	return errors.New("never")
}

func (stubborn) Receive(*durable.Context, *wrapperspb.Int64Value) error { return nil }

// TestStartsArePaced: what always runs and cannot start is tried again with pauses that
// grow, and whoever asks it is told.
func TestStartsArePaced(t *testing.T) {
	tries := 0
	kind := durable.NewKind("stubborn", func(string) durable.Behavior[*wrapperspb.Int64Value] { return stubborn{&tries} })
	kind.Always = []string{"s"}
	durabletest.Run(t, func(k *durabletest.Kit) {
		k.Advance(time.Minute)
		if tries < 10 || tries > 20 {
			k.Errorf("%d tries within a minute, want 10 to 20", tries)
		}
		if _, err := durable.Ask[*wrapperspb.Int64Value](k.Context(), kind.Ref(k.System(), "s").With(wrapperspb.Int64(1))); !errors.Is(err, durable.ErrNotDone) {
			k.Errorf("asked: got %v, want ErrNotDone", err)
		}
	}, kind)
}

// BenchmarkSetAllTimers is a message that sets all timers of its entity anew. The other entities
// of the shard wait for it.
func BenchmarkSetAllTimers(b *testing.B) {
	kind := durable.NewKind("greedy", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &greedy{} })
	for _, timers := range []int64{100, 1000} {
		b.Run(fmt.Sprint(timers), func(b *testing.B) {
			sys, err := actor.NewSystem(actor.Config{})
			if err != nil {
				b.Fatal(err)
			}
			defer sys.Close(b.Context())
			if _, err := durable.RunAlone(sys, kind); err != nil {
				b.Fatal(err)
			}
			for b.Loop() {
				if _, err := durable.Ask[*wrapperspb.Int64Value](b.Context(), kind.Ref(sys, "g").With(wrapperspb.Int64(timers))); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// juggler runs what it is sent.
type juggler struct{}

func (juggler) Receive(c *durable.Context, m any) error {
	if f, ok := m.(func(*durable.Context)); ok {
		f(c)
		c.Reply("done")
	}
	return nil
}

// TestTimersCountAsTheMessageLeavesThem: near the limit, each timer is refused exactly if it would
// be one too many after what the message has set and cancelled so far.
func TestTimersCountAsTheMessageLeavesThem(t *testing.T) {
	kind := durable.NewKind("juggler", func(string) durable.Behavior[any] { return juggler{} })
	durabletest.Run(t, func(k *durabletest.Kit) {
		rng, stored := rand.New(rand.NewPCG(1, 2)), map[string]bool{}
		for round := range 200 {
			has, full := maps.Clone(stored), false
			set := func(c *durable.Context, name string) {
				want := !has[name] && len(has) == 1000
				if err := c.After(time.Hour, name, wrapperspb.Int64(0)); (err != nil) != want {
					k.Errorf("round %d: timer %s beside %d: got %v", round, name, len(has), err)
				}
				if full = full || want; !want {
					has[name] = true
				}
			}
			_, err := durable.Ask[string](k.Context(), kind.Ref(k.System(), "j").With(func(c *durable.Context) {
				for i := 0; round == 0 && i < 996; i++ {
					set(c, fmt.Sprint("t", i))
				}
				for range 12 {
					if name := fmt.Sprint(rng.IntN(8)); rng.IntN(2) == 0 {
						set(c, name)
					} else {
						c.Cancel(name)
						delete(has, name)
					}
				}
			}))
			if errors.Is(err, durable.ErrFull) != full {
				k.Fatalf("round %d: got %v, want it full: %t", round, err, full)
			}
			if !full {
				stored = has
			}
		}
	}, kind)
}
