package sharding

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
)

// TestFencedEntityBeginsNothing: without a lease an entity handles no message
// and no timer, and none starts; with the lease all of it goes on, in order.
func TestFencedEntityBeginsNothing(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		n := w.start("a:1", hosting(room)...)
		w.decide(0)
		w.settle()
		known, fresh := ref(n, room, "known"), ref(n, room, "fresh")
		w.ask(known, "1")
		n.fence(true)
		for i := 2; i <= 5; i++ {
			known.Tell(wrapperspb.String(fmt.Sprint(i)))
			fresh.Tell(wrapperspb.String(fmt.Sprint(i)))
		}
		w.settle()
		if got := n.attached.(*service).tokens.Running.Load(); got != 1 {
			t.Errorf("%d entities run, want the 1 that ran before", got)
		}
		n.fence(false)
		w.settle()
		if got, want := w.ask(known, "read"), "1,2,3,4,5"; got != want {
			t.Errorf("known: got %s, want %s", got, want)
		}
		if got, want := w.ask(fresh, "read"), "2,3,4,5"; got != want {
			t.Errorf("fresh: got %s, want %s", got, want)
		}
	})
}

// TestFenceKeepsTheOrder fences and lifts while messages flow.
func TestFenceKeepsTheOrder(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		n := w.start("a:1", hosting(room)...)
		w.decide(0)
		w.settle()
		to := ref(n, room, "x")
		var want []string
		for i := range 2000 {
			to.Tell(wrapperspb.String(fmt.Sprint(i)))
			want = append(want, fmt.Sprint(i))
			switch i % 50 {
			case 7:
				n.fence(true)
			case 11:
				synctest.Wait()
			case 31:
				n.fence(false)
			case 37:
				synctest.Wait()
			}
		}
		n.fence(false)
		w.settle()
		if got := w.ask(to, "read"); got != strings.Join(want, ",") {
			t.Errorf("got %.200s…, want 0 to 1999 in order", got)
		}
	})
}

// TestFencedEntityMoves: what was set aside goes with the slot.
func TestFencedEntityMoves(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		a := w.start("a:1", hosting(room)...)
		w.decide(0)
		w.settle()
		to := ref(a, room, "x")
		w.ask(to, "1")
		a.fence(true)
		to.Tell(wrapperspb.String("2"))
		to.Tell(wrapperspb.String("3"))
		synctest.Wait()
		a.fenced.Store(false) // the lease is back, and the slot moves before anybody says so
		for i := range 8 {
			w.start(fmt.Sprintf("n%d:1", i), hosting(room)...)
		}
		w.decide(0)
		w.settle()
		if at := w.ask(to, "where"); at == "a:1" {
			t.Fatal("the slot did not move")
		}
		if got, want := w.ask(to, "read"), "1,2,3"; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}

// sleeper waits for its context to end.
type sleeper struct{ woken chan<- time.Duration }

func (s *sleeper) Receive(c *actor.Context[*text], m *text) error {
	begin := time.Now()
	select {
	case <-c.Context().Done():
		s.woken <- time.Since(begin)
	case <-time.After(time.Minute):
		s.woken <- -1
	}
	return nil
}

// TestFenceEndsContexts: a handler that still runs is told to return, and the
// next one gets a context that lives.
func TestFenceEndsContexts(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		woken := make(chan time.Duration, 10)
		kind := actor.NewKind("sleeper", func(string) actor.Behavior[*text] { return &sleeper{woken} })
		n := w.start("a:1", hosting(kind)...)
		w.decide(0)
		w.settle()
		for range 2 {
			ref(n, kind, "x").Tell(wrapperspb.String(""))
			time.Sleep(5 * time.Second)
			n.fence(true)
			if got := <-woken; got != 5*time.Second {
				t.Errorf("context ended after %v, want 5s", got)
			}
			n.fence(false)
			time.Sleep(time.Second)
		}
	})
}

// TestEntityResumesAfterLeaseGapThatLoopMissed: the lease was late by a moment, which the gate
// of an entity has seen and the node's loop has not. What was set aside goes on.
func TestEntityResumesAfterLeaseGapThatLoopMissed(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		n := w.start("a:1", hosting(room)...)
		w.decide(0)
		w.settle()
		known, fresh := ref(n, room, "known"), ref(n, room, "fresh")
		w.ask(known, "1")
		n.fenced.Store(true)
		known.Tell(wrapperspb.String("2"))
		fresh.Tell(wrapperspb.String("3"))
		synctest.Wait()
		n.fenced.Store(false)
		time.Sleep(time.Second)
		synctest.Wait()
		for r, want := range map[*actor.Ref[*text]]string{&known: "1,2", &fresh: "3"} {
			if got := w.ask(*r, "read"); got != want {
				t.Errorf("%s: got %s, want %s", r, got, want)
			}
		}
	})
}

// parent is a mover with a child, which ends when it gets any message.
type parent struct {
	mover
	child chan<- actor.Ref[*text]
}

func (p *parent) Started(c *actor.Context[*text]) error {
	child, err := actor.Spawn(c, "", actor.Func(func(c *actor.Context[*text], _ *text) error { c.Stop(); return nil }))
	p.child <- child
	return err
}

