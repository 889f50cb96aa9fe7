package entity_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/slots"
)

func TestBlockedHandlersDelayOnlyTheirEntities(t *testing.T) {
	onShard(t, func(s *shard) {
		gate := make(chan none)
		var calls []chan error
		for i := range 1000 {
			calls = append(calls, s.begin(fmt.Sprint(i), waitFor(gate)))
		}
		equal(s, "handlers", s.rt.TypedStats().Handlers, 1000)
		began := time.Now()
		s.do("ada", func(c *turn) { add.Send(c, "bob", 1); add.After(c, "now", 0, 2) })
		s.wantBalance("bob", 1)
		s.wantBalance("ada", 2)
		s.wantBalance("7", 0)
		equal(s, "virtual time", time.Since(began), 0)
		close(gate)
		for _, done := range calls {
			s.must(<-done)
		}
		stats := s.rt.TypedStats()
		equal(s, "handlers and queued bytes", stats.Handlers+stats.QueuedBytes, 0)
	})
}

// attempt sends one raw attempt, after edit has changed a valid one that adds 1.
func (s *shard) attempt(id string, edit func(*durablepb.Call)) *actor.Future[*durablepb.Reply] {
	end := time.Now().Add(time.Second).UnixNano()
	call := &durablepb.Call{Session: 1, Number: 1, Attempt: 1, Expiry: end, Deadline: end, Method: "add", Request: []byte("1")}
	edit(call)
	defer advance(0)
	return actor.AskFuture[*durablepb.Reply](s.Context(), actor.EntityRef[*durablepb.Call](s.sys, "typed:account", id).With(call).Within(time.Minute))
}

func TestEntityQueueIsBounded(t *testing.T) {
	onShard(t, func(s *shard) {
		gate, large := make(chan none), make([]byte, 2<<20)
		defer close(gate)
		s.begin("ada", waitFor(gate))
		for i := range uint64(10) {
			s.attempt("ada", func(c *durablepb.Call) { c.Session, c.Request = i+1, large })
		}
		equal(s, "queued MiB", s.rt.TypedStats().QueuedBytes>>20, 8)
		s.want(errOf(add.Call(s.soon(), s, "ada", 1)), retryable, "waiting for the entity")
		s.must(s.add("bob", 1))
	})
}

func TestExpiredCallsLeaveQueueOfBlockedEntity(t *testing.T) {
	onShardWith(t, entity.Config{MaxQueueBytes: 4 << 10}, program(), func(s *shard) {
		gate := make(chan none)
		defer close(gate)
		s.do("ada", func(c *turn) { run.After(c, "block", 0, waitFor(gate)) })
		for range 2 {
			background(func() error { return errOf(add.Call(s.within(time.Second), s, "ada", 1)) })
			background(func() error { return errOf(get.Call(s.within(time.Second), s, "ada", none{})) })
		}
		s.want(errOf(add.Call(s.soon(), s, "bob", 1)), retryable, "waiting on the entity's node")
		advance(2 * time.Second)
		equal(s, "queued bytes", s.rt.TypedStats().QueuedBytes, 0)
		s.must(s.add("bob", 1))
	})
}

func TestWaitingSendsLeaveQueueSpaceForCalls(t *testing.T) {
	onShardWith(t, entity.Config{MaxQueueBytes: 8 << 10}, program(), func(s *shard) {
		gate := make(chan none)
		defer close(gate)
		s.do("ada", func(c *turn) {
			for i := range 20 {
				run.Send(c, fmt.Sprint(i), waitFor(gate))
			}
		})
		advance(0)
		s.do("bob", func(c *turn) { s.want(errOf(get.Read(c, "ada", none{})), succeeded, "") })
	})
}

func TestSendsToBlockedEntityAreBounded(t *testing.T) {
	onShard(t, func(s *shard) {
		gate, large := make(chan none), make([]byte, 1<<20)
		defer close(gate)
		s.begin("ada", waitFor(gate))
		for from := range uint32(20) {
			delivery := &durablepb.Delivery{Shard: from, Sends: []*durablepb.Send{{Number: 1, Type: "add", Data: large}}}
			message{b: s.backend, kind: "typed:account", id: "ada", body: delivery}.deliverLosingReply()
		}
		equal(s, "queued MiB", s.rt.TypedStats().QueuedBytes>>20, 8)
	})
}

func TestCallsAtHandlerLimitLeaveSlotsForTimersAndReads(t *testing.T) {
	onShardWith(t, entity.Config{MaxHandlers: 1}, program(), func(s *shard) {
		gate, read := make(chan none), make(chan error, 1)
		defer close(gate)
		s.do("ada", func(c *turn) {
			run.After(c, "read", time.Second, script(func(c *turn) error { read <- errOf(get.Read(c, "bob", none{})); return nil }))
		})
		s.begin("bob", waitFor(gate))
		s.want(errOf(add.Call(s.soon(), s, "eve", 1)), retryable, "too many handlers")
		if advance(time.Second); len(read) == 0 {
			s.Fatal("the timer has not finished")
		}
		s.must(<-read)
	})
}

func TestTimersAtHandlerLimitLeaveSlotsForCalls(t *testing.T) {
	onShardWith(t, entity.Config{MaxHandlers: 8}, program(), func(s *shard) {
		gate := make(chan none)
		for i := range 100 {
			s.do(fmt.Sprint(i), func(c *turn) { run.After(c, "block", time.Second, waitFor(gate)) })
		}
		advance(time.Second)
		equal(s, "handlers", s.rt.TypedStats().Handlers, 8)
		s.want(errOf(add.Call(s.soon(), s, "ada", 1)), succeeded, "")
		close(gate)
		advance(0)
		equal(s, "timers left once slots are free", s.state.TimerCount(), 0)
	})
}

