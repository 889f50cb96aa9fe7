package durable_test

import (
	"errors"
	"fmt"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor/actortest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

// hourlyJob sets its next run in Started. Message 0 reads the number of runs.
func hourlyJob(run func() error) durable.Kind[*wrapperspb.Int64Value] {
	return script{
		started: func(c *durable.Context, _ *int64) error {
			return c.At(time.Now().Truncate(time.Hour).Add(time.Hour), "run", wrapperspb.Int64(1))
		},
		receive: func(c *durable.Context, runs *int64, m int64) error {
			if m == 0 {
				c.Reply(wrapperspb.Int64(*runs))
				return nil
			}
			*runs++
			return run()
		},
	}.kind("job")
}

// withOutages runs entities without a cluster. The function outage stops them for a while, and
// calls before just before they resume.
func withOutages(t *testing.T, f func(k *actortest.Kit, outage func(d time.Duration, before func())), kinds ...durable.AnyKind) {
	actortest.Run(t, func(k *actortest.Kit) {
		alone, err := durable.RunAlone(k.System(), kinds...)
		if err != nil {
			k.Fatal(err)
		}
		f(k, func(d time.Duration, before func()) {
			k.Settle()
			alone.Stop()
			k.Advance(d)
			before()
			if err := alone.Restart(); err != nil {
				k.Fatal(err)
			}
			k.Settle()
		})
	})
}

func TestStartedKeepsDueTimer(t *testing.T) {
	for _, startedBy := range []string{"timer", "message", "Always", "Remember"} {
		t.Run(startedBy, func(t *testing.T) {
			kind := hourlyJob(func() error { return nil })
			if kind.Remember = startedBy == "Remember"; startedBy == "Always" {
				kind.Always = []string{"j"}
			}
			withOutages(t, func(k *actortest.Kit, outage func(time.Duration, func())) {
				job := kind.Ref(k.System(), "j")
				job.Tell(wrapperspb.Int64(0))
				outage(90*time.Minute, func() {
					if startedBy == "message" {
						job.Tell(wrapperspb.Int64(0))
					}
				})
				for want := int64(1); want <= 2; want++ { // the overdue run, then the one that Started set
					if runs, err := askNumber(job, 0, time.Second); runs != want {
						k.Errorf("got %d runs, %v; want %d", runs, err, want)
					}
					k.Advance(time.Hour)
				}
			}, kind)
		})
	}
}

func TestDueTimerSurvivesCrashAfterStarted(t *testing.T) {
	var healthy atomic.Bool
	kind := hourlyJob(func() error {
		if !healthy.Load() {
			return durable.ErrDiskFull
		}
		return nil
	})
	durabletest.Run(t, func(k *durabletest.Kit) {
		kind.Ref(k.System(), "j").Tell(wrapperspb.Int64(0))
		k.Advance(time.Hour)
		if timers := k.Timers(kind, "j"); len(timers) != 1 || !timers["run"].Equal(time.Now()) {
			k.Errorf("got the timers %v, want only the one that is due", timers)
		}
		healthy.Store(true)
		k.Restart()
		if runs, err := askKit(k, kind, "j", 0); runs != 1 {
			k.Errorf("got %d runs, %v; want 1", runs, err)
		}
		if timers := k.Timers(kind, "j"); len(timers) != 1 || time.Until(timers["run"]) != time.Hour {
			k.Errorf("got the timers %v, want only the next run", timers)
		}
	}, kind)
}

func TestStartedRenewsAllTimersAtTheLimit(t *testing.T) {
	var fired atomic.Int64
	kind := script{
		started: func(c *durable.Context, _ *int64) error { return setTimers(c, 1000, time.Now().Add(time.Hour)) },
		receive: func(c *durable.Context, _ *int64, _ int64) error { fired.Add(1); return nil },
	}.kind("clock")
	kind.Always = []string{"c"}
	withOutages(t, func(k *actortest.Kit, outage func(time.Duration, func())) {
		outage(time.Hour, func() {})
		if k.Advance(time.Hour); fired.Load() != 2000 {
			k.Errorf("%d timers fired, want 2000", fired.Load())
		}
	}, kind)
}

func TestOverdueTimerPrecedesLaterMessages(t *testing.T) {
	const auctions, hammer, opening, late = 1000, 0, 1, 2
	var accepted, refused atomic.Int64
	auction := script{receive: func(c *durable.Context, closed *int64, m int64) error {
		switch {
		case m == hammer:
			*closed = 1
			return nil
		case *closed == 1:
			refused.Add(1)
			return nil
		case m == late:
			accepted.Add(1)
		}
		return c.After(time.Minute, "hammer", wrapperspb.Int64(hammer))
	}}.kind("auction")
	bidder := script{receive: func(c *durable.Context, _ *int64, _ int64) (err error) {
		for i := range auctions {
			err = errors.Join(err, c.Send(auction.Ref(c.System(), fmt.Sprint(i)), wrapperspb.Int64(late)))
		}
		return err
	}}.kind("bidder")
	tellAll := func(k *actortest.Kit, bid int64) {
		for i := range auctions {
			auction.Ref(k.System(), fmt.Sprint(i)).Tell(wrapperspb.Int64(bid))
		}
	}
	for name, bidLate := range map[string]func(*actortest.Kit){
		"tell": func(k *actortest.Kit) { tellAll(k, late) },
		"send": func(k *actortest.Kit) { bidder.Ref(k.System(), "b").Tell(wrapperspb.Int64(0)) },
	} {
		t.Run(name, func(t *testing.T) {
			withOutages(t, func(k *actortest.Kit, outage func(time.Duration, func())) {
				tellAll(k, opening)
				outage(time.Hour, func() { bidLate(k) })
				k.Advance(time.Second)
				if a, r := accepted.Swap(0), refused.Swap(0); a != 0 || r != auctions {
					k.Errorf("%d late bids were accepted and %d refused, want 0 and %d", a, r, auctions)
				}
			}, auction, bidder)
		})
	}
}

// A timer that is always due gets one attempt before a message, so the message can cancel it.
func TestPermanentlyDueTimerDoesNotBlockMessages(t *testing.T) {
	const start, tick, cancel = 1, 2, 3
	for name, result := range map[string]error{"slower than its period": nil, "failing": durable.ErrDiskFull} {
		t.Run(name, func(t *testing.T) {
			var ticks atomic.Int64
			kind := script{receive: func(c *durable.Context, _ *int64, m int64) error {
				c.Reply(wrapperspb.Int64(m))
				if m == cancel || ticks.Add(1) > 1000 {
					c.Cancel("tick")
					return nil
				}
				err := c.At(time.Unix(0, 0), "tick", wrapperspb.Int64(tick))
				if m == start {
					return err
				}
				time.Sleep(100 * time.Millisecond)
				return result
			}}.kind("clock")
			durabletest.Run(t, func(k *durabletest.Kit) {
				clock := kind.Ref(k.System(), "c")
				clock.Tell(wrapperspb.Int64(start))
				k.Advance(3 * time.Second)
				if _, err := askNumber(clock, cancel, time.Second); err != nil || len(k.Timers(kind, "c")) != 0 {
					k.Errorf("got %v and the timers %v, want neither", err, k.Timers(kind, "c"))
				}
			}, kind)
		})
	}
}

// TestTimersOfEntitiesThatCannotStart: they hold up no other timer, and cost one start a second
// for each entity at most. All fire once the entities can start.
func TestTimersOfEntitiesThatCannotStart(t *testing.T) {
	t.Run("many entities", func(t *testing.T) { testTimersWithoutStart(t, 200, 1) })
	t.Run("many timers", func(t *testing.T) { testTimersWithoutStart(t, 1, 200) })
}

func testTimersWithoutStart(t *testing.T, entities, timers int64) {
	const seconds = 10
	var broken atomic.Bool
	var failed, fired atomic.Int64
	kind := script{
		started: func(c *durable.Context, _ *int64) error {
			if !broken.Load() || c.ID() == "healthy" {
				return nil
			}
			failed.Add(1)
			time.Sleep(10 * time.Millisecond)
			return errors.New("broken")
		},
		receive: func(c *durable.Context, _ *int64, n int64) (err error) {
			if n == 0 {
				fired.Add(1)
			}
			for i := range int(n) {
				err = errors.Join(err, c.After(time.Hour, strconv.Itoa(i), wrapperspb.Int64(0)))
			}
			return err
		},
	}.kind("alarm")
	durabletest.Run(t, func(k *durabletest.Kit) {
		for i := range int(entities) {
			kind.Ref(k.System(), strconv.Itoa(i)).Tell(wrapperspb.Int64(timers))
		}
		kind.Ref(k.System(), "healthy").Tell(wrapperspb.Int64(1))
		k.Advance(seconds * time.Second)
		broken.Store(true)
		if k.Advance(time.Hour); fired.Load() != 1 || failed.Load() > entities*(seconds+1) {
			k.Errorf("%d timers fired and %d starts failed, want 1 and at most %d", fired.Load(), failed.Load(), entities*(seconds+1))
		}
		broken.Store(false)
		if k.Advance(seconds * time.Second); fired.Load() != entities*timers+1 {
			k.Errorf("%d timers fired in the end, want %d", fired.Load(), entities*timers+1)
		}
	}, kind)
}

func TestFailingTimerIsRetried(t *testing.T) {
	const read, set, tick, cancel = 0, 1, 2, 3
	for _, end := range []string{"success", "restart", "cancel"} {
		t.Run(end, func(t *testing.T) {
			var healthy atomic.Bool
			var attempts atomic.Int64
			kind := script{receive: func(c *durable.Context, ticks *int64, m int64) error {
				switch c.Reply(wrapperspb.Int64(*ticks)); m {
				case set:
					return c.After(0, "t", wrapperspb.Int64(tick))
				case cancel:
					c.Cancel("t")
				case tick:
					if *ticks++; healthy.Load() {
						return nil
					}
					if attempts.Add(1) == 1 {
						panic("broken")
					}
					return errors.New("broken")
				}
				return nil
			}}.kind("clock")
			durabletest.Run(t, func(k *durabletest.Kit) {
				kind.Ref(k.System(), "c").Tell(wrapperspb.Int64(set))
				for i, delay := range []time.Duration{0, 1, 2, 4, 8, 16, 32, 60, 60} {
					k.Advance(delay * time.Second)
					if ticks, err := askKit(k, kind, "c", read); err != nil || ticks != 0 || attempts.Load() != int64(i+1) {
						k.Fatalf("got %d ticks, %v after %d attempts; want none after %d", ticks, err, attempts.Load(), i+1)
					}
				}
				want := int64(1)
				switch healthy.Store(true); end {
				case "restart":
					k.Restart()
				case "cancel":
					kind.Ref(k.System(), "c").Tell(wrapperspb.Int64(cancel))
					want = 0
				}
				k.Advance(time.Hour)
				if ticks, err := askKit(k, kind, "c", read); err != nil || ticks != want || len(k.Timers(kind, "c")) != 0 {
					k.Errorf("got %d ticks, %v and the timers %v; want %d and none", ticks, err, k.Timers(kind, "c"), want)
				}
			}, kind)
		})
	}
}
