package sharding

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/seedjoin/member"
)

type startFunc func(*actor.Context[*text]) error

// starter is a journal with a Started.
type starter struct {
	journal
	startFunc
}

func (s *starter) Started(c *actor.Context[*text]) error { return s.startFunc(c) }

// Who asks an entity that never starts is told why, at once. The entity is not tried for ever.
func TestEntityThatNeverStarts(t *testing.T) {
	for name, c := range map[string]struct {
		start startFunc
		want  string
	}{
		"stops itself": {func(c *actor.Context[*text]) error { time.Sleep(time.Millisecond); c.Stop(); return nil }, "stops whenever it starts"},
		"fails":        {func(*actor.Context[*text]) error { return errors.New("no database") }, "no database"},
		"panics":       {func(*actor.Context[*text]) error { panic("no luck") }, "no luck"},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(t *testing.T, w *world) {
				var starts atomic.Int64
				kind := actor.NewKind("starting", func(string) actor.Behavior[*text] {
					starts.Add(1)
					return &starter{startFunc: c.start}
				})
				a, b := w.start("a:1", hosting(kind)...), w.start("b:1", proxyService{})
				w.decide(0)
				w.settle()
				for _, n := range []*fakeNode{a, b} {
					begun := time.Now()
					_, err := tryAsk(t.Context(), ref(n, kind, "x"), "hello")
					if !errors.Is(err, actor.ErrStopped) || !errors.Is(err, ErrNotStarted) || errors.Is(err, ErrStopped) ||
						!strings.Contains(err.Error(), c.want) || time.Since(begun) > time.Second {
						t.Errorf("%v after %v, want %v that says %q, at once", err, time.Since(begun), ErrNotStarted, c.want)
					}
				}
				ref(a, kind, "x").Tell(wrapperspb.String("hello"))
				time.Sleep(time.Minute)
				if dead := a.sys.DeadLetters().Stopped; dead != 3 {
					t.Errorf("%d dead letters after a minute, want all 3 messages", dead)
				}
				if n := starts.Load(); n > 100 {
					t.Errorf("%d starts for 3 messages, want few", n)
				}
			})
		})
	}
}

// movingStarter is a mover with a Started.
type movingStarter struct {
	mover
	startFunc
}

func (m *movingStarter) Started(c *actor.Context[*text]) error { return m.startFunc(c) }

// An entity that cannot start at its new home keeps the state that moved there, however
// long that lasts, and if it moves on meanwhile.
func TestStateOutlivesFailedStarts(t *testing.T) {
	for name, c := range map[string]struct {
		down  time.Duration
		moves bool
		stops bool // by itself, in place of failing
	}{
		"a moment":          {down: 30 * time.Millisecond},
		"some seconds":      {down: 5 * time.Second},
		"longer than waits": {down: 5 * time.Minute},
		"while it moves on": {down: 5 * time.Second, moves: true},
		"it stops itself":   {down: 5 * time.Second, stops: true},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, func(t *testing.T, w *world) {
				var down atomic.Bool
				var starts atomic.Int64
				kind := actor.NewKind("moving", func(id string) actor.Behavior[*text] {
					return &movingStarter{mover{journal{id: id}}, func(ctx *actor.Context[*text]) error {
						starts.Add(1)
						if down.Load() && !c.stops {
							return errors.New("no database")
						}
						if down.Load() {
							ctx.Stop()
						}
						return nil
					}}
				})
				a := w.start("a:1", hosting(kind)...)
				w.decide(0)
				w.settle()
				w.ask(ref(a, kind, "x"), "kept")
				down.Store(true)
				leave := func(from *fakeNode, to string) *fakeNode {
					next := w.start(to, hosting(kind)...)
					from.status = member.Leaving
					w.decide(30 * time.Millisecond)
					<-from.drained
					from.close()
					w.decide(30 * time.Millisecond)
					return next
				}
				home := leave(a, "b:1")
				if c.moves {
					time.Sleep(time.Second)
					home = leave(home, "c:1")
				}
				time.Sleep(c.down)
				if n := starts.Load(); n > 200 {
					t.Errorf("%d starts in %v, want few", n, c.down)
				}
				if found := health.Findings(home.System()); !c.stops && len(found) != 1 {
					t.Errorf("the node reports %v, want the entity", found)
				}
				down.Store(false)
				time.Sleep(30 * time.Second)
				if got := w.ask(ref(home, kind, "x"), "read"); got != "kept" {
					t.Errorf("the entity has %q, want what moved with it", got)
				}
				time.Sleep(10 * time.Second)
				if found := health.Findings(home.System()); len(found) > 0 {
					t.Errorf("the node still reports %v", found)
				}
			})
		})
	}
}

