package actor_test

import (
	"sync/atomic"
	"testing"
	"testing/synctest"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/mailbox"
)

// wakeCounter embeds a Box, like the mailbox of an entity.
type wakeCounter struct {
	mailbox.Box
	wakes *atomic.Int64
}

func (m *wakeCounter) PostSystemMessage(msg any) {
	m.wakes.Add(1)
	m.Box.PostSystemMessage(msg)
}

// A shutdown makes dozens of passes, so it cannot afford to run each of a million idle entities in all of them.
func TestAwaitQueuesWakesOnlyBusyActors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{})
		var handled, idleWakes atomic.Int64
		spawnCounting := func(wakes *atomic.Int64) actor.Ref[int] {
			return spawnB(t, sys, "", slowCounter(&handled), actor.WithMailbox(func() pa.Mailbox { return &wakeCounter{wakes: wakes} }))
		}
		spawnCounting(&idleWakes)
		busy := spawnCounting(new(atomic.Int64))
		synctest.Wait()
		idleWakes.Store(0)
		for i := range 100 {
			busy.Tell(i)
		}
		if err := sys.ServiceHandle().AwaitQueues(t.Context()); err != nil || handled.Load() != 100 {
			t.Errorf("got %v after %d messages, want nil after 100", err, handled.Load())
		}
		if n := idleWakes.Load(); n != 0 {
			t.Errorf("the idle actor was woken %d times", n)
		}
	})
}
