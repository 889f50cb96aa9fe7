package released

import (
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/saved"
	"github.com/pando-go/pando/remote"
)

// game is the state of a saved entity.
type game struct {
	Moves   []string
	Scores  map[string]int64
	Winner  *page
	Rung    []string  // the names of the alarms that have fired, sorted
	RungAt  time.Time // of the last one
	Timeout actor.Timer
}

// alarm is the message of a timer.
type alarm struct{ Name string }

// lease is the message of the timer that Started sets.
type lease struct{ Holder string }

// gameReport is the reply to each command.
type gameReport struct {
	Moves, Rung string
	Scores      map[string]int64
	Winner      *page
	RungAt      time.Time
}

var (
	_ = remote.RegisterType[alarm]("released.Alarm")
	_ = remote.RegisterType[lease]("released.Lease")
	_ = remote.RegisterType[gameReport]("released.GameReport")
)

// The entities of the first kind are running when their nodes are killed. Those of the second are passivated.
var savedKinds = map[string]*entity.Kind[game]{"running": entity.Define[game]("running-game"), "resting": entity.Define[game]("resting-game")}

func (app *typedApp) savedHandlers() []entity.Handler {
	if !app.hasSaved {
		return nil
	}
	return slices.Concat(saved.Handlers(savedKinds["running"]), saved.Handlers(savedKinds["resting"]))
}

func (app *typedApp) savedServices() []clusterd.Service {
	if app == nil || !app.hasSaved {
		return nil
	}
	newPlayer := func(id string) actor.Behavior[any] { return &player{leases: strings.HasSuffix(id, "lease")} }
	return []clusterd.Service{
		sharding.Host(actor.NewKind("running", newPlayer), saved.Every(savedKinds["running"], time.Second)),
		sharding.Host(actor.NewKind("resting", newPlayer), saved.Every(savedKinds["resting"], time.Second), sharding.PassivateAfter(2*time.Second)),
	}
}

type player struct {
	sharding.Movable[game]
	leases bool
}

// leaseTime lets a stored lease expire while no node runs.
const leaseTime = 30 * time.Minute

// Started sets the same timer in each instance. Only the stored one is due in time for the checks.
func (p *player) Started(c *actor.Context[any]) error {
	if p.leases {
		c.After(leaseTime, lease{"ada"})
	}
	return nil
}

func (p *player) Receive(c *actor.Context[any], m any) error {
	switch m := m.(type) {
	case alarm:
		p.ring(m.Name)
	case lease:
		p.ring("lease of " + m.Holder)
	case string:
		if err := p.execute(c, m); err != nil {
			return err
		}
		s := &p.State
		c.Reply(gameReport{strings.Join(s.Moves, " "), strings.Join(s.Rung, " "), s.Scores, s.Winner, s.RungAt})
	}
	return nil
}

func (p *player) ring(name string) {
	p.State.Rung, p.State.RungAt = append(p.State.Rung, name), time.Now().UTC()
	slices.Sort(p.State.Rung)
}

// execute runs a command that consists of a verb and a word. Any other verb only reads.
func (p *player) execute(c *actor.Context[any], command string) error {
	switch verb, word, _ := strings.Cut(command, " "); verb {
	case "move":
		p.State.Moves = append(p.State.Moves, word)
	case "win":
		p.State.Scores, p.State.Winner = map[string]int64{word: highScore}, &page{Words: []string{word}}
	case "every-40m":
		c.Every(40*time.Minute, alarm{word})
	case "at-downtime":
		c.After(time.Until(downtime), alarm{word})
	case "at-due-time":
		c.After(time.Until(dueTime), alarm{word})
	case "set-timeout":
		p.State.Timeout = c.After(time.Until(dueTime), alarm{word})
	case "stop-timeout":
		p.State.Timeout.Stop()
	case "save":
		return saved.Now(c)
	case "delete":
		return saved.Delete(c)
	}
	return nil
}

const highScore = 1<<60 + 1 // a float64 would round it

// play sends commands to a saved entity, and returns the last reply.
func (c *cluster) play(kind, id string, commands ...string) (report gameReport) {
	c.T.Helper()
	for _, command := range commands {
		var err error
		report, err = actor.Ask[gameReport](c.T.Context(), actor.EntityRef[any](c.Node(1).System(), kind, id).With(command).Within(time.Minute))
		must(c.T, err)
	}
	return report
}

func (c *cluster) writeSaved(group string) {
	for kind := range savedKinds {
		c.play(kind, group+"state", "move zürich", `move "<&>"`, "win ada")
		c.play(kind, group+"timers", "move a", "every-40m a", "at-downtime b", "at-due-time c", "set-timeout d")
		c.play(kind, group+"unasked", "move a", "at-due-time a")
		c.play(kind, group+"lease", "move a")
		c.play(kind, group+"deleted", "move a", "at-downtime a", "save", "delete")
		c.play(kind, group+"only-read", "read")
	}
}

// checkSaved has no effect after its first time. The argument says whether dueTime has passed.
func (c *cluster) checkSaved(group string, due bool) {
	for kind := range savedKinds {
		want := func(id, command, moves, rung string) gameReport {
			got := c.play(kind, group+id, command)
			equal(c.T, "moves and alarms of "+kind+"/"+group+id, []string{got.Moves, got.Rung}, []string{moves, rung})
			return got
		}
		got := want("state", "read", `zürich "<&>"`, "")
		equal(c.T, "scores", got.Scores, map[string]int64{"ada": highScore})
		equal(c.T, "winner", got.Winner, &page{Words: []string{"ada"}})
		want("deleted", "read", "", "")
		want("only-read", "read", "", "")
		want("lease", "read", "a", "lease of ada")
		if !due {
			want("timers", "stop-timeout", "a", "a b")
			continue
		}
		want("timers", "read", "a", "a b c")
		if late := want("unasked", "read", "a", "a").RungAt.Sub(dueTime); late < 0 || late > 4*time.Second {
			c.T.Errorf("%s/%sunasked: its timer fired %v after it was due, so it has not started the entity", kind, group, late)
		}
	}
}

// checkSavedAcceptsWrites checks that new instances may replace the stored copies.
func (c *cluster) checkSavedAcceptsWrites(group string) {
	for kind := range savedKinds {
		c.play(kind, group+"state", "move new", "save")
		c.play(kind, group+"only-read", "move new", "save")
	}
	time.Sleep(5 * time.Second) // until they are passivated
	equal(c.T, "moves", c.play("resting", group+"state", "read").Moves, `zürich "<&>" new`)
	equal(c.T, "moves", c.play("resting", group+"only-read", "read").Moves, "new")
}
