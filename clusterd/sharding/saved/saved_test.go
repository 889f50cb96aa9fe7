package saved

import (
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

func TestSavesOnlyChanges(t *testing.T) {
	w := new(world)
	w.run(t, 1, func() {
		w.do("read", "get", 0)
		for range 100 {
			w.do("a", "add", 1)
		}
		for range 10 {
			time.Sleep(time.Second)
			w.do("a", "get", 0)
		}
		w.want("saved", w.saved("a"), 100)
		w.want("writes", int(w.copyOf("a").Seq), 1)
		w.want("writes of an entity that was only read", int(w.copyOf("read").Seq), 0)

		w.do("a", "later", 1)
		time.Sleep(3*interval + time.Second)
		w.want("saved after a callback", w.saved("a"), 101)

		if w.do("read", "now", 0); w.copyOf("read").State == nil {
			w.T.Error("Now has not stored the constructor's state")
		}
	})
}

func TestIdleEntitiesCauseNoWrites(t *testing.T) {
	count := longtest.Pick(200, 100_000)
	w := new(world)
	w.run(t, 1, func() {
		w.events = nil
		w.addToAll(count, 1)
		time.Sleep(2 * time.Minute) // the store forgets the replies
		before := w.applies.Load()
		time.Sleep(time.Minute)
		w.want("disk writes", int(w.applies.Load()-before), 0)
		w.want("running", len(w.running()), count)
		w.want("copies", w.copies(), count)
	})
}

func TestSaveDoesNotWaitForTheMailbox(t *testing.T) {
	w := new(world)
	w.run(t, 1, func() {
		for range 100 {
			actor.EntityRef[op](w.Node(1).System(), "counter", "a").Tell(op{"sleep", int(100 * time.Millisecond)})
		}
		time.Sleep(interval + 500*time.Millisecond)
		if n := w.saved("a"); n == 0 {
			w.T.Error("nothing is saved")
		}
	})
}

func TestCrash(t *testing.T) {
	w := &world{stores: 1}
	w.run(t, 3, func() {
		lazy, sure, ticks, polls, sleeps, stopped := w.on(3, "l"), w.on(3, "n"), w.on(3, "t"), w.on(3, "p"), w.on(3, "s"), w.on(3, "x")
		w.do(ticks, "every", int(50*time.Millisecond))
		w.do(polls, "poll", int(time.Second))
		w.do(stopped, "every", int(time.Second))
		w.do(sleeps, "after", 40)
		due := time.Now().Add(40 * time.Second)
		for range 49 {
			w.do(lazy, "add", 1)
			w.do(sure, "now", 1)
			time.Sleep(100 * time.Millisecond)
		}
		w.do(stopped, "stop", 0)
		time.Sleep(10 * time.Millisecond)
		w.want("writes of a sleeping entity", int(w.copyOf(sleeps).Seq), 1)
		w.Kill(3)
		time.Sleep(25 * time.Second)
		if got, want := slices.Sorted(sharding.IDs(w.Node(2), "counter")), []string{polls, ticks}; !slices.Equal(got, want) {
			w.T.Errorf("restarted without a message: got %v, want %v", got, want)
		}
		w.want("after Now", w.do(sure, "get", 0), 49)
		if n := w.do(lazy, "get", 0); n < 49-20 || n == 49 {
			w.T.Errorf("%d of 49 changes have survived", n)
		}

		n := w.do(ticks, "cancel", 0) // with the Timer in the loaded state
		time.Sleep(20 * time.Second)
		w.want("ticks after the cancellation", w.do(ticks, "get", 0), n)
		w.wantTicks(sleeps, interval+2100*time.Millisecond, due)
		w.want("timers of the copy", len(w.copyOf(sleeps).Timers), 0)
	})
}

func TestTimersContinueAfterAllNodesCrash(t *testing.T) {
	w := new(world)
	w.run(t, 3, func() {
		w.do("a", "every", int(time.Second))
		time.Sleep(5 * time.Second)
		for i := 1; i <= 3; i++ {
			w.Kill(i)
		}
		w.restartAll(3)
		before := len(w.times("tick", "a"))
		w.Eventually("it ticks again", func() bool { return len(w.times("tick", "a")) > before+2 })
	})
}

// The store holds back work that may have caused repeated crashes, and a load would wait behind such a wake.
func TestRepeatedCrashesDoNotDelayLoads(t *testing.T) {
	w := &world{stores: 3}
	w.run(t, 4, func() {
		ids := []string{"a", "b", "c", "d", "e", "f"}
		for _, id := range ids {
			w.do(id, "every", int(time.Second))
		}
		time.Sleep(5 * time.Second)
		for round := range 3 {
			for i := 1; i <= 4; i++ {
				w.Kill(i)
			}
			time.Sleep(5 * time.Second) // the wakes become overdue
			absent := 2 + round%2       // so that its shard gets another primary
			w.restartAll(4, absent)
			w.Eventually("node 4 is healthy", func() bool { return w.Node(4).Healthy() == nil })
			began := time.Now()
			for _, id := range ids {
				w.do(id, "get", 0)
			}
			if took := time.Since(began); took > 3*time.Second {
				w.T.Errorf("after crash %d, the loads took %v", round+1, took)
			}
			w.Restart(absent)
			time.Sleep(5 * time.Second)
		}
	})
}

func TestPassivation(t *testing.T) {
	w := &world{opts: []sharding.Option{sharding.PassivateAfter(5 * time.Second)}}
	w.run(t, 1, func() {
		due := time.Now().Add(time.Minute)
		w.do("a", "add", 3)
		w.do("read", "get", 0)
		w.do("ticks", "every", int(time.Second))
		w.do("sleeps", "after", 60)
		w.do("renews", "renew", 0)
		time.Sleep(30 * time.Second)
		if got := w.running(); !slices.Equal(got, []string{"ticks"}) {
			w.T.Errorf("running: got %v, want only the ticking entity", got)
		}
		w.want("copies", w.copies(), 4)
		w.want("state", w.do("a", "get", 0), 3)
		w.do("sleeps", "get", 0) // a start before the timer is due
		time.Sleep(95 * time.Second)
		w.wantTicks("sleeps", 100*time.Millisecond, due)
		w.wantTicks("renews", 100*time.Millisecond, due, due.Add(time.Minute))
		w.want("starts of the ticking entity", len(w.times("start", "ticks")), 1)
		w.want("warnings", w.logged("level="), 0)
	})
}

// Such an entity has no unsaved changes between a save and its next tick.
func TestTickingEntityIsNotPassivatedAfterASave(t *testing.T) {
	w := &world{opts: []sharding.Option{sharding.PassivateAfter(5 * time.Second)}}
	w.run(t, 1, func() {
		periods := []time.Duration{70 * time.Millisecond, 700 * time.Millisecond, 1900 * time.Millisecond, interval}
		for _, period := range periods {
			w.do(period.String(), "every", int(period))
		}
		time.Sleep(2 * time.Minute)
		for _, period := range periods {
			w.want("starts with a tick every "+period.String(), len(w.times("start", period.String())), 1)
		}
	})
}

func TestManyIdleEntitiesStopWithSlowStore(t *testing.T) {
	const count = 200
	w := &world{stores: 1, opts: []sharding.Option{sharding.PassivateAfter(5 * time.Second)}}
	w.run(t, 2, func() {
		askAll(w.T, w.Node(2), count, "get", 0)
		w.Slow(1, 2, 300*time.Millisecond)
		time.Sleep(20 * time.Second)
		w.want("tokens after the passivation", w.copies(), 0)

		askAll(w.T, w.Node(2), count, "get", 0)
		w.do("changed", "add", 1)
		if err := errors.Join(w.Node(2).Close(), w.Node(2).Err()); err != nil {
			w.T.Error(err)
		}
		w.want("saved", w.saved("changed"), 1)
	})
}

func TestLookupShowsUnsavedChanges(t *testing.T) {
	w := new(world)
	w.run(t, 1, func() {
		w.do("a", "add", 4711)
		c := router.Of(w.Node(1).System()).Lookup(w.T.Context(), "counter", "a", true).Contents
		if c.State == nil || !strings.Contains(c.State.Text, "4711") || !strings.Contains(strings.Join(c.Notes, ""), "last save") {
			w.T.Errorf("got the state %v and the notes %q, want the count and where it is saved", c.State, c.Notes)
		}
	})
}

func TestDefaultPassivation(t *testing.T) {
	for name, tt := range map[string]struct {
		opts []sharding.Option
		want []string
		wait time.Duration
	}{
		"default":  {nil, []string{"child", "stash", "subscribe", "watch"}, 24 * time.Minute},
		"Remember": {[]sharding.Option{sharding.Remember()}, []string{"add", "child", "stash", "subscribe", "watch"}, 6 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			w := &world{opts: tt.opts}
			w.run(t, 1, func() {
				for _, name := range []string{"add", "child", "subscribe", "watch"} {
					w.do(name, name, 1)
				}
				actor.EntityRef[op](w.Node(1).System(), "counter", "stash").Tell(op{Name: "stash"})
				time.Sleep(14 * time.Minute)
				w.want("running before the time", len(w.running()), 5)
				time.Sleep(tt.wait)
				if got := w.running(); !slices.Equal(got, tt.want) {
					w.T.Errorf("running: got %v, want %v", got, tt.want)
				}
				w.want("state", w.do("add", "get", 0), 1)
			})
		})
	}
}