func TestLargestLimitsDoNotOverflow(t *testing.T) {
	onShardWith(t, entity.Config{MaxHandlers: math.MaxInt, MaxQueueBytes: math.MaxInt}, program(), func(s *shard) {
		s.do("ada", func(c *turn) { add.Send(c, "bob", 1) })
		s.wantBalance("bob", 1)
	})
}

func TestSendsAndCallsTakeTurns(t *testing.T) {
	onShard(t, func(s *shard) {
		gate := make(chan none)
		s.begin("ada", waitFor(gate))
		s.do("bob", func(c *turn) { note.Send(c, "ada", "send"); note.Send(c, "ada", "send") })
		for range 2 {
			background(func() error { return note.Call(s.Context(), s, "ada", "call") })
		}
		close(gate)
		s.wantNotes("ada", "send call send call")
	})
}

// callAtRate starts n calls, one per interval, and counts them by the class of their errors.
func callAtRate(n int, interval time.Duration, call func(i int) error) map[string]int {
	var calls []chan error
	for i := range n {
		calls = append(calls, background(func() error { return call(i) }))
		time.Sleep(interval)
	}
	classes := map[string]int{}
	for _, done := range calls {
		classes[classOf(<-done)]++
	}
	return classes
}

func TestOverloadCostsOnlyTheExcess(t *testing.T) {
	const turnTime, capacity = 50 * time.Millisecond, 150
	for _, load := range []float64{1.25, 2, 10} {
		for _, deadline := range []time.Duration{250 * time.Millisecond, 1500 * time.Millisecond} {
			onShard(t, func(s *shard) {
				rnd, end := rand.New(rand.NewPCG(1, 0)), time.Now().Add(capacity*turnTime)
				slow := script(func(c *turn) error {
					time.Sleep(turnTime/2 + time.Duration(rnd.Int64N(int64(turnTime))))
					c.State.Balance++
					return nil
				})
				var served atomic.Int64 // while the load lasts
				got := callAtRate(int(load*capacity), time.Duration(float64(turnTime)/load), func(int) error {
					err := run.Call(s.within(deadline), s, "ada", slow)
					if err == nil && time.Now().Before(end) {
						served.Add(1)
					}
					return err
				})
				advance(time.Second)
				s.Logf("load %v, deadline %v: served %d%% of the capacity; %v", load, deadline, 100*served.Load()/capacity, got)
				if served.Load() < capacity*8/10 || got[unknown] > capacity/5 {
					s.Error("want 80% of the capacity, and few unknown outcomes")
				}
			})
		}
	}
}

func TestBurstThatFitsItsDeadlinesIsServedInOrder(t *testing.T) {
	for slowTurns, deadline := range map[int]time.Duration{0: time.Second, 4: 5 * time.Second} {
		onShard(t, func(s *shard) {
			got := callAtRate(95, time.Millisecond, func(i int) error {
				return run.Call(s.within(deadline), s, "ada", script(func(c *turn) error {
					if time.Sleep(10 * time.Millisecond); i < slowTurns {
						time.Sleep(300 * time.Millisecond)
					}
					equal(s, "position", c.State.Balance, i)
					c.State.Balance++
					return nil
				}))
			})
			equal(s, "successful calls", got[succeeded], 95)
			equal(s, "refused attempts", s.rt.TypedStats().Refused, 0)
		})
	}
}

func TestConcurrentCallsWithLargeReplies(t *testing.T) {
	const calls, size = 60, 256 << 10 // four times the space of one of 256 shards
	kind := entity.Define[account]("document")
	edit := entity.NewMethod[none, []byte](kind, "edit")
	var runs atomic.Int64
	handler := edit.Handle(func(c *turn, _ none) ([]byte, error) {
		runs.Add(1)
		c.State.Balance++
		return make([]byte, size*3/4), nil
	})
	synctest.Test(t, func(t *testing.T) {
		s := &shard{TB: t}
		s.cfg.IgnoreMissingTypes = true // the shard with the recorded types does not exist
		s.start(shardstate.New(0, slots.Count), []entity.Handler{handler}, func(b *backend) { b.shards = 256 })
		defer s.stop()
		s.pauseCommits()
		time.AfterFunc(900*time.Millisecond, func() { s.set(func() { s.paused = false; s.commit() }) })
		got := callAtRate(calls, 0, func(int) error { return errOf(edit.Call(s.within(10*time.Second), s, typed.ShardEntity(0, 1), none{})) })
		if got[succeeded] != calls || runs.Load() > 2*calls || s.state.Usage().SessionBytes > 4<<20 {
			t.Errorf("got %v after %d runs of the handler, with %d bytes of receipts", got, runs.Load(), s.state.Usage().SessionBytes)
		}
	})
}

func TestCallWhoseReplyIsForgottenDoesNotRunAgain(t *testing.T) {
	onShard(t, func(s *shard) {
		stalled := stall[*durablepb.Call](s, 1)
		s.must(errOf(pad.Call(s.Context(), s, "ada", 100_000)))
		s.attempt("bob", func(*durablepb.Call) {})
		equal(s, "stored KiB of receipts", s.state.Usage().SessionBytes>>10, 0)
		s.move()
		(<-stalled).deliverLosingReply()
		s.wantBalance("ada", 1)
	})
}
