package durable_test

import (
	"context"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

// script is a behavior that a test writes in place. Its state and its messages are numbers.
type script struct {
	started func(c *durable.Context, state *int64) error // may be nil
	receive func(c *durable.Context, state *int64, m int64) error
}

func (s script) kind(name string) durable.Kind[*wrapperspb.Int64Value] {
	return durable.NewKind(name, func(string) durable.Behavior[*wrapperspb.Int64Value] { return &scripted{script: s} })
}

type scripted struct {
	script
	state wrapperspb.Int64Value
}

func (s *scripted) State() proto.Message { return &s.state }

func (s *scripted) Started(c *durable.Context) error {
	if s.started == nil {
		return nil
	}
	return s.started(c, &s.state.Value)
}

func (s *scripted) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	return s.receive(c, &s.state.Value, m.Value)
}

// askKit asks an entity in a kit for a number.
func askKit(k *durabletest.Kit, kind durable.Kind[*wrapperspb.Int64Value], id string, m int64) (int64, error) {
	answer, err := durable.Ask[*wrapperspb.Int64Value](k.Context(), kind.Ref(k.System(), id).With(wrapperspb.Int64(m)))
	return answer.GetValue(), err
}

// askNumber asks an entity for a number, and waits for the reply until the timeout.
func askNumber(ref actor.Ref[*wrapperspb.Int64Value], m int64, timeout time.Duration) (int64, error) {
	reply, err := durable.Ask[*wrapperspb.Int64Value](context.Background(), ref.With(wrapperspb.Int64(m)).Within(timeout))
	return reply.GetValue(), err
}
