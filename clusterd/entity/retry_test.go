package entity_test

import (
	"context"
	"errors"
	"math"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

func TestRetryAfterLostReplyAppliesOnce(t *testing.T) {
	for name, c := range map[string]struct {
		between func(*shard)
		balance int
	}{
		"same primary":   {func(*shard) {}, 5},
		"new primary":    {func(s *shard) { s.move() }, 5},
		"deleted entity": {func(s *shard) { s.must(accounts.Delete(s.Context(), s, "ada")) }, 0},
	} {
		t.Run(name, func(t *testing.T) {
			onShard(t, func(s *shard) {
				first, reply := stall[*durablepb.Call](s, 1), 0
				done := background(func() (err error) { reply, err = add.Call(s.Context(), s, "ada", 5); return err })
				(<-first).deliverLosingReply()
				c.between(s)
				s.must(<-done)
				equal(s, "reply", reply, 5)
				s.wantBalance("ada", c.balance)
			})
		})
	}
}

func TestStalledAttemptCannotChangeReportedOutcome(t *testing.T) {
	for class, err := range map[string]error{rejected: errFunds, permanent: errBroken, succeeded: nil} {
		onShard(t, func(s *shard) {
			s.do("bob", func(c *turn) {
				run.After(c, "pay", 5*time.Second, script(func(c *turn) error { add.Send(c, "ada", 9); return nil }))
			})
			first := stall[*durablepb.Call](s, 1)
			s.want(<-s.begin("ada", script(func(c *turn) error {
				if c.State.Balance == 0 {
					return err
				}
				c.State.Balance = 0
				return nil
			})), class, "")
			advance(5 * time.Second) // the money arrives without another call of this session
			s.move()
			(<-first).deliver()
			s.wantBalance("ada", 9)
		})
	}
}

func TestForgottenCallIsNeverRunAgain(t *testing.T) {
	for name, forget := range map[string]func(*shard){
		"after a later call": func(s *shard) { s.must(s.add("bob", 1)) },
		"after a later call that expired sooner": func(s *shard) {
			s.must(errOf(add.Call(s.soon(), s, "bob", 1)))
			advance(30 * time.Second)
		},
		"after its expiry": func(s *shard) {
			advance(2 * time.Minute)
			equal(s, "bytes of receipts", s.state.Usage().SessionBytes, 0)
		},
	} {
		t.Run(name, func(t *testing.T) {
			onShard(t, func(s *shard) {
				stalled := stall[*durablepb.Call](s, 1)
				s.must(s.add("ada", 5))
				forget(s)
				s.restart(0, program()...)
				first := <-stalled
				first.b, first.body.(*durablepb.Call).Deadline = s.backend, math.MaxInt64 // safety must not depend on it
				first.deliverLosingReply()
				s.wantBalance("ada", 5)
			})
		})
	}
}

func TestLateRejectionOfEarlierAttemptIsIgnored(t *testing.T) {
	onShard(t, func(s *shard) {
		stalled := stall[*durablepb.Call](s, 2)
		done := background(func() error { return s.add("ada", 5) })
		first, second := <-stalled, <-stalled
		s.sys.Proto().Root.Send(first.from, &durablepb.Reply{Outcome: typed.Errorf(durablepb.Outcome_REJECTED, "late")})
		advance(0)
		second.deliver()
		s.must(<-done)
	})
}

func TestRefusalAfterUnansweredAttemptIsUnknown(t *testing.T) {
	onShardWith(t, entity.Config{MaxQueueBytes: 1}, program(), func(s *shard) {
		first, gate := stall[*durablepb.Call](s, 1), make(chan none)
		done := background(func() error { return errOf(add.Call(s.within(5*time.Second), s, "ada", 5)) })
		(<-first).deliverLosingReply()
		s.begin("bob", waitFor(gate))
		s.want(<-done, unknown, "too many calls")
		close(gate)
		s.wantBalance("ada", 5)
	})
}

func TestSlowHandlerRunsOnceDespiteRetries(t *testing.T) {
	onShard(t, func(s *shard) {
		runs := 0
		s.do("ada", func(c *turn) { runs++; time.Sleep(20 * time.Second); c.State.Balance++ })
		equal(s, "runs", runs, 1)
	})
}

func TestCallWithoutDeadlineEndsAfterAMinute(t *testing.T) {
	onShard(t, func(s *shard) {
		stall[*durablepb.Call](s, 100)
		began := time.Now()
		s.want(s.add("ada", 1), unknown, "")
		equal(s, "duration", time.Since(began), time.Minute)
		s.want(errOf(get.Call(s.soon(), s, "ada", none{})), retryable, "")
	})
}

func TestDeadlinePassesInStalledPath(t *testing.T) {
	onShard(t, func(s *shard) {
		s.missingTypes() // its calls would expire too
		first := stall[*durablepb.Call](s, 1)
		err := errOf(add.Call(s.soon(), s, "ada", 5))
		s.want(err, unknown, "")
		equal(s, "matches the context's error", errors.Is(err, context.DeadlineExceeded), true)
		s.wantBalance("ada", 0)
		caller.Of(s.sys).Skew.Store(int64(-time.Hour)) // the shard's time does not follow
		(<-first).deliver()
		advance(0)
		equal(s, "expired calls", s.rt.TypedStats().Expired, 1)
		s.wantBalance("ada", 0)
	})
}

func TestCancelledCallIsUnknownOnceSent(t *testing.T) {
	onShard(t, func(s *shard) {
		ctx, cancel := context.WithCancel(s.Context())
		gate := make(chan none)
		done := background(func() error { return run.Call(ctx, s, "ada", waitFor(gate)) })
		cancel()
		s.want(<-done, unknown, "")
		s.want(errOf(add.Call(ctx, s, "ada", 5)), retryable, "canceled")
		close(gate)
		s.wantBalance("ada", 1)
	})
}

func TestCallInFlightIsUnknownWhenItsNodeStops(t *testing.T) {
	onShard(t, func(s *shard) {
		s.pauseCommits()
		done := background(func() error { return s.add("ada", 1) })
		s.stop()
		s.want(<-done, unknown, "")
		s.want(s.add("ada", 1), retryable, "stopped")
	})
}

func TestSequentialCallsKeepOneReceiptAndQueriesNone(t *testing.T) {
	onShard(t, func(s *shard) {
		stall[*durablepb.Call](s, 1)
		s.wantBalance("ada", 0)
		equal(s, "bytes after a repeated query", s.state.Size(), 0)
		s.must(s.add("ada", 100))
		one := s.state.Usage()
		for range 100 {
			s.must(s.add("ada", 1))
		}
		equal(s, "usage", s.state.Usage(), one)
	})
}
