package movetest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/remote"
)

type (
	alarm        struct{ N int }
	unregistered struct{ N int }
	secretive    struct{ n int }
	withChannel  struct{ Done chan int }
	withReplier  struct{ Caller actor.Replier }
	withTimer    struct{ Timer actor.Timer }
)

var _ = remote.RegisterType[alarm]("movetest.Alarm")

// script is what a scripted entity does. It reports every message that has no step, and every Terminated.
type script struct {
	started func(*scripted, *actor.Context[any])
	steps   map[string]func(*scripted, *actor.Context[any])
}

type steps = map[string]func(*scripted, *actor.Context[any])

type scriptedState struct {
	Starts int
	Open   bool
	Timer  actor.Timer
	ByName map[string]actor.Timer
}

type scripted struct {
	sharding.Movable[scriptedState]
	script
	stage *stage
}

func (b *scripted) Started(c *actor.Context[any]) error {
	if b.State.Starts++; b.started != nil {
		b.started(b, c)
	}
	return nil
}

func (b *scripted) Receive(c *actor.Context[any], m any) error {
	if name, _ := m.(string); b.steps[name] != nil {
		b.steps[name](b, c)
	} else if name == "fail" {
		return errors.New("failed on purpose")
	} else {
		b.stage.report(m)
	}
	return nil
}

func (b *scripted) Terminated(_ *actor.Context[any], who actor.Gone) error {
	b.stage.report(fmt.Sprint("terminated:", who.Why))
	return nil
}

// stage is a cluster of three nodes with one entity, which begins on node 3.
type stage struct {
	*clustertest.Kit
	entity actor.Ref[any] // on node 1
	id     string

	mu      sync.Mutex
	began   time.Time
	reports []string // each with the whole seconds since began
	log     strings.Builder
}

func runStage(t *testing.T, newBehavior func(*stage) actor.Behavior[any], f func(*stage), opts ...sharding.Option) {
	s := new(stage)
	kind := actor.NewKind("scripted", func(string) actor.Behavior[any] { return newBehavior(s) })
	clustertest.Run(t, 3, func(int) clusterd.Config {
		log := slog.New(slog.NewTextHandler(s, &slog.HandlerOptions{Level: slog.LevelWarn}))
		return clusterd.Config{Logger: log, Services: []clusterd.Service{sharding.Host(kind, opts...)}}
	}, func(k *clustertest.Kit) {
		time.Sleep(2 * time.Second)
		id := idsOn(k, actor.Kind[note]{Name: kind.Name}, 3, 1)[0]
		s.Kit, s.id, s.began = k, id, time.Now()
		s.entity = s.entityFrom(1)
		f(s)
	})
}

func runScript(t *testing.T, sc script, f func(*stage), opts ...sharding.Option) {
	runStage(t, func(s *stage) actor.Behavior[any] { return &scripted{script: sc, stage: s} }, f, opts...)
}

func (s *stage) entityFrom(node int) actor.Ref[any] {
	return actor.EntityRef[any](s.Node(node).System(), "scripted", s.id)
}

func (s *stage) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.log.Write(p)
}

func (s *stage) report(m any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reports = append(s.reports, fmt.Sprintf("%v@%d", m, time.Since(s.began)/time.Second))
}

func (s *stage) sleepUntil(d time.Duration) { time.Sleep(time.Until(s.began.Add(d))) }

func (s *stage) tell(messages ...any) {
	for _, m := range messages {
		s.entity.Tell(m)
	}
}

func (s *stage) move() { byLeave(s.Kit, actor.Kind[note]{}, nil) }

func (s *stage) restart() { s.tell("fail") }

// want compares the reports of the first 20 seconds. One that is wanted without a time may have any.
func (s *stage) want(reports string) {
	s.T.Helper()
	s.sleepUntil(20 * time.Second)
	s.mu.Lock()
	defer s.mu.Unlock()
	if !slices.EqualFunc(s.reports, strings.Fields(reports), func(got, want string) bool {
		return got == want || strings.HasPrefix(strings.ReplaceAll(got, " ", "_"), want+"@")
	}) {
		s.T.Errorf("got %q, want %q; the log:\n%s", s.reports, reports, &s.log)
	}
}

func (s *stage) wantLogged(text string, want int) {
	s.T.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if got := strings.Count(s.log.String(), text); got != want {
		s.T.Errorf("%q is logged %d times, want %d:\n%s", text, got, want, &s.log)
	}
}

