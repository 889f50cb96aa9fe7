// Package rawstate gives package saved the states of a typed kind in their stored form. The node that stores such a
// state keeps its bytes, so it need not know every field.
//
// Package entity implements it, which keeps these operations out of that package's API.
package rawstate

import (
	"context"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
)

// Codec converts the states of one kind. state is a pointer to the kind's state type.
type Codec interface {
	// Name returns the kind's declared name.
	Name() string
	// Version returns the version that Encode writes.
	Version() int
	// Check returns an error unless the state can be stored as JSON.
	Check() error
	// Admit waits until the node has compared its types with the stored ones, and returns an error if they conflict.
	// An entity must not start then, because the program to which the node is rolled back could not read its changes.
	Admit(ctx context.Context, sys *actor.System) error
	// Decode replaces *state. It converts lower versions, and ignores dropped fields. It refuses a higher version,
	// and a field that may have been renamed, for which it may have to query the store. The result is nil unless
	// data has fields that this program lacks.
	Decode(ctx context.Context, sys *actor.System, version int, data []byte, state any) (*Unknown, error)
	// Encode returns the same bytes for equal states. It includes the fields of unknown, which may be nil, and
	// updates it. If a change makes it unclear where they belong, it drops them with a warning, because that
	// change has happened and must be saved.
	Encode(sys *actor.System, state any, unknown *Unknown) ([]byte, error)
}

// Unknown holds the fields of one entity's state that this program lacks.
type Unknown struct {
	// Latest is the data that was last decoded or encoded, or nil once the fields are dropped.
	Latest []byte
}

// These functions are set when package entity is initialized. kind is an *entity.Kind, and c an *entity.Context.
var (
	// Declare lets the state of a kind hold an actor.Timer. It must be called before a node installs the kind.
	Declare func(kind any)
	// Of returns the codec of a kind.
	Of func(kind any) Codec
	// OnHost returns an entity.Handler that calls f while entity.Host installs the handlers. n is nil in a test kit.
	OnHost func(f func(n *clusterd.Node) error) any

	// System returns the actor system in which a turn runs.
	System func(c any) *actor.System
	// Get returns the state with which a turn has begun, or 0 and nil. The caller must not modify it.
	// c may also be an *entity.View.
	Get func(c any) (version int, data []byte)
	// Set stores a state, and makes the turn ignore Context.State. It fails the turn if this node cannot read
	// that state, or if the stored one has a higher version.
	Set func(c any, version int, data []byte)
)
