package durable_test

import (
	"errors"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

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

func TestRetryTimers(t *testing.T) {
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
			kind.RetryTimers = true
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