// inMoveAndRestart runs a test with each event that keeps the state.
func inMoveAndRestart(t *testing.T, f func(t *testing.T, event func(*stage))) {
	t.Run("move", func(t *testing.T) { f(t, (*stage).move) })
	t.Run("restart", func(t *testing.T) { f(t, (*stage).restart) })
}

// afterEvent is a Started that does nothing at the first start.
func afterEvent(f func(*scripted, *actor.Context[any])) func(*scripted, *actor.Context[any]) {
	return func(b *scripted, c *actor.Context[any]) {
		if b.State.Starts > 1 {
			f(b, c)
		}
	}
}

// Each entity handles "set" at 0 s, moves or restarts at 2.2 s, and handles "late" at 8 s.
func TestTimersContinue(t *testing.T) {
	const second = time.Second
	type do = func(*scripted, *actor.Context[any])
	after := func(d time.Duration, m any) do { return func(_ *scripted, c *actor.Context[any]) { c.After(d, m) } }
	every := func(m any) do { return func(_ *scripted, c *actor.Context[any]) { c.Every(6*second, m) } }
	both := func(f, g do) do { return func(b *scripted, c *actor.Context[any]) { f(b, c); g(b, c) } }
	keep := func(b *scripted, c *actor.Context[any]) { b.State.Timer = c.Every(6*second, alarm{1}) }
	stop := func(b *scripted, _ *actor.Context[any]) { b.State.Timer.Stop() }
	nothing := func(*scripted, *actor.Context[any]) {}
	for name, tt := range map[string]struct {
		started, set, late do
		want               string
		discarded          int
	}{
		"once":      {set: after(10*second, alarm{1}), want: "{1}@10"},
		"repeating": {set: every("tick"), want: "tick@6 tick@12 tick@18"},
		"idle": {set: func(_ *scripted, c *actor.Context[any]) { c.Idle(9*second, "idle") },
			want: "idle@17"},
		"never due": {set: after(1<<63-1, alarm{1})},
		"with a child": {want: "{1}@10", set: both(after(10*second, alarm{1}), func(_ *scripted, c *actor.Context[any]) {
			_, _ = actor.Spawn(c, "", actor.Func(func(*actor.Context[int], int) error { return nil }))
		})},

		"renewed":               {started: every("tick"), set: nothing, want: "tick@8 tick@14"},
		"renewed and set again": {started: every("tick"), set: after(5*second, "tick"), want: "tick@5 tick@8 tick@14"},
		"renewed by type":       {set: after(10*second, alarm{1}), started: afterEvent(after(9*second, alarm{2})), want: "{2}@11"},
		"equal before type": {set: both(after(10*second, alarm{1}), after(13*second, alarm{2})),
			started: afterEvent(after(9*second, alarm{2})), want: "{1}@10 {2}@11"},
		"basic type": {set: after(10*second, "a"), started: afterEvent(after(9*second, "b")), want: "a@10 b@11"},

		"stopped later":      {set: keep, late: stop, want: "{1}@6"},
		"stopped in Started": {set: keep, started: stop},
		"stopped and set in Started": {set: both(keep, after(5*second, alarm{3})), want: "{3}@5 {2}@11",
			started: afterEvent(both(stop, after(9*second, alarm{2}))), late: stop},
		"stops its replacement": {set: keep, started: afterEvent(every(alarm{1})), late: stop},
		"stopped through a map": {want: "{2}@10", set: func(b *scripted, c *actor.Context[any]) {
			b.State.ByName = map[string]actor.Timer{"a": c.After(10*second, alarm{1}), "b": c.After(10*second, alarm{2})}
		}, late: func(b *scripted, _ *actor.Context[any]) { b.State.ByName["a"].Stop() }},

		"local type of Started": {started: after(9*second, secretive{1}), set: nothing, want: "{1}@11"},
		"local type not renewed": {started: after(9*second, unregistered{1}), set: after(10*second, unregistered{2}),
			want: "{1}@11", discarded: 1},
		"channel": {set: after(10*second, withChannel{})},
		"replier": {set: after(10*second, withReplier{})},
	} {
		t.Run(name, func(t *testing.T) {
			if tt.late == nil {
				tt.late = nothing
			}
			inMoveAndRestart(t, func(t *testing.T, event func(*stage)) {
				runScript(t, script{tt.started, steps{"set": tt.set, "late": tt.late}}, func(s *stage) {
					s.tell("set")
					time.AfterFunc(8*second, func() { s.tell("late") })
					s.sleepUntil(2200 * time.Millisecond)
					event(s)
					s.want(tt.want)
					s.wantLogged("entity timers discarded", tt.discarded)
					s.wantLogged("could not move", 0)
				})
			})
		})
	}
}

