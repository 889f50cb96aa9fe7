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
