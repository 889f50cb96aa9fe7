package saved

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/remote"
)

func TestAddingAndRemovingTheOption(t *testing.T) {
	w := &world{stores: 1, unsaved: true}
	w.run(t, 2, func() {
		w.do("a", "add", 5)
		w.unsaved = false
		w.Add()
		_ = w.Node(2).Close()
		time.Sleep(2 * interval)
		w.want("saved", w.saved("a"), 5)

		w.do("a", "add", 1)
		w.do("ticks", "every", int(time.Second))
		w.unsaved = true
		w.Add()
		_ = w.Node(3).Close()
		w.want("moved to a node without the option", w.do("a", "get", 0), 6)
		w.do("ticks", "stop", 0)
		starts := len(w.times("start", "ticks"))
		time.Sleep(20 * time.Second)
		w.want("starts by the wakes of its copy", len(w.times("start", "ticks")), starts)
	})
}

// adder adds to a number in its state, and replies with it.
type adder[S any] struct {
	sharding.Movable[S]
	number func(*S) *int
}

func (b *adder[S]) Receive(c *actor.Context[op], m op) error {
	*b.number(&b.State) += m.Arg
	c.Reply(*b.number(&b.State))
	return nil
}

// adders returns a version of a program.
func adders[S any](number func(*S) *int, opts ...entity.KindOption) func() program {
	store := entity.Define[S]("tally", opts...)
	kind := actor.NewKind("counter", func(string) actor.Behavior[op] { return &adder[S]{number: number} })
	return func() program { return program{Handlers(store), sharding.Host(kind, Every(store, interval))} }
}

func (w *world) replace(node int, version string, p func() program) {
	_ = w.Node(node).Close()
	w.program, w.version = p, version
	w.Restart(node)
	time.Sleep(10 * time.Second)
}

func (w *world) redeploy(nodes int, p func() program) {
	_ = w.Node(1).Shutdown(w.T.Context())
	w.program = p
	w.restartAll(nodes)
}

type (
	points  struct{ Points int }
	renamed struct {
		Score int `json:",omitempty"`
	}
)

func pointsOf(s *points) *int { return &s.Points }
func scoreOf(s *renamed) *int { return &s.Score }

func TestOlderProgramKeepsAnAddedField(t *testing.T) {
	type added struct{ Points, Bonus int }
	const count = 30
	older, newer := adders(pointsOf), adders(func(s *added) *int { return &s.Bonus })
	w := &world{version: "1", program: newer}
	w.run(t, 3, func() {
		w.addToAll(count, 1)
		w.replace(3, "1", older) // states move to it, and it stores some
		w.addToAll(count, 1)
		moved := len(slices.Collect(sharding.IDs(w.Node(3), "counter"))) // these have added to Points instead
		if moved == 0 {
			w.T.Fatal("no entity has moved to the older program")
		}
		time.Sleep(2 * interval)
		w.want("refused saves", w.logged("is not saved")+w.logged("cannot be saved"), 0)
		w.redeploy(3, newer)
		w.want("sum", w.addToAll(count, 0), 2*count-moved)
	})
}

// With the lenient decoding of Movable, the refused node would save zeros over the states that move to it.
func TestRenamedFieldLosesNoState(t *testing.T) {
	const count = 30
	first := adders(pointsOf)
	w := &world{version: "1", program: first}
	w.run(t, 3, func() {
		w.addToAll(count, 1)
		time.Sleep(2 * interval)
		w.replace(3, "2", adders(scoreOf))
		if _, err := ask(w.Node(1), w.on(3, "c"), "add", 1); !errors.Is(err, sharding.ErrNotStarted) {
			w.T.Errorf("got %v, want ErrNotStarted", err)
		}
		w.redeploy(3, first)
		w.want("sum after the rollback", w.addToAll(count, 0), count)
	})
}

func TestMovedStateIsConverted(t *testing.T) {
	const count = 30
	upgrade := entity.ReadVersion(1, func(from *points, to *renamed) { to.Score = from.Points })
	downgrade := entity.ReadVersion(2, func(from *renamed, to *points) { to.Points = from.Score })
	second := adders(scoreOf, entity.Version(2), upgrade)
	w := &world{version: "1", program: adders(pointsOf, downgrade)}
	w.run(t, 3, func() {
		for node := 3; node >= 1; node-- {
			w.addToAll(count, 1)
			w.replace(node, "2", second)
		}
		w.redeploy(3, second)
		w.want("sum", w.addToAll(count, 0), 3*count)
	})
}

type reminder struct{}

var _ = remote.RegisterType[reminder]("saved.test.reminder")

// reminded has a timer whose message a kind of ops cannot take.
type reminded struct {
	sharding.Movable[tally]
	w *world
}

func (b *reminded) Receive(c *actor.Context[any], m any) error {
	if m == (reminder{}) {
		b.w.note("tick", "a")
	} else {
		c.After(10*time.Second, reminder{})
		c.Reply(0)
	}
	return nil
}

func TestUnknownTimerIsKept(t *testing.T) {
	w := new(world)
	newer := func() program {
		return program{Handlers(tallies), sharding.Host(actor.NewKind("counter", func(string) actor.Behavior[any] { return &reminded{w: w} }), Every(tallies, interval))}
	}
	w.program = newer
	w.run(t, 1, func() {
		w.do("a", "set", 0)
		w.redeploy(1, nil)
		time.Sleep(30 * time.Second)
		w.do("a", "now", 1)
		w.want("reports", w.logged("cannot be decoded, and are kept"), 1)
		w.want("starts", len(w.times("start", "a")), 1)
		w.redeploy(1, newer)
		time.Sleep(11 * time.Minute)
		w.want("ticks", len(w.times("tick", "a")), 1)
	})
}
