package entity_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// commitsOf counts the commits that f causes before any time passes.
func (s *shard) commitsOf(f func()) uint64 {
	applied := func() (n uint64) { advance(0); s.set(func() { n = s.progress.Applied }); return n }
	before := applied()
	f()
	return applied() - before
}

func countAttempts(n *atomic.Int32) func(*entity.Attempt) (string, error) {
	return func(*entity.Attempt) (string, error) { n.Add(1); return "paid", nil }
}

func failOnce() func(*turn) error {
	var failed atomic.Bool
	return func(*turn) error {
		if failed.Swap(true) {
			return nil
		}
		return errBroken
	}
}

func TestTaskCostsOneCommit(t *testing.T) {
	onShard(t, func(s *shard) {
		first := attempts(func(*entity.Attempt) (string, error) { return "", errFunds })
		for range 2 {
			next := first
			first = taskScripts.add(taskScript{returnPaid, func(c *turn) error { work.Start(c, "step", next); return nil }})
		}
		equal(s, "commits of a call and three tasks", s.commitsOf(func() { s.do("ada", func(c *turn) { work.Start(c, "step", first) }) }), 4)
		s.wantNotes("ada", "paid paid rejected")
		equal(s, "later commits", s.commitsOf(func() { advance(2 * time.Second) }), 0)
	})
}

func TestSendCostsTwoCommits(t *testing.T) {
	onShard(t, func(s *shard) {
		for range 100 {
			equal(s, "commits", s.commitsOf(func() { s.do("ada", func(c *turn) { add.Send(c, "bob", 1) }) }), 2)
			equal(s, "unconfirmed sends", s.state.Unconfirmed(), 1)
		}
		equal(s, "commits of an idle shard", s.commitsOf(func() { advance(time.Second) }), 1)
		equal(s, "unconfirmed sends", s.state.Unconfirmed(), 0)

		s.do("ada", func(c *turn) { add.Send(c, "bob", 1) })
		s.restart(0, program()...) // before the confirmation is stored
		advance(time.Second)
		equal(s, "unconfirmed sends", s.state.Unconfirmed(), 0)
		s.wantBalance("bob", 101)
	})
}

func TestBadOutcomeHandlerDoesNotRepeatItsTask(t *testing.T) {
	for name, done := range map[string]func(*turn) error{
		"error":     func(*turn) error { return errBroken },
		"rejection": func(*turn) error { return errFunds },
		"panic":     func(*turn) error { panic("oops") },
		"mistake":   func(c *turn) error { add.Send(c, "", 1); return nil },
		"slow":      func(c *turn) error { _ = takeTime(c, 10*time.Second); return errBroken },
	} {
		t.Run(name, func(t *testing.T) {
			onShard(t, func(s *shard) {
				var n atomic.Int32
				s.do("ada", func(c *turn) { work.Start(c, "", taskScripts.add(taskScript{countAttempts(&n), done})) })
				advance(300 * time.Millisecond)
				s.restart(0, program()...)
				advance(5 * time.Minute)
				s.wantParked(1)
				equal(s, "attempts", n.Load(), 1)
			})
		})
	}
}

func TestFatalOutcomeHandlerRepeatsItsTaskOnce(t *testing.T) {
	onShard(t, func(s *shard) {
		var n atomic.Int32
		d := newDefect()
		crash := func(c *turn) error { d.crashes <- none{}; <-c.Done(); return c.Err() }
		s.do("ada", func(c *turn) { work.Start(c, "", taskScripts.add(taskScript{countAttempts(&n), crash})) })
		equal(s, "crashes", s.supervise(d), 5)
		s.wantParked(1)
		equal(s, "attempts", n.Load(), 2)
	})
}

func TestSlowOutcomeHandlerAppliesOnce(t *testing.T) {
	onShard(t, func(s *shard) {
		slow := func(c *turn) error { work.Start(c, "pay", slowTask(time.Second)); return takeTime(c, time.Second) }
		s.do("ada", func(c *turn) { work.Start(c, "pay", taskScripts.add(taskScript{returnPaid, slow})) })
		advance(time.Minute)
		s.restart(0, program()...)
		s.wantNotes("ada", "paid done")
	})
}

func TestOutcomeFollowsEarlierSendsAndTimers(t *testing.T) {
	onShard(t, func(s *shard) {
		stall[*durablepb.Delivery](s, 1)
		s.do("ada", func(c *turn) { note.Send(c, c.ID, "send"); work.Start(c, "", attempts(returnPaid)) })
		s.do("bob", func(c *turn) {
			note.After(c, "soon", time.Millisecond, "timer")
			work.Start(c, "", slowTask(2*time.Millisecond))
		})
		s.do("bob", func(*turn) { time.Sleep(3 * time.Millisecond) })
		advance(time.Minute)
		s.wantNotes("ada", "send paid")
		s.wantNotes("bob", "timer done")
	})
}

func TestOutcomesDoNotStarveCalls(t *testing.T) {
	onShard(t, func(s *shard) {
		end := time.Now().Add(3 * time.Second)
		s.do("ada", func(c *turn) {
			for _, name := range []string{"a", "b"} { // each task ends while the other's outcome is handled
				var again int
				again = taskScripts.add(taskScript{returnPaid, func(c *turn) error {
					if time.Now().Before(end) {
						work.Start(c, name, again)
					}
					return takeTime(c, 50*time.Millisecond)
				}})
				work.Start(c, name, again)
			}
		})
		advance(125 * time.Millisecond)
		called := background(func() error { return s.add("ada", 1) })
		advance(time.Second)
		equal(s, "calls answered while the tasks repeat", len(called), 1)
		advance(time.Minute)
		s.must(<-called)
	})
}