// startParent runs one on a node of its own.
func (w *world) startParent() (n *fakeNode, kind actor.Kind[*text], child actor.Ref[*text]) {
	children := make(chan actor.Ref[*text], 100)
	kind = actor.NewKind("parent", func(string) actor.Behavior[*text] { return &parent{child: children} })
	n = w.start("a:1", hosting(kind)...)
	w.decide(0)
	w.settle()
	w.ask(ref(n, kind, "x"), "1")
	return n, kind, <-children
}

// An entity waits for its children when it stops, also for one that has ended without a lease.
func TestChildEndsWithoutALease(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		n, _, child := w.startParent()
		n.fence(true)
		child.Tell(wrapperspb.String("end"))
		w.settle()
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		removed := make(chan error)
		n.do(func() { removed <- n.attached.Removed(ctx) })
		if err := <-removed; err != nil {
			t.Errorf("the node cannot join again: %v", err)
		}
	})
}

// An entity that has failed hears of its child's end, and is restarted, once the lease is back.
func TestRestartWaitsForTheLease(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		n, kind, _ := w.startParent()
		w.failTwice(ref(n, kind, "x"))
		n.fence(true)
		w.settle()
		n.fence(false)
		w.ask(ref(n, kind, "x"), "2")
	})
}

// failTwice leaves an entity waiting for its restart.
func (w *world) failTwice(r actor.Ref[*text]) {
	for range 2 {
		if _, err := tryAsk(w.t.Context(), r, "fail"); err == nil {
			w.t.Fatal("it has not failed")
		}
	}
	synctest.Wait()
}

// A restart makes a new behavior, which must not begin while another node may run the entity.
func TestNoRestartWithoutALease(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		var starts atomic.Int64
		kind := actor.NewKind("counted", func(string) actor.Behavior[*text] { starts.Add(1); return new(journal) })
		n := w.start("a:1", hosting(kind)...)
		w.decide(0)
		w.settle()
		w.failTwice(ref(n, kind, "x"))
		before := starts.Load()
		n.fence(true)
		w.settle()
		if got := starts.Load() - before; got != 0 {
			t.Errorf("%d starts without a lease, want none", got)
		}
		n.fence(false)
		w.settle()
		if got := starts.Load() - before; got != 1 {
			t.Errorf("%d starts with the lease back, want 1", got)
		}
	})
}

// Topics and children write to Context.Self, past the entity's queue. What they send once the lease
// is back does not overtake what was set aside.
func TestFenceKeepsTheOrderForSelf(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		var self actor.Ref[*text]
		kind := actor.NewKind("known", func(string) actor.Behavior[*text] {
			return &starter{startFunc: func(c *actor.Context[*text]) error { self = c.Self(); return nil }}
		})
		n := w.start("a:1", hosting(kind)...)
		w.decide(0)
		w.settle()
		w.ask(ref(n, kind, "x"), "0")
		want := []string{"0"}
		for i := 1; i < 200; i++ {
			if i%20 == 1 || i%20 == 5 {
				time.Sleep(100 * time.Millisecond)
				n.fenced.Store(i%20 == 1)
			}
			self.Tell(wrapperspb.String(fmt.Sprint(i)))
			want = append(want, fmt.Sprint(i))
		}
		w.settle()
		if got := w.ask(self, "read"); got != strings.Join(want, ",") {
			t.Errorf("got %.100s…, want 0 to 199 in order", got)
		}
	})
}

// The node may act a moment before its services are told. What begins then gets a context that lives.
func TestNoEndedContextWithALease(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		kind := actor.NewKind("working", func(string) actor.Behavior[*text] {
			return &starter{startFunc: func(c *actor.Context[*text]) error {
				if err := c.Context().Err(); err != nil {
					t.Errorf("the entity starts with a context that has ended: %v", err)
				}
				return nil
			}}
		})
		n := w.start("a:1", hosting(kind)...)
		w.decide(0)
		n.fence(true)
		w.settle()
		n.fenced.Store(false)
		time.AfterFunc(time.Millisecond, func() { n.fence(false) })
		w.ask(ref(n, kind, "x"), "1")
	})
}

// What an entity takes from its stash needs the lease as other messages do, and stays ahead of them.
func TestUnstashWaitsForTheLease(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		var n *fakeNode
		var done []string
		open := false
		kind := actor.NewKind("stashing", func(string) actor.Behavior[*text] {
			return actor.Func(func(c *actor.Context[*text], m *text) error {
				switch {
				case m.Value == "open":
					open = true
					c.Unstash()
				case !open:
					return c.Stash()
				case m.Value == "read":
					c.Reply(wrapperspb.String(strings.Join(done, "")))
				case n.fenced.Load():
					t.Errorf("%s begins without a lease", m.Value)
				default:
					done = append(done, m.Value)
					time.Sleep(time.Second)
				}
				return nil
			})()
		})
		n = w.start("a:1", hosting(kind)...)
		w.decide(0)
		w.settle()
		for m := range strings.FieldsSeq("1 2 3 4 5 open 6 7") {
			ref(n, kind, "x").Tell(wrapperspb.String(m))
		}
		for range 3 {
			time.Sleep(1500 * time.Millisecond)
			n.fence(true)
			time.Sleep(2 * time.Second)
			n.fence(false)
		}
		if got := w.ask(ref(n, kind, "x"), "read"); got != "1234567" {
			t.Errorf("got %q, want 1 to 7 in order", got)
		}
	})
}
