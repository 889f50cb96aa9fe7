package typed

import (
	"reflect"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// Package entity sets these functions, so that entityhttp can use them without their being public.
var (
	// OutcomeOf returns the outcome behind the error of a call, or behind a declared error. It returns
	// nil for any other error.
	OutcomeOf func(error) *durablepb.Outcome
	// EventTypes returns the types of an *entity.Kind's events by name, and whether it keeps a history.
	EventTypes func(kind any) (types map[string]reflect.Type, hasHistory bool)
)
