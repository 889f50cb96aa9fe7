package entity

import (
	"context"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// View is what a guard or a query sees of an entity. It cannot change the entity, or call others. It is
// valid until the function that has received it returns, and must not be used concurrently.
type View[S any] struct {
	// Context has the caller's [Identity]. It is cancelled when the entity moves or its node stops.
	context.Context
	// ID is the entity's id.
	ID string
	// State is a copy of the entity's state, which is not stored.
	State *S

	scope scope
}

// runView calls invoke with a view of the turn's entity.
func runView[S any](k *kindDecl, t *typed.Turn, invoke invoker[*View[S]]) *durablepb.Outcome {
	state := new(S)
	if _, failure := k.read(t, t.Record.State, state, false); failure != nil {
		return failure
	}
	v := &View[S]{ID: t.ID, State: state, scope: scope{Context: t.Context, turn: t}}
	v.Context = &v.scope
	defer v.scope.ended.Store(true)
	return invoke(t, v)
}

// reading is like Context.current. It has another name, because a View must not be a Turn.
func (v *View[S]) reading() *scope {
	if v.scope.turn == nil || v.scope.ended.Load() {
		panic("entity: View used outside its guard or query")
	}
	return &v.scope
}
