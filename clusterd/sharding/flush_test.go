package sharding

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// inOrder holds that each room got the messages of one sender, numbered from 0, in order.
func (w *world) inOrder(from *fakeNode, rooms, each int) {
	w.t.Helper()
	for r := range rooms {
		lines := strings.Split(w.ask(ref(from, room, fmt.Sprint("room", r)), "read"), ",")
		for i, line := range lines {
			if line != fmt.Sprint(i) {
				w.t.Errorf("room %d: message %s comes where %d should", r, line, i)
				break
			}
		}
		if len(lines) != each {
			w.t.Errorf("room %d has %d messages, want %d", r, len(lines), each)
		}
	}
}

// Nodes that await nothing send numbered messages while entities move, there and
// back: each entity gets them all, in order from each node, once.
func TestOrderOfThirdSenders(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		a := w.start("a:1", hosting(room)...)
		b := w.start("b:1", hosting(room)...)
		p := w.start("p:1", proxyService{})
		slow := func(x, y string) {
			w.net.Slow(x, y, 20*time.Millisecond)
			w.net.Slow(y, x, 20*time.Millisecond)
		}
		// Answers between a and b take their time, so that what is forwarded is
		// slower than what is sent straight.
		slow("a:1", "b:1")
		w.decide(0)
		w.settle()
		rooms := longtest.Pick(14, 24)
		each := longtest.Pick(700, 1200)
		senders := []*fakeNode{p, a, b}
		var wg sync.WaitGroup
		for k, n := range senders {
			wg.Go(func() {
				for i := range each {
					for r := range rooms {
						ref(n, room, fmt.Sprint("room", r)).Tell(wrapperspb.String(fmt.Sprintf("%d-%d", k, i)))
					}
					time.Sleep(time.Millisecond)
				}
			})
		}
		time.Sleep(100 * time.Millisecond)
		c := w.start("c:1", hosting(room)...)
		slow("a:1", "c:1")
		slow("b:1", "c:1")
		w.decide(5 * time.Millisecond)
		time.Sleep(500 * time.Millisecond)
		if n := stats(c).Kinds[0].Entities; n == 0 {
			t.Error("nothing has moved to the newcomer")
		}
		wg.Wait()
		w.settle()
		for r := range rooms {
			lines := strings.Split(w.ask(ref(a, room, fmt.Sprint("room", r)), "read"), ",")
			next := make([]int, len(senders))
			for _, line := range lines {
				var k, i int
				fmt.Sscanf(line, "%d-%d", &k, &i)
				if i != next[k] {
					t.Fatalf("room %d: message %d of %s comes where %d should", r, i, senders[k].self, next[k])
				}
				next[k]++
			}
			if len(lines) != len(senders)*each {
				t.Errorf("room %d has %d messages, want %d", r, len(lines), len(senders)*each)
			}
		}
	})
}

// A node sends numbered messages to entities that move to it: what went by their
// old home is not overtaken by what is there at once.
func TestOrderAtTheNewHome(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		a := w.start("a:1", hosting(room)...)
		b := w.start("b:1", hosting(room)...)
		w.net.Slow("a:1", "b:1", 20*time.Millisecond)
		w.net.Slow("b:1", "a:1", 20*time.Millisecond)
		w.decide(0)
		w.settle()
		rooms, each := longtest.Pick(12, 24), longtest.Pick(700, 1500)
		time.AfterFunc(100*time.Millisecond, func() {
			a.status = member.Leaving
			w.decide(5 * time.Millisecond)
		})
		for i := range each {
			for r := range rooms {
				ref(b, room, fmt.Sprint("room", r)).Tell(wrapperspb.String(fmt.Sprint(i)))
			}
			time.Sleep(time.Millisecond)
		}
		w.settle()
		w.inOrder(b, rooms, each)
		if c := stats(b); c.Waiting != 0 {
			t.Errorf("%d messages still wait", c.Waiting)
		}
	})
}

