package savedtest

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/app"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/saved"
	"github.com/pando-go/pando/remote"
)

// agenda is the state of a planner.
type agenda struct {
	Since         time.Time
	Starts        int
	Pending, Done bool
	Timer         actor.Timer
}

// reminder is the message of a timer.
type reminder struct {
	Name  string
	Start int
	At    time.Time
}

var _ = remote.RegisterType[reminder]("savedtest.Reminder")

type timerContext = actor.Context[any]

// plan is a program that uses timers. Each function may be nil.
type plan struct {
	started, set, fired func(*timerContext, *agenda)
}

// planner runs a plan. It replies to strings, calls the plan for "set", and fails after a duration.
type planner struct {
	sharding.Movable[agenda]
	plan
	office *office
	id     string

	service *service // must have no effect on timers
}

type service struct {
	Copies *entity.Kind[agenda]
	Timer  actor.Timer
}

func (p *planner) run(f func(*timerContext, *agenda), c *timerContext) {
	if f != nil {
		f(c, &p.State)
	}
}

func (p *planner) Started(c *timerContext) error {
	if p.State.Starts++; p.State.Since.IsZero() {
		p.State.Since = time.Now()
	}
	p.run(p.started, c)
	return nil
}

type (
	sleep   struct{ For time.Duration }
	failure struct{}
)

var _, _ = remote.RegisterType[sleep]("savedtest.Sleep"), remote.RegisterType[failure]("savedtest.Failure")

func (p *planner) Receive(c *timerContext, m any) error {
	switch m := m.(type) {
	case reminder:
		if m.Name != "refresh" {
			p.office.record(p.id, firing{time.Since(p.State.Since), m.At.Sub(p.State.Since)})
			p.run(p.fired, c)
		}
	case sleep:
		time.Sleep(m.For)
	case failure:
		return errors.New("failed on purpose")
	case string:
		if m == "set" {
			p.run(p.set, c)
		}
		c.Reply(p.State.Starts)
	}
	return nil
}

// firing has the time of a reminder and the time in it, both since the entity's first start.
type firing struct{ at, carried time.Duration }

func (f firing) String() string { return f.at.Round(time.Second / 10).String() }

// office is a cluster with a saved and an unsaved kind of planners. The name of the plan precedes the "#" in an ID.
type office struct {
	*clustertest.Kit
	began time.Time

	mu      sync.Mutex
	plans   map[string]plan
	firings map[string][]firing // by kind and ID
}

func runOffice(t *testing.T, nodes int, plans map[string]plan, f func(*office), opts ...sharding.Option) {
	o := &office{plans: plans, firings: map[string][]firing{}}
	clustertest.RunApp(t, nodes, func(int) app.Config {
		copies := entity.Define[agenda]("agenda")
		kind := func(kind string) actor.Kind[any] {
			return actor.NewKind(kind, func(id string) actor.Behavior[any] {
				o.mu.Lock()
				defer o.mu.Unlock()
				name, _, _ := strings.Cut(id, "#")
				return &planner{plan: o.plans[name], office: o, id: kind + "/" + id, service: &service{Copies: copies}}
			})
		}
		c := app.Config{Name: "office", Handlers: saved.Handlers(copies)}
		c.Cluster.Services = []clusterd.Service{
			sharding.Host(kind("saved"), append([]sharding.Option{saved.Every(copies, interval)}, opts...)...), sharding.Host(kind("unsaved")),
		}
		c.Cluster.Logger = slog.New(slog.DiscardHandler)
		return c
	}, func(k *clustertest.Kit) {
		o.Kit = k
		k.Eventually("the slots spread", func() bool { return o.onLastNode("saved", "") != "" && o.onLastNode("unsaved", "") != "" })
		time.Sleep(2 * time.Second)
		o.began = time.Now()
		f(o)
	})
}

func (o *office) record(id string, f firing) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.firings[id] = append(o.firings[id], f)
}

func (o *office) firingsOf(name string) []firing {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.firings[name]
}

// ref takes a kind and an ID, separated by a slash.
func (o *office) ref(name string) actor.Ref[any] {
	kind, id, _ := strings.Cut(name, "/")
	return actor.EntityRef[any](o.Node(1).System(), kind, id)
}

func (o *office) ask(name, m string) (starts int) {
	o.T.Helper()
	starts, err := actor.Ask[int](o.T.Context(), o.ref(name).With(m))
	check(o.T, err)
	return starts
}

