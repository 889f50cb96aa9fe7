package entities

import (
	"bytes"
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// loadBehavior gives a fresh behavior its state.
func loadBehavior(r *shardstate.Record, behavior any) error {
	if r == nil {
		return nil
	}
	switch b := behavior.(type) {
	case Stateful:
		if r.Sourced() { // its first change would erase the events
			return fmt.Errorf("%T is Stateful, but a Sourced has stored this entity: give it a kind of another name", b)
		}
		if r.State == nil {
			return nil // it has timers alone
		}
		state := b.State()
		if err := CheckState(state); err != nil {
			return err
		}
		clearValues(state.ProtoReflect())
		if err := (proto.UnmarshalOptions{Merge: true}).Unmarshal(r.State, state); err != nil {
			return err
		}
		if again := b.State(); again != state && !proto.Equal(again, state) { // it would store a fresh state over this one
			return fmt.Errorf("State of %T returns a copy, so what is stored does not reach the behavior", b)
		}
	case Sourced:
		return replay(r, b)
	}
	return nil
}

// clearValues removes the values that a constructor has put into a state. Else they would stand in for
// zeros, which are not encoded, and lists would have them twice. Unlike proto.Reset it keeps the
// maps and inner messages that were allocated: the behavior may write to them.
func clearValues(m protoreflect.Message) {
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.IsMap():
			v.Map().Range(func(k protoreflect.MapKey, _ protoreflect.Value) bool { v.Map().Clear(k); return true })
		case f.Message() != nil && !f.IsList() && f.ContainingOneof() == nil:
			clearValues(v.Message())
		default:
			m.Clear(f)
		}
		return true
	})
}

// replay restores a Sourced. Its snapshot is stored as an event is.
func replay(r *shardstate.Record, b Sourced) error {
	if len(r.State) > 0 {
		kind, data, named := bytes.Cut(r.State, []byte{0})
		if !named || !protoreflect.FullName(kind).IsValid() {
			return fmt.Errorf("%T is Sourced, but a Stateful has stored this entity: give it a kind of another name", b)
		}
		m, err := shardstate.Decode(shardstate.Message{Type: string(kind), Data: data})
		if err != nil {
			return err
		}
		if err := b.Restore(m); err != nil {
			return fmt.Errorf("restore: %w", err)
		}
	}
	for _, ev := range r.Events {
		m, err := shardstate.Decode(ev)
		if err != nil {
			return err
		}
		if err := b.Apply(m); err != nil {
			return fmt.Errorf("apply %s: %w", ev.Type, err)
		}
	}
	return nil
}

// CheckState returns an error if stored data cannot be unmarshaled into the state of a Stateful.
func CheckState(state proto.Message) error {
	if state == nil || !state.ProtoReflect().IsValid() {
		return errors.New("method State returns nil: allocate the state in Kind.New")
	}
	return nil
}
