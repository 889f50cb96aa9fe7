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

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/remote"
)

type (
	alarm        struct{ N int }
	named        struct{ Name string }
	unregistered struct{ N int }
	secretive    struct{ n int }
	withChannel  struct{ Done chan int }
	withReplier  struct{ Caller actor.Replier }
	withTimer    struct{ Timer actor.Timer }
)

var _, _ = remote.RegisterType[alarm]("movetest.Alarm"), remote.RegisterType[named]("movetest.Named")

// script is what a scripted entity does. It reports every message that has no step, and every Terminated.
type script struct {
	started func(*scripted, *actor.Context[any])
	steps   map[string]func(*scripted, *actor.Context[any]) // the step "alarm" follows the report of each alarm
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
		if _, ok := m.(alarm); ok && b.steps["alarm"] != nil {
			b.steps["alarm"](b, c)
		}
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
	counted := func(d time.Duration) do {
		return func(b *scripted, c *actor.Context[any]) { c.After(d, alarm{b.State.Starts}) }
	}
	atFirst := func(first, later do) do {
		return func(b *scripted, c *actor.Context[any]) {
			if afterEvent(later)(b, c); b.State.Starts == 1 {
				first(b, c)
			}
		}
	}
	once := func(f do) do {
		return func(b *scripted, c *actor.Context[any]) {
			if !b.State.Open {
				b.State.Open = true
				f(b, c)
			}
		}
	}
	inCallback := func(f do) do {
		return func(b *scripted, c *actor.Context[any]) {
			actor.Go(c, func(context.Context) (any, error) { return nil, nil }, func(any, error) any { f(b, c); return c.None() })
		}
	}
	for name, tt := range map[string]struct {
		started, set, late do
		alarm              do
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

		"renewed":               {started: every("tick"), set: nothing, want: "tick@6 tick@12 tick@18"},
		"renewed and set again": {started: every("tick"), set: after(5*second, "tick"), want: "tick@5 tick@6 tick@12 tick@18"},
		"another period": {started: atFirst(every("tick"), func(_ *scripted, c *actor.Context[any]) { c.Every(7*second, "tick") }),
			set: nothing, want: "tick@9 tick@16"},
		"Every becomes After":      {started: atFirst(every("tick"), after(second, "tick")), set: nothing, want: "tick@3"},
		"After beside an Every":    {started: after(second, "tick"), set: every("tick"), want: "tick@1 tick@3 tick@6 tick@12 tick@18"},
		"marked":                   {started: counted(9 * second), set: nothing, want: "{2}@9"},
		"marked with another time": {started: atFirst(counted(5*second), counted(9*second)), set: nothing, want: "{2}@11"},
		"marked with another text": {started: atFirst(after(5*second, named{"a"}), after(9*second, named{"b"})), set: nothing, want: "{a}@5 {b}@11"},
		"marked after a Stop":      {started: atFirst(both(both(keep, stop), counted(9*second)), counted(9*second)), set: nothing, want: "{2}@9"},
		"two are not marked": {started: atFirst(both(after(5*second, alarm{5}), after(6*second, alarm{6})), counted(9*second)),
			set: nothing, want: "{5}@5 {6}@6 {2}@11"},
		"re-armed": {started: counted(second), alarm: once(after(9*second, alarm{7})), set: nothing, want: "{1}@1 {2}@3"},
		"re-armed in a callback": {started: counted(second), alarm: once(inCallback(after(9*second, alarm{7}))),
			set: nothing, want: "{1}@1 {2}@3"},
		"re-armed twice": {started: counted(second), alarm: once(both(after(9*second, alarm{7}), inCallback(after(10*second, alarm{8})))),
			set: nothing, want: "{1}@1 {2}@3 {7}@10 {8}@11"},
		"a handler's is not marked": {set: after(10*second, alarm{1}), started: afterEvent(after(9*second, alarm{2})), want: "{1}@10 {2}@11"},
		"a handler's is equal": {set: both(after(10*second, alarm{1}), after(13*second, alarm{2})),
			started: afterEvent(after(9*second, alarm{2})), want: "{1}@10 {2}@11"},
		"basic type": {set: after(10*second, "a"), started: afterEvent(after(9*second, "b")), want: "a@10 b@11"},

		"stopped later":      {set: keep, late: stop, want: "{1}@6"},
		"stopped in Started": {set: keep, started: stop},
		"stopped and set in Started": {set: both(keep, after(5*second, alarm{3})), want: "{3}@5 {2}@11",
			started: afterEvent(both(stop, after(9*second, alarm{2}))), late: stop},
		"stopped and set equal": {started: both(stop, keep), set: nothing, want: "{1}@8 {1}@14"},
		"stops its replacement": {set: keep, started: afterEvent(every(alarm{1})), late: stop, want: "{1}@6"},
		"stopped through a map": {want: "{2}@10", set: func(b *scripted, c *actor.Context[any]) {
			b.State.ByName = map[string]actor.Timer{"a": c.After(10*second, alarm{1}), "b": c.After(10*second, alarm{2})}
		}, late: func(b *scripted, _ *actor.Context[any]) { b.State.ByName["a"].Stop() }},

		"local type of Started": {started: after(9*second, secretive{1}), set: nothing, want: "{1}@9"},
		"local type not renewed": {started: after(9*second, unregistered{1}), set: after(10*second, unregistered{2}),
			want: "{1}@9", discarded: 1},
		"channel": {set: after(10*second, withChannel{})},
		"replier": {set: after(10*second, withReplier{})},
	} {
		t.Run(name, func(t *testing.T) {
			if tt.late == nil {
				tt.late = nothing
			}
			inMoveAndRestart(t, func(t *testing.T, event func(*stage)) {
				runScript(t, script{tt.started, steps{"set": tt.set, "late": tt.late, "alarm": tt.alarm}}, func(s *stage) {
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

func TestRenewedIdleTimerKeepsItsTime(t *testing.T) {
	runScript(t, script{started: func(_ *scripted, c *actor.Context[any]) { c.Idle(7*time.Second, "idle") }}, func(s *stage) {
		s.tell("hello")
		s.sleepUntil(2200 * time.Millisecond)
		s.move()
		s.want("hello idle@7 idle@14")
	})
}

// The entity restarts twice while its timer is overdue.
func TestDueTimerFiresWithItsOwnMessage(t *testing.T) {
	for name, tt := range map[string]struct {
		set  func(*actor.Context[any], time.Duration, any) actor.Timer
		then string
		want string
	}{
		"After":         {(*actor.Context[any]).After, "nothing", "{1}@7"},
		"Every":         {(*actor.Context[any]).Every, "nothing", "{1}@7 {3}@12 {3}@18"},
		"After stopped": {(*actor.Context[any]).After, "stop", ""},
		"Every stopped": {(*actor.Context[any]).Every, "stop", ""},
	} {
		t.Run(name, func(t *testing.T) {
			runScript(t, script{
				started: func(b *scripted, c *actor.Context[any]) {
					b.State.Timer = tt.set(c, 6*time.Second, alarm{b.State.Starts})
				},
				steps: steps{
					"busy":    sleeping(2 * time.Second),
					"nothing": sleeping(0),
					"stop":    func(b *scripted, _ *actor.Context[any]) { b.State.Timer.Stop() },
				},
			}, func(s *stage) {
				s.tell("nothing")
				s.sleepUntil(5 * time.Second)
				s.tell("busy", "fail", "fail", tt.then)
				s.want(tt.want)
			})
		})
	}
}

func TestManyTimersAreRenewed(t *testing.T) {
	count, fired := longtest.Pick(2000, 50_000), 0
	runStage(t, func(s *stage) actor.Behavior[any] { return &crowded{count: count, fired: &fired} }, func(s *stage) {
		for i := range count {
			s.tell(i)
		}
		s.sleepUntil(2 * time.Second)
		s.restart()
		s.want("")
		if fired != 2*count {
			s.T.Errorf("got %d ticks, want %d", fired, 2*count)
		}
		s.wantLogged("timers discarded", 0)
	})
}

// crowded sets equal timers in Started, which it holds beside State, and one for each int, which it holds in State.
type crowded struct {
	sharding.Movable[[]actor.Timer]
	timers []actor.Timer
	count  int
	fired  *int
}

func (b *crowded) Started(c *actor.Context[any]) error {
	for range b.count {
		b.timers = append(b.timers, c.After(15*time.Second, named{}))
	}
	return nil
}

func (b *crowded) Receive(c *actor.Context[any], m any) error {
	switch m := m.(type) {
	case int:
		b.State = append(b.State, c.After(15*time.Second, alarm{m}))
	case string:
		return errors.New("failed on purpose")
	default:
		*b.fired++
	}
	return nil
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

// beside has a Timer in each kind of place that does not move.
type beside struct {
	sharding.Movable[struct {
		Timer   actor.Timer
		Skipped actor.Timer `json:"-"`
	}]
	timer  actor.Timer
	helper struct{ timers map[string]*actor.Timer }
	*shared

	started, set func(*beside, *actor.Context[any])
	stage        *stage
}

type shared struct{ timer actor.Timer }

func (b *beside) Started(c *actor.Context[any]) error {
	if b.started != nil {
		b.started(b, c)
	}
	return nil
}

func (b *beside) Receive(c *actor.Context[any], m any) error {
	switch m {
	case "fail":
		return errors.New("failed on purpose")
	case "set":
		c.After(12*time.Second, "other")
		b.set(b, c)
		c.Reply(true)
	default:
		b.stage.report(m)
	}
	return nil
}

func TestTimerBesideStateAffectsOnlyItself(t *testing.T) {
	type do = func(*beside, *actor.Context[any])
	ring := func(c *actor.Context[any]) actor.Timer { return c.After(10*time.Second, alarm{1}) }
	inField := func(b *beside, c *actor.Context[any]) { b.timer = ring(c) }
	nothing := func(*beside, *actor.Context[any]) {}
	for name, tt := range map[string]struct {
		started, set       do
		refused, discarded string // the field that is named
		want               string
	}{
		"field": {set: inField, refused: "movetest.beside.timer"},
		"map": {refused: "movetest.beside.helper", set: func(b *beside, c *actor.Context[any]) {
			b.helper.timers = map[string]*actor.Timer{"a": new(ring(c))}
		}},
		"not encoded":      {set: func(b *beside, c *actor.Context[any]) { b.State.Skipped = ring(c) }, refused: ".Skipped"},
		"stopped":          {set: func(b *beside, c *actor.Context[any]) { inField(b, c); b.timer.Stop() }},
		"in State too":     {set: func(b *beside, c *actor.Context[any]) { inField(b, c); b.State.Timer = b.timer }, want: "{1}@10"},
		"behind a pointer": {set: func(b *beside, c *actor.Context[any]) { b.shared = &shared{ring(c)} }, want: "{1}@10"},
		"renewed":          {started: inField, set: nothing, want: "{1}@10"},
		"type of Started": {started: func(_ *beside, c *actor.Context[any]) { c.After(time.Hour, alarm{2}) }, set: inField,
			discarded: "movetest.beside.timer"},
	} {
		t.Run(name, func(t *testing.T) {
			inMoveAndRestart(t, func(t *testing.T, event func(*stage)) {
				runStage(t, func(s *stage) actor.Behavior[any] { return &beside{started: tt.started, set: tt.set, stage: s} }, func(s *stage) {
					_, err := actor.Ask[bool](context.Background(), s.entity.With("set"))
					if errors.As(err, new(*actor.Failure)) != (tt.refused != "") {
						s.T.Errorf("got the error %v, want a refusal of the field %q", err, tt.refused)
					}
					s.sleepUntil(2200 * time.Millisecond)
					event(s)
					s.want(tt.want + " other@12")
					if field := tt.refused + tt.discarded; field != "" {
						s.wantLogged(field+" does not move", 1)
					} else {
						s.wantLogged("does not move", 0)
					}
				})
			})
		})
	}
}

// lateBeside stores a Timer beside State after its reply, or in a callback.
type lateBeside struct {
	sharding.Movable[int]
	timer actor.Timer
}

func (b *lateBeside) Receive(c *actor.Context[any], m any) error {
	if m == "callback" {
		actor.Go(c, func(context.Context) (any, error) { return nil, nil },
			func(any, error) any { b.timer = c.After(time.Hour, "tick"); return c.None() })
	} else {
		b.timer = c.After(time.Hour, "tick")
	}
	return nil
}

func TestTimerBesideStateFailsATellAndACallback(t *testing.T) {
	for _, m := range []string{"tell", "callback"} {
		runStage(t, func(*stage) actor.Behavior[any] { return new(lateBeside) }, func(s *stage) {
			s.tell(m)
			s.want("")
			s.wantLogged("could not move with the entity: the actor.Timer in movetest.lateBeside.timer", 1)
		})
	}
}

// ownMover has no State that could hold a Timer.
type ownMover struct {
	timer actor.Timer
	stage *stage
}

func (*ownMover) Snapshot() (proto.Message, error) { return wrapperspb.Bool(true), nil }
func (*ownMover) Restore(proto.Message) error      { return nil }

func (b *ownMover) Receive(c *actor.Context[any], m any) error {
	if b.stage.report(m); m == "set" {
		b.timer = c.After(10*time.Second, "held")
		c.After(10*time.Second, "other")
	}
	return nil
}

func TestCustomMoverLosesOnlyTheTimerInItsField(t *testing.T) {
	runStage(t, func(s *stage) actor.Behavior[any] { return &ownMover{stage: s} }, func(s *stage) {
		s.tell("set")
		s.sleepUntil(2 * time.Second)
		s.move()
		s.want("set@0 other@10")
		s.wantLogged("could not move", 0)
		s.wantLogged("ownMover.timer does not move", 1)
	})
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