// onLastNode returns the name of an entity that runs a plan on the last node, or "" if that hosts none.
func (o *office) onLastNode(kind, plan string) string {
	for i := range 1000 {
		if id := fmt.Sprint(plan, "#", i); sharding.Home(o.Node(1), kind, id) == o.Address(o.Len()) {
			return kind + "/" + id
		}
	}
	return ""
}

func (o *office) sleepUntil(d time.Duration) { time.Sleep(time.Until(o.began.Add(d))) }

const period = 30 * time.Second

// style is how a program computes a timer that is due after one period.
type style struct{ computed, changing bool }

// next returns the timer's duration and message. A computed duration ends with the entity's current period.
func (y style) next(s *agenda) (time.Duration, any) {
	d, m := period, reminder{Name: "due"}
	if y.computed {
		d -= time.Since(s.Since) % period
	}
	if y.changing {
		m.Start, m.At = s.Starts, time.Now().Add(d)
	}
	return d, m
}

func (y style) after(c *timerContext, s *agenda) { s.Timer = c.After(y.next(s)) }

// ways are the ways to set a timer. Each means that it fires after the first period, or after every period.
var ways = map[string]struct {
	repeats bool
	plan    func(style) plan
}{
	"Every in Started": {true, func(y style) plan {
		return plan{started: func(c *timerContext, s *agenda) { _, m := y.next(s); c.Every(period, m) }}
	}},
	"once in each Started": {false, func(y style) plan {
		return plan{fired: func(_ *timerContext, s *agenda) { s.Done = true }, started: func(c *timerContext, s *agenda) {
			if !s.Done {
				y.after(c, s)
			}
		}}
	}},
	"once in the first Started": {false, func(y style) plan {
		return plan{started: func(c *timerContext, s *agenda) {
			if s.Starts == 1 {
				y.after(c, s)
			}
		}}
	}},
	"in Started and re-armed":   {true, func(y style) plan { return plan{started: y.after, fired: y.after} }},
	"by a handler":              {false, func(y style) plan { return plan{set: y.after} }},
	"by a handler and re-armed": {true, func(y style) plan { return plan{set: y.after, fired: y.after} }},
	"by a handler while Started uses its type": {false, func(y style) plan {
		return plan{set: y.after, started: func(c *timerContext, _ *agenda) { c.After(time.Second, reminder{Name: "refresh"}) }}
	}},
	"by a handler and again in Started": {false, func(y style) plan {
		arm := func(c *timerContext, s *agenda) {
			if d, m := y.next(s); s.Pending && y.changing {
				c.After(d, reminder{Name: "due", At: s.Since.Add(period)}) // the state says which one it is
			} else if s.Pending {
				c.After(d, m)
			}
		}
		return plan{
			started: arm,
			set:     func(c *timerContext, s *agenda) { s.Pending = true; arm(c, s) },
			fired:   func(_ *timerContext, s *agenda) { s.Pending = false },
		}
	}},
}