func TestGracefulStopsLoseNothing(t *testing.T) {
	const count = 30
	for _, tt := range []struct {
		name          string
		stores, nodes int
		stop          func(w *world)
	}{
		{"only node", 0, 1, func(w *world) { _ = w.Node(1).Close() }},
		{"last host", 1, 2, func(w *world) { _ = w.Node(2).Close(); _ = w.Node(1).Close() }},
		{"shutdown", 0, 3, func(w *world) { _ = w.Node(1).Shutdown(w.T.Context()) }},
		{"all nodes at once", 0, 3, func(w *world) {
			for i := 1; i <= 3; i++ {
				go w.Node(i).Close()
				time.Sleep(3 * time.Millisecond)
			}
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			w := &world{stores: tt.stores}
			w.run(t, tt.nodes, func() {
				w.addToAll(count, 7)
				w.do("sleeps", "after", 30)
				tt.stop(w)
				for i := 1; i <= tt.nodes; i++ {
					if <-w.Node(i).Done(); w.Node(i).Err() != nil {
						w.T.Errorf("node %d: %v", i, w.Node(i).Err())
					}
				}
				w.restartAll(tt.nodes)
				w.awaitHealthy()
				w.want("sum", w.addToAll(count, 0), 7*count)
				w.Eventually("the timer fires", func() bool { return len(w.times("tick", "sleeps")) == 1 })
				w.want("reported losses", w.logged("last save")+w.logged("discarded"), 0)
			})
		})
	}
}

