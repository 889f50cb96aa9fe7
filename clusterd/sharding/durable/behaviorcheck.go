package durable

import (
	"log/slog"
	"reflect"
	"sync"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities"
)

// behaviorChecker checks the behaviors of one kind.
type behaviorChecker struct {
	kind    string
	checked sync.Map // the result of check by reflect.Type
}

// check warns about a behavior that compiles, but would not be stored or started as its
// author expects. A mistyped Started is an error. Each type is checked once per kind. It calls State, so the caller
// guards it.
func (c *behaviorChecker) check(sys *actor.System, log *slog.Logger, behavior any) error {
	t := reflect.TypeOf(behavior)
	if known, checked := c.checked.Load(t); checked {
		err, _ := known.(error)
		return err
	}
	optional := []reflect.Type{reflect.TypeFor[Starter]()}
	switch b := behavior.(type) {
	case Stateful:
		if err := entities.CheckState(b.State()); err != nil {
			log.Error("durable behavior cannot load its state", "kind", c.kind, "behavior", t.String(), "error", err,
				"remedy", "allocate the state in Kind.New; the stored data is intact")
		}
	case Sourced:
	default:
		optional = append(optional, reflect.TypeFor[Stateful](), reflect.TypeFor[Sourced]())
		log.Warn("durable behavior is neither Stateful nor Sourced, so its fields are not stored", "kind", c.kind, "behavior", t.String(),
			"remedy", "if it needs no state, let State return new(emptypb.Empty)")
	}
	err := sys.ServiceHandle().CheckBehavior(behavior, optional...)
	c.checked.Store(t, err)
	return err
}
