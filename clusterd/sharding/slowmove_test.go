package sharding_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/slots"
)

// delays are the commands that make a worker slow to stop.
var delays = []string{"sleep", "sleep-in-Stopped", "sleep-in-child"}

func TestJoinWithSlowEntitiesLosesNothing(t *testing.T) {
	for _, delay := range delays {
		t.Run(delay, func(t *testing.T) {
			runWorkers(t, 2, func(w *workers) {
				ids := append(w.idsOn(1, 10), w.idsOn(2, 10)...)
				for _, id := range ids {
					w.send(id, delay, "25s")
				}
				for i := range 10 {
					for _, id := range ids {
						w.add(id, i, i+1)
						w.add(neighbor(id), i, i+1)
					}
					if time.Sleep(time.Second); i == 0 {
						w.Add()
					}
				}
				for _, id := range ids {
					w.wantIntact(neighbor(id), 10) // while the slow entity is still busy
				}
				w.Eventually("all slots have moved", func() bool { return shared(w.Kit, 3) })
				time.Sleep(time.Second)
				for _, id := range ids {
					w.wantIntact(id, 10)
					w.wantIntact(neighbor(id), 10)
				}
			})
		})
	}
}

// One of the two entities of a slot is always in the middle of a long handler.
func TestSlotWithAlternatingSlowEntitiesMoves(t *testing.T) {
	runWorkers(t, 1, func(w *workers) {
		ids := w.idsOn(1, 6)
		for range 100 {
			for _, id := range ids {
				w.send(id, "sleep", "14s")
				w.send(neighbor(id), "sleep", "23s")
			}
		}
		w.Add()
		w.Eventually("all slots have moved", func() bool { return shared(w.Kit, 2) })
	})
}

func TestHungEntitiesDoNotStallAJoin(t *testing.T) {
	runWorkers(t, 1, func(w *workers) {
		const hung = 400
		for _, id := range w.idsOn(1, hung) {
			w.send(id, "sleep", "1h")
		}
		time.Sleep(time.Second)
		w.Add()
		time.Sleep(15 * time.Second)
		if got, want := sharding.Stats(w.Node(2)).Kinds[0].Slots, slots.Count/2-hung; got < want {
			w.T.Errorf("the new node has %d slots, want at least %d", got, want)
		}
	})
}

func TestRebalanceWithSlowEntitiesLosesNothing(t *testing.T) {
	runWorkersWith(t, 2, byLoad, func(w *workers) {
		ids := w.idsOn(2, 4)
		for _, id := range ids {
			w.send(id, "sleep", "70s")
		}
		const rounds, each = 75, 30
		for i := range rounds {
			for _, id := range ids {
				w.add(id, i*each, (i+1)*each)
				w.add(neighbor(id), i*each, (i+1)*each)
			}
			time.Sleep(time.Second)
		}
		for _, id := range ids {
			w.wantIntact(id, rounds*each)
			w.wantIntact(neighbor(id), rounds*each)
		}
		if sharding.Stats(w.Node(1)).Kinds[0].Entities == 0 {
			w.T.Error("no entity has moved")
		}
	})
}

func TestLeaveWithASlowEntityLosesNoMessage(t *testing.T) {
	for _, delay := range delays {
		for duration, inTime := range map[string]bool{"8s": true, "1h": false} {
			t.Run(delay+" "+duration, func(t *testing.T) {
				runWorkers(t, 3, func(w *workers) {
					id := w.idsOn(3, 1)[0]
					w.add(id, 0, 10)
					w.send(id, delay, duration)
					w.add(id, 10, 100)
					w.add(neighbor(id), 0, 100)
					time.Sleep(100 * time.Millisecond)
					closed := w.beginClose(3)
					for i := 100; i < 200; i++ {
						time.Sleep(50 * time.Millisecond)
						w.add(id, i, i+1)
						w.add(neighbor(id), i, i+1)
					}
					if got := w.size(neighbor(id)); got != 200*numberSize {
						w.T.Errorf("during the leave the neighbor's size is %d, want %d", got, 200*numberSize)
					}
					if err := <-closed; (err == nil) != inTime {
						w.T.Errorf("Close() = %v, want success: %v", err, inTime)
					}
					time.Sleep(15 * time.Second)
					if w.wantAdded(id, 200); inTime || delay == "sleep-in-Stopped" { // which follows Snapshot
						w.wantIntact(id, 200)
					}
					w.wantIntact(neighbor(id), 200)
				})
			})
		}
	}
}

// The slot moves twice before its slow entity has stopped.
func TestLargeStateFollowsItsSlot(t *testing.T) {
	runWorkers(t, 4, func(w *workers) {
		ids := w.idsOn(4, 12)
		for _, id := range ids {
			w.send(id, "add", strings.Repeat("x", 300<<10))
			w.send(id, "sleep", "8s")
			w.send(id, "add", "x")
		}
		time.Sleep(100 * time.Millisecond)
		closed := w.beginClose(4)
		time.Sleep(3 * time.Second)
		if err := errors.Join(w.Node(3).Close(), <-closed); err != nil {
			w.T.Error(err)
		}
		for _, id := range ids {
			if got, want := w.size(id), 300<<10+1; got != want {
				w.T.Errorf("%s has a state of %d bytes, want %d", id, got, want)
			}
		}
	})
}