// The dispatcher cannot replace this many blocked workers, and the store needs one.
func TestStopWithManyUnsavedEntities(t *testing.T) {
	count := longtest.Pick(0, 12_000)
	if count == 0 {
		t.Skip("too slow for the gate: set PANDO_TEST_LONG=1")
	}
	for name, nodes := range map[string]int{"only node": 1, "last host": 2} {
		t.Run(name, func(t *testing.T) {
			w := new(world)
			w.program = func() program {
				if len(w.disks) > 1 {
					return program{Handlers(tallies), sharding.Proxy()}
				}
				kind := actor.NewKind("counter", func(id string) actor.Behavior[op] { return &counter{w: w, id: id} })
				return program{Handlers(tallies), sharding.Host(kind, Every(tallies, time.Hour))}
			}
			w.run(t, nodes, func() {
				w.events = nil
				w.addToAll(count, 1)
				if err := errors.Join(w.Node(1).Close(), w.Node(1).Err()); err != nil {
					w.T.Error(err)
				}
			})
		})
	}
}

func TestMoveNeedsNoStore(t *testing.T) {
	w := &world{stores: 1}
	w.run(t, 3, func() {
		id := w.on(3, "c")
		w.do(id, "add", 1)
		w.broken.Store(true)
		go w.Node(3).Close()
		for n := 2; n < 100; n++ {
			began := time.Now()
			w.want("state", w.do(id, "add", 1), n)
			if took := time.Since(began); took > 100*time.Millisecond {
				w.T.Fatalf("an ask took %v", took)
			}
			time.Sleep(10 * time.Millisecond)
		}
		w.want("starts", len(w.times("start", id)), 2)
		if <-w.Node(3).Done(); w.Node(3).Err() != nil {
			w.T.Errorf("the leave has lost nothing, but failed: %v", w.Node(3).Err())
		}
		w.broken.Store(false)
		time.Sleep(30 * time.Second)
		w.want("saved", w.saved(id), 99)
	})
}

