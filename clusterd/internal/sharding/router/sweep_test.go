package router

import (
	"context"
	"fmt"
	"log/slog"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
	"weak"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// counter answers with how many messages it has had.
type counter int

func (n *counter) Receive(c *actor.Context[int], _ int) error {
	*n++
	c.Reply(int(*n))
	return nil
}

func (n *counter) Snapshot() (proto.Message, error) { return wrapperspb.Int64(int64(*n)), nil }

func (n *counter) Restore(m proto.Message) error {
	*n = counter(m.(*wrapperspb.Int64Value).Value)
	return nil
}

// alone is a router that has all slots, and runs some counters.
type alone struct {
	*Tokens
	fenced atomic.Bool
	gate   atomic.Pointer[chan struct{}] // whoever asks for the lease waits until it is closed
	closed chan placement.Stopped
}

func newAlone(t testing.TB, o Options, entities int) *alone {
	t.Helper()
	sys, err := actor.NewSystem(actor.Config{Address: "here:1", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	a := &alone{closed: make(chan placement.Stopped, 1)}
	if a.Tokens, err = NewTokens(TokensConfig{System: sys, MayAct: a.mayAct, MayBeReplaced: func() bool { return false }, Finalized: func() uint32 { return LinksProtocol }, Poke: func() {}, SlotsStopped: func(s placement.Stopped) { a.closed <- s }}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := a.Stop(context.Background()); err != nil {
			t.Error(err)
		}
		if err := sys.Close(context.Background()); err != nil {
			t.Error(err)
		}
	})
	Host(a.Tokens, actor.NewKind("counter", func(string) actor.Behavior[int] { return new(counter) }), o)
	a.Apply(placement.Route{Kind: "counter", Slots: slotset.All(), To: member.Node{Address: sys.Address(), UID: 1}, Epoch: 1})
	a.Apply(placement.Run{Kind: "counter", Slots: slotset.All()})
	for i := range entities {
		a.tell(i)
	}
	if entities > 0 { // otherwise the caller need not be in a bubble
		synctest.Wait()
	}
	return a
}

func (a *alone) mayAct() bool {
	if gate := a.gate.Load(); gate != nil {
		<-*gate
	}
	return !a.fenced.Load()
}

func (a *alone) tell(entity int) { a.route(target{kind: "counter", id: fmt.Sprint(entity)}, 1) }

// TestSweepsSkipWhatRuns: what a sweep costs depends on what waits, not on how many entities run.
func TestSweepsSkipWhatRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAlone(t, Options{}, 1000)
		want := func(when string, n int64) {
			t.Helper()
			synctest.Wait()
			if got := a.pending.Load(); got != n {
				t.Fatalf("%s a sweep looks at %d queues, want %d", when, got, n)
			}
		}
		want("at first", 0)
		a.fenced.Store(true)
		a.tell(7)    // pauses
		a.tell(1000) // cannot start
		want("without a lease", 2)
		a.fenced.Store(false)
		a.Sweep(time.Now())
		want("with the lease back", 0)
		if next := a.Sweep(time.Now()); !next.IsZero() || a.Running.Load() != 1001 {
			t.Errorf("the next sweep is at %v, and %d entities run; want none and 1001", next, a.Running.Load())
		}
	})
}

// TestSweepDoesNotBlockNodeGoroutine: the goroutine that sends the node's heartbeats does not look at all
// entities, which takes a second for a million. Here such a walk does not end until the call has.
func TestSweepDoesNotBlockNodeGoroutine(t *testing.T) {
	for name, call := range map[string]func(*alone){
		"sweep":      func(a *alone) { a.Sweep(time.Now()) },
		"lease back": func(a *alone) { a.Fence(false) },
		"passivate":  func(a *alone) { a.Passivate(time.Now()) },
		"halt":       func(a *alone) { a.Halt() },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				a := newAlone(t, Options{Limit: 5}, 10)
				a.fenced.Store(true)
				a.tell(10)
				synctest.Wait()
				a.shards[0].Lock()
				defer a.shards[0].Unlock()
				call(a)
			})
		})
	}
}

