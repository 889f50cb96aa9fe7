package durable

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/backend/memory"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// Alone runs durable entities in an actor system without a cluster or a disk. It is for tests; see
// package durabletest. States, replies, timers and sends behave as they do on a node.
type Alone struct{ backend *entities.Alone }

// Sent is a message of [Context.Send].
type Sent struct {
	// Kind and ID name the receiver. If it is not a durable entity, Kind is empty and ID is the text
	// of its ref.
	Kind, ID string
	Message  proto.Message
}

// RunAlone runs entities of the given kinds, starting with no stored state. Refs of sys reach them,
// and they stop when sys is closed.
func RunAlone(sys *actor.System, kinds ...AnyKind) (*Alone, error) {
	byName, err := kindsOf(kinds)
	if err != nil {
		return nil, err
	}
	backend, err := entities.RunAlone(Config{}.withDefaults().forRuntime(sys, byName), memory.New())
	if err != nil {
		return nil, err
	}
	return &Alone{backend}, nil
}

// Sent returns the messages that the entities have sent so far, in order.
func (a *Alone) Sent() (all []Sent) {
	for _, s := range a.backend.Sent() {
		all = append(all, Sent(s))
	}
	return all
}

// Stop discards all behaviors. Messages then wait for [Alone.Restart].
func (a *Alone) Stop() { a.backend.Stop() }

// Restart discards all behaviors and continues from the stored state, as after a crash of all nodes.
// Waiting messages are handled afterwards.
func (a *Alone) Restart() error { return a.backend.Restart() }

// RetryStarts immediately retries the always-running entities that failed to start.
func (a *Alone) RetryStarts() { a.backend.RetryStarts() }

// State unmarshals the stored state of a [Stateful]. It reports whether the entity has a state or a timer.
func (a *Alone) State(kind, id string, into proto.Message) (bool, error) {
	return peek(a.backend.State(0), kind, id, into)
}

// Timers returns the due times of an entity's timers, by name.
func (a *Alone) Timers(kind, id string) map[string]time.Time {
	due := map[string]time.Time{}
	if rec := a.backend.State(0).Get(shardstate.Key{Kind: kind, ID: id}); rec != nil {
		for _, t := range slices.Backward(rec.Timers) { // a due timer hides its successor
			due[t.PublicName()] = time.Unix(0, t.Due)
		}
	}
	return due
}