func TestMovesWriteOnlyChanges(t *testing.T) {
	w := &world{stores: 1}
	w.run(t, 3, func() {
		clean, changed := w.on(3, "a"), w.on(3, "b")
		w.do(clean, "now", 1)
		before := w.copyOf(clean)
		w.do(changed, "add", 1)
		if err := w.Node(3).Close(); err != nil {
			w.T.Fatal(err)
		}
		w.want("saved by the old node", w.saved(changed), 1)
		w.Add()
		_ = w.Node(2).Close()
		time.Sleep(2 * interval)
		if after := w.copyOf(clean); after.Token != before.Token || after.Seq != before.Seq {
			w.T.Errorf("two moves have changed the copy from %+v to %+v", before, after)
		}
		w.want("after two moves", w.do(clean, "now", 1)+w.do(changed, "now", 1), 4)
		w.want("late write of the first instance", lateWrite(w.T, w.Node(1), clean, before), 2)
	})
}

// lateWrite checks that the instance that has made old can no longer write or claim. It returns the saved N.
func lateWrite(t *testing.T, n *clusterd.Node, id string, old readResult) int {
	t.Helper()
	m := methodsOf(tallies)
	write := m.callWrite(t.Context(), n, id, writeRequest{Token: old.Token, Seq: old.Seq + 100, Version: 1, State: []byte(`{"N":1001}`)})
	claim := m.callClaim(t.Context(), n, id, claimRequest{Token: 1, OldToken: old.Token, OldSeq: old.Seq})
	if !errors.Is(write, errFenced) || !errors.Is(claim, errFenced) {
		t.Errorf("a late write returns %v, and a late claim %v", write, claim)
	}
	for e, err := range tallies.List(t.Context(), n) {
		if err == nil && e.ID == id {
			return e.State.N
		}
	}
	return 0
}

func TestOldNodeDoesNotOverwrite(t *testing.T) {
	for name, isolate := range map[string]func(w *world) (undo func()){
		"pause":     func(w *world) func() { w.Freeze(3); return func() { w.Thaw(3) } },
		"partition": func(w *world) func() { w.Split([]int{1, 2}, []int{3}); return w.HealAll },
	} {
		t.Run(name, func(t *testing.T) {
			w := &world{stores: 1}
			w.run(t, 3, func() {
				id := w.on(3, "c")
				w.do(id, "now", 1)
				w.do(id, "add", 1000)
				old, undo := w.copyOf(id), isolate(w)
				time.Sleep(20 * time.Second)
				w.want("successor", w.do(id, "now", 1), 2)
				undo()
				time.Sleep(20 * time.Second)
				w.want("saved", lateWrite(w.T, w.Node(1), id, old), 2)
				w.want("in memory", w.do(id, "get", 0), 2)
			})
		})
	}
}

// checkReplacement claims a copy as another instance would. It works on either backend.
func checkReplacement(t *testing.T, n *clusterd.Node) {
	want := func(name string, arg, want int) {
		t.Helper()
		if got, err := ask(n, "a", name, arg); got != want || (err != nil) != (want == 0) {
			t.Errorf("%s: got %d, %v; want %d", name, got, err, want)
		}
	}
	replace := func() (old readResult) {
		t.Helper()
		old, err := methodsOf(tallies).callRead(t.Context(), n, "a")
		if err == nil {
			err = methodsOf(tallies).callClaim(t.Context(), n, "a", claimRequest{Token: 2, OldToken: old.Token, OldSeq: old.Seq})
		}
		if err != nil {
			t.Fatal(err)
		}
		return old
	}
	want("now", 1, 1)
	replace()
	want("now", 100, 0)
	want("now", 1, 2)
	old := replace()
	want("delete", 0, 0)
	want("get", 0, 2)
	if got := lateWrite(t, n, "a", old); got != 2 {
		t.Errorf("saved: got %d, want 2", got)
	}
}

func TestReplacedInstanceStops(t *testing.T) {
	w := new(world)
	w.run(t, 1, func() { checkReplacement(w.T, w.Node(1)) })
}

