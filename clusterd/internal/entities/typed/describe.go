package typed

import (
	"reflect"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// Package entity sets these functions, so that entityhttp can use them without their being public.
var (
	// OutcomeOf returns the outcome behind the error of a call, or behind a declared error. It returns
	// nil for any other error.
	OutcomeOf func(error) *durablepb.Outcome
	// EventTypes returns the stored name of an *entity.Kind, the types of its events by name, and whether
	// it keeps a history.
	EventTypes func(kind any) (name string, types map[string]reflect.Type, hasHistory bool)
)

// Probe is an entity.Caller for the Call of a method, command or query, which then only fills it in.
type Probe struct{ Kind, Method string }

// System implements entity.Caller.
func (*Probe) System() *actor.System { return nil }
