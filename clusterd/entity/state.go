package entity

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/codec"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck/shape"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// loaded describes the stored form of a decoded state.
type loaded struct {
	version int // 0 if nothing is stored
	data    []byte
	unknown *codec.Unknown
}

// load decodes a stored state into *state, which must be zero. sys is nil if the value is only displayed.
func (d *kindDecl) load(ctx context.Context, sys *actor.System, stored []byte, state any) *durablepb.Outcome {
	_, failure := d.decode(ctx, sys, stored, state, false)
	return failure
}

// decode is like load. Only a writable state can be encoded again with its unknown fields.
func (d *kindDecl) decode(ctx context.Context, sys *actor.System, stored []byte, state any, writable bool) (l loaded, failure *durablepb.Outcome) {
	if len(stored) == 0 {
		return l, nil
	}
	version, data := shardstate.SplitState(stored)
	return d.decodeVersion(ctx, sys, version, data, state, writable)
}

func (d *kindDecl) decodeVersion(ctx context.Context, sys *actor.System, version int, data []byte, state any, writable bool) (l loaded, failure *durablepb.Outcome) {
	l.version, l.data = version, data
	reader, ok := d.readers[l.version]
	switch {
	case !ok && l.version > d.version:
		return l, d.refuseNewer(sys, l.version)
	case !ok:
		return l, typed.Failed(fmt.Errorf("the stored state has version %d, for which the kind has no ReadVersion", l.version))
	}
	into, decode := state, reader.DecodeAndCompare
	if reader.convert != nil {
		into = reader.New()
	} else if writable {
		decode = reader.DecodeState
	}
	unknown, err := decode(l.data, into)
	if err != nil {
		return l, typed.Failed(fmt.Errorf("decode the stored state: %w", err))
	}
	reader.bindRefs(sys, into)
	l.unknown, failure = unknown, reader.admit(ctx, sys, unknown.Mismatch())
	if failure == nil && reader.convert != nil {
		reader.convert(into, state)
	}
	return l, failure
}

// read is like decode, for a function of a turn. It copies or takes the turn's spare value instead if there is one,
// and leaves one if that is wanted.
func (d *kindDecl) read(t *typed.Turn, stored []byte, state any, writable bool) (l loaded, failure *durablepb.Outcome) {
	spare := t.Spare
	if spare == nil || !bytes.Equal(spare.Stored, stored) {
		l, failure = d.decode(t.Context, t.System, stored, state, writable)
		// A conversion may create any value, and unknown fields belong to the value that was decoded.
		if t.WantsSpare && failure == nil && l.version == d.version && l.unknown == nil && d.state.CanCopy() {
			t.Spare = &typed.SpareState{Stored: stored, Value: d.state.New()}
			d.state.Copy(t.Spare.Value, state)
		}
		return l, failure
	}
	if t.WantsSpare {
		d.state.Copy(state, spare.Value)
	} else {
		reflect.ValueOf(state).Elem().Set(reflect.ValueOf(spare.Value).Elem())
		t.Spare = nil
	}
	l.version, l.data = shardstate.SplitState(stored)
	return l, nil
}

// refuseNewer also alerts the operator, unless sys is nil or an upgraded node may take over the entity.
func (d *kindDecl) refuseNewer(sys *actor.System, version int) *durablepb.Outcome {
	text := fmt.Sprintf("the stored state has version %d, and this node writes version %d", version, d.version)
	if sys == nil || !typecheck.Of(sys).HostsOneVersion() {
		return typed.Refused("%s", text)
	}
	return typecheck.Of(sys).Refuse(d.state.subject(), &shape.Problem{
		Text:   fmt.Sprintf("kind %s: %s", d.name, text),
		Remedy: fmt.Sprintf("deploy the program that writes version %d, or declare this type as entity.Version(%d) with a ReadVersion for each stored version", version, version+1),
	})
}

// runTurn calls a handler with the entity's state, and records any change of that state in the turn.
func runTurn[S any](k *kindDecl, t *typed.Turn, h *host, invoke invoker[*Context[S]]) *durablepb.Outcome {
	state := new(S)
	l, before, failure := k.beginTurn(t, state)
	if failure != nil {
		return failure
	}
	c := &Context[S]{ID: t.ID, State: state, kind: k, scope: scope{Context: t.Context, turn: t, host: h}}
	c.Context = &c.scope
	defer c.scope.ended.Store(true)
	outcome := invoke(t, c)
	if outcome.Status != durablepb.Outcome_OK || c.scope.hasRawState {
		return outcome
	}
	if t.Deleted() {
		k.noteDiscardedState(t, c.State, c.deletedState)
	}
	return cmp.Or(k.storeChange(t, l, before, c.State), outcome)
}

// beginTurn decodes the turn's state into *state. before is the encoding that it has while it is unchanged.
func (d *kindDecl) beginTurn(t *typed.Turn, state any) (l loaded, before []byte, failure *durablepb.Outcome) {
	l, failure = d.read(t, t.Record.State, state, true)
	before = l.data
	if failure == nil && (l.version != d.version || l.unknown != nil) {
		before, _ = d.state.Encode(state) // after an error, any valid state counts as changed
	}
	return l, before, failure
}

// storeChange records *state or its deletion in the turn, unless its encoding equals before.
func (d *kindDecl) storeChange(t *typed.Turn, l loaded, before []byte, state any) (failure *durablepb.Outcome) {
	var after []byte
	if !t.Deleted() {
		var err error
		if reflect.ValueOf(state).IsNil() {
			return typed.Failed(errors.New("the handler set State to nil: call Delete instead"))
		} else if after, err = d.state.Encode(state); err != nil {
			return typed.Failed(fmt.Errorf("encode the state: %w", err))
		} else if bytes.Equal(before, after) {
			return nil
		}
	}
	switch {
	case l.version > d.version:
		return d.refuseNewer(t.System, l.version)
	case l.unknown != nil && !t.Deleted():
		if after, failure = d.keepUnknown(t.System, l, state, after); failure != nil {
			return failure
		}
	}
	t.SetState(d.version, after)
	return nil
}

// keepUnknown returns the encoding of a changed state together with the unknown fields of the loaded one.
// plain is its encoding without them.
func (d *kindDecl) keepUnknown(sys *actor.System, l loaded, state any, plain []byte) ([]byte, *durablepb.Outcome) {
	if l.version == d.version {
		return d.state.encode(sys, state, l.unknown)
	}
	if lost := l.unknown.NonZero(); len(lost) > 0 { // the fields may mean something else in this version
		return nil, d.readers[l.version].refuseLoss(sys, lost, fmt.Sprintf("add each field to the type of ReadVersion(%d)", l.version))
	}
	return plain, nil
}
