package durable

import (
	"errors"
	"reflect"

	"google.golang.org/protobuf/proto"
)

// checkBehavior warns about a behavior that compiles, but would not be stored or started as its
// author expects. Each type is checked once per kind. It calls State, so the caller guards it.
func (s *service) checkBehavior(e *entity) {
	t := reflect.TypeOf(e.behavior)
	if _, checked := e.kind.checkedBehaviors.LoadOrStore(t, struct{}{}); checked {
		return
	}
	optional := []reflect.Type{reflect.TypeFor[Starter]()}
	switch b := e.behavior.(type) {
	case Stateful:
		if err := checkState(b.State()); err != nil {
			s.log.Error("durable behavior cannot load its state", "kind", e.key.kind, "behavior", t.String(), "error", err)
		}
	case Sourced:
	default:
		optional = append(optional, reflect.TypeFor[Stateful](), reflect.TypeFor[Sourced]())
		s.log.Warn("durable behavior is neither Stateful nor Sourced, so its fields are not stored", "kind", e.key.kind, "behavior", t.String())
	}
	s.sys.CheckBehavior(e.behavior, optional...)
}

// checkState returns an error if stored data cannot be unmarshaled into the state of a Stateful.
func checkState(state proto.Message) error {
	if state == nil || !state.ProtoReflect().IsValid() {
		return errors.New("method State returns nil: allocate the state in Kind.New")
	}
	return nil
}
