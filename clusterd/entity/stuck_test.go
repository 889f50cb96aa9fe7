package entity_test

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
)

// hangingTask returns a request for a task whose first n attempts ignore their context until gate is closed.
func hangingTask(gate chan none, n int64, count *atomic.Int64) int {
	return attempts(func(*entity.Attempt) (string, error) {
		if count.Add(1) <= n {
			<-gate
			return "late", nil
		}
		return "done", nil
	})
}

func TestHungAttemptsFreeTheirSlots(t *testing.T) {
	onShardWith(t, entity.Config{}, program(entity.MaxConcurrent(3)), func(s *shard) {
		gate := make(chan none)
		task := hangingTask(gate, 3, new(atomic.Int64))
		for i := range 4 {
			s.do(fmt.Sprint(i), func(c *turn) { work.Start(c, "", task) })
		}
		advance(75 * time.Second)
		s.wantAlert(health.HandlersAbandoned, "3 of task account.work")
		close(gate)
		s.wantAlert(health.HandlersAbandoned, "")
		for i := range 4 {
			s.wantNotes(fmt.Sprint(i), "done")
		}
	})
}

func TestTaskThatAlwaysHangsEnds(t *testing.T) {
	onShard(t, func(s *shard) {
		gate, count := make(chan none), new(atomic.Int64)
		defer close(gate)
		s.do("ada", func(c *turn) { work.Start(c, "task", hangingTask(gate, 1000, new(atomic.Int64))) })
		s.do("bob", func(c *turn) { work.Start(c, "task", hangingTask(gate, 1000, count)) })
		advance(time.Second)
		s.do("ada", func(c *turn) { c.Cancel("task") })
		advance(75 * time.Second)
		s.wantNotes("ada", unknown)
		advance(24*time.Hour + 5*time.Minute)
		if s.wantNotes("bob", unknown); count.Load() > 60 {
			s.Errorf("the task has leaked %d goroutines", count.Load())
		}
		s.wantAlert(health.HandlersAbandoned, "task account.work")
		s.restart(0, program()...)
		s.wantAlert(health.HandlersAbandoned, "")
	})
}

func TestLateResultOfAttemptCounts(t *testing.T) {
	onShard(t, func(s *shard) {
		task := attempts(func(*entity.Attempt) (string, error) { time.Sleep(20 * time.Minute); return "done", nil })
		s.do("ada", func(c *turn) { work.Start(c, "", task) })
		for range 2 { // the later attempts return too
			advance(20 * time.Minute)
			s.wantNotes("ada", "done")
		}
	})
}

func TestHungRunDoesNotStopItsJob(t *testing.T) {
	var gate chan none
	var runs atomic.Int64
	job := entity.Job("report", "@daily", "UTC", func(*entity.Attempt, time.Time) error {
		if runs.Add(1) == 1 {
			<-gate
		}
		return nil
	})
	onShardWith(t, entity.Config{}, append(program(), job), func(s *shard) {
		gate = make(chan none)
		defer close(gate)
		s.move()
		advance(30 * 24 * time.Hour)
		equal(s, "runs", runs.Load(), 30)
	})
}

func TestHungTurnIsDiscardedAndRetried(t *testing.T) {
	forStoredTurns(t, func(s *shard, start func(string, func(*turn) error)) {
		gate := make(chan none)
		for id, hang := range map[string]func(*turn){"heeds": func(c *turn) { <-c.Done() }, "ignores": func(*turn) { <-gate }} {
			var hung atomic.Bool
			start(id, func(c *turn) error {
				if c.State.Balance++; !hung.Swap(true) {
					hang(c)
					c.State.Balance += 100
				}
				return nil
			})
		}
		advance(90 * time.Second)
		equal(s, "handlers", s.rt.TypedStats().Handlers, 0)
		close(gate)
		s.wantBalance("heeds", 1)
		s.wantBalance("ignores", 1)
	})
}

