package saved

import (
	"errors"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/sharding"
)

type reading struct {
	N     int
	Value float64
	Text  string
}

// spoilers make a state that moves, but cannot be stored.
var spoilers = map[string]func(*reading){
	"NaN":      func(s *reading) { s.Value = math.NaN() },
	"infinity": func(s *reading) { s.Value = math.Inf(1) },
	"NUL":      func(s *reading) { s.Text = "a\x00b" },
	"large":    func(s *reading) { s.Text = strings.Repeat("x", 3<<20) },
}

type gauge struct{ sharding.Movable[reading] }

func (g *gauge) Receive(c *actor.Context[op], m op) error {
	g.State.N += m.Arg
	switch m.Name {
	case "fail":
		return errors.New("failed")
	case "repair":
		g.State.Value, g.State.Text = 0, ""
	}
	if spoil := spoilers[m.Name]; spoil != nil {
		spoil(&g.State)
	}
	c.Reply(g.State.N)
	return nil
}

// gauges returns a program that saves only if the typed kind has options.
func gauges(opts ...entity.KindOption) func() program {
	store := entity.Define[reading]("tally", opts...)
	kind := actor.NewKind("counter", func(string) actor.Behavior[op] { return new(gauge) })
	return func() program {
		if len(opts) == 0 {
			return program{Handlers(store), sharding.Host(kind, sharding.OnRole("run"))}
		}
		return program{Handlers(store), sharding.Host(kind, sharding.OnRole("run"), Every(store, interval))}
	}
}

func TestUnstorableStateMoves(t *testing.T) {
	saving := gauges(entity.Version(1))
	for name, first := range map[string]func() program{"from a saving node": saving, "from a node without the option": gauges()} {
		t.Run(name, func(t *testing.T) {
			w := &world{stores: 1, program: first}
			w.run(t, 2, func() {
				for id := range spoilers {
					w.do(id, id, 1)
				}
				w.do("stays", "NaN", 1)
				w.program = saving
				w.Add()
				if _ = w.Node(2).Close(); w.Node(2).Err() != nil {
					w.T.Error(w.Node(2).Err())
				}
				for id := range spoilers {
					w.want(id+" after a move", w.do(id, "add", 1), 2)
					w.mustFail(id, "fail", 1)
					w.want(id+" after an error", w.do(id, "repair", 0), 3)
				}
				if _ = w.Node(3).Close(); w.Node(3).Err() == nil || !strings.Contains(w.Node(3).Err().Error(), `"stays"`) {
					w.T.Errorf("got %v, want an error that names the unsaved entity", w.Node(3).Err())
				}
				w.Add()
				for id := range spoilers {
					w.want(id+" after a load", w.do(id, "get", 0), 3)
				}
			})
		})
	}
}

func TestUnstorableStateThatCannotMoveReturnsToLastSave(t *testing.T) {
	w := &world{stores: 1, program: gauges(entity.Version(1), entity.ReadVersion(2, func(from, to *reading) { to.N = from.N / 10 }))}
	w.run(t, 2, func() {
		w.do("a", "add", 1)
		time.Sleep(2 * interval)
		w.do("a", "NaN", 1)
		w.do("converted", "NUL", 1)
		w.program = gauges(entity.Version(2), entity.ReadVersion(1, func(from, to *reading) { to.N = 10 * from.N }))
		w.Add()
		_ = w.Node(2).Close()
		w.want("state", w.do("a", "get", 0), 10)
		w.want("a state that the decoder can read", w.do("converted", "repair", 0), 10)
		w.want("reported losses", w.logged("last save of an entity failed"), 1)
	})
}
