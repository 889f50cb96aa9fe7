package router

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/sharding/internal/homes"
	"github.com/pando-go/pando/clusterd/slots"
)

// counter answers with how many messages it has had.
type counter int

func (n *counter) Receive(c *actor.Context[int], _ int) error {
	*n++
	c.Reply(int(*n))
	return nil
}

// alone is a router that has all slots, and runs some counters.
type alone struct {
	*Tokens
	fenced atomic.Bool
}

func newAlone(t *testing.T, o Options, entities int) *alone {
	t.Helper()
	sys, err := actor.NewSystem(actor.Config{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	a := new(alone)
	if a.Tokens, err = NewTokens(TokensConfig{System: sys, MayAct: func() bool { return !a.fenced.Load() }, Poke: func() {}}); err != nil {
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
	a.Do(homes.Route{Kind: "counter", Slots: slots.All(), To: member.Node{Address: sys.Address(), UID: 1}, Epoch: 1})
	a.Do(homes.Run{Kind: "counter", Slots: slots.All()})
	for i := range entities {
		a.tell(i)
	}
	synctest.Wait()
	return a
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

// TestNodeWaitsForNoWalk: the goroutine that sends the node's heartbeats does not look at all
// entities, which takes a second for a million. Here such a walk does not end until the call has.
func TestNodeWaitsForNoWalk(t *testing.T) {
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
