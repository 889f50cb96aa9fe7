package entity_test

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
)

// takeTime takes d, unless ctx ends first.
func takeTime(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// slowTask returns a request for a task whose result is "done".
func slowTask(d time.Duration) int {
	return attempts(func(a *entity.Attempt) (string, error) { return "done", takeTime(a, d) })
}

// defect stands for code that crashes its process after a second, until it is fixed.
type defect struct {
	crashes chan none
	fixed   atomic.Bool
}

func newDefect() *defect { return &defect{crashes: make(chan none)} }

func (d *defect) strike(ctx context.Context) error {
	if !d.fixed.Load() && takeTime(ctx, time.Second) == nil {
		select {
		case d.crashes <- none{}:
			<-ctx.Done()
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}

// inTurn adds 1 once the defect is fixed.
func (d *defect) inTurn(c *turn) error { c.State.Balance++; return d.strike(c) }

func (d *defect) inTask() int {
	return attempts(func(a *entity.Attempt) (string, error) { return "", d.strike(a) })
}

// supervise restarts the process after each crash, up to 12 times. It returns the number of crashes.
func (s *shard) supervise(d *defect) (crashes int) {
	for ; crashes < 12; crashes++ {
		select {
		case <-d.crashes:
			s.restart(time.Second, program()...)
		case <-time.After(20 * time.Minute):
			return crashes
		}
	}
	return crashes
}

// wantAlert checks a part of the text of a condition. If that is empty, the condition must be absent.
func (u *user) wantAlert(condition *health.Condition, text string) {
	u.Helper()
	advance(0)
	got := ""
	for _, f := range health.Findings(u.System()) {
		if f.Condition == condition {
			got += f.Text
		}
	}
	if !strings.Contains(got, text) || text == "" && got != "" {
		u.Errorf("got %s %q, want %q", condition.Code, got, text)
	}
}

func TestFatalTaskEndsAndItsNeighborsComplete(t *testing.T) {
	for limit, want := range map[int]int{0: 5, 3: 3, 7: 7} {
		onShardWith(t, entity.Config{MaxCrashes: limit}, program(), func(s *shard) {
			d := newDefect()
			s.do("huge", func(c *turn) { work.Start(c, "", d.inTask()) })
			for i := range 30 {
				s.do(fmt.Sprint(i), func(c *turn) { work.Start(c, "", slowTask(20*time.Second)) })
			}
			equal(s, "crashes", s.supervise(d), want)
			s.wantNotes("huge", unknown)
			for i := range 30 {
				s.wantNotes(fmt.Sprint(i), "done")
			}
			s.restart(0, program()...)
			s.wantAlert(health.WorkFatal, "unknown outcome: task account.work")
			advance(time.Hour)
			s.wantAlert(health.WorkFatal, "")
			equal(s, "stored notes", s.state.Total("typed:pando.shard"), 0)
		})
	}
}

func TestLimitOfCrashesCanBeSwitchedOff(t *testing.T) {
	onShardWith(t, entity.Config{MaxCrashes: -1}, program(), func(s *shard) {
		d := newDefect()
		s.do("huge", func(c *turn) { work.Start(c, "", d.inTask()) })
		equal(s, "crashes", s.supervise(d), 12)
	})
}

// storedTurns are the ways in which an entity has a handler of its own called later.
var storedTurns = map[string]func(c *turn, handler func(*turn) error){
	"timer": func(c *turn, handler func(*turn) error) { run.After(c, "later", time.Second, script(handler)) },
	"send":  func(c *turn, handler func(*turn) error) { run.Send(c, c.ID, script(handler)) },
	"outcome": func(c *turn, handler func(*turn) error) {
		work.Start(c, "", taskScripts.add(taskScript{func(*entity.Attempt) (string, error) { return "", nil }, handler}))
	},
}

func forStoredTurns(t *testing.T, test func(s *shard, start func(id string, handler func(*turn) error))) {
	for name, source := range storedTurns {
		t.Run(name, func(t *testing.T) {
			onShard(t, func(s *shard) {
				test(s, func(id string, handler func(*turn) error) { s.do(id, func(c *turn) { source(c, handler) }) })
			})
		})
	}
}

func TestFatalTurnIsParkedUntilItIsResumed(t *testing.T) {
	forStoredTurns(t, func(s *shard, start func(string, func(*turn) error)) {
		d := newDefect()
		start("huge", d.inTurn)
		start("slow", func(c *turn) error { c.State.Balance++; return takeTime(c, 20*time.Second) })
		equal(s, "crashes", s.supervise(d), 5)
		s.wantBalance("slow", 1)
		s.must(s.add("huge", 10))
		advance(2 * time.Hour)
		s.wantAlert(health.WorkFatal, "is parked: ")

		d.fixed.Store(true)
		s.must(s.wantParked(1)[0].Retry(s.Context(), s))
		s.wantBalance("huge", 11)
		s.wantAlert(health.WorkFatal, "")
	})
}

func TestParkedTimerKeepsItsScheduleAndCanBeCancelled(t *testing.T) {
	for action, ticks := range map[string]int{"resume": 3, "discard": 0, "cancel": 0} {
		onShard(t, func(s *shard) {
			d := newDefect()
			s.do("ada", func(c *turn) { run.Every(c, "tick", time.Minute, script(d.inTurn)) })
			equal(s, "crashes", s.supervise(d), 5)
			if d.fixed.Store(true); action == "cancel" {
				s.do("ada", func(c *turn) { c.Cancel("tick") })
			}
			if parked := s.wantParked(1)[0]; action == "discard" {
				s.must(parked.Discard(s.Context(), s))
			} else {
				s.must(parked.Retry(s.Context(), s))
			}
			advance(2 * time.Minute)
			s.wantBalance("ada", ticks)
			equal(s, "timers after "+action, s.state.TimerCount(), min(ticks, 1))
		})
	}
}

func TestMovesAndGracefulStopsAreNoCrashes(t *testing.T) {
	onShardWith(t, entity.Config{MaxCrashes: 3}, program(), func(s *shard) {
		s.do("ada", func(c *turn) { work.Start(c, "", slowTask(50*time.Second)) })
		for range 5 {
			advance(time.Second)
			s.move()
			s.rt.Drain(s.within(time.Second))
			s.restart(0, program()...)
		}
		advance(50 * time.Second)
		s.wantNotes("ada", "done")
	})
}

// restoredAt makes the data appear to have been restored at a time.
func restoredAt(at time.Time) func(*backend) {
	return func(b *backend) { b.generation = uint64(at.UnixMilli()) }
}

func TestRestoreIsNoCrash(t *testing.T) {
	forStoredTurns(t, func(s *shard, start func(string, func(*turn) error)) {
		began := make(chan none, 10)
		start("ada", func(c *turn) error { began <- none{}; c.State.Balance++; return takeTime(c, time.Second) })
		for range 4 {
			<-began
			s.restart(time.Second, program()...)
		}
		<-began
		advance(time.Second / 2) // the backup is taken during the last probation
		s.restartWith(restoredAt(time.Now()), program()...)
		advance(time.Minute)
		s.wantParked(0)
		s.wantBalance("ada", 1)
	})
}

func TestCrashesCountAfterRestore(t *testing.T) {
	for _, clockError := range []time.Duration{0, 24 * time.Hour} {
		onShard(t, func(s *shard) {
			d, restored := newDefect(), restoredAt(time.Now().Add(clockError))
			s.restartWith(restored, program()...)
			s.do("huge", func(c *turn) { run.Send(c, c.ID, script(d.inTurn)) })
			for range 5 {
				<-d.crashes
				s.restartWith(restored, program()...)
			}
			advance(time.Minute)
			s.wantParked(1)
		})
	}
}

func TestOnlyInheritedWorkIsRecorded(t *testing.T) {
	onShard(t, func(s *shard) {
		var began atomic.Int64
		task := attempts(func(a *entity.Attempt) (string, error) { began.Add(1); return "", takeTime(a, time.Second) })
		for range 10 {
			s.do("ada", func(c *turn) { work.Start(c, "", task) })
		}
		advance(0)
		equal(s, "commits of ten calls", s.progress.Applied, 10)
		s.restart(0, program()...)
		equal(s, "attempts right after a crash", began.Load(), 20)
		equal(s, "commits for repeating them", s.progress.Applied, 1)
	})
}

func TestDrainCommitsRunningAttemptsAndBeginsNoOthers(t *testing.T) {
	onShardWith(t, entity.Config{}, program(entity.MaxConcurrent(1)), func(s *shard) {
		s.do("ada", func(c *turn) { work.Start(c, "", slowTask(time.Second)); work.Start(c, "", slowTask(time.Second)) })
		s.pauseCommits()
		drained := background(func() error { s.rt.Drain(s.Context()); return nil })
		advance(3 * time.Second)
		equal(s, "drained before the commit", len(drained), 0)
		s.resumeCommits()
		equal(s, "drained after the commit", len(drained), 1)
		advance(time.Minute)
		s.wantNotes("ada", "done")
		s.restart(0, program()...)
		advance(time.Second)
		s.wantNotes("ada", "done done")
	})
}

func TestSuspectedTimerPrecedesSuspectedTasks(t *testing.T) {
	handlers := program(entity.AttemptTimeout(time.Hour))
	onShardWith(t, entity.Config{}, handlers, func(s *shard) {
		s.do("bob", func(c *turn) { work.Start(c, "", slowTask(50*time.Minute)) })
		s.do("ada", func(c *turn) {
			run.After(c, "close", 0, script(func(c *turn) error { return cmp.Or(takeTime(c, 20*time.Second), addNote(c, "close")) }))
		})
		for range 4 {
			advance(8 * time.Second)
			s.restart(0, handlers...)
		}
		s.must(note.Call(s.Context(), s, "ada", "bid"))
		s.wantNotes("ada", "close bid")
	})
}

func TestSecondRepeatWaitsForCrashedNode(t *testing.T) {
	onShard(t, func(s *shard) {
		var began atomic.Int64
		task := attempts(func(a *entity.Attempt) (string, error) { began.Add(1); return "", takeTime(a, time.Minute) })
		s.do("ada", func(c *turn) { work.Start(c, "", task) })
		notes := shardstate.Marshal(&durablepb.Notes{Recovery: &durablepb.Recovery{Process: &durablepb.Process{Address: "crashed:1"}}})
		s.plant(&durablepb.Change{Kind: typed.ShardKind, Id: "{" + typed.ShardEntity(0, 1) + "}notes", Replace: true, State: append([]byte{1}, notes...)})
		advance(4 * time.Second)
		equal(s, "attempts during the pause", began.Load(), 1)
		advance(time.Second)
		equal(s, "attempts after it", began.Load(), 2)
	})
}
