package durable

import (
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities"
)

// Behavior handles the messages of an entity. All entities of a shard take turns, so its methods, and
// those of the optional interfaces, must not block.
//
// A behavior should also implement [Stateful] or [Sourced]. Otherwise none of its fields are stored.
// That is logged, as is a method whose signature nearly matches an optional interface. With a mistyped Started,
// the entity fails to start.
type Behavior[M any] interface {
	// Receive handles a message. If it returns an error, panics or calls runtime.Goexit, its changes
	// are discarded and the caller receives a *actor.Failure. Without a caller the message becomes a
	// dead letter.
	//
	// Receive must not modify m, and must copy any part of it that it will modify later. If this
	// primary cannot store the change, the next one may be given the same m.
	Receive(c *Context, m M) error
}

// Stateful is a behavior whose state is one protobuf message.
//
// A stored state replaces what the constructor has set, so set the default of a field that you add later
// in [Starter.Started].
type Stateful interface {
	// State returns the message that holds the behavior's state. It must return the same message each
	// time. Before the first Receive, the stored state is unmarshaled into it and replaces the values
	// that Kind.New has set; maps and nested messages that New has allocated stay allocated. After each
	// Receive the state is stored if it has changed, unless [Context.Unchanged] was called. An entity whose
	// State returns nil or a copy does not start.
	State() proto.Message
}

// Sourced is an event-sourced behavior. It passes events to [Context.Persist], and only these are
// written, which suits large states. Snapshots replace old events, so no history is kept.
//
// Change the state only in Apply and Restore. After an error the behavior is rebuilt from its
// snapshot and events; see Kind.SkipReplayOnRefusal.
type Sourced interface {
	// Apply changes the state according to an event. It must have no side effects, because it is called
	// again whenever the entity is loaded.
	Apply(event proto.Message) error
	// Snapshot returns the state, which replaces all events so far. If it fails or returns nil, that
	// is logged, the events are kept, and it is called again later.
	Snapshot() (proto.Message, error)
	// Restore receives the latest snapshot, if there is one, before any call of Apply.
	Restore(state proto.Message) error
}

// Starter is an optional interface of behaviors. Started is called before the first message. It is
// called again on a new behavior after a change of primary, after passivation, and after an error has
// undone a message. If Kind.SkipReplayOnRefusal keeps the behavior, Started is called on that one
// again. Entities of Kind.Always and Kind.Remember start without a message.
//
// Three delays keep Started and a failing message from causing each other in a tight loop:
//
//   - If Started sets a timer that has just failed to fire immediately, it fires after a second.
//   - If a message that Started sent to its own entity fails, the next one waits half a second.
//   - If two sends to an always-running entity fail within a second, its next start is delayed.
type Starter interface {
	// Started may do anything that Receive may. If it returns an error, its changes are discarded, and
	// the caller whose message started the entity receives the error. If it deletes an entity that
	// has no state, a new behavior continues without another call of Started.
	Started(c *Context) error
}

var (
	_ entities.Stateful = Stateful(nil)
	_ entities.Sourced  = Sourced(nil)
)