// An entity whose database is away for some seconds loses nothing that it was told.
func TestEntityThatStartsLate(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		begun := time.Now()
		kind := actor.NewKind("starting", func(string) actor.Behavior[*text] {
			return &starter{startFunc: func(*actor.Context[*text]) error {
				if time.Since(begun) < 4*time.Second {
					return errors.New("no database")
				}
				return nil
			}}
		})
		a := w.start("a:1", hosting(kind)...)
		w.decide(0)
		w.settle()
		r := ref(a, kind, "x")
		begun = time.Now()
		for _, line := range []string{"a", "b", "c"} {
			r.Tell(wrapperspb.String(line))
		}
		if _, err := tryAsk(t.Context(), r, "early"); !errors.Is(err, actor.ErrStopped) {
			t.Errorf("an early ask ends with %v, want %v", err, actor.ErrStopped)
		}
		time.Sleep(10 * time.Second)
		if got := w.ask(r, "read"); got != "a,b,c" {
			t.Errorf("the entity has %q, want a,b,c", got)
		}
	})
}

func stopInAMinute(c *actor.Context[*text]) error {
	c.After(time.Minute, wrapperspb.String("stop"))
	return nil
}

// An entity that has moved and then stops itself at a timer is forgotten, though no message came.
func TestStopAtATimerAfterAMove(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		var starts atomic.Int64
		kind := actor.NewKind("session", func(string) actor.Behavior[*text] {
			starts.Add(1)
			return &movingStarter{startFunc: stopInAMinute}
		})
		a := w.start("a:1", hosting(kind)...)
		w.decide(0)
		w.settle()
		w.ask(ref(a, kind, "x"), "secret")
		b := w.handOff(a, hosting(kind)...)
		time.Sleep(5 * time.Minute)
		if got := starts.Load(); got != 2 {
			t.Errorf("%d starts, want one at each home", got)
		}
		if got := w.ask(ref(b, kind, "x"), "read"); got != "" {
			t.Errorf("the entity has %q, want a fresh one", got)
		}
	})
}

// slowToStop takes a second for it.
type slowToStop struct{ starter }

func (*slowToStop) Stopped(*actor.Context[*text], error) { time.Sleep(time.Second) }

// A daemon that works by timers and then stops has started well: what comes meanwhile is for its next run.
func TestDaemonThatStopsAtATimer(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		kind := actor.NewKind("daemon", func(string) actor.Behavior[*text] {
			return &slowToStop{starter{startFunc: stopInAMinute}}
		})
		a := w.start("a:1", hostService[*text]{kind, []Option{Always("x")}})
		w.decide(0)
		time.Sleep(2*time.Minute + 1500*time.Millisecond) // it stops for the second time
		w.ask(ref(a, kind, "x"), "hello")
	})
}

// dependent stops with an actor that it watches.
type dependent struct{ starter }

func (*dependent) Terminated(c *actor.Context[*text], _ actor.Gone) error { c.Stop(); return nil }

// An entity that always stops at a Terminated first handles the messages that wait.
func TestEntityThatWatchesWhatIsGone(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		var starts atomic.Int64
		kind := actor.NewKind("dependent", func(string) actor.Behavior[*text] {
			return &dependent{starter{startFunc: func(c *actor.Context[*text]) error {
				starts.Add(1)
				time.Sleep(time.Millisecond)
				c.Watch(actor.RefOf[any](c.System(), c.System().Proto().NewLocalPID("gone")))
				return nil
			}}}
		})
		a := w.start("a:1", hosting(kind)...)
		w.decide(0)
		w.settle()
		if _, err := tryAsk(t.Context(), ref(a, kind, "x"), "hello"); err != nil {
			t.Error(err)
		}
		time.Sleep(time.Minute)
		if n := starts.Load(); n != 1 {
			t.Errorf("%d starts for one message, want 1", n)
		}
	})
}

// Failed starts are forgotten once the entity has worked: messages wait in each outage anew.
func TestStartFailuresResetAfterSuccess(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		var down atomic.Bool
		kind := actor.NewKind("starting", func(string) actor.Behavior[*text] {
			return &starter{startFunc: func(*actor.Context[*text]) error {
				if down.Load() {
					return errors.New("no database")
				}
				return nil
			}}
		})
		r := ref(w.start("a:1", hosting(kind)...), kind, "x")
		w.decide(0)
		w.settle()
		for _, line := range []string{"first", "second"} {
			down.Store(true)
			r.Tell(wrapperspb.String("fail"))
			r.Tell(wrapperspb.String(line))
			time.Sleep(time.Second)
			down.Store(false)
			time.Sleep(time.Minute)
			if got := w.ask(r, "read"); got != line {
				t.Errorf("the entity has %q, want %q", got, line)
			}
		}
	})
}

// An entity that has moved and then stops itself in a callback of Go is forgotten too.
func TestStopAfterWorkAfterAMove(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		var finished atomic.Int64
		work := func(context.Context) (any, error) { time.Sleep(time.Second); return nil, nil }
		kind := actor.NewKind("job", func(string) actor.Behavior[*text] {
			return &movingStarter{startFunc: func(c *actor.Context[*text]) error {
				actor.Go(c, work, func(any, error) *text {
					finished.Add(1)
					c.Stop()
					return c.None()
				})
				return nil
			}}
		})
		a := w.start("a:1", hosting(kind)...)
		w.decide(0)
		w.settle()
		w.ask(ref(a, kind, "x"), "begin")
		w.handOff(a, hosting(kind)...)
		time.Sleep(time.Minute)
		if got := finished.Load(); got != 1 {
			t.Errorf("the job was finished %d times, want once", got)
		}
	})
}
