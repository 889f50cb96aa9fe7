package actor_test

import (
	"errors"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
	"github.com/pando-go/pando/mailbox"
)

// stalledCounter runs the functions that it receives, and counts all other messages.
type stalledCounter struct{ got map[any]int }

func (s *stalledCounter) Receive(c *actor.Context[any], m any) error {
	if f, ok := m.(func(*actor.Context[any])); ok {
		f(c)
	} else {
		s.got[m]++
	}
	return nil
}

func (s *stalledCounter) Terminated(*actor.Context[any], actor.Gone) error {
	s.got["terminated"]++
	return nil
}

// spawnStalled returns an actor that has called first, and then waits with a backlog until resume is called.
func spawnStalled(k *actortest.Kit, backlog int, first func(*actor.Context[any]), opts ...actor.SpawnOption) (_ actor.Ref[any], got map[any]int, resume func()) {
	got, gate := map[any]int{}, make(chan struct{})
	ref := actortest.Spawn(k, func() actor.Behavior[any] { return &stalledCounter{got} }, opts...)
	ref.Tell(func(c *actor.Context[any]) { first(c); <-gate })
	k.Settle()
	for range backlog {
		ref.Tell("early")
	}
	return ref, got, func() { close(gate); time.Sleep(time.Second); k.Settle() }
}

func TestMemoryLimitRefusesOnlyActorsWithABacklog(t *testing.T) {
	for name, opts := range map[string][]actor.SpawnOption{
		"default":       nil,
		"control-aware": {actor.WithMailbox(mailbox.ControlAware(func(any) bool { return false }))},
		"large bound":   {actor.WithMailbox(mailbox.Bounded(1e6, mailbox.Fail))},
	} {
		t.Run(name, func(t *testing.T) {
			actortest.Run(t, func(k *actortest.Kit) {
				slow, got, resume := spawnStalled(k, 1000, func(*actor.Context[any]) {}, opts...)
				brief, gotBrief, resumeBrief := spawnStalled(k, 10, func(*actor.Context[any]) {}, opts...)
				k.System().ServiceHandle().Memory().Set(80, 100)
				slow.Tell("late")
				brief.Tell("late")
				_, askErr := actor.Ask[int](k.Context(), slow.With("late").Within(time.Second))
				for _, err := range []error{askErr, slow.Send(k.Context(), "late")} {
					if !errors.Is(err, actor.ErrMailboxFull) {
						k.Errorf("got %v, want ErrMailboxFull", err)
					}
				}
				if _, n := k.System().ServiceHandle().FullestMailbox(); n != 1000 || k.System().DeadLetters().MailboxFull != 2 {
					k.Errorf("got a mailbox of %d and %+v, want 1000 and two dead letters", n, k.System().DeadLetters())
				}
				k.System().ServiceHandle().Memory().Set(60, 100)
				slow.Tell("again")
				resume()
				resumeBrief()
				if got["early"] != 1000 || got["late"] != 0 || got["again"] != 1 || gotBrief["late"] != 1 {
					k.Errorf("the slow actor got %v, and the other %v", got, gotBrief)
				}
			})
		})
	}
}

func TestMemoryLimitSparesWhatAnActorWaitsFor(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		echo := actortest.Spawn(k, actor.Func(func(c *actor.Context[string], m string) error {
			time.Sleep(time.Second)
			c.Reply(m)
			return nil
		}))
		slow, got, resume := spawnStalled(k, 1000, func(c *actor.Context[any]) {
			c.After(time.Second, "timer")
			c.Watch(echo)
			actor.AskThen(c, echo.With("asked"), time.Minute, func(m string, _ error) any { return m })
			c.System().Proto().Root.Send(echo.PID(), &pa.MessageEnvelope{Message: "requested", Sender: c.Self().PID()})
		})
		k.System().ServiceHandle().Memory().Set(100, 100)
		k.Advance(3 * time.Second)
		k.Stop(echo)
		stopped := make(chan error)
		go func() { stopped <- actor.Stop(k.Context(), slow) }()
		k.Settle()
		resume()
		if err := <-stopped; err != nil {
			k.Error(err)
		}
		for _, m := range []string{"timer", "asked", "requested", "terminated"} {
			if got[m] != 1 {
				k.Errorf("got %v, want %q once", got, m)
			}
		}
	})
}

func TestMemoryLimitLeavesBackPressureAlone(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		slow, got, resume := spawnStalled(k, 500, func(*actor.Context[any]) {}, actor.WithMailbox(mailbox.Bounded(500, mailbox.BackPressure)))
		k.System().ServiceHandle().Memory().Set(90, 100)
		time.AfterFunc(time.Second, resume)
		err := slow.Send(k.Context(), "late")
		if k.Advance(2 * time.Second); err != nil || got["late"] != 1 {
			k.Errorf("got %v and %v, want the message to wait for space", err, got)
		}
	})
}
