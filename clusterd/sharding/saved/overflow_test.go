package saved

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
)

// leaveWithoutRoom makes node 3 leave while no other host has memory for its states.
func (w *world) leaveWithoutRoom() (result string) {
	for i := w.stores + 1; i < 3; i++ {
		gauge := w.Node(i).System().ServiceHandle().Memory()
		gauge.Set(95<<20, 100<<20)
		defer gauge.Set(0, 0)
	}
	return fmt.Sprint(w.Node(3).Close(), w.Node(3).Err())
}

func (w *world) askOnNode2(id, name string, arg int) int {
	w.T.Helper()
	n, err := ask(w.Node(2), id, name, arg)
	if err != nil {
		w.T.Fatalf("%s %s: %v", name, id, err)
	}
	return n
}

func TestEntityThatDoesNotFitIsSavedAndStopped(t *testing.T) {
	w := &world{stores: 1}
	w.run(t, 3, func() {
		idle, busy := w.on(3, "idle"), w.on(3, "busy")
		w.askOnNode2(idle, "add", 5)
		w.askOnNode2(busy, "add", 7)
		w.Slow(1, 3, 100*time.Millisecond) // the successor could load before the last write arrives
		ref := actor.EntityRef[op](w.Node(3).System(), "counter", busy)
		ref.Tell(op{"sleep", int(900 * time.Millisecond)})
		for range 10 {
			ref.Tell(op{"tick", 10})
		}
		if got := w.leaveWithoutRoom(); got != "<nil> <nil>" {
			w.T.Error(got)
		}
		if got := w.running(); len(got) != 1 || got[0] != busy {
			w.T.Errorf("got the running entities %v, want only the one with a mailbox", got)
		}
		w.want("idle", w.askOnNode2(idle, "get", 0), 5)
		w.want("busy", w.askOnNode2(busy, "get", 0), 108)
	})
}

func TestTimerStartsAnEntityThatDidNotFit(t *testing.T) {
	w := new(world)
	w.run(t, 3, func() {
		id, due := w.on(3, "timed"), time.Now().Add(time.Minute)
		w.do(id, "after", 60)
		if got := w.leaveWithoutRoom(); got != "<nil> <nil>" || len(w.running()) > 0 {
			w.T.Errorf("got %s and the running entities %v, want no error and none", got, w.running())
		}
		time.Sleep(2 * time.Minute)
		w.wantTicks(id, 5*time.Second, due)
	})
}

func TestLeaveFailsIfAStateNeitherFitsNorIsSaved(t *testing.T) {
	for name, prevent := range map[string]func(w *world, id string){
		"the store fails":        func(w *world, _ string) { w.broken.Store(true) },
		"the state is too large": func(w *world, id string) { w.askOnNode2(id, "text", 4<<20) },
	} {
		t.Run(name, func(t *testing.T) {
			w := &world{stores: 1}
			w.run(t, 3, func() {
				id := w.on(3, "a")
				w.askOnNode2(id, "add", 5)
				prevent(w, id)
				if got, want := w.leaveWithoutRoom(), "the states of 1 entities are lost"; !strings.Contains(got, want) {
					w.T.Errorf("got %q, want %q", got, want)
				}
			})
		})
	}
}