func TestSlowTurnCompletesWithCallsInBetween(t *testing.T) {
	forStoredTurns(t, func(s *shard, start func(string, func(*turn) error)) {
		start("ada", func(c *turn) error { c.State.Balance++; return takeTime(c, 20*time.Minute) })
		advance(30 * time.Second)
		s.must(s.add("ada", 10))
		advance(55 * time.Minute)
		s.wantBalance("ada", 11)

		start("bob", func(c *turn) error { c.State.Balance++; return takeTime(c, 20*time.Minute) })
		advance(21 * time.Minute) // the method is known to be slow
		s.wantBalance("bob", 1)
	})
}

func TestDeadlinesCanBeSwitchedOff(t *testing.T) {
	onShardWith(t, entity.Config{TurnTimeout: -1, AbandonAfter: -1}, program(), func(s *shard) {
		gate, count := make(chan none), new(atomic.Int64)
		s.do("ada", func(c *turn) { run.Send(c, "bob", waitFor(gate)); work.Start(c, "", hangingTask(gate, 1, count)) })
		advance(time.Hour)
		s.wantAlert(health.HandlersAbandoned, "")
		close(gate)
		s.wantBalance("bob", 1)
		s.wantNotes("ada", "late")
	})
}

func TestDeleteInterruptsHungTimers(t *testing.T) {
	for _, after := range []time.Duration{time.Second, time.Hour} {
		onShard(t, func(s *shard) {
			gate := make(chan none)
			defer close(gate)
			s.do("ada", func(c *turn) { run.After(c, "a", 0, waitFor(gate)); run.After(c, "b", 0, waitFor(gate)) })
			advance(after)
			s.must(accounts.Delete(s.within(5*time.Second), s, "ada"))
			equal(s, "timers", s.state.TimerCount(), 0)
		})
	}
}

func TestHungCallIsAbandonedOnlyForOtherWork(t *testing.T) {
	for otherWork, want := range map[bool]int{false: 1, true: 10} {
		onShard(t, func(s *shard) {
			gate := make(chan none)
			s.begin("ada", waitFor(gate))
			if advance(5 * time.Minute); otherWork {
				s.must(errOf(add.Call(s.within(3*time.Second), s, "ada", 10)))
			}
			close(gate)
			s.wantBalance("ada", want)
		})
	}
}

func TestHungHandlerOfEndedRunFreesItsSlot(t *testing.T) {
	onShardWith(t, entity.Config{MaxHandlers: 1}, program(), func(s *shard) {
		gate := make(chan none)
		defer close(gate)
		s.want(run.Call(s.soon(), s, "ada", waitFor(gate)), unknown, "")
		s.move()
		s.must(s.add("bob", 1))
	})
}

func TestLastAttemptMayFinishLate(t *testing.T) {
	for err, want := range map[error]string{nil: "done", errBroken: unknown} {
		onShardWith(t, entity.Config{}, program(entity.AttemptTimeout(time.Hour), entity.GiveUpAfter(time.Hour)), func(s *shard) {
			task := attempts(func(*entity.Attempt) (string, error) { time.Sleep(90 * time.Minute); return "done", err })
			s.do("ada", func(c *turn) { work.Start(c, "", task) })
			advance(90 * time.Minute)
			s.wantNotes("ada", want)
		})
	}
}

func TestOnlyCallThatCancelsInterruptsSlowTimer(t *testing.T) {
	onShard(t, func(s *shard) {
		s.do("ada", func(c *turn) { run.After(c, "stuck", 0, script(func(c *turn) error { <-c.Done(); return nil })) })
		advance(40 * time.Minute)
		s.want(errOf(add.Call(s.within(5*time.Second), s, "ada", 10)), unknown, "")
		s.must(run.Call(s.within(5*time.Second), s, "ada", script(func(c *turn) error { c.State.Balance++; c.Cancel("stuck"); return nil })))
		s.wantBalance("ada", 1)
		equal(s, "timers", s.state.TimerCount(), 0)
	})
}
