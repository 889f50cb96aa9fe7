package durable_test

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

// TestWorkThatAlwaysFails: Started gives an entity that always runs a message, whose failure
// starts it again. That goes on, with pauses.
func TestWorkThatAlwaysFails(t *testing.T) {
	work := wrapperspb.Int64(1)
	send := func(c *durable.Context) error { return c.Send(actor.EntityRef[any](c.System(), "job", "j"), work) }
	for name, begin := range map[string]func(*durable.Context) error{
		"timer":          func(c *durable.Context) error { return c.After(0, "work", work) },
		"send":           send,
		"two sends":      func(c *durable.Context) error { return errors.Join(send(c), send(c)) },
		"timer and send": func(c *durable.Context) error { return errors.Join(c.After(0, "work", work), send(c)) },
		"two timers": func(c *durable.Context) error {
			return errors.Join(c.After(0, "a", work), c.After(0, "b", work))
		},
	} {
		t.Run(name, func(t *testing.T) {
			most := int64(30)
			if name == "timer and send" {
				most = 40 // a timer each second, and a send each half
			}
			var tries atomic.Int64
			job := script{
				started: func(c *durable.Context, _ *int64) error { return begin(c) },
				receive: func(*durable.Context, *int64, int64) error {
					if tries.Add(1) >= 1000 {
						return nil // else a loop without pauses would hang the test
					}
					return errors.New("no")
				},
			}.kind("job")
			job.Always = []string{"j"}
			durabletest.Run(t, func(k *durabletest.Kit) {
				k.Advance(10 * time.Second)
				if got := tries.Load(); got < 10 || got > most {
					k.Errorf("got %d tries in 10 s, want 10 to %d", got, most)
				}
			}, job)
		})
	}
}

// TestFailingSendsOfOthersDoNotWait: there is no pause for messages that the entity's start has
// not caused, also if it sends itself one that succeeds.
func TestFailingSendsOfOthersDoNotWait(t *testing.T) {
	var failed atomic.Int64
	job := script{
		started: func(c *durable.Context, _ *int64) error {
			return c.Send(actor.EntityRef[any](c.System(), "job", "j"), wrapperspb.Int64(0))
		},
		receive: func(_ *durable.Context, _ *int64, m int64) error {
			if m == 0 {
				return nil
			}
			failed.Add(1)
			return errors.New("no")
		},
	}.kind("job")
	sender := script{started: func(c *durable.Context, _ *int64) (err error) {
		for range 50 {
			err = errors.Join(err, c.Send(job.Ref(c.System(), "j"), wrapperspb.Int64(1)))
		}
		return err
	}}.kind("sender")
	sender.Always = []string{"s"}
	durabletest.Run(t, func(k *durabletest.Kit) {
		if k.Advance(100 * time.Millisecond); failed.Load() != 50 {
			k.Errorf("got %d messages, want 50", failed.Load())
		}
	}, job, sender)
}

// TestFailingTimerDelaysNoOther: the pause is for the timer that has failed, and only if Started
// has chosen none.
func TestFailingTimerDelaysNoOther(t *testing.T) {
	for _, c := range []struct {
		after     time.Duration // for the one that fails
		bad, good int64         // at least, in half a second
	}{{0, 1, 50}, {100 * time.Millisecond, 5, 50}} {
		var bad, good atomic.Int64
		job := script{
			started: func(x *durable.Context, _ *int64) error {
				return errors.Join(x.After(c.after, "bad", wrapperspb.Int64(0)), x.After(0, "good", wrapperspb.Int64(1)))
			},
			receive: func(x *durable.Context, _ *int64, m int64) error {
				if m == 0 {
					bad.Add(1)
					return errors.New("no")
				}
				good.Add(1)
				return x.After(10*time.Millisecond, "good", wrapperspb.Int64(1))
			},
		}.kind("job")
		job.Always = []string{"j"}
		durabletest.Run(t, func(k *durabletest.Kit) {
			if k.Advance(500 * time.Millisecond); bad.Load() < c.bad || good.Load() < c.good {
				k.Errorf("got %d and %d messages, want %+v", bad.Load(), good.Load(), c)
			}
		}, job)
	}
}