func TestTimerSurvivesAJoin(t *testing.T) {
	kind := things("clock", func(b *thing, c *actor.Context[note], m note) {
		switch m.Op {
		case "start":
			c.Every(50*time.Millisecond, note{})
		case "get":
			c.Reply(min(b.State.N, 390))
		default:
			b.State.N++
		}
	})
	run(t, hosting(kind), func(k *clustertest.Kit) {
		ids, began := idsOn(k, kind, 3, 16), time.Now()
		for _, id := range ids {
			sharding.Ref(k.Node(1), kind, id).Tell(note{Op: "start"})
		}
		time.Sleep(5 * time.Second)
		k.Add()
		time.Sleep(time.Until(began.Add(20 * time.Second)))
		if !slices.ContainsFunc(ids, func(id string) bool { return sharding.Home(k.Node(1), kind.Name, id) != k.Address(3) }) {
			k.T.Fatal("no entity has moved")
		}
		expectAll(k, kind, ids, 390, "ticks")
	})
}

func sleeping(d time.Duration) func(*scripted, *actor.Context[any]) {
	return func(*scripted, *actor.Context[any]) { time.Sleep(d) }
}

// The ticks are queued when the entity stops. A slow handler also detaches it from its slot.
func TestQueuedTicksMoveBehindTheMailbox(t *testing.T) {
	for name, busy := range map[string]time.Duration{"attached": 900 * time.Millisecond, "detached": 3 * time.Second} {
		t.Run(name, func(t *testing.T) {
			runScript(t, script{steps: steps{
				"set": func(b *scripted, c *actor.Context[any]) {
					c.Every(7*time.Second, "tick")
					c.After(7100*time.Millisecond, alarm{1})
					c.After(7200*time.Millisecond, alarm{2})
					b.State.Timer = c.After(7*time.Second, "timeout")
				},
				"busy":   sleeping(busy),
				"cancel": func(b *scripted, _ *actor.Context[any]) { b.State.Timer.Stop() },
			}}, func(s *stage) {
				s.tell("set")
				s.sleepUntil(6900 * time.Millisecond)
				s.tell("busy", "cancel")
				s.sleepUntil(7250 * time.Millisecond)
				s.move()
				s.want("tick {1} {2} tick@14")
			})
		})
	}
}

func TestTimerContinuesThroughSeveralEvents(t *testing.T) {
	runScript(t, script{steps: steps{
		"set":  func(b *scripted, c *actor.Context[any]) { b.State.Timer = c.Every(4*time.Second, "tick") },
		"stop": func(b *scripted, _ *actor.Context[any]) { b.State.Timer.Stop() },
	}}, func(s *stage) {
		s.tell("set", "fail", "fail")
		s.sleepUntil(time.Second)
		s.move()
		s.restart()
		s.sleepUntil(13 * time.Second)
		s.tell("stop")
		s.want("tick@4 tick@8 tick@12")
	})
}

func TestOwnSupervisorRestartsWithoutTimers(t *testing.T) {
	runScript(t, script{steps: steps{"set": func(_ *scripted, c *actor.Context[any]) { c.After(time.Second, "tick") }}}, func(s *stage) {
		s.tell("set", "fail")
		s.want("")
	}, sharding.WithSupervisor(actor.Backoff{}))
}

func TestOwnMessageTypeRenewsOnlyAnEqualTimer(t *testing.T) {
	kind := actor.NewKind("renewing", func(string) actor.Behavior[note] { return new(renewing) })
	run(t, hosting(kind), func(k *clustertest.Kit) {
		ids := idsOn(k, kind, 3, 1)
		sharding.Ref(k.Node(1), kind, ids[0]).Tell(note{Op: "set"})
		time.Sleep(2 * time.Second)
		byLeave(k, kind, ids)
		time.Sleep(10 * time.Second)
		expectAll(k, kind, ids, 12, "a timer")
	})
}

// renewing adds 1 after each start, and 10 after the note "set".
type renewing struct{ sharding.Movable[counter] }

func (b *renewing) Started(c *actor.Context[note]) error {
	c.After(time.Second, note{N: 1})
	return nil
}

func (b *renewing) Receive(c *actor.Context[note], m note) error {
	switch b.State.N += m.N; m.Op {
	case "set":
		c.After(5*time.Second, note{N: 10})
	case "get":
		c.Reply(b.State.N)
	}
	return nil
}

// beside could not stop a timer that has moved.
type beside struct {
	scripted
	helper struct{ timers map[string]*actor.Timer }
}

