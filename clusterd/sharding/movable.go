package sharding

import (
	"encoding/json"
	"fmt"
	"reflect"
	"sync"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/jsoncheck"
)

// Movable makes the behavior that embeds it a [Mover], whose field State moves with it as JSON:
//
//	type room struct {
//		sharding.Movable[roomState]
//	}
//
// The kind's constructor must return a pointer to the behavior. A move replaces what the constructor has put
// into State, so a field that the old node's program lacks is zero. There are two exceptions among the exported
// fields of a struct: one that is tagged `json:"-"` keeps its value, and a map that the constructor has made is
// never nil. State may contain an [actor.Ref] at any depth.
//
// Timers, watches and subscriptions do not move; renew them in Started. Keep a behavior's phase in State,
// because one that was installed with Become loses its state.
//
// S needs no registration, but follows the rules of remote.RegisterType. [Host] refuses to run a behavior
// whose S would lose data, such as a struct with an unexported field: its entities fail to start, and asks
// return [ErrNotStarted] with the name of the field.
type Movable[S any] struct {
	// State is the part of the behavior that survives a planned move. It does not survive a restart, a
	// passivation or a crash.
	State S

	sys *actor.System // binds the refs in a restored state; nil outside a node
}

// Snapshot implements [Mover].
func (m *Movable[S]) Snapshot() (proto.Message, error) {
	data, err := json.Marshal(&m.State)
	if err != nil {
		return nil, fmt.Errorf("sharding: encode %T: %w", m.State, err)
	}
	return wrapperspb.Bytes(data), nil
}

// Restore implements [Mover].
func (m *Movable[S]) Restore(snapshot proto.Message) error {
	var state S
	if err := decodeState(m.sys, snapshot, &state); err != nil {
		return fmt.Errorf("sharding: decode %T: %w", state, err)
	}
	keepInitialized(reflect.ValueOf(&state).Elem(), reflect.ValueOf(&m.State).Elem())
	m.State = state
	return nil
}

func decodeState(sys *actor.System, snapshot proto.Message, state any) error {
	data, ok := snapshot.(*wrapperspb.BytesValue)
	if !ok {
		return fmt.Errorf("the snapshot is a %T, which Movable did not make", snapshot)
	}
	if err := json.Unmarshal(data.GetValue(), state); err != nil || sys == nil {
		return err
	}
	return sys.BindRefs(state)
}

// keepInitialized gives a restored value what the constructor has set up, and no snapshot can have. Decoding
// over the initial value instead would bring back deleted keys, and replace omitted zeros.
func keepInitialized(restored, initial reflect.Value) {
	switch restored.Kind() {
	case reflect.Map:
		if restored.CanSet() && restored.IsNil() && !initial.IsNil() {
			restored.Set(reflect.MakeMap(restored.Type()))
		}
	case reflect.Struct:
		for f, field := range restored.Fields() {
			if f.Tag.Get("json") == "-" && field.CanSet() {
				field.Set(initial.Field(f.Index[0]))
			} else {
				keepInitialized(field, initial.Field(f.Index[0]))
			}
		}
	}
}

// movable is implemented by the behaviors that embed a Movable.
type movable interface {
	attach(sys *actor.System) (state reflect.Type)
}

func (m *Movable[S]) attach(sys *actor.System) reflect.Type {
	m.sys = sys
	return reflect.TypeFor[S]()
}

// prepareMovable gives a new behavior's Movable its system, and refuses one that would lose state. Only a
// behavior reveals its type, and Host must not call the constructor, which may have effects.
func prepareMovable(sys *actor.System, behavior any) error {
	m, ok := behavior.(movable)
	if !ok {
		if t := reflect.TypeOf(behavior); t.Kind() == reflect.Struct && reflect.PointerTo(t).Implements(reflect.TypeFor[movable]()) {
			return fmt.Errorf("sharding: %v embeds Movable, so the constructor must return a pointer to it", t)
		}
		return nil
	}
	t := m.attach(sys)
	checked, ok := stateChecks.Load(t)
	if !ok {
		checked, _ = stateChecks.LoadOrStore(t, jsoncheck.Type(t, true))
	}
	if err, _ := checked.(error); err != nil {
		return fmt.Errorf("sharding: Movable cannot move %w", err)
	}
	return nil
}

// stateChecks caches the errors of jsoncheck.Type, by reflect.Type.
var stateChecks sync.Map
