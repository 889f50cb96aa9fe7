package sharding

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/seedjoin/member"
)

// handOff has a node leave, and returns the one that takes its place.
func (w *world) handOff(from *fakeNode, services ...installer) *fakeNode {
	next := w.start("b:1", services...)
	from.status = member.Leaving
	w.decide(30 * time.Millisecond)
	<-from.drained
	from.close()
	w.decide(30 * time.Millisecond)
	return next
}

// clumsy is a mover that fails in the middle of a change.
type clumsy struct{ mover }

func (m *clumsy) Receive(c *actor.Context[*text], line *text) error {
	if line.Value == "fail" {
		m.lines = append(m.lines, "half done")
		return errors.New("failed as told")
	}
	return m.mover.Receive(c, line)
}

// An entity that moves while it waits for its restart has the same state as after that restart.
func TestStateOfAFailedEntityInAMove(t *testing.T) {
	for want, opts := range map[int][]Option{12: nil, 0: {WithSupervisor(actor.Backoff{})}} {
		inWorld(t, func(t *testing.T, w *world) {
			kind := actor.NewKind("clumsy", func(string) actor.Behavior[*text] { return new(clumsy) })
			a := w.start("a:1", hostService[*text]{kind, opts})
			w.decide(0)
			w.settle()
			for range 12 { // the pause before a restart outlasts the move
				if _, err := tryAsk(t.Context(), ref(a, kind, "x"), "fail"); err == nil {
					t.Fatal("it has not failed")
				}
			}
			b := w.handOff(a, hostService[*text]{kind, opts})
			if got := w.ask(ref(b, kind, "x"), "read"); strings.Count(got, "half done") != want {
				t.Errorf("the entity has %q, want %d changes", got, want)
			}
		})
	}
}

// panicky is a mover whose Snapshot panics.
type panicky struct {
	mover
	stops *atomic.Int64
}

func (*panicky) Snapshot() (proto.Message, error)       { panic("no luck") }
func (p *panicky) Stopped(*actor.Context[*text], error) { p.stops.Add(1) }

// A panic of Snapshot loses the state and nothing else: the entity hears of its end, and is remembered.
func TestSnapshotThatPanics(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		var starts, stops atomic.Int64
		kind := actor.NewKind("panicky", func(string) actor.Behavior[*text] { starts.Add(1); return &panicky{stops: &stops} })
		host := hostService[*text]{kind, []Option{Remember()}}
		a := w.start("a:1", host)
		w.decide(0)
		w.settle()
		w.ask(ref(a, kind, "x"), "hello")
		w.handOff(a, host)
		time.Sleep(time.Second)
		if starts.Load() != 2 || stops.Load() != 1 {
			t.Errorf("got %d starts and %d calls of Stopped, want 2 and 1", starts.Load(), stops.Load())
		}
	})
}

// quitter is a mover that takes its time before it stops itself.
type quitter struct{ mover }

func (q *quitter) Receive(c *actor.Context[*text], m *text) error {
	if m.Value == "stop" {
		time.Sleep(3 * time.Second)
	}
	return q.mover.Receive(c, m)
}

// An entity that stops itself is forgotten, also if a move begins during its last message.
func TestStopDuringAMove(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		kind := actor.NewKind("q", func(string) actor.Behavior[*text] { return new(quitter) })
		a := w.start("a:1", hosting(kind)...)
		w.decide(0)
		w.settle()
		w.ask(ref(a, kind, "x"), "old")
		ref(a, kind, "x").Tell(wrapperspb.String("stop"))
		synctest.Wait()
		b := w.handOff(a, hosting(kind)...)
		if got := w.ask(ref(b, kind, "x"), "read"); got != "" {
			t.Errorf("the entity has %q, want a fresh one", got)
		}
	})
}

// lazy is a mover whose state is made when it is first needed.
type lazy struct {
	journal
	state *text
}

func (l *lazy) Snapshot() (proto.Message, error) { return l.state, nil }
func (l *lazy) Restore(proto.Message) error      { l.lines = []string{"restored"}; return nil }

// A nil pointer from Snapshot is nil too: there is nothing to move.
func TestSnapshotOfANilPointer(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		kind := actor.NewKind("lazy", func(string) actor.Behavior[*text] { return new(lazy) })
		a := w.start("a:1", hosting(kind)...)
		w.decide(0)
		w.settle()
		w.ask(ref(a, kind, "x"), "read")
		b := w.handOff(a, hosting(kind)...)
		if got := w.ask(ref(b, kind, "x"), "read"); got != "" {
			t.Errorf("the entity has %q, want a fresh one", got)
		}
	})
}

// formerMover is a version of a behavior that has a state to move.
type formerMover struct {
	actor.Behavior[*wrapperspb.Int64Value]
}

func (formerMover) Snapshot() (proto.Message, error) { return wrapperspb.Int64(1), nil }
func (formerMover) Restore(proto.Message) error      { return nil }

// TestMoveToAVersionWithoutMover: its entities start afresh.
func TestMoveToAVersionWithoutMover(t *testing.T) {
	echo := actor.Func(func(c *actor.Context[*wrapperspb.Int64Value], m *wrapperspb.Int64Value) error { c.Reply(m); return nil })
	clustertest.Run(t, 2, func(node int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{Host(actor.NewKind("echo", func(string) actor.Behavior[*wrapperspb.Int64Value] {
			if node == 2 {
				return formerMover{echo()}
			}
			return echo()
		}))}}
	}, func(k *clustertest.Kit) {
		time.Sleep(5 * time.Second)
		for range 2 {
			for i := range 20 {
				ref := actor.EntityRef[*wrapperspb.Int64Value](k.Node(1).System(), "echo", fmt.Sprint(i))
				if _, err := actor.Ask[any](k.T.Context(), ref.With(wrapperspb.Int64(1))); err != nil {
					k.T.Fatal(err)
				}
			}
			if err := k.Node(2).Close(); err != nil {
				k.T.Fatal(err)
			}
		}
	})
}
