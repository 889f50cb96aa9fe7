package entity

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/codec"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/fieldguard"
	"github.com/pando-go/pando/clusterd/internal/entities/shape"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// loaded is a decoded state.
type loaded[S any] struct {
	state   *S
	version int // 0 if nothing is stored
	data    []byte
	unknown *codec.Unknown
}

// load decodes a stored state into a new value. sys is nil if the value is only displayed.
func (k *Kind[S]) load(ctx context.Context, sys *actor.System, stored []byte) (loaded[S], *durablepb.Outcome) {
	return k.decode(ctx, sys, stored, false)
}

// decode is like load. Only a writable state can be encoded again with its unknown fields.
func (k *Kind[S]) decode(ctx context.Context, sys *actor.System, stored []byte, writable bool) (l loaded[S], failure *durablepb.Outcome) {
	l.state = new(S)
	if len(stored) == 0 {
		return l, nil
	}
	l.version, l.data = shardstate.SplitState(stored)
	reader, ok := k.readers[l.version]
	switch {
	case !ok && l.version > k.decl.version:
		return l, k.refuseNewer(sys, l.version)
	case !ok:
		return l, typed.Failed(fmt.Errorf("the stored state has version %d, for which the kind has no ReadVersion", l.version))
	}
	unknown, convert, err := reader.decode(l.data, l.state, writable)
	if err != nil {
		return l, typed.Failed(fmt.Errorf("decode the stored state: %w", err))
	}
	if l.unknown, failure = unknown, reader.admit(ctx, sys, unknown.Mismatch()); failure == nil && convert != nil {
		convert()
	}
	return l, failure
}

// refuseNewer also alerts the operator, unless sys is nil or an upgraded node may take over the entity.
func (k *Kind[S]) refuseNewer(sys *actor.System, version int) *durablepb.Outcome {
	text := fmt.Sprintf("the stored state has version %d, and this node writes version %d", version, k.decl.version)
	if sys == nil || !fieldguard.Of(sys).HostsOneVersion() {
		return typed.Refused("%s", text)
	}
	return fieldguard.Of(sys).Refuse(k.state.subject(), &shape.Problem{
		Text:   fmt.Sprintf("kind %s: %s", k.decl.name, text),
		Remedy: fmt.Sprintf("deploy the program that writes version %d, or declare this type as entity.Version(%d) with a ReadVersion for each stored version", version, version+1),
	})
}

// runTurn calls a handler with the entity's state, and records any change of that state in the turn.
func (k *Kind[S]) runTurn(t *typed.Turn, h *host, handle func(*Context[S]) *durablepb.Outcome) *durablepb.Outcome {
	l, failure := k.decode(t.Context, t.System, t.Record.State, true)
	if failure != nil {
		return failure
	}
	before := l.data
	if l.version != k.decl.version || l.unknown != nil {
		before, _ = k.state.Encode(l.state) // after an error, any valid state counts as changed
	}
	c := &Context[S]{ID: t.ID, State: l.state, kind: k, scope: scope{Context: t.Context, turn: t, host: h}}
	c.Context = &c.scope
	defer c.scope.ended.Store(true)
	outcome := handle(c)
	if outcome.Status != durablepb.Outcome_OK {
		return outcome
	}
	var after []byte
	if t.Deleted() {
		c.noteDiscardedState()
	} else {
		var err error
		if c.State == nil {
			return typed.Failed(errors.New("the handler set State to nil: call Delete instead"))
		} else if after, err = k.state.Encode(c.State); err != nil {
			return typed.Failed(fmt.Errorf("encode the state: %w", err))
		} else if bytes.Equal(before, after) {
			return outcome
		}
	}
	switch {
	case l.version > k.decl.version:
		return k.refuseNewer(t.System, l.version)
	case l.unknown != nil && !t.Deleted():
		if after, failure = k.keepUnknown(t.System, l, c.State, after); failure != nil {
			return failure
		}
	}
	t.SetState(k.decl.version, after)
	return outcome
}

// keepUnknown returns the encoding of a changed state together with the unknown fields of the loaded one.
// plain is its encoding without them.
func (k *Kind[S]) keepUnknown(sys *actor.System, l loaded[S], state *S, plain []byte) ([]byte, *durablepb.Outcome) {
	if l.version == k.decl.version {
		return k.state.encode(sys, state, l.unknown)
	}
	if lost := l.unknown.NonZero(); len(lost) > 0 { // the fields may mean something else in this version
		return nil, k.readers[l.version].refuseLoss(sys, lost, fmt.Sprintf("add each field to the type of ReadVersion(%d)", l.version))
	}
	return plain, nil
}
