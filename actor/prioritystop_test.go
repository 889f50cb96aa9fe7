package actor_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
	"github.com/pando-go/pando/mailbox"
)

func TestStopDrainsAPriorityMailbox(t *testing.T) {
	level := func(m any) int { n, _ := m.(int); return n }
	for name, box := range map[string]mailbox.Producer{
		"levels":     mailbox.StablePriority(3, level),
		"comparison": mailbox.StablePriorityFunc(func(a, b any) bool { return level(a) < level(b) }),
		"control":    mailbox.ControlAware(func(m any) bool { return level(m) == 0 }),
	} {
		t.Run(name, func(t *testing.T) {
			actortest.Run(t, func(k *actortest.Kit) {
				var handled atomic.Int64
				ref := spawn(k, k.System(), "", func(*actor.Context[int], int) error {
					time.Sleep(time.Millisecond)
					handled.Add(1)
					return nil
				}, actor.WithMailbox(box))
				for i := range 99 {
					ref.Tell(i % 3)
				}
				if err := actor.Stop(soon(k), ref); err != nil || handled.Load() != 99 {
					k.Errorf("Stop returned %v after %d of 99 messages", err, handled.Load())
				}
			})
		})
	}
}
