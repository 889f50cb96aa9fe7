package durable_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

// TestDeletedIsNotRemembered: Remember is for entities that have a state. One that was deleted
// is not started again, where Started would bring it back with its next timer.
func TestDeletedIsNotRemembered(t *testing.T) {
	const tick, end = 1, 2
	kind := script{
		started: func(c *durable.Context, _ *int64) error { return c.After(time.Minute, "tick", wrapperspb.Int64(tick)) },
		receive: func(c *durable.Context, ticks *int64, m int64) error {
			if *ticks++; m == end {
				c.Delete()
			}
			return c.After(time.Minute, "tick", wrapperspb.Int64(tick))
		},
	}.kind("poller")
	kind.Remember = true
	durabletest.Run(t, func(k *durabletest.Kit) {
		kind.Ref(k.System(), "p").Tell(wrapperspb.Int64(tick))
		kind.Ref(k.System(), "p").Tell(wrapperspb.Int64(end))
		k.Advance(time.Hour)
		if ticks := new(wrapperspb.Int64Value); k.State(kind, "p", ticks) {
			k.Errorf("it is there again, and has counted %d ticks", ticks.Value)
		}
	}, kind)
}

// TestOnlyWhatHasAStateStays: ids that were only read, or deleted, leave the memory.
func TestOnlyWhatHasAStateStays(t *testing.T) {
	starts := map[string]int{}
	kind := script{
		started: func(c *durable.Context, _ *int64) error { starts[c.ID()]++; return nil },
		receive: func(c *durable.Context, sum *int64, m int64) error {
			if *sum += m; m < 0 {
				c.Delete()
			}
			return nil
		},
	}.kind("sum")
	kind.Remember = true
	durabletest.Run(t, func(k *durabletest.Kit) {
		tell := func(id string, list ...int64) {
			for _, m := range list {
				kind.Ref(k.System(), id).Tell(wrapperspb.Int64(m))
			}
		}
		tell("kept", 1)
		tell("read", 0)
		tell("deleted", 1, -1, 0)
		tell("made anew", 1, -1, 1)
		k.Advance(time.Hour)
		clear(starts)
		for _, id := range []string{"kept", "read", "deleted", "made anew"} {
			tell(id, 0)
		}
		if k.Settle(); fmt.Sprint(starts) != "map[deleted:1 read:1]" {
			k.Errorf("started anew after an hour: got %v, want those without a state", starts)
		}
	}, kind)
}

// TestStartedThatDeletes: an entity that finds at its start that it has expired is not
// started again and again, and the message that has started it is handled.
func TestStartedThatDeletes(t *testing.T) {
	for _, how := range []string{"on demand", "always", "remember"} {
		t.Run(how, func(t *testing.T) {
			starts := 0
			kind := script{
				started: func(c *durable.Context, _ *int64) error {
					if starts++; starts > 1000 {
						return errors.New("enough")
					}
					c.Delete()
					return nil
				},
				receive: func(c *durable.Context, sum *int64, m int64) error {
					*sum += m
					c.Reply(wrapperspb.Int64(*sum))
					return nil
				},
			}.kind("session")
			if kind.Remember = how == "remember"; how == "always" {
				kind.Always = []string{"s"}
			}
			durabletest.Run(t, func(k *durabletest.Kit) {
				for range 2 {
					if sum, err := askKit(k, kind, "s", 1); sum != 1 || err != nil {
						k.Errorf("got %d, %v, want 1", sum, err)
					}
					k.Restart()
					k.Advance(time.Minute)
				}
				if starts > 10 {
					k.Errorf("got %d starts, want a few", starts)
				}
			}, kind)
		})
	}
}