// Who sends a message under an old idea of its home is told.
func TestStaleRouteIsCorrected(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		a := w.start("a:1", hosting(room)...)
		b := w.start("b:1", hosting(room)...)
		p := w.start("p:1", proxyService{})
		w.decide(0)
		w.settle()
		id := w.idAt(b, "room", 0)
		slot := slots.Of(id)
		sent := p.attached.(*service).tokens
		home, epoch := sent.Home("room", slot)
		for _, c := range []struct {
			name  string
			to    member.Node
			epoch uint64
			told  *fakeNode // who ought to correct; nil = nobody
		}{
			{"right", home, epoch, nil},
			{"the right node under an older epoch", b.self, epoch - 1, b},
			{"the wrong node", a.self, epoch - 1, a},
		} {
			sent.Apply(placement.Route{Kind: "room", Slots: slotset.SetOf(slot), To: c.to, Epoch: placement.Epoch(c.epoch)})
			time.Sleep(10 * time.Second) // nothing is under way by the way before
			before := map[*fakeNode]uint64{a: stats(a).Corrected, b: stats(b).Corrected}
			w.ask(ref(p, room, id), c.name)
			w.settle() // the answer may be quicker than the count
			for _, n := range []*fakeNode{a, b} {
				want := uint64(0)
				if n == c.told {
					want = 1
				}
				if got := stats(n).Corrected - before[n]; got != want {
					t.Errorf("%s: %s corrects %d, want %d", c.name, n.self, got, want)
				}
			}
		}
	})
}

// Entities move twice within a moment, while a node sends to them now and then: what
// went by their first home is not overtaken by what goes straight to the last.
func TestOrderInTwoMoves(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		var homes []*fakeNode
		for _, address := range []string{"a:1", "b:1", "c:1"} {
			homes = append(homes, w.start(address, append(hosting(room), Settings{Moves: slots.Count})...))
		}
		p := w.start("p:1", proxyService{})
		for _, x := range homes {
			for _, y := range homes {
				if x != y {
					w.net.Slow(x.self.Address, y.self.Address, 100*time.Millisecond)
				}
			}
		}
		moveTo := func(home *fakeNode) {
			for _, n := range homes {
				n.status = member.WeaklyUp
			}
			home.status = member.Up
			w.decide(0)
		}
		moveTo(homes[0])
		w.settle()
		const rooms, each = 100, 10
		var wg sync.WaitGroup
		for r := range rooms {
			wg.Go(func() {
				rnd := rand.New(rand.NewPCG(1, uint64(r)))
				for i := range each {
					ref(p, room, fmt.Sprint("room", r)).Tell(wrapperspb.String(fmt.Sprint(i)))
					pause := 100 + rnd.IntN(100)
					if rnd.IntN(2) == 0 {
						pause = rnd.IntN(1000)
					}
					time.Sleep(time.Duration(pause) * time.Millisecond)
				}
			})
		}
		for _, home := range []*fakeNode{homes[1], homes[2]} {
			time.Sleep(250 * time.Millisecond)
			moveTo(home)
		}
		wg.Wait()
		w.settle()
		w.inOrder(p, rooms, each)
	})
}

// A removed node still reads its connections for a moment. It must not keep those messages for its
// next incarnation, which would forward them after later ones.
func TestRemovedNodeBuffersOnlyItsOwnMessages(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		a := w.start("a:1", hosting(room)...)
		b := w.start("b:1", hosting(room)...)
		w.decide(0)
		w.settle()
		id := w.idAt(b, "room", 0)
		b.do(func() {
			if err := b.attached.Removed(t.Context()); err != nil {
				t.Error(err)
			}
		})
		time.Sleep(100 * time.Millisecond)
		for want, from := range []*fakeNode{a, b} {
			ref(from, room, id).Tell(wrapperspb.String("late"))
			time.Sleep(100 * time.Millisecond)
			if got := stats(b).Waiting; got != want {
				t.Errorf("after a message from %s: %d are buffered, want %d", from.self, got, want)
			}
		}
	})
}
