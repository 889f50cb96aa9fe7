package actor_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
)

// lifecycleLog is a behavior that records its Started and Stopped calls.
type lifecycleLog []string

func (l *lifecycleLog) behavior() actor.Behavior[int]          { return l }
func (l *lifecycleLog) Receive(*actor.Context[int], int) error { return nil }
func (l *lifecycleLog) Stopped(*actor.Context[int], error)     { *l = append(*l, "stopped") }
func (l *lifecycleLog) Started(*actor.Context[int]) error {
	*l = append(*l, "started")
	return nil
}

// receiveUntyped records the same events, and Terminated, for an untyped actor.
func (l *lifecycleLog) receiveUntyped(c pa.Context) {
	switch c.Message().(type) {
	case *pa.Started:
		*l = append(*l, "started")
	case *pa.Terminated:
		*l = append(*l, "terminated")
	case *pa.Stopped:
		*l = append(*l, "stopped")
	}
}

func (l *lifecycleLog) expect(t *testing.T, want ...string) {
	t.Helper()
	synctest.Wait()
	if !slices.Equal(*l, want) {
		t.Errorf("got events %q, want %q", *l, want)
	}
}

func TestCloseDoesNotOvertakeStarted(t *testing.T) {
	// The pause widens the window between the registration of the actor and its Started message.
	pause := actor.WithOnInit(func(pa.Context) { time.Sleep(time.Second) })
	for name, opts := range map[string][]actor.SpawnOption{
		"default mailbox":    {pause},
		"protoactor mailbox": {pause, actor.WithMailbox(pa.Unbounded())},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sys, events := newSystem(t, actor.Config{}), new(lifecycleLog)
				go func() { _, _ = actor.Spawn(sys, "", events.behavior, opts...) }()
				synctest.Wait()
				if err := sys.Close(t.Context()); err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Minute)
				events.expect(t, "started", "stopped")
			})
		})
	}
}

func TestTerminatedDoesNotOvertakeStarted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, events := newSystem(t, actor.Config{}), new(lifecycleLog)
		watchMissing := actor.WithOnInit(func(c pa.Context) { c.Watch(c.ActorSystem().NewLocalPID("missing")) })
		sys.Proto().Root.Spawn(actor.CellFunc(events.receiveUntyped, watchMissing))
		events.expect(t, "started", "terminated")
	})
}

func TestEarlyStopSurvivesPanicInStarted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, events := newSystem(t, actor.Config{}), new(lifecycleLog)
		sys.Proto().Root.Spawn(actor.CellFunc(func(c pa.Context) {
			events.receiveUntyped(c)
			if _, ok := c.Message().(*pa.Started); ok {
				panic("cannot start")
			}
		}, actor.WithOnInit(func(c pa.Context) { c.ActorSystem().Root.Stop(c.Self()) })))
		events.expect(t, "started", "stopped")
	})
}

func TestFailedSpawnCallsNeitherStartedNorStopped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, events := newSystem(t, actor.Config{}), new(lifecycleLog)
		if _, err := actor.Spawn(sys, "", events.behavior, actor.WithOnInit(func(pa.Context) { panic("no") })); err == nil {
			t.Error("Spawn succeeded")
		}
		events.expect(t)
	})
}