func TestHandlerFailures(t *testing.T) {
	restart := sharding.WithSupervisor(actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.Restart(0) }))
	stop := sharding.WithSupervisor(actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.StopIt() }))
	for name, opts := range map[string][]sharding.Option{"default": nil, "restart": {restart}, "stop": {stop}} {
		t.Run(name, func(t *testing.T) {
			w := &world{opts: opts}
			w.run(t, 1, func() {
				due := time.Now().Add(20 * time.Second)
				w.do("a", "add", 1)
				w.mustFail("a", "fail", 0)
				w.do("a", "after", 20)
				w.want("after an error", w.do("a", "now", 1), 2)
				w.do("a", "cancel", 0)
				w.do("a", "add", 1)
				w.mustFail("a", "panic", 0)
				w.want("after a panic", w.do("a", "get", 0), 2)
				if err := w.mustFail("a", "become", 0); !strings.Contains(err.Error(), "keep the phase in State") {
					w.T.Errorf("Become: %v", err)
				}
				time.Sleep(30 * time.Second)
				w.wantTicks("a", interval+2100*time.Millisecond, due)
				w.want("saved", w.saved("a"), 3)
			})
		})
	}
}

func TestSubscriptionSurvivesPanic(t *testing.T) {
	w := new(world)
	w.run(t, 1, func() {
		w.do("a", "subscribe", 0)
		w.mustFail("a", "panic", 0)
		w.do("a", "get", 0)
		if err := news.Publish(w.Node(1), op{"tick", 5}); err != nil {
			w.T.Fatal(err)
		}
		time.Sleep(time.Second)
		w.want("state", w.do("a", "get", 0), 5)
	})
}

func TestEntityThatCannotRestartIsSaved(t *testing.T) {
	w := new(world)
	w.run(t, 1, func() {
		w.do("a", "add", 1)
		w.failsToStart.Store(true)
		w.mustFail("a", "fail", 0)
		w.mustFail("a", "get", 0)
		time.Sleep(20 * time.Second)
		w.want("saved", w.saved("a"), 1)
		w.failsToStart.Store(false)
		w.want("state", w.do("a", "now", 1), 2)
	})
}

func TestDeleteAndPurge(t *testing.T) {
	w := &world{opts: []sharding.Option{sharding.PassivateAfter(5 * time.Second)}}
	w.run(t, 1, func() {
		w.do("a", "every", int(time.Second))
		w.do("b", "every", int(time.Second))
		time.Sleep(5 * time.Second)
		w.do("a", "delete", 0)
		if err := tallies.Purge(w.T.Context(), w.Node(1), "b"); err != nil {
			w.T.Fatal(err)
		}
		time.Sleep(2 * interval)
		w.want("running", len(w.running()), 0)
		w.want("copies", w.copies(), 0)
		w.want("a late message", w.do("a", "get", 0), 0)
		time.Sleep(20 * time.Second)
		w.want("running in the end", len(w.running()), 0)
		w.want("copies in the end", w.copies(), 0)
	})
}

func TestStoreIsUnavailable(t *testing.T) {
	w := &world{stores: 1, opts: []sharding.Option{sharding.PassivateAfter(time.Second)}}
	w.run(t, 2, func() {
		w.do("a", "now", 1)
		w.do("stops", "add", 1)
		w.broken.Store(true)
		began := time.Now()
		w.do("stops", "stop", 0)
		w.want("a running entity", w.do("a", "add", 1), 2)
		w.mustFail("a", "now", 1)
		if err := w.mustFail("new", "get", 0); !errors.Is(err, sharding.ErrNotStarted) {
			w.T.Errorf("a load: got %v, want ErrNotStarted", err)
		}
		u := router.Unsaved(w.Node(2).System())[0]
		if u.Failing != 2 || u.Age < time.Since(began) || w.logged("is not saved yet") != 2 {
			w.T.Errorf("got %+v, want two entities that have failed for %v, and are logged", u, time.Since(began))
		}
		w.broken.Store(false)
		w.Eventually("all is saved", func() bool { return len(w.running()) == 0 && router.Unsaved(w.Node(2).System())[0].Age == 0 })
		w.want("state", w.do("a", "get", 0), 3)
		w.want("state of the entity that stopped", w.do("stops", "get", 0), 1)
	})
}

