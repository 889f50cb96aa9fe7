package actor_test

import (
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
	"github.com/pando-go/pando/mailbox"
)

// adder starts four workers, and reports the sum of their results at each Terminated.
type adder struct {
	sum      int
	workers  []actor.Ref[int]
	report   actor.Ref[int]
	atSecond func(*adder, *actor.Context[int]) error // called at the second result, when all workers have stopped
}

func (a *adder) Started(c *actor.Context[int]) error {
	self := c.Self()
	for range 4 {
		worker, err := actor.Spawn(c, "", actor.Func(func(c *actor.Context[int], n int) error {
			self.Tell(n)
			time.Sleep(time.Millisecond)
			c.Stop()
			return nil
		}))
		if err != nil {
			return err
		}
		c.Watch(worker)
		worker.Tell(1)
		a.workers = append(a.workers, worker)
	}
	return nil
}

func (a *adder) Receive(c *actor.Context[int], n int) error {
	time.Sleep(time.Second)
	if a.sum += n; a.sum == 2 && a.atSecond != nil {
		return a.atSecond(a, c)
	}
	return nil
}

func (a *adder) Terminated(*actor.Context[int], actor.Gone) error {
	a.report.Tell(a.sum)
	return nil
}

func TestTerminatedFollowsTheLastMessage(t *testing.T) {
	level := func(m any) int { n, _ := m.(int); return n }
	for name, box := range map[string]mailbox.Producer{
		"unbounded":  mailbox.Unbounded(),
		"full":       mailbox.Bounded(4, mailbox.DropOldest),
		"levels":     mailbox.StablePriority(3, level),
		"comparison": mailbox.StablePriorityFunc(func(a, b any) bool { return level(a) < level(b) }),
	} {
		t.Run(name, func(t *testing.T) {
			actortest.Run(t, func(k *actortest.Kit) {
				p := actortest.NewProbe[int](k)
				actortest.Spawn(k, func() actor.Behavior[int] { return &adder{report: p.Ref()} }, actor.WithMailbox(box))
				k.Advance(time.Minute)
				p.WantAll(4, 4, 4, 4)
			})
		})
	}
}

func TestUnwatchCancelsAQueuedTerminated(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		p := actortest.NewProbe[int](k)
		actortest.Spawn(k, func() actor.Behavior[int] {
			return &adder{report: p.Ref(), atSecond: func(a *adder, c *actor.Context[int]) error {
				c.Watch(a.workers[0]) // has no effect
				for _, w := range a.workers[1:] {
					c.Unwatch(w)
				}
				return nil
			}}
		})
		k.Advance(time.Minute)
		p.Want(4)
		p.WantNone(time.Minute)
	})
}

func TestRestartCancelsTheQueuedTerminatedOfChildren(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		p, starts := actortest.NewProbe[int](k), 0
		actortest.Spawn(k, func() actor.Behavior[int] {
			if starts++; starts > 1 {
				return &adder{report: p.Ref()}
			}
			return &adder{report: p.Ref(), atSecond: func(*adder, *actor.Context[int]) error { return errBoom }}
		})
		k.Advance(time.Minute)
		p.WantAll(6, 6, 6, 6) // two results of the first workers were still queued
		p.WantNone(time.Minute)
	})
}

// wordCounter watches an actor, and reports at its Terminated how many words have arrived.
type wordCounter struct {
	watched actor.Addressable
	words   int
	report  chan<- int
}

func (w *wordCounter) Started(c *actor.Context[*word]) error { c.Watch(w.watched); return nil }

func (w *wordCounter) Receive(*actor.Context[*word], *word) error {
	time.Sleep(time.Millisecond)
	w.words++
	return nil
}

func (w *wordCounter) Terminated(*actor.Context[*word], actor.Gone) error {
	w.report <- w.words
	return nil
}

func TestTerminatedFollowsTheLastMessageBetweenNodes(t *testing.T) {
	onNodes(t, func(t *testing.T, here, there *actor.System) {
		worker := spawn(t, there, "worker", func(c *actor.Context[actor.Ref[*word]], to actor.Ref[*word]) error {
			for range 1000 {
				to.Tell(&word{})
			}
			c.Stop()
			return nil
		})
		report := make(chan int, 1)
		counter := spawnB(t, here, "counter", func() actor.Behavior[*word] {
			return &wordCounter{watched: abroad(t, here, worker), report: report}
		})
		time.Sleep(time.Second)
		worker.Tell(abroad(t, there, counter))
		if n := <-report; n != 1000 {
			t.Errorf("Terminated came after %d of 1000 messages", n)
		}
	})
}
