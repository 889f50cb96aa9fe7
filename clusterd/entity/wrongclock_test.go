package entity_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
)

const oneYear = 365 * 24 * time.Hour

// setClock makes the clock wrong by skew, and wakes the shard without storing anything.
func (s *shard) setClock(skew time.Duration) {
	advance(0)
	caller.Of(s.sys).Skew.Store(int64(skew))
	s.account("nobody")
}

// forClockFaults runs a test whose fault makes the clock wrong for two minutes.
func forClockFaults(t *testing.T, handlers []entity.Handler, test func(s *shard, fault func())) {
	for name, f := range map[string]struct {
		skew    time.Duration
		restart bool
	}{"ahead": {oneYear, false}, "ahead until a restart": {oneYear, true}, "behind": {-oneYear, false}, "behind until a restart": {-oneYear, true}} {
		t.Run(name, func(t *testing.T) {
			onShardWith(t, entity.Config{}, handlers, func(s *shard) {
				test(s, func() {
					s.setClock(f.skew)
					if advance(2 * time.Minute); f.restart {
						s.restart(time.Second, handlers...)
					}
					s.setClock(0)
				})
			})
		})
	}
}

func TestRepeatingTimersAndJobsHealAfterWrongClock(t *testing.T) {
	var runs atomic.Int64
	job := entity.Job("report", "* * * * *", "UTC", func(*entity.Attempt, time.Time) error { runs.Add(1); return nil })
	forClockFaults(t, append(program(), job), func(s *shard, fault func()) {
		s.do("ada", func(c *turn) { add.Every(c, "tick", time.Minute, 1); add.After(c, "distant", 2*oneYear, 1000) })
		for range 2 {
			fault()
			advance(time.Minute)
			before := s.account("ada").Balance
			runs.Store(0)
			advance(10 * time.Minute)
			s.wantBalance("ada", before+10)
			equal(s, "runs of the job", runs.Load(), 10)
		}
	})
}

// depositor returns a request for a task that adds 1 to an account with its key, and always fails.
func depositor(id string) int {
	return attempts(func(a *entity.Attempt) (string, error) {
		_, _ = add.Call(a, a, id, 1, entity.Key(a.Key)) // the balance shows the result
		return "", errBroken
	})
}

func TestKeysOfTasksApplyOnceAfterWrongClock(t *testing.T) {
	handlers := program(entity.GiveUpAfter(3 * time.Hour))
	forClockFaults(t, handlers, func(s *shard, fault func()) {
		s.must(s.add("ada", 1))
		fault()
		var restarted atomic.Bool
		later := taskScripts.get(depositor("eve")).attempt
		s.do("ada", func(c *turn) {
			work.Start(c, "", depositor("bob"))
			work.Start(c, "", attempts(func(a *entity.Attempt) (string, error) {
				if !restarted.Load() {
					return "", errBroken
				}
				return later(a)
			}))
		})
		s.wantBalance("bob", 1)
		s.restart(time.Minute, handlers...)
		restarted.Store(true)
		advance(4 * time.Hour)
		s.wantBalance("bob", 1)
		s.wantBalance("eve", 1)
	})
}

func TestKeyThatWrongClockHasExpiredIsNotUsedAgain(t *testing.T) {
	forClockFaults(t, program(entity.AttemptTimeout(time.Hour)), func(s *shard, fault func()) {
		deposit := taskScripts.get(depositor("bob")).attempt
		s.do("ada", func(c *turn) {
			work.Start(c, "", attempts(func(a *entity.Attempt) (string, error) {
				defer takeTime(a, 5*time.Minute)
				return deposit(a)
			}))
		})
		advance(time.Second)
		fault()
		advance(20 * time.Minute)
		s.wantBalance("bob", 1)
	})
}

func TestTaskFromTheFutureIsGivenUp(t *testing.T) {
	onShardWith(t, entity.Config{}, program(entity.GiveUpAfter(time.Hour)), func(s *shard) {
		s.setClock(oneYear)
		s.do("ada", func(c *turn) { work.Start(c, "", depositor("bob")) })
		s.setClock(0)
		advance(time.Hour)
		s.wantNotes("ada", unknown)
		s.wantBalance("bob", 1)
	})
}

func TestClockThatWasBehindRepeatsNoTick(t *testing.T) {
	onShard(t, func(s *shard) {
		s.do("ada", func(c *turn) { add.Cron(c, "tick", "0 3 * * *", "UTC", 1) })
		advance(5 * time.Hour)
		s.setClock(-72 * time.Hour)
		advance(time.Minute)
		s.setClock(0)
		s.wantBalance("ada", 1)
		advance(22 * time.Hour)
		s.wantBalance("ada", 2)
	})
}

func TestTimerThatWaitedWhileClockWentBackStillFires(t *testing.T) {
	onShard(t, func(s *shard) {
		gate := make(chan none)
		s.do("ada", func(c *turn) { add.After(c, "later", 5*time.Second, 10) })
		done := s.begin("ada", waitFor(gate))
		s.setClock(10 * time.Second)
		s.setClock(0)
		close(gate)
		s.must(<-done)
		advance(5 * time.Second)
		equal(s, "timers left", s.state.TimerCount(), 0)
	})
}
