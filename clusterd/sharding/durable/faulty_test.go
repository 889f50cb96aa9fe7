package durable_test

import (
	"errors"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

// overdrawn is an error whose nil pointer panics when it is read.
type overdrawn struct{ text string }

func (o *overdrawn) Error() string { return o.text }

// TestNilsStopNoShard: a nil function or a nil pointer as an error is a fault of one message.
func TestNilsStopNoShard(t *testing.T) {
	var none *overdrawn
	for name, fault := range map[string]func(c *durable.Context) error{
		"Then":     func(c *durable.Context) error { c.Then(nil); return nil },
		"Fail":     func(c *durable.Context) error { c.Fail(none); return nil },
		"returned": func(*durable.Context) error { return none },
	} {
		t.Run(name, func(t *testing.T) {
			kind := script{receive: func(c *durable.Context, sum *int64, m int64) error {
				*sum += m
				defer c.Reply(wrapperspb.Int64(*sum))
				if c.ID() == "faulty" {
					return fault(c)
				}
				return nil
			}}.kind("sum")
			durabletest.Run(t, func(k *durabletest.Kit) {
				for _, id := range []string{"faulty", "other"} {
					_, err := durable.Ask[any](k.Context(), kind.Ref(k.System(), id).With(wrapperspb.Int64(1)).Within(time.Minute))
					if fails := id == "faulty" && name != "Then"; fails != errors.As(err, new(*actor.Failure)) || !fails && err != nil {
						k.Errorf("%s: got %v, want a failure: %v", id, err, fails)
					}
				}
			}, kind)
		})
	}
}

// TestFailAfterAChangeIsNotNotDone: who is told ErrNotDone asks again, so a behavior that
// passes one to Fail and keeps its change must not have it say that.
func TestFailAfterAChangeIsNotNotDone(t *testing.T) {
	kind := script{receive: func(c *durable.Context, left *int64, pay int64) error {
		*left -= pay
		c.Fail(c.Send(Counter.Ref(c.System(), ""), wrapperspb.Int64(pay)))
		return nil
	}}.kind("wallet")
	durabletest.Run(t, func(k *durabletest.Kit) {
		if _, err := askKit(k, kind, "w", 0); !errors.Is(err, durable.ErrBadID) {
			k.Errorf("without a change: got %v, want ErrBadID", err)
		}
		if _, err := askKit(k, kind, "w", 5); errors.Is(err, durable.ErrNotDone) || !errors.As(err, new(*actor.Failure)) {
			k.Errorf("after a change: got %v, want the behavior's own failure", err)
		}
	}, kind, Counter)
}
