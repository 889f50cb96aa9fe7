package actor_test

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
)

func TestRareBadMessagesSpareTheOthers(t *testing.T) {
	for name, reject := range map[string]func() error{
		"error": func() error { return errBoom },
		"panic": func() error { panic("boom") },
	} {
		t.Run(name, func(t *testing.T) {
			actortest.Run(t, func(k *actortest.Kit) {
				parser := spawn(k, k.System(), "", func(c *actor.Context[string], text string) error {
					if text == "" {
						return reject()
					}
					c.Reply(text[0])
					return nil
				})
				var answered atomic.Int64
				var asks sync.WaitGroup
				for i := range 1000 {
					if i%50 == 0 {
						parser.Tell("")
					}
					asks.Go(func() {
						if _, err := actor.Ask[byte](k.Context(), parser.With("good").Within(time.Second)); err == nil {
							answered.Add(1)
						}
					})
					time.Sleep(100 * time.Millisecond)
				}
				asks.Wait()
				if n := answered.Load(); n != 1000 {
					k.Errorf("%d of 1000 good asks were answered within a second", n)
				}
			})
		})
	}
}

func TestActorRecoversFromABurstOfBadMessages(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		ref := spawnChronicler(t, k.System(), &diary{})
		for range 100 {
			ref.Tell(errBoom)
		}
		k.Advance(2 * time.Second)
		actortest.Ask[int](k, ref.With(0).Within(time.Millisecond))
	})
}

// selfLoader fails at the message that its Started sends.
type selfLoader struct{}

func (selfLoader) Started(c *actor.Context[int]) error    { c.Self().Tell(0); return nil }
func (selfLoader) Receive(*actor.Context[int], int) error { return errBoom }

func TestActorThatFailsAtItsOwnMessageBacksOff(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		actortest.Spawn(k, func() actor.Behavior[int] { return selfLoader{} })
		k.Advance(time.Minute)
		if n := len(k.Faults()); n < 10 || n > 20 {
			k.Errorf("%d failures in a minute, want about 15", n)
		}
	})
}