type skipped struct {
	sharding.Movable[struct {
		Timer actor.Timer `json:"-"`
	}]
	inner scripted
}

func (b *skipped) Started(c *actor.Context[any]) error        { return b.inner.Started(c) }
func (b *skipped) Receive(c *actor.Context[any], m any) error { return b.inner.Receive(c, m) }

func TestTimerOutsideTheStateKeepsAllFromMoving(t *testing.T) {
	sc := script{
		started: func(_ *scripted, c *actor.Context[any]) { c.After(9*time.Second, "renewed") },
		steps:   steps{"set": func(_ *scripted, c *actor.Context[any]) { c.After(10*time.Second, alarm{1}) }},
	}
	for field, newBehavior := range map[string]func(*stage) actor.Behavior[any]{
		"beside.helper.timers": func(s *stage) actor.Behavior[any] {
			b := &beside{script: sc, stage: s}
			b.helper.timers = map[string]*actor.Timer{}
			return b
		},
		"skipped.Movable.State.Timer": func(s *stage) actor.Behavior[any] { return &skipped{inner: scripted{script: sc, stage: s}} },
	} {
		t.Run(field, func(t *testing.T) {
			inMoveAndRestart(t, func(t *testing.T, event func(*stage)) {
				runStage(t, newBehavior, func(s *stage) {
					s.tell("set")
					s.sleepUntil(2200 * time.Millisecond)
					event(s)
					s.want("renewed@11")
					s.wantLogged("count=1", 1)
					s.wantLogged(field, 1)
				})
			})
		})
	}
}

func TestTimerThatCannotTravelFailsItsHandler(t *testing.T) {
	for remedy, m := range map[string]any{
		"remote.RegisterType[movetest.unregistered]": unregistered{},
		"secretive.n":     secretive{},
		"withTimer.Timer": withTimer{},
	} {
		t.Run(remedy, func(t *testing.T) {
			runScript(t, script{steps: steps{"set": func(_ *scripted, c *actor.Context[any]) { c.After(time.Second, m) }}}, func(s *stage) {
				_, err := actor.Ask[any](context.Background(), s.entity.With("set").Within(time.Second))
				if !errors.As(err, new(*actor.Failure)) {
					s.T.Errorf("got %v, want a failure", err)
				}
				s.want("")
				s.wantLogged(remedy, 1)
			})
		})
	}
}

func TestKindWithoutAMovingStateAcceptsAnyTimer(t *testing.T) {
	runStage(t, func(s *stage) actor.Behavior[any] {
		return actor.Func(func(c *actor.Context[any], m any) error {
			if s.report(m); m == "set" {
				c.After(time.Second, secretive{1})
			}
			return nil
		})()
	}, func(s *stage) {
		s.tell("set")
		s.want("set@0 {1}@1")
	})
}

// timerless is an earlier version of scripted, whose state has no timer.
type timerless struct {
	sharding.Movable[struct {
		Starts int
		Open   bool
	}]
	stage *stage
}

func (b *timerless) Receive(_ *actor.Context[any], m any) error {
	b.stage.report(fmt.Sprint(m, b.State.Open))
	b.State.Open = true
	return nil
}

func TestTimerInTheStateCanBeAddedAndRemoved(t *testing.T) {
	set := func(b *scripted, c *actor.Context[any]) {
		b.stage.report(b.State.Open)
		b.State.Timer.Stop()
		b.State.Timer = c.After(5*time.Second, "tick:")
	}
	instances := 0
	runStage(t, func(s *stage) actor.Behavior[any] {
		if instances++; instances == 2 {
			return &scripted{steps: steps{"set": set}, stage: s}
		}
		return &timerless{stage: s}
	}, func(s *stage) {
		s.tell("old:")
		s.sleepUntil(time.Second)
		s.move()
		s.tell("set", "fail")
		s.want("old:false true tick:true")
	})
}

func TestPassivationWarnsOfDiscardedTimersOnce(t *testing.T) {
	runScript(t, script{steps: steps{
		"brief": func(_ *scripted, c *actor.Context[any]) { c.After(time.Millisecond, "tick") },
		"long":  func(_ *scripted, c *actor.Context[any]) { c.After(time.Hour, "tick") },
	}}, func(s *stage) {
		for i, step := range []string{"brief", "long", "long"} {
			s.tell(step)
			time.Sleep(time.Minute)
			s.wantLogged("passivation discarded the timers", min(i, 1))
		}
	}, sharding.PassivateAfter(time.Second))
}
