package actor_test

import (
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/mailbox"
)

// mailboxWarnings counts the warnings about the mailbox of the actor "slow".
type mailboxWarnings struct{ growing, dropping atomic.Int32 }

func (w *mailboxWarnings) Write(b []byte) (int, error) {
	switch line := string(b); {
	case !strings.Contains(line, "/slow accepts=int"):
	case strings.Contains(line, "actor mailbox keeps growing"):
		w.growing.Add(1)
	case strings.Contains(line, "actor mailbox drops messages"):
		w.dropping.Add(1)
	}
	return len(b), nil
}

type intBatch []any

func (b intBatch) GetMessages() []any { return b }

// The actor handles 100 messages per second, for 110 seconds.
func TestMailboxWarnings(t *testing.T) {
	tell := func(_ *testing.T, to actor.Ref[int]) { to.Tell(0) }
	send := func(t *testing.T, to actor.Ref[int]) { _ = to.Send(t.Context(), 0) }
	batch := func(_ *testing.T, to actor.Ref[int]) { to.System().Proto().Root.Send(to.PID(), intBatch{0, 0, 0}) }
	with := func(p mailbox.Producer) []actor.SpawnOption { return []actor.SpawnOption{actor.WithMailbox(p)} }
	for name, tc := range map[string]struct {
		opts              []actor.SpawnOption
		post              func(*testing.T, actor.Ref[int])
		burst, seconds    int
		growing, dropping int32
	}{
		"overload":        {nil, tell, 600, 1, 2, 0},
		"slight overload": {nil, tell, 130, 1, 1, 0},
		"batches":         {nil, batch, 200, 1, 2, 0},
		"Send":            {with(mailbox.Unbounded()), send, 600, 1, 2, 0},
		"priority":        {with(mailbox.ControlAware(nil)), tell, 600, 1, 2, 0},
		"full":            {with(mailbox.Bounded(10, mailbox.DropOldest)), tell, 110, 1, 0, 2},
		"one burst":       {nil, tell, 10_000, 110, 0, 0},
		"regular bursts":  {nil, tell, 2000, 21, 0, 0},
		"backpressure":    {with(mailbox.Bounded(2048, mailbox.BackPressure)), send, 5000, 1, 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var w mailboxWarnings
				sys := newSystem(t, actor.Config{Small: true, Logger: slog.New(slog.NewTextHandler(&w, nil))})
				ref := spawn(t, sys, "slow", func(*actor.Context[int], int) error { time.Sleep(10 * time.Millisecond); return nil }, tc.opts...)
				for began := time.Now(); time.Since(began) < 110*time.Second; time.Sleep(time.Duration(tc.seconds) * time.Second) {
					for range tc.burst {
						tc.post(t, ref)
					}
				}
				if g, d := w.growing.Load(), w.dropping.Load(); g > tc.growing || (g == 0) != (tc.growing == 0) || d != tc.dropping {
					t.Errorf("%d warnings of growth and %d of drops, want up to %d and %d", g, d, tc.growing, tc.dropping)
				}
			})
		})
	}
}
