package entity_test

import (
	"fmt"
	"math/rand/v2"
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
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

// patient never interrupts a handler.
var patient = entity.Config{TurnTimeout: -1, AbandonAfter: -1}

func TestHungEntityDoesNotHoldUpLimit(t *testing.T) {
	for name, hang := range map[string]func(c *turn, script int){
		"timer": func(c *turn, script int) { run.After(c, "t", 0, script) },
		"sends": func(c *turn, script int) {
			for range 150 { // so the grant is not in the first packet
				run.Send(c, c.ID, script)
			}
		},
	} {
		for role, id := range map[string]string{"holder": "a1", "waiter": "a2"} {
			t.Run(name+" of "+role, func(t *testing.T) {
				onShardWith(t, patient, limited(1), func(s *shard) {
					gate := make(chan none)
					s.startEach("a1 a2 a3", slowTask(10*time.Second))
					s.do(id, func(c *turn) { hang(c, waitFor(gate)) })
					advance(35 * time.Second)
					s.wantNotes("a3", "done")
					close(gate)
					advance(time.Minute)
					s.wantNotes(id, "done")
					s.wantNoPermits()
				})
			})
		}
	}
}

func TestHungOutcomeDoesNotHoldUpLimit(t *testing.T) {
	onShardWith(t, patient, limited(1), func(s *shard) {
		gate := make(chan none)
		s.startEach("a1", taskScripts.add(taskScript{taskScripts.get(slowTask(time.Second)).attempt, scripts.get(waitFor(gate))}))
		s.startEach("a2", attempts(returnPaid))
		advance(2 * time.Second)
		s.wantNotes("a2", "paid")
		close(gate)
		s.wantNotes("a1", "done")
		s.wantNoPermits()
	})
}

func TestSlowTurnCancelsTaskThatHasAdvanced(t *testing.T) {
	for took, want := range map[time.Duration]string{5 * time.Second: retryable, 15 * time.Second: unknown, 25 * time.Second: "done"} {
		onShardWith(t, entity.Config{}, limited(1), func(s *shard) {
			s.startEach("a1 a2", slowTask(10*time.Second))
			s.do("a2", func(c *turn) { c.Cancel("job"); time.Sleep(took) })
			advance(time.Minute)
			s.wantNotes("a2", want)
			equal(s, "tasks", s.state.Usage().Tasks, 0)
			s.wantNoPermits()
		})
	}
}

func TestLostTaskReturnsItsPermit(t *testing.T) {
	const name = shardstate.TaskPrefix + "job"
	for fault, timer := range map[string]*durablepb.Timer{
		"damaged": {Name: name, Seq: 1, Type: "work", Data: []byte{0xff}},
		"removed": {Name: name},
	} {
		for role, id := range map[string]string{"holder": "a1", "waiter": "a2"} {
			t.Run(fault+" "+role, func(t *testing.T) {
				onShardWith(t, entity.Config{}, limited(1), func(s *shard) {
					s.startEach("a1 a2 a3", slowTask(time.Second))
					s.plant(&durablepb.Change{Kind: "typed:account", Id: id, Timers: []*durablepb.Timer{timer}})
					advance(70 * time.Second)
					s.wantNotes("a3", "done")
					s.wantNoPermits()
				})
			})
		}
	}
}

// A request arrives twice, or after its release, if it was parked or its shard was restored.
func TestRepeatedRequestTakesNoPermit(t *testing.T) {
	for _, delay := range []time.Duration{0, time.Minute} {
		onShardWith(t, entity.Config{}, limited(1), func(s *shard) {
			stalled := stall[*durablepb.Delivery](s, 1)
			s.startEach("a1", slowTask(time.Second))
			request := (<-stalled).body.(*durablepb.Delivery).Sends[0]
			advance(delay)
			again := &durablepb.Send{Kind: request.Kind, Id: request.Id, Type: request.Type, Data: request.Data, Number: s.state.LastSent() + 1}
			s.plant(&durablepb.Change{Kind: "typed:account", Id: "a1", Sends: []*durablepb.Send{again}})
			s.startEach("a2", attempts(returnPaid))
			advance(70 * time.Second)
			s.wantNotes("a2", "paid")
			s.wantNoPermits()
		})
	}
}

func TestLimitDeletesRequestsThatEarlierReleasesLeave(t *testing.T) {
	onShardWith(t, entity.Config{}, limited(2), func(s *shard) {
		key := shardstate.Key{Kind: typed.LimitKind, ID: "account/work/a"}
		var taskKey registry[string]
		s.startEach("a1 a2 a3", attempts(func(a *entity.Attempt) (string, error) { taskKey.add(a.Key); return "", errBroken }))
		equal(s, "requests", s.state.Get(key).Map(typed.RequestsMap).GetCount(), 3)
		outcome := caller.Of(s.System()).Repair(s.soon(), key, typed.Repair{Map: typed.PositionsMap, Key: new(taskKey.get(0))})
		equal(s, "repair: "+outcome.Text, outcome.Status, durablepb.Outcome_OK)
		advance(time.Minute)
		equal(s, "requests after a minute", s.state.Get(key).Map(typed.RequestsMap).GetCount(), 2)
	})
}

func TestDowntimeCountsAsWaitingForPermit(t *testing.T) {
	onShardWith(t, entity.Config{}, limited(1), func(s *shard) {
		s.startEach("a1 a2", slowTask(time.Second))
		s.restart(25*time.Hour, limited(1)...)
		advance(time.Minute)
		s.wantNotes("a1", "done")
		s.wantNotes("a2", retryable)
		s.wantNoPermits()
	})
}

func TestLimitHoldsAmongSlowTurnsCancellationsAndMoves(t *testing.T) {
	const limit, tasks, owners = 2, 40, 4
	for seed := range longtest.Pick[uint64](5, 40) {
		onShardWith(t, entity.Config{}, limited(limit), func(s *shard) {
			r := rand.New(rand.NewPCG(seed, 0))
			upTo := func(seconds int) time.Duration { return time.Duration(r.IntN(4*seconds)) * time.Second / 4 }
			var attempted [tasks]atomic.Pointer[entity.Attempt]
			for i := range tasks {
				attemptTime, outcomeTime, timerTime, victim := upTo(50), upTo(2), upTo(50), r.IntN(tasks)
				task := taskScripts.add(taskScript{func(a *entity.Attempt) (string, error) {
					attempted[i].Store(a)
					if n := countRunning(attempted[:]); n > limit {
						s.Errorf("seed %d: %d tasks are running", seed, n)
					}
					return "done", takeTime(a, attemptTime)
				}, func(c *turn) error {
					if c.State.Notes[len(c.State.Notes)-1] == retryable && attempted[i].Load() != nil {
						s.Errorf("seed %d: task %d has run, but is retryable", seed, i)
					}
					return takeTime(c, outcomeTime)
				}})
				cancel := script(func(c *turn) error { c.Cancel(fmt.Sprint(victim)); return takeTime(c, timerTime) })
				delay := time.Second + upTo(300)
				s.do(fmt.Sprint("a", i%owners), func(c *turn) { work.Start(c, fmt.Sprint(i), task); run.After(c, fmt.Sprint("t", i), delay, cancel) })
			}
			for range 4 {
				advance(upTo(200))
				s.pauseCommits()
				advance(upTo(5))
				s.move()
			}
			advance(2 * time.Hour)
			for i := range owners {
				notes := s.account(fmt.Sprint("a", i)).Notes
				equal(s, fmt.Sprintf("seed %d: number of the outcomes %s", seed, strings.Join(notes, " ")), len(notes), tasks/owners)
			}
			equal(s, "timers and sends left", s.state.TimerCount()+s.state.Unconfirmed(), 0)
			s.wantNoPermits()
		})
	}
}

func countRunning(attempts []atomic.Pointer[entity.Attempt]) (n int) {
	for i := range attempts {
		if a := attempts[i].Load(); a != nil && a.Err() == nil {
			n++
		}
	}
	return n
}

func TestWaitingForPermitAddsNoCrashPointsToKit(t *testing.T) {
	runs := 0
	entitytest.RunWithCrashes(t, func() []entity.Handler { runs++; return limited(1, entity.AttemptTimeout(48*time.Hour)) }, func(k *entitytest.Kit) {
		if runs > 100 {
			k.Fatal("the number of commits grows with the time that a task waits")
		}
		u := &user{k, k}
		u.startEach("a1 a2", slowTask(3*time.Hour))
		k.Advance(72 * time.Hour)
		u.wantNotes("a2", "done")
	})
}
