package durable_test

import (
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// hangingCall is a call to another service. The first one hangs for an hour, or until its context ends.
type hangingCall struct{ began, aborted atomic.Bool }

func (h *hangingCall) do(c *durable.Context) error {
	if h.began.Swap(true) {
		return nil
	}
	select {
	case <-c.Context().Done():
		h.aborted.Store(true)
		return errors.New("the call was aborted")
	case <-time.After(time.Hour):
		return nil
	}
}

// callerKind appends each message to its state as a digit. It makes the call for the digit 1, which
// comes as the source says, or in Started.
func callerKind(source string, call *hangingCall) durable.Kind[*wrapperspb.Int64Value] {
	return script{
		started: func(c *durable.Context, _ *int64) error {
			if source == "start" {
				return call.do(c)
			}
			return nil
		},
		receive: func(c *durable.Context, state *int64, m int64) error {
			switch {
			case m == 0:
				c.Reply(wrapperspb.Int64(*state))
			case m == -1 && source == "timer":
				return c.After(time.Second, "t", wrapperspb.Int64(1))
			case m == -1 && source == "send":
				return c.Send(actor.EntityRef[any](c.System(), "caller", "a"), wrapperspb.Int64(1))
			case source == "nil": // it gives up without an error, and without a change
				if call.do(c) == nil {
					*state = *state*10 + max(m, 1)
				}
			default:
				*state = *state*10 + max(m, 1)
				return call.do(c)
			}
			return nil
		},
	}.kind("caller")
}

// sameDigits ignores their order: when the primary changes, a Tell may overtake an earlier one.
func sameDigits(got, want int64) bool { return got == want || got == 21 && want == 12 }

// withHangingCall runs f while the entity hangs in its call on the node with the number primary.
func withHangingCall(t *testing.T, source string, f func(k *clustertest.Kit, primary int, ref actor.Ref[*wrapperspb.Int64Value], call *hangingCall)) {
	call := new(hangingCall)
	kind := callerKind(source, call)
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{
			FinalizeUpgrades: true, Logger: slog.New(slog.DiscardHandler),
			Services: []clusterd.Service{durable.Host(durable.Config{Shards: 1}, kind)},
		}
	}, func(k *clustertest.Kit) {
		time.Sleep(15 * time.Second)
		primary := 1
		for k.Address(primary) != sharding.Home(k.Node(1), "caller", "a") {
			primary++
		}
		ref := kind.Ref(k.Node(primary).System(), "a")
		ref.Tell(wrapperspb.Int64(-1))
		k.Eventually("the call begins", call.began.Load)
		f(k, primary, ref, call)
	})
}

// TestMoveInterruptsAHandler: the context ends while the handler runs. Whatever it returns then,
// the next primary handles the message once.
func TestMoveInterruptsAHandler(t *testing.T) {
	for source, want := range map[string]int64{"tell": 12, "nil": 12, "start": 12, "timer": 1, "send": 1} {
		t.Run(source, func(t *testing.T) {
			withHangingCall(t, source, func(k *clustertest.Kit, primary int, ref actor.Ref[*wrapperspb.Int64Value], call *hangingCall) {
				if want == 12 {
					ref.Tell(wrapperspb.Int64(2))
				}
				if err := durable.Transfer(k.T.Context(), k.Node(primary), 0, k.Address(primary%3+1)); err != nil {
					k.T.Fatal(err)
				}
				k.Eventually("the call is aborted", call.aborted.Load)
				time.Sleep(15 * time.Second)
				got, err := durable.Ask[*wrapperspb.Int64Value](k.T.Context(), ref.With(wrapperspb.Int64(0)))
				if !sameDigits(got.GetValue(), want) {
					k.T.Errorf("got the digits %d, %v; want %d", got.GetValue(), err, want)
				}
				if s, err := durable.StatusOf(k.Node(primary)); err != nil || s.Undelivered != 0 {
					k.T.Errorf("got %d undelivered sends, %v; want none", s.Undelivered, err)
				}
			})
		})
	}
}

// TestEndOfAPrimaryInterruptsAHandler: so do a cut and the end of the node.
func TestEndOfAPrimaryInterruptsAHandler(t *testing.T) {
	for name, end := range map[string]func(*clustertest.Kit, int){
		"cut":  func(k *clustertest.Kit, i int) { k.Split([]int{i}, []int{i%3 + 1, (i+1)%3 + 1}) },
		"stop": (*clustertest.Kit).Kill,
	} {
		t.Run(name, func(t *testing.T) {
			withHangingCall(t, "tell", func(k *clustertest.Kit, primary int, _ actor.Ref[*wrapperspb.Int64Value], call *hangingCall) {
				end(k, primary)
				k.Eventually("the call is aborted", call.aborted.Load)
			})
		})
	}
}

// TestInterruptedMessagesWaitAnew: MaxWait bounds the wait for a primary. The time that messages
// have spent in and behind a handler does not count.
func TestInterruptedMessagesWaitAnew(t *testing.T) {
	withHangingCall(t, "tell", func(k *clustertest.Kit, primary int, ref actor.Ref[*wrapperspb.Int64Value], call *hangingCall) {
		ref.Tell(wrapperspb.Int64(2))
		time.Sleep(time.Minute)
		k.Split([]int{primary}, []int{primary%3 + 1, (primary+1)%3 + 1})
		k.Eventually("the call is aborted", call.aborted.Load)
		time.Sleep(500 * time.Millisecond)
		k.HealAll()
		time.Sleep(15 * time.Second)
		got, err := durable.Ask[*wrapperspb.Int64Value](k.T.Context(), ref.With(wrapperspb.Int64(0)))
		if !sameDigits(got.GetValue(), 12) {
			k.T.Errorf("got the digits %d, %v; want 12", got.GetValue(), err)
		}
	})
}