func TestSlowStoreDelaysNoHandler(t *testing.T) {
	w := &world{stores: 1}
	w.run(t, 2, func() {
		w.do("a", "get", 0)
		w.Slow(1, 2, 300*time.Millisecond)
		began := time.Now()
		for range 100 {
			if _, err := ask(w.Node(2), "a", "add", 1); err != nil {
				w.T.Fatal(err)
			}
			time.Sleep(100 * time.Millisecond)
		}
		w.want("milliseconds", int(time.Since(began).Milliseconds()), 10_000)
		time.Sleep(2 * interval)
		w.want("saved", w.saved("a"), 100)
	})
}

func TestStateThatCannotBeStored(t *testing.T) {
	w := &world{opts: []sharding.Option{sharding.PassivateAfter(time.Second)}}
	w.run(t, 1, func() {
		for _, name := range []string{"text", "nul"} {
			w.do(name, name, 3<<20)
			w.mustFail(name, "now", 1)
			time.Sleep(8 * time.Second)
			if u := router.Unsaved(w.Node(1).System())[0]; u.Failing != 1 || w.logged("kind=counter id="+name+` error="saved: the state cannot be stored`) == 0 {
				w.T.Errorf("got %+v, want a report that names %s", u, name)
			}
			w.want("running", len(w.running()), 1)
			w.do(name, "text", 0)
			time.Sleep(2 * interval)
			w.want("saved once it fits", w.saved(name), 1)
		}
		w.do("largest", "text", maxBytes-100)
		w.do("largest", "add", 1)
		w.do("largest", "stop", 0)
		w.want("loaded", w.do("largest", "get", 0), 1)
	})
}

func TestFailedLastSaveIsAnError(t *testing.T) {
	for name, spoil := range map[string]func(w *world){
		"store fails":   func(w *world) { w.broken.Store(true) },
		"invalid state": func(w *world) { w.do("a", "nul", 0) },
	} {
		t.Run(name, func(t *testing.T) {
			w := &world{stores: 1}
			w.run(t, 2, func() {
				w.do("a", "add", 1)
				spoil(w)
				if err := w.Node(2).Close(); err == nil || !strings.Contains(err.Error(), `last save of entity "a" of kind "counter"`) {
					w.T.Errorf("got %v, want an error that names the entity", err)
				}
				w.broken.Store(false)
			})
		})
	}
}

func TestRefusedConfigurations(t *testing.T) {
	host := func(name string, opts ...sharding.Option) clusterd.Service {
		return sharding.Host(actor.NewKind(name, func(string) actor.Behavior[op] { return idle{} }), opts...)
	}
	store := func(handlers []entity.Handler) clusterd.Service {
		return entity.Host(embedded.New(durable.Config{InMemory: true, Shards: 1}), handlers...)
	}
	option := Every(tallies, interval)
	for _, tt := range []struct {
		want     string
		services []clusterd.Service
	}{
		{"add saved.Handlers", []clusterd.Service{host("a", option)}},
		{"add saved.Handlers", []clusterd.Service{host("a", option), store(Handlers(entity.Define[int]("other")))}},
		{"add saved.Handlers", []clusterd.Service{host("a", option), store(nil)}},
		{"must be positive", []clusterd.Service{host("a", Every(tallies, 0)), store(Handlers(tallies))}},
		{"the same typed kind", []clusterd.Service{store(Handlers(tallies)), host("a", option), host("b", option)}},
	} {
		n, err := clusterd.Start(t.Context(), clusterd.Config{
			Name: "test", Listen: "127.0.0.1:0", FoundAlone: true, Services: tt.services, Logger: slog.New(slog.DiscardHandler),
		})
		if err == nil {
			_ = n.Close()
		}
		if err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("got %v, want an error with %q", err, tt.want)
		}
	}
}

func TestBehaviorNeedsTheStoredState(t *testing.T) {
	w := &world{program: func() program {
		return program{Handlers(tallies), sharding.Host(actor.NewKind("counter", func(string) actor.Behavior[op] { return idle{} }), Every(tallies, interval))}
	}}
	w.run(t, 1, func() {
		if err := w.mustFail("a", "get", 0); !strings.Contains(err.Error(), "must embed sharding.Movable[saved.tally]") {
			w.T.Errorf("got %v, want the remedy", err)
		}
	})
}

func TestNowNeedsTheOption(t *testing.T) {
	w := &world{unsaved: true}
	w.run(t, 1, func() {
		if err := w.mustFail("a", "now", 1); !strings.Contains(err.Error(), "saved.Every") {
			w.T.Errorf("got %v, want the remedy", err)
		}
	})
}
