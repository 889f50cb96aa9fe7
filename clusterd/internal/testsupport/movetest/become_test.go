package movetest

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// count handles a note for a behavior whose count is n.
func count(c *actor.Context[note], m note, n *int) error {
	switch m.Op {
	case "set":
		*n++
	case "later":
		c.After(time.Minute, note{Op: "set"})
	case "get":
		c.Reply(*n)
	case "error":
		return errors.New("failed on purpose")
	case "panic":
		panic("on purpose")
	}
	return nil
}

// firstPhase gets its next behavior from a function.
type firstPhase struct {
	sharding.Movable[counter]
	next func(*firstPhase) actor.Behavior[note]
}

func (b *firstPhase) Receive(c *actor.Context[note], m note) error {
	if m.Op == "become" {
		c.Become(b.next(b))
	}
	return count(c, m, &b.State.N)
}

// pointerPhase shares the State of the first behavior.
type pointerPhase struct{ *firstPhase }

func (b pointerPhase) Receive(c *actor.Context[note], m note) error { return count(c, m, &b.State.N) }

// copiedPhase has its own State, which a third behavior then shares.
type copiedPhase struct{ sharding.Movable[counter] }

func (b *copiedPhase) Receive(c *actor.Context[note], m note) error {
	c.Become(counting(&b.State.N))
	return count(c, m, &b.State.N)
}

// foreignPhase has a State that the first behavior could not restore.
type foreignPhase struct {
	sharding.Movable[int]
	first *firstPhase
}

func (b *foreignPhase) Receive(c *actor.Context[note], m note) error {
	return count(c, m, &b.first.State.N)
}

// renewedMover is a Mover that becomes a copy of itself.
type renewedMover struct{ n int }

func (b *renewedMover) Snapshot() (proto.Message, error) { return wrapperspb.Int64(int64(b.n)), nil }

func (b *renewedMover) Restore(m proto.Message) error {
	b.n = int(m.(*wrapperspb.Int64Value).Value)
	return nil
}

func (b *renewedMover) Receive(c *actor.Context[note], m note) error {
	if m.Op == "become" {
		c.Become(&renewedMover{b.n})
	}
	return count(c, m, &b.n)
}

func counting(n *int) actor.Behavior[note] {
	return actor.Func(func(c *actor.Context[note], m note) error { return count(c, m, n) })()
}

func phased(name string, next func(*firstPhase) actor.Behavior[note]) actor.Kind[note] {
	return actor.NewKind(name, func(string) actor.Behavior[note] { return &firstPhase{next: next} })
}

var phasedKinds = hosting(
	phased("pointer", func(b *firstPhase) actor.Behavior[note] { return pointerPhase{b} }),
	phased("function", func(b *firstPhase) actor.Behavior[note] { return counting(&b.State.N) }),
	phased("foreign", func(b *firstPhase) actor.Behavior[note] { return &foreignPhase{first: b} }),
	phased("copy", func(b *firstPhase) actor.Behavior[note] {
		next := new(copiedPhase)
		next.State = b.State
		return next
	}),
	actor.NewKind("mover", func(string) actor.Behavior[note] { return new(renewedMover) }),
)

func TestStateAndTimersSurviveAfterBecome(t *testing.T) {
	fail := func(op string) func(*clustertest.Kit, []string) {
		return func(k *clustertest.Kit, ids []string) {
			for _, kind := range phasedKinds {
				tellEach(k, kind, ids, note{Op: op})
			}
		}
	}
	for name, end := range map[string]func(k *clustertest.Kit, ids []string){
		"leave": func(k *clustertest.Kit, ids []string) { byLeave(k, phasedKinds[0], ids) },
		"error": fail("error"),
		"panic": fail("panic"),
	} {
		t.Run(name, func(t *testing.T) {
			run(t, phasedKinds, func(k *clustertest.Kit) {
				ids := idsOn(k, phasedKinds[0], 3, 10)
				for _, kind := range phasedKinds {
					for _, op := range []string{"set", "become", "set", "set", "later"} {
						tellEach(k, kind, ids, note{Op: op})
					}
				}
				end(k, ids)
				for _, kind := range phasedKinds {
					expectAll(k, kind, ids, 3, "their state of the kind "+kind.Name)
				}
				time.Sleep(time.Minute)
				for _, kind := range phasedKinds {
					expectAll(k, kind, ids, 4, "their timer of the kind "+kind.Name)
				}
			})
		})
	}
}

func TestLeaveCarriesManyStatesAfterBecome(t *testing.T) {
	longtest.Only(t)
	kind := phasedKinds[3]
	run(t, hosting(kind), func(k *clustertest.Kit) {
		ids := idsOn(k, kind, 3, 50_000)
		tellEach(k, kind, ids, note{Op: "become"})
		tellEach(k, kind, ids, note{Op: "set"})
		byLeave(k, kind, ids)
		expectAll(k, kind, ids, 1, "their state")
	})
}

func TestJoinLeavesEntitiesThatHaveCalledBecome(t *testing.T) {
	kind := phasedKinds[0]
	ids := make([]string, 20)
	for i := range ids {
		ids[i] = fmt.Sprint(i)
	}
	for name, tt := range map[string]struct {
		opts  []sharding.Option
		moves bool
	}{
		"default":        {},
		"PassivateAfter": {opts: []sharding.Option{sharding.PassivateAfter(time.Hour)}},
		"AtMost":         {opts: []sharding.Option{sharding.AtMost(1000)}},
		"Remember":       {opts: []sharding.Option{sharding.Remember()}},
		"Always":         {opts: []sharding.Option{sharding.Always(ids...)}, moves: true},
	} {
		t.Run(name, func(t *testing.T) {
			runServices(t, 1, func(k *clustertest.Kit) {
				tellEach(k, kind, ids, note{Op: "become"})
				tellEach(k, kind, ids, note{Op: "set"})
				byJoin(k, kind, ids)
				if n := countAt(k, 2, kind, ids); (n > 0) != tt.moves {
					k.T.Errorf("%d of %d entities have moved", n, len(ids))
				}
				expectAll(k, kind, ids, 1, "their state")
				expectNoMoves(k, 2)
			}, sharding.Host(kind, tt.opts...))
		})
	}
}