// TestMoveOfALargeSlot: the node's goroutine does not wait while the thousands of entities of
// one slot start, and each has its state, also if the slot moves on before that.
func TestMoveOfALargeSlot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const n = largeMoveEntities + 100
		a := newAlone(t, Options{}, 0)
		id := func(i int) string { return fmt.Sprint("{tenant}", i) }
		slot := slotset.SetOf(slots.Of(id(0)))
		for i := range n {
			a.route(target{kind: "counter", id: id(i)}, 1)
		}
		synctest.Wait()
		move := func() {
			left := *a.Apply(placement.Release{Kind: "counter", Slots: slot})
			if left.Slots.Empty() {
				left = <-a.closed
			}
			a.Apply(placement.Forward{Kind: "counter", Slots: slot})
			a.Apply(placement.Run{Kind: "counter", Slots: slot, States: left.States})
		}
		move()
		move() // at once
		synctest.Wait()

		a.Apply(placement.Release{Kind: "counter", Slots: slot})
		left := <-a.closed
		a.Apply(placement.Forward{Kind: "counter", Slots: slot})
		synctest.Wait()
		gate := make(chan struct{})
		a.gate.Store(&gate)
		a.Apply(placement.Run{Kind: "counter", Slots: slot, States: left.States}) // returns though nothing can start
		close(gate)
		for i := range n {
			ref := actor.EntityRef[int](a.sys, "counter", id(i))
			if got, err := actor.Ask[int](t.Context(), ref.With(1)); got != 2 || err != nil {
				t.Fatalf("%s has had %d messages, %v; want 2", id(i), got, err)
			}
		}
	})
}

// TestLeaseEndsBeforeTheFirstTurn: an entity that was spawned under the lease may wait long for
// a worker. It does not start without one, and keeps its state and its messages.
func TestLeaseEndsBeforeTheFirstTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAlone(t, Options{}, 0)
		var made atomic.Int64
		Host(a.Tokens, actor.NewKind("late", func(string) actor.Behavior[int] { made.Add(1); return new(counter) }), Options{})
		spawn := a.kinds["late"].spawn
		a.kinds["late"].spawn = func(e *entity) error {
			a.fenced.Store(true)
			a.kinds["late"].spawn = spawn
			return spawn(e)
		}
		state, _ := snapshot(new(counter(7)), "x")
		data, _ := proto.Marshal(&shardpb.Cargo{Entities: []*shardpb.Entity{state}})
		a.Apply(placement.Run{Kind: "late", Slots: slotset.All(), States: []placement.SlotState{{Slot: slots.Of("x"), Data: data}}})
		ref := actor.EntityRef[int](a.sys, "late", "x")
		ref.Tell(1)
		time.Sleep(time.Second)
		if made.Load() != 0 {
			t.Error("the entity has started without a lease")
		}
		a.fenced.Store(false)
		a.Sweep(time.Now())
		if got, err := actor.Ask[int](t.Context(), ref.With(1)); got != 9 || err != nil {
			t.Errorf("it has had %d messages, %v; want 9", got, err)
		}
	})
}

func TestStopDoesNotStartEntityWithoutLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAlone(t, Options{}, 0)
		Host(a.Tokens, actor.NewKind("late", func(string) actor.Behavior[int] {
			t.Error("the entity has started without a lease")
			return new(counter)
		}), Options{})
		spawn := a.kinds["late"].spawn
		a.kinds["late"].spawn = func(e *entity) error {
			a.fenced.Store(true)
			return spawn(e)
		}
		a.Apply(placement.Run{Kind: "late", Slots: slotset.All()})
		actor.EntityRef[int](a.sys, "late", "x").Tell(1)
		time.Sleep(time.Second)
		if got := a.kinds["late"].entities.Load(); got != 1 {
			t.Fatalf("%d entities were spawned, want 1", got)
		}
		if err := a.sys.Close(t.Context()); err != nil {
			t.Error(err)
		}
	})
}

// TestExpiredMessagesAreFreed: the queue of an entity outlives what expired in it during a pause.
func TestExpiredMessagesAreFreed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAlone(t, Options{}, 1)
		a.fenced.Store(true)
		a.tell(0) // pauses
		synctest.Wait()
		msg := new([1 << 10]byte)
		kept := weak.Make(msg)
		a.route(target{kind: "counter", id: "0"}, msg)
		time.Sleep(max(noHomeTimeout, noHostTimeout))
		a.Sweep(time.Now())
		synctest.Wait()
		a.fenced.Store(false)
		a.Fence(false)
		synctest.Wait()
		if runtime.GC(); a.Expired.Load() != 1 || kept.Value() != nil {
			t.Errorf("%d messages expired, kept: %t; want 1 and false", a.Expired.Load(), kept.Value() != nil)
		}
	})
}