func TestHungEntitiesCostNoOtherStateInALeave(t *testing.T) {
	longtest.OrRace(t)
	for _, delay := range []string{"sleep", "sleep-in-Stopped", "sleep-in-Go"} {
		for _, hung := range []int{100, 1000} {
			t.Run(fmt.Sprint(delay, " ", hung), func(t *testing.T) {
				runWorkers(t, 3, func(w *workers) {
					ids := w.idsOn(3, hung+300)
					for i, id := range ids {
						if w.add(neighbor(id), 0, 1); i < hung {
							w.send(id, delay, "1h")
						}
					}
					time.Sleep(2 * time.Second)
					<-w.beginClose(3)
					time.Sleep(10 * time.Second)
					lost := 0
					for _, id := range ids {
						if w.size(neighbor(id)) != numberSize {
							lost++
						}
					}
					if lost > 0 {
						w.T.Errorf("%d of %d idle entities lost their state", lost, len(ids))
					}
				})
			})
		}
	}
}

// The join leaves slots waiting for their hung entities, and the leave must still rescue the others.
func TestLeaveAfterAStalledJoin(t *testing.T) {
	runWorkers(t, 2, func(w *workers) {
		ids := w.idsOn(2, 12)
		for _, id := range ids {
			w.send(id, "sleep", "1h")
			w.add(id, 0, 5)
			w.add(neighbor(id), 0, 5)
		}
		w.Add()
		time.Sleep(20 * time.Second)
		<-w.beginClose(2)
		time.Sleep(15 * time.Second)
		for _, id := range ids {
			w.wantIntact(id, 5)
			w.wantIntact(neighbor(id), 5)
		}
	})
}

func TestSlowPassivationLosesNoMessage(t *testing.T) {
	runWorkers(t, 1, func(w *workers) {
		w.send("a", "sleep-in-Stopped", "30s")
		time.Sleep(8 * time.Second)
		w.add("a", 0, 10)
		time.Sleep(30 * time.Second)
		w.wantAdded("a", 10)
	}, sharding.PassivateAfter(time.Second))
}

func TestMessagesForHungEntitiesAreBoundedByMemory(t *testing.T) {
	longtest.OrRace(t)
	runWorkers(t, 1, func(w *workers) {
		const each = 70_000 // more than Send would queue, for one entity and in total
		gauge := w.Node(1).System().ServiceHandle().Memory()
		ids, m := w.idsOn(1, 5), wrapperspb.String("")
		for _, id := range ids {
			w.send(id, "sleep-in-Stopped", "1h")
		}
		time.Sleep(8 * time.Second)
		for i, id := range ids {
			to := w.ref(1, id)
			to.Tell(m)
			time.Sleep(time.Second)
			for range each - 1 {
				to.Tell(m)
			}
			if got, want := sharding.Stats(w.Node(1)).Waiting, (i+1)*each; got != want {
				w.T.Fatalf("%d messages wait for %d entities, want %d", got, i+1, want)
			}
			ctx, cancel := context.WithTimeout(w.T.Context(), 100*time.Millisecond)
			if err := to.Send(ctx, m); !errors.Is(err, context.DeadlineExceeded) {
				w.T.Errorf("Send() = %v, want the context's error", err)
			}
			cancel()
			gauge.Set(80, 100)
			if _, err := actor.Ask[*number](w.T.Context(), to.With(m).Within(time.Second)); !errors.Is(err, sharding.ErrFull) {
				w.T.Errorf("near the memory limit: Ask() = %v, want %v", err, sharding.ErrFull)
			}
			if gauge.Set(0, 100); w.size(neighbor(id)) != 0 {
				w.T.Error("another entity of the slot does not reply")
			}
		}
	}, sharding.PassivateAfter(time.Second))
}

func TestLongHandlerIsLogged(t *testing.T) {
	runWorkers(t, 1, func(w *workers) {
		w.send("hung", "sleep", "1h")
		for range 60 {
			w.send("busy", "sleep", "2s")
		}
		time.Sleep(3 * time.Minute)
		if hung, busy := w.logged(`"entity handler is slow" `), w.logged("id=busy"); hung != 1 || w.logged("id=hung") != 1 || busy != 0 {
			w.T.Errorf("got %d warnings, %d of them about the busy entity; want one, about the hung entity", hung, busy)
		}
	})
}

// The node loses its lease while the failed behavior is in Stopped.
func TestSlowRestartWaitsForTheLease(t *testing.T) {
	runWorkers(t, 3, func(w *workers) {
		id := w.idsOn(3, 1)[0]
		w.send(id, "sleep-in-Stopped", "10s")
		w.send(id, "fail")
		time.Sleep(time.Second)
		w.Split([]int{1, 2}, []int{3})
		time.Sleep(15 * time.Second)
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.starts != 1 {
			w.T.Errorf("the entity has started %d times, want no restart without the lease", w.starts)
		}
	})
}
