package actor_test

import (
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
	"github.com/pando-go/pando/mailbox"
)

func TestSmallestMailboxPrefersAnIdleRoutee(t *testing.T) {
	slowRestart := actor.WithSupervisor(actor.Backoff{Min: time.Minute})
	for name, tc := range map[string]struct {
		first string
		opts  []actor.SpawnOption
	}{
		"busy":       {"wait", nil},
		"bounded":    {"wait", []actor.SpawnOption{actor.WithMailbox(mailbox.Bounded(10, mailbox.Fail))}},
		"restarting": {"fail", []actor.SpawnOption{slowRestart}},
	} {
		t.Run(name, func(t *testing.T) {
			actortest.Run(t, func(k *actortest.Kit) {
				pool := newPool(k, 4, actortest.NewProbe[done](k), actor.SmallestMailbox, tc.opts...)
				pool.Tell(job{do: tc.first})
				for range 8 {
					k.Settle()
					actortest.Ask[string](k, pool.With(job{do: "name"}).Within(100*time.Millisecond))
				}
			})
		})
	}
}
