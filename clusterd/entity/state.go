package entity

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/pando-go/pando/clusterd/internal/entities/codec"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// loaded is a decoded state.
type loaded[S any] struct {
	state   *S
	version int // 0 if nothing is stored
	data    []byte
	unknown codec.Unknown
}

// load decodes a stored state into a new value.
func (k *Kind[S]) load(stored []byte) (l loaded[S], failure *durablepb.Outcome) {
	if l.state = new(S); len(stored) == 0 {
		return l, nil
	}
	l.version, l.data = shardstate.SplitState(stored)
	read := k.readers[l.version]
	switch {
	case read == nil && l.version > k.decl.version:
		return l, k.refuseNewer(l.version)
	case read == nil:
		return l, typed.Failed(fmt.Errorf("the stored state has version %d, for which the kind has no ReadVersion", l.version))
	}
	var err error
	if l.unknown, err = read(l.data, l.state); err != nil {
		return l, typed.Failed(fmt.Errorf("decode the stored state: %w", err))
	}
	return l, nil
}

func (k *Kind[S]) refuseNewer(version int) *durablepb.Outcome {
	return typed.Refused("the stored state has version %d, and this node writes version %d", version, k.decl.version)
}

// runTurn calls a handler with the entity's state, and records any change of that state in the turn.
func (k *Kind[S]) runTurn(t *typed.Turn, h *host, handle func(*Context[S]) *durablepb.Outcome) *durablepb.Outcome {
	l, failure := k.load(t.Record.State)
	if failure != nil {
		return failure
	}
	before := l.data
	if l.version != k.decl.version || l.unknown.Nested != "" {
		before, _ = k.state.EncodeState(l.state, l.unknown) // after an error, any valid state counts as changed
	}
	c := &Context[S]{ID: t.ID, State: l.state, scope: scope{Context: t.Context, turn: t, host: h}}
	c.Context = &c.scope
	defer c.scope.ended.Store(true)
	outcome := handle(c)
	if outcome.Status != durablepb.Outcome_OK {
		return outcome
	}
	var after []byte
	if !t.Deleted() {
		var err error
		if c.State == nil {
			return typed.Failed(errors.New("the handler set State to nil: call Delete instead"))
		} else if after, err = k.state.EncodeState(c.State, l.unknown); err != nil {
			return typed.Failed(fmt.Errorf("encode the state: %w", err))
		} else if bytes.Equal(before, after) {
			return outcome
		}
	}
	switch {
	case l.version > k.decl.version:
		return k.refuseNewer(l.version)
	case l.version != k.decl.version && l.unknown.HasTopLevel(): // they may mean something else in this version
		return typed.Refused("the stored state has fields that the type of ReadVersion(%d) lacks, and that this node would lose", l.version)
	case l.unknown.Nested != "":
		return typed.Refused("the stored state has the field %s, which this node does not know and would lose", l.unknown.Nested)
	}
	t.SetState(k.decl.version, after)
	return outcome
}
