package durable_test

import (
	"errors"
	"testing"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

// TestTellToAnEntityThatCannotStart: a message that nobody waits for does not vanish.
func TestTellToAnEntityThatCannotStart(t *testing.T) {
	for name, kind := range map[string]durable.Kind[*wrapperspb.Int64Value]{
		"Started fails": script{started: func(*durable.Context, *int64) error { return errors.New("never") }}.kind("a"),
		"New panics":    durable.NewKind("a", func(string) durable.Behavior[*wrapperspb.Int64Value] { panic("never") }),
	} {
		t.Run(name, func(t *testing.T) {
			kind.Always = []string{"always"}
			durabletest.Run(t, func(k *durabletest.Kit) {
				m := wrapperspb.Int64(1)
				kind.Ref(k.System(), "x").Tell(m)
				if lost := k.DeadLetters(); len(lost) != 1 || lost[0].Message != m || !errors.Is(lost[0].Reason, durable.ErrNotDone) {
					k.Errorf("got dead letters %v, want the message with ErrNotDone", lost)
				}
			}, kind)
		})
	}
}
