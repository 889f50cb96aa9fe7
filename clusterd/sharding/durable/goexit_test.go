package durable_test

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

// hooked adds what it is told, and calls a hook in each of its methods. What is above 100 it
// adds by two timers that are due together, what is above 1000 by two messages to itself.
type hooked struct {
	hook func(method string)
	sum  wrapperspb.Int64Value
	add  func(c *durable.Context, m proto.Message) error
}

func (h *hooked) Started(*durable.Context) error { h.hook("Started"); return nil }

func (h *hooked) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	switch {
	case c.Context().Err() != nil:
		return c.Context().Err()
	case m.Value > 1000:
		self, part := durable.Kind[any]{Name: c.Kind()}.Ref(c.System(), c.ID()), wrapperspb.Int64(m.Value-1000)
		return errors.Join(c.Send(self, part), c.Send(self, part))
	case m.Value > 100:
		part := wrapperspb.Int64(m.Value - 100)
		return errors.Join(c.After(time.Second, "a", part), c.After(time.Second, "b", part))
	}
	err := h.add(c, m)
	h.hook("Receive")
	c.Then(func() { h.hook("Then") })
	c.Reply(&h.sum)
	return err
}

type hookedState struct{ *hooked }

func (h hookedState) State() proto.Message { h.hook("State"); return &h.sum }

type hookedEvents struct{ *hooked }

func (h hookedEvents) Apply(ev proto.Message) error {
	h.sum.Value += ev.(*wrapperspb.Int64Value).Value
	h.hook("Apply")
	return nil
}

func (h hookedEvents) Snapshot() (proto.Message, error) { h.hook("Snapshot"); return &h.sum, nil }

func (h hookedEvents) Restore(m proto.Message) error {
	proto.Merge(&h.sum, m)
	h.hook("Restore")
	return nil
}

// traceOfFault tells what askers see when one call of an entity's code, the nth of a method,
// ends in a fault.
func traceOfFault(t *testing.T, sourced bool, method string, nth int, fault func()) (trace []string) {
	kind := durable.Kind[*wrapperspb.Int64Value]{Name: "hooked", SnapshotEvery: 2}
	kind.New = func(id string) durable.Behavior[*wrapperspb.Int64Value] {
		h := &hooked{hook: func(called string) {
			if id == "faulty" && called == method {
				if nth--; nth == 0 {
					fault()
				}
			}
		}}
		h.hook("New")
		if sourced {
			h.add = (*durable.Context).Persist
			return hookedEvents{h}
		}
		h.add = func(_ *durable.Context, m proto.Message) error {
			h.sum.Value += m.(*wrapperspb.Int64Value).Value
			return nil
		}
		return hookedState{h}
	}
	durabletest.Run(t, func(k *durabletest.Kit) {
		ask := func(id string, m int64) {
			began := time.Now()
			sum, err := durable.Ask[*wrapperspb.Int64Value](k.Context(), kind.Ref(k.System(), id).With(wrapperspb.Int64(m)).Within(time.Minute))
			trace = append(trace, fmt.Sprintf("%s+%d=%d failed=%t in %v", id, m, sum.GetValue(), err != nil, time.Since(began)))
		}
		for range 2 {
			for _, m := range []int64{1, 2, 104, 1016} {
				if m > 100 {
					kind.Ref(k.System(), "faulty").Tell(wrapperspb.Int64(m))
					k.Settle()
					continue
				}
				ask("faulty", m)
				ask("other", m)
			}
			k.Advance(time.Minute)
			ask("faulty", 64)
			k.Restart()
		}
	}, kind)
	if nth > 0 {
		return nil
	}
	return trace
}

// TestGoexitIsLikeAPanic: a test's FailNow ends the goroutine, in whatever code of an entity.
func TestGoexitIsLikeAPanic(t *testing.T) {
	for _, method := range []string{"New", "Started", "Receive", "Then", "State", "Apply", "Snapshot", "Restore"} {
		t.Run(method, func(t *testing.T) {
			sourced := slices.Contains([]string{"Apply", "Snapshot", "Restore"}, method)
			for nth := 1; ; nth++ {
				want := traceOfFault(t, sourced, method, nth, func() { panic("no") })
				if want == nil {
					if nth == 1 {
						t.Error("it is never called")
					}
					return
				}
				if got := traceOfFault(t, sourced, method, nth, runtime.Goexit); !slices.Equal(got, want) {
					t.Fatalf("in call %d: got\n%s\nwant\n%s", nth, strings.Join(got, "\n"), strings.Join(want, "\n"))
				}
			}
		})
	}
}
