package sharding

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// dozer is a mover that may take a second.
type dozer struct{ mover }

func (d *dozer) Receive(c *actor.Context[*text], m *text) error {
	if m.Value == "doze" {
		time.Sleep(time.Second)
	}
	return d.mover.Receive(c, m)
}

// A node is removed while entities stop for a move. When it has joined again and
// hands on their slots, what they were before is not among it.
func TestRemovedForgetsWhatWasToMove(t *testing.T) {
	kind := actor.NewKind("dozer", func(id string) actor.Behavior[*text] { return &dozer{mover{journal{id: id}}} })
	inWorld(t, func(t *testing.T, w *world) {
		all := append(hosting(kind), Settings{Moves: slots.Count})
		a := w.start("a:1", all...)
		w.decide(0)
		w.settle()
		const names = 20
		for i := range names {
			w.ask(ref(a, kind, fmt.Sprintf("{%d}x", i)), "old")
			ref(a, kind, fmt.Sprintf("{%d}x", i)).Tell(wrapperspb.String("doze"))
		}
		b := w.start("b:1", all...)
		w.decide(0)
		time.Sleep(200 * time.Millisecond)
		a.do(func() {
			if err := a.attached.Removed(t.Context()); err != nil {
				t.Error(err)
			}
		})
		time.Sleep(200 * time.Millisecond)
		for i := range names { // these wait in the same slots
			ref(a, kind, fmt.Sprintf("{%d}y", i)).Tell(wrapperspb.String("new"))
		}
		time.Sleep(time.Second)
		b.crash()
		w.decide(0)
		w.settle()
		c := w.start("c:1", all...)
		a.status = member.Leaving
		w.decide(0)
		<-a.drained
		for i := range names {
			if got := w.ask(ref(c, kind, fmt.Sprintf("{%d}x", i)), "read"); got != "" {
				t.Errorf("%d has %q of the time before, want a fresh one", i, got)
			}
			if got := w.ask(ref(c, kind, fmt.Sprintf("{%d}y", i)), "read"); got != "new" {
				t.Errorf("the other %d has %q, want new", i, got)
			}
		}
	})
}

// A node is removed while slots come to it. Events tells that these moves are over.
func TestRemovalEndsProgress(t *testing.T) {
	kind := actor.NewKind("dozer", func(id string) actor.Behavior[*text] { return &dozer{mover{journal{id: id}}} })
	inWorld(t, func(t *testing.T, w *world) {
		w.start("a:1", hosting(kind)...)
		w.decide(0)
		w.settle()
		b := w.start("b:1", hosting(kind)...)
		w.net.Slow("a:1", "b:1", 50*time.Millisecond)
		w.decide(0)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		remove := sync.OnceFunc(func() { b.do(func() { _ = b.attached.Removed(ctx) }) })
		for p := range eventsOf(ctx, b) {
			if remove(); p.Left == 0 {
				return
			}
		}
		t.Error("a minute after the removal, slots are still said to come")
	})
}
