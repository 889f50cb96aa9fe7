package entity_test

import (
	"fmt"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

func returnPaid(*entity.Attempt) (string, error)    { return "paid", nil }
func returnBroken(*entity.Attempt) (string, error)  { return "", errBroken }
func awaitCancel(a *entity.Attempt) (string, error) { <-a.Done(); return "", a.Err() }

func TestTaskEndsInOneOutcome(t *testing.T) {
	for name, c := range map[string]struct {
		attempt func(*entity.Attempt) (string, error)
		cancel  bool
		want    string
	}{
		"result":                     {returnPaid, false, "paid"},
		"rejection":                  {func(*entity.Attempt) (string, error) { return "", errFunds }, false, rejected},
		"errors":                     {returnBroken, false, unknown},
		"timeouts":                   {awaitCancel, false, unknown},
		"panics":                     {func(*entity.Attempt) (string, error) { panic("oops") }, false, unknown},
		"Goexit":                     {func(*entity.Attempt) (string, error) { runtime.Goexit(); return "", nil }, false, unknown},
		"invalid text":               {func(*entity.Attempt) (string, error) { return "café"[:4], nil }, false, "caf\ufffd"},
		"oversized result":           {func(*entity.Attempt) (string, error) { return strings.Repeat("x", 1<<20), nil }, false, unknown},
		"cancelled in an attempt":    {awaitCancel, true, unknown},
		"cancelled between attempts": {returnBroken, true, unknown},
		"cancelled too late":         {func(a *entity.Attempt) (string, error) { <-a.Done(); return "paid", nil }, true, "paid"},
	} {
		t.Run(name, func(t *testing.T) {
			onShardWith(t, entity.Config{}, program(entity.GiveUpAfter(3*time.Minute)), func(s *shard) {
				s.do("ada", func(t *turn) { work.Start(t, "pay", attempts(c.attempt)) })
				if advance(0); c.cancel {
					s.do("ada", func(t *turn) { t.Cancel("pay") })
					s.wantNotes("ada", c.want)
				}
				advance(5 * time.Minute)
				s.wantNotes("ada", c.want)
				equal(s, "usage", s.state.Usage(), shardstate.Usage{})
			})
		})
	}
}

func TestTaskKeyIsStoredAndDiffersForEachStart(t *testing.T) {
	onShard(t, func(s *shard) {
		var keys registry[string]
		pay := attempts(func(a *entity.Attempt) (string, error) {
			if keys.add(a.Key) == 0 {
				<-a.Done() // it succeeds on a primary that can no longer commit
			}
			return "paid", nil
		})
		s.do("ada", func(c *turn) { work.Start(c, "pay", pay) })
		s.restart(0, program()...)
		s.do("ada", func(c *turn) { work.Start(c, "pay", pay) })
		s.wantNotes("ada", "paid paid")
		if k := keys.all; len(k) != 3 || k[0] != k[1] || k[1] == k[2] {
			s.Errorf("got keys %q, want one twice and then another", k)
		}
	})
}

func TestTaskIsPendingUntilItsOutcomeIsHandled(t *testing.T) {
	onShard(t, func(s *shard) {
		var charges atomic.Int32
		pay := taskScripts.add(taskScript{countAttempts(&charges), failOnce()}) // so the outcome becomes a send
		stall[*durablepb.Delivery](s, 1)
		for range 2 {
			s.do("ada", func(c *turn) {
				if len(c.State.Notes) == 0 && !c.Pending("pay") {
					work.Start(c, "pay", pay)
				}
			})
			advance(0)
		}
		s.do("ada", func(c *turn) { c.Cancel("pay") })
		s.restart(0, program()...)
		s.wantNotes("ada", "paid")
		equal(s, "charges", charges.Load(), 1)
	})
}

func TestOutcomeHandlerMayReuseTaskName(t *testing.T) {
	again := taskScripts.add(taskScript{returnPaid, func(c *turn) error { work.Start(c, "pay", attempts(returnPaid)); return nil }})
	entitytest.RunWithCrashes(t, func() []entity.Handler { return program() }, func(k *entitytest.Kit) {
		u := &user{k, k}
		u.do("ada", func(c *turn) { work.Start(c, "pay", again) })
		k.Advance(time.Minute)
		u.wantNotes("ada", "paid paid")
	})
}

func TestUnhandledOutcomeIsParkedAndFreesTaskName(t *testing.T) {
	onShard(t, func(s *shard) {
		picky := taskScripts.add(taskScript{returnPaid, func(c *turn) error {
			if c.State.Balance == 0 {
				return errFunds
			}
			return nil
		}})
		s.do("ada", func(c *turn) { work.Start(c, "pay", picky) })
		parked := s.wantParked(1)[0]
		s.do("ada", func(c *turn) { c.State.Balance++; work.Start(c, "pay", attempts(awaitCancel)) })
		s.must(parked.Retry(s.Context(), s))
		s.wantNotes("ada", "paid")
		equal(s, "tasks", s.state.Usage().Tasks, 1)
	})
}

func TestRunningTasksAreBounded(t *testing.T) {
	onShardWith(t, entity.Config{}, program(entity.MaxConcurrent(2)), func(s *shard) {
		slow := attempts(func(a *entity.Attempt) (string, error) {
			time.Sleep(time.Second)
			return fmt.Sprint(time.Now().Second()), errOf(add.Call(a, a, "bob", 1, entity.Key(a.Key)))
		})
		s.do("ada", func(c *turn) {
			for i := range 5 {
				work.Start(c, fmt.Sprint(i), slow)
			}
		})
		advance(time.Minute)
		s.wantNotes("ada", "1 1 2 2 3")
		s.wantBalance("bob", 5)
	})
}

func TestDamagedTaskIsParked(t *testing.T) {
	onShard(t, func(s *shard) {
		s.plant(&durablepb.Change{Kind: "typed:account", Id: "ada", Timers: []*durablepb.Timer{{Name: shardstate.TaskPrefix + "pay", Seq: 1, Type: "work", Data: []byte{0xff}}}})
		advance(time.Minute)
		s.wantParked(1)
		equal(s, "tasks", s.state.Usage().Tasks, 0)
	})
}

func TestTaskOfRemovedTypeCanBeCancelled(t *testing.T) {
	cancel := entity.NewCommand[string](entity.Define[account]("account"), "cancel")
	handler := cancel.Handle(func(c *turn, name string) error { c.Cancel(name); return nil })
	onShard(t, func(s *shard) {
		s.do("ada", func(c *turn) { work.Start(c, "pay", attempts(awaitCancel)) })
		s.restart(0, handler)
		s.must(cancel.Call(s.Context(), s, "ada", "pay"))
		s.restart(24*time.Hour, handler)
		advance(61 * time.Minute)
		s.wantParked(1)
		equal(s, "stored names", len(s.state.Names()), 0)
	})
}
