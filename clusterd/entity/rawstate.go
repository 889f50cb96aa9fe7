package entity

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"reflect"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/entities/codec"
	"github.com/pando-go/pando/clusterd/internal/entities/rawstate"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck/shape"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

func init() {
	rawstate.Declare = func(kind any) { kind.(ofKind).declaration().allowsTimers.Store(true) }
	rawstate.Of = func(kind any) rawstate.Codec { return rawCodec{kind.(ofKind).declaration()} }
	rawstate.OnHost = func(f func(*clusterd.Node) error) any {
		return Handler{attach: func(h *host) error { return f(h.node) }}
	}
	rawstate.System = func(c any) *actor.System { return c.(Turn).current().turn.System }
	rawstate.Get = func(c any) (int, []byte) { return shardstate.SplitState(readScope(c).turn.Record.State) }
	rawstate.Set = func(c any, version int, data []byte) {
		c.(ofKind).declaration().setRawState(c.(Turn).current(), version, data)
	}
}

// readScope returns the scope of a Context or a View.
func readScope(c any) *scope {
	if view, ok := c.(interface{ reading() *scope }); ok {
		return view.reading()
	}
	return c.(Turn).current()
}

// ofKind is a Kind or a Context with any state type.
type ofKind interface{ declaration() *kindDecl }

func (c *Context[S]) declaration() *kindDecl { return c.kind }

func (d *kindDecl) setRawState(s *scope, version int, data []byte) {
	t := s.turn
	s.hasRawState = true
	_, failure := d.decodeVersion(t.Context, t.System, version, data, d.state.New(), false)
	switch storedVersion, stored := shardstate.SplitState(t.Record.State); {
	case failure != nil:
		t.Abort(failure)
	case storedVersion > version:
		t.Abort(typed.Refused("the stored state has version %d, and the new one has version %d", storedVersion, version))
	case storedVersion < version || !bytes.Equal(stored, data):
		t.SetState(version, data)
	}
}

// rawCodec implements rawstate.Codec.
type rawCodec struct{ kind *kindDecl }

func (c rawCodec) Name() string { return c.kind.name }
func (c rawCodec) Version() int { return c.kind.version }

func (c rawCodec) Check() error {
	if t := c.kind.state; !t.IsJSON() {
		return fmt.Errorf("the state %v is a protobuf message, and must be a type that is stored as JSON", t.Type())
	}
	return c.kind.state.Check()
}

func (rawCodec) Admit(ctx context.Context, sys *actor.System) error {
	return typecheck.Of(sys).AdmitProgram(ctx)
}

func (c rawCodec) Decode(ctx context.Context, sys *actor.System, version int, data []byte, state any) (*rawstate.Unknown, error) {
	d := c.kind
	reflect.ValueOf(state).Elem().SetZero()
	l, failure := d.decodeVersion(ctx, sys, version, data, state, false)
	switch {
	case failure != nil:
	case version > d.version:
		failure = d.refuseNewer(sys, version)
	case version < d.version:
		_, failure = d.keepUnknown(sys, l, state, nil)
	case l.unknown != nil:
		return &rawstate.Unknown{Latest: bytes.Clone(data)}, nil
	}
	if failure != nil {
		return nil, errors.New(failure.Text)
	}
	return nil, nil
}

// Encode finds the places of unknown fields by comparing the state with its previous encoding, as a turn does.
func (c rawCodec) Encode(sys *actor.System, state any, unknown *rawstate.Unknown) ([]byte, error) {
	t := c.kind.state
	if unknown == nil || unknown.Latest == nil {
		return t.Encode(state)
	}
	fields, err := t.DecodeState(unknown.Latest, t.New())
	if err != nil {
		return nil, err
	}
	data, err := t.EncodeState(state, fields)
	if loss, ok := errors.AsType[*codec.LossError](err); ok {
		typecheck.Of(sys).Log().Warn("saved state has fields that this program lacks and cannot keep; their values are dropped",
			"kind", c.kind.name, "fields", shape.Quote(loss.Fields), "remedy", "deploy a program that has each field")
		unknown.Latest = nil
		return t.Encode(state)
	} else if err == nil {
		unknown.Latest = data
	}
	return data, err
}