// An event replaces each instance, either halfway through the first period or while its timer becomes due.
func TestTimersFireAsTheProgramMeans(t *testing.T) {
	const (
		halfway = period / 2
		slack   = period / 3 // for the time in which an entity is down or busy
	)
	tell := func(o *office, names []string, messages ...any) {
		for _, name := range names {
			for _, m := range messages {
				o.ref(name).Tell(m)
			}
		}
	}
	both, onlySaved := []string{"saved", "unsaved"}, []string{"saved"}
	for name, tt := range map[string]struct {
		nodes int
		kinds []string
		opts  []sharding.Option
		event func(o *office, names []string) // runs 2 s before the instances end
	}{
		"move": {3, both, nil, func(o *office, names []string) {
			time.Sleep(1300 * time.Millisecond)
			tell(o, names, sleep{900 * time.Millisecond})
			time.Sleep(100 * time.Millisecond)
			check(o.T, o.Node(3).Close())
		}},
		"error": {1, both, nil, func(o *office, names []string) { tell(o, names, sleep{3 * time.Second}, failure{}) }},
		"passivation": {1, onlySaved, []sharding.Option{sharding.PassivateAfter(3 * time.Second)}, func(o *office, names []string) {
			if time.Since(o.began) < halfway { // otherwise the timer starts the entity
				tell(o, names, "get")
			}
		}},
		"crash": {1, onlySaved, nil, func(o *office, names []string) {
			o.Kill(1)
			time.Sleep(3 * time.Second)
			o.Restart(1)
			if time.Since(o.began) < period {
				tell(o, names, "get")
			}
		}},
	} {
		for moment, at := range map[string]time.Duration{"halfway": halfway, "when due": period} {
			t.Run(name+"/"+moment, func(t *testing.T) {
				plans, styles, firings := map[string]plan{}, map[string]style{}, map[string]int{}
				for name, way := range ways {
					for _, y := range []style{{false, false}, {false, true}, {true, false}, {true, true}} {
						id := fmt.Sprintf("%s, computed: %t, changing: %t", name, y.computed, y.changing)
						if plans[id], styles[id], firings[id] = way.plan(y), y, 1; way.repeats {
							firings[id] = 2
						}
					}
				}
				runOffice(t, tt.nodes, plans, func(o *office) {
					var names []string
					planOf := map[string]string{}
					for _, kind := range tt.kinds {
						for id := range plans {
							name := o.onLastNode(kind, id)
							names, planOf[name] = append(names, name), id
						}
					}
					tell(o, names, "set")
					o.sleepUntil(at - 2*time.Second)
					tt.event(o, names)
					o.sleepUntil(3*period - time.Second)
					for _, name := range names {
						got, y := o.firingsOf(name), styles[planOf[name]]
						if want := firings[planOf[name]]; len(got) != want {
							o.T.Errorf("%s: fired at %v, want %d times", name, got, want)
						}
						for i, f := range got {
							due := time.Duration(i+1) * period
							if f.at < due || f.at > due+slack {
								o.T.Errorf("%s: fired at %v, want %v", name, f, due)
							}
							if y.computed && y.changing && !strings.Contains(name, "Every") && f.carried != due {
								o.T.Errorf("%s: got the message for %v, want that for %v", name, f.carried, due)
							}
						}
						if starts := o.ask(name, "get"); starts < 2 {
							o.T.Errorf("%s has started only once", name)
						}
					}
				}, tt.opts...)
			})
		}
	}
}

func TestDeployChangesTheDurationOfASavedTimer(t *testing.T) {
	keepFor := func(d time.Duration) plan {
		return plan{started: func(c *timerContext, s *agenda) { c.After(time.Until(s.Since.Add(d)), reminder{Name: "expire"}) }}
	}
	runOffice(t, 1, map[string]plan{"raised": keepFor(20 * time.Second), "lowered": keepFor(time.Hour), "due": keepFor(4 * time.Second)}, func(o *office) {
		want := map[string]string{"saved/raised": "[40s]", "saved/lowered": "[20s]"}
		for _, name := range []string{"saved/raised", "saved/lowered", "saved/due"} {
			o.ask(name, "get")
		}
		check(o.T, o.Node(1).Close())
		o.sleepUntil(5 * time.Second)
		o.plans = map[string]plan{"raised": keepFor(40 * time.Second), "lowered": keepFor(20 * time.Second), "due": keepFor(time.Hour)}
		o.Restart(1)
		o.ask("saved/lowered", "get")
		o.ask("saved/raised", "get")
		o.sleepUntil(45 * time.Second)
		for name, want := range want {
			if got := fmt.Sprint(o.firingsOf(name)); got != want {
				o.T.Errorf("%s: fired at %s, want %s", name, got, want)
			}
		}
		if got := o.firingsOf("saved/due"); len(got) != 1 {
			o.T.Errorf("the timer that was due fired at %v, want once", got)
		}
	})
}

// Until Started returns, the entity has both the carried timer and its replacement.
func TestSaveInStartedDoesNotDoubleATimer(t *testing.T) {
	runOffice(t, 1, map[string]plan{"a": {started: func(c *timerContext, _ *agenda) {
		c.Every(period, reminder{})
		if err := saved.Now(c); err != nil {
			t.Error(err)
		}
	}}}, func(o *office) {
		for range 3 {
			o.ask("saved/a", "get")
			o.Restart(1)
			o.Settle()
		}
		o.sleepUntil(2*period - time.Second)
		if got := o.firingsOf("saved/a"); len(got) != 1 {
			o.T.Errorf("fired at %v, want once", got)
		}
	})
}
