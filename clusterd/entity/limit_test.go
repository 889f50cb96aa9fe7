package entity_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// limited returns a program that runs n tasks for each first letter of the accounts' ids.
func limited(n int, opts ...entity.TaskOption) []entity.Handler {
	return program(append(opts, work.Limit(n, func(id string, _ int) string { return id[:1] }))...)
}

// startEach starts a task named "job" in each of the accounts, in order.
func (u *user) startEach(ids string, request int) {
	for id := range strings.FieldsSeq(ids) {
		u.do(id, func(c *turn) { work.Start(c, "job", request) })
		advance(0)
	}
}

// startTimes returns a request for a task that takes a minute, and whose result is the time of its attempt.
func startTimes() int {
	began := time.Now()
	return attempts(func(a *entity.Attempt) (string, error) {
		return fmt.Sprint("minute ", int(time.Since(began).Round(time.Minute).Minutes())), takeTime(a, time.Minute-time.Millisecond)
	})
}

func (s *shard) wantNoPermits() {
	s.Helper()
	advance(0)
	equal(s, "semaphores", s.state.Total(typed.LimitKind), 0)
}

func TestLimitAdmitsTasksOfEachKeyInOrder(t *testing.T) {
	onShardWith(t, entity.Config{}, limited(2), func(s *shard) {
		s.startEach("a5 a4 a3 a2 a1 b1", startTimes())
		advance(time.Hour)
		for id, want := range map[string]int{"a5": 0, "a4": 0, "a3": 1, "a2": 1, "a1": 2, "b1": 0} {
			s.wantNotes(id, fmt.Sprint("minute ", want))
		}
		s.wantNoPermits()
	})
}

func TestTaskKeepsItsPermitThroughRetriesAndMoves(t *testing.T) {
	onShardWith(t, entity.Config{}, limited(1), func(s *shard) {
		s.startEach("a1", attempts(returnBroken))
		s.startEach("a2", attempts(returnPaid))
		s.restart(time.Minute, limited(1)...)
		s.must(accounts.Delete(s.Context(), s, "a1"))
		advance(10 * time.Minute)
		s.wantNotes("a2", "")
		s.do("a1", func(c *turn) { c.Cancel("job") })
		s.wantNotes("a1", unknown)
		s.wantNotes("a2", "paid")
		s.wantNoPermits()
	})
}

func TestParkedOutcomeReleasesItsPermit(t *testing.T) {
	onShardWith(t, entity.Config{}, limited(1), func(s *shard) {
		s.startEach("a1 a2", taskScripts.add(taskScript{returnPaid, func(*turn) error { return errFunds }}))
		s.wantParked(2)
		s.wantNoPermits()
	})
}

func TestTaskThatNeverRanIsRetryable(t *testing.T) {
	onShardWith(t, entity.Config{}, limited(1, entity.GiveUpAfter(30*time.Second)), func(s *shard) {
		var n atomic.Int32
		s.startEach("a1", slowTask(50*time.Second))
		s.startEach("a2 a3", attempts(countAttempts(&n)))
		s.do("a2", func(c *turn) { equal(s, "pending", c.Pending("job"), true); c.Cancel("job") })
		s.wantNotes("a2", retryable)
		equal(s, "tasks of the shard", s.state.Usage().Tasks, 2)
		s.move()
		advance(30 * time.Second)
		s.wantNotes("a3", retryable)
		advance(time.Minute)
		equal(s, "attempts", n.Load(), 0)
		s.wantNoPermits()
	})
}

func TestLateGrantDoesNotAdmitAnotherTaskOfTheSameName(t *testing.T) {
	onShardWith(t, entity.Config{}, limited(1), func(s *shard) {
		task := startTimes()
		stalled := stall[*durablepb.Delivery](s, 100)
		s.startEach("a1 a2", task)
		s.do("a1", func(c *turn) { c.Cancel("job") })
		s.wantNotes("a1", retryable)
		s.startEach("a1", task)
		stall[*durablepb.Delivery](s, 0)
		(<-stalled).deliver()
		advance(time.Hour)
		s.wantNotes("a2", "minute 0")
		s.wantNotes("a1", "retryable minute 1")
		s.wantNoPermits()
	})
}

func TestLimitChangesWithTheProgram(t *testing.T) {
	for name, c := range map[string]struct {
		before, after []entity.Handler
		want          []int
	}{
		"added":   {program(), limited(1), []int{0, 0, 0, 0}},
		"raised":  {limited(1), limited(3), []int{0, 1, 1, 1}},
		"lowered": {limited(2), limited(1), []int{0, 0, 1, 2}},
		"removed": {limited(2), program(), []int{0, 0, 1, 1}},
	} {
		t.Run(name, func(t *testing.T) {
			onShardWith(t, entity.Config{}, c.before, func(s *shard) {
				s.startEach("a0 a1 a2 a3", startTimes())
				s.restart(0, c.after...)
				advance(time.Hour)
				for i, want := range c.want {
					s.wantNotes(fmt.Sprint("a", i), fmt.Sprint("minute ", want))
				}
				s.wantNoPermits()
			})
		})
	}
}

func TestLimitAcceptsAnyKey(t *testing.T) {
	for _, key := range []string{"", "\x00\xff", "{a}", strings.Repeat("x", 10_000)} {
		onShardWith(t, entity.Config{}, program(work.Limit(1, func(string, int) string { return key })), func(s *shard) {
			s.startEach("a b", startTimes())
			advance(time.Hour)
			s.wantNotes("b", "minute 1")
		})
	}
}

func TestLimitSurvivesCrashAtEachCommit(t *testing.T) {
	entitytest.RunWithCrashes(t, func() []entity.Handler { return limited(1) }, func(k *entitytest.Kit) {
		u := &user{k, k}
		u.startEach("a1 a2", slowTask(time.Second))
		k.Advance(time.Minute)
		u.wantNotes("a1", "done")
		u.wantNotes("a2", "done")
	})
}

func TestHostRefusesInvalidLimit(t *testing.T) {
	key := func(string, int) string { return "" }
	other := entity.NewTask[int, string](entity.Define[none]("other"), "work")
	job := entity.Job("job", "@daily", "UTC", func(*entity.Attempt, time.Time) error { return nil }, work.Limit(1, key))
	for want, handlers := range map[string][]entity.Handler{
		"positive number":            limited(0),
		"and a function":             program(work.Limit(1, nil)),
		"positive GiveUpAfter":       limited(1, entity.GiveUpAfter(0)),
		"another task":               program(other.Limit(1, key)),
		"job job: its Limit belongs": {job},
	} {
		if err := entity.Host(new(backend), handlers...).Install(nil); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestDeletingSemaphoreFreesPermitOfDamagedTask(t *testing.T) {
	onShardWith(t, entity.Config{}, limited(1), func(s *shard) {
		s.startEach("a1", attempts(returnBroken))
		s.plant(&durablepb.Change{Kind: "typed:account", Id: "a1", Timers: []*durablepb.Timer{{Name: shardstate.TaskPrefix + "job", Seq: 1, Type: "work", Data: []byte{0xff}}}})
		advance(time.Minute)
		s.wantParked(1)
		semaphore := shardstate.Key{Kind: typed.LimitKind, ID: "account/work/a"}
		outcome := caller.Of(s.System()).Repair(s.soon(), semaphore, typed.Repair{Delete: true})
		equal(s, "repair: "+outcome.Text, outcome.Status, durablepb.Outcome_OK)
		s.startEach("a2", attempts(returnPaid))
		s.wantNotes("a2", "paid")
		s.wantNoPermits()
	})
}
