package sharding

import (
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
)

// A remembered entity that cannot start for a while runs again without a message. One that has
// never run is not remembered.
func TestRememberedOutlivesFailedStarts(t *testing.T) {
	for name, c := range map[string]struct {
		down  time.Duration
		moves bool
	}{
		"a restart in a short outage": {down: time.Second},
		"a restart in a long outage":  {down: 5 * time.Minute},
		"a move in a long outage":     {down: 5 * time.Minute, moves: true},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(t *testing.T, w *world) {
				var down atomic.Bool
				var starts atomic.Int64
				kind := actor.NewKind("job", func(string) actor.Behavior[*text] {
					return &starter{startFunc: func(*actor.Context[*text]) error {
						if starts.Add(1); down.Load() {
							return errors.New("no database")
						}
						return nil
					}}
				})
				home := w.start("a:1", with(kind, Remember()))
				w.decide(0)
				w.settle()
				w.ask(ref(home, kind, "x"), "begin")
				down.Store(true)
				if c.moves {
					home = w.handOff(home, with(kind, Remember()))
				} else {
					ref(home, kind, "x").Tell(wrapperspb.String("fail"))
				}
				if _, err := tryAsk(t.Context(), ref(home, kind, "never"), "begin"); !errors.Is(err, ErrNotStarted) {
					t.Errorf("got %v, want %v", err, ErrNotStarted)
				}
				time.Sleep(c.down)
				if n := starts.Load(); n > 200 {
					t.Errorf("%d starts in %v, want few", n, c.down)
				}
				down.Store(false)
				time.Sleep(11 * time.Second)
				if ids := slices.Collect(idsOf(home, "job")); !slices.Equal(ids, []string{"x"}) {
					t.Errorf("running are %v, want x", ids)
				}
			})
		})
	}
}

// A remembered entity that finds at its new home that its work is done is forgotten.
func TestRememberedStopsInStarted(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		var starts atomic.Int64
		kind := actor.NewKind("job", func(string) actor.Behavior[*text] {
			return &starter{startFunc: func(c *actor.Context[*text]) error {
				if starts.Add(1) > 1 {
					c.Stop()
				}
				return nil
			}}
		})
		a := w.start("a:1", with(kind, Remember()))
		w.decide(0)
		w.settle()
		w.ask(ref(a, kind, "x"), "begin")
		w.handOff(a, with(kind, Remember()))
		time.Sleep(time.Minute)
		if got := starts.Load(); got != 2 {
			t.Errorf("%d starts, want one at each home", got)
		}
	})
}
