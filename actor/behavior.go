package actor

import (
	pa "github.com/asynkron/protoactor-go/actor"
)

// Behavior defines how an actor handles messages. It is never called concurrently, so its state
// needs no lock. An error or a panic is reported to the supervisor, and to the caller of Ask as a
// *[Failure]. The message is not retried.
type Behavior[M any] interface {
	// Receive handles one message.
	Receive(c *Context[M], m M) error
}

// Starter is an optional interface of behaviors. Started is called before the first message, and
// again after each restart. It precedes Stopped even if the actor is stopped during its spawn.
type Starter[M any] interface {
	// Started prepares the behavior. An error fails the actor.
	Started(c *Context[M]) error
}

// Stopper is an optional interface of behaviors. Stopped is called after the last message, once the
// actor's children have stopped. It is also called before a restart, while the children are still
// running. cause is the failure, or nil for a requested stop. For an entity and its descendants, it
// matches [ErrLeaseLost] if another node may already be running the entity.
type Stopper[M any] interface {
	// Stopped releases the behavior's resources. A panic in Stopped is recovered and logged.
	Stopped(c *Context[M], cause error)
}

// Watcher is an optional interface of behaviors. Terminated is called exactly once for each watched
// ref, when its actor has stopped or is permanently unreachable, or when the watcher's node rejoins.
// The call waits in the mailbox, behind the messages that the actor has told the watcher.
type Watcher[M any] interface {
	// Terminated is called with the actor that terminated. Returning an error fails the watcher.
	Terminated(c *Context[M], who Gone) error
}

// Gone identifies a watched actor that has terminated.
type Gone struct {
	PID *pa.PID // the PID that was watched
	Ref string  // the text form of the ref
	// Why is nil if the actor stopped, ErrNoActor if it did not exist, and ErrNodeRemoved if its
	// node was removed from the cluster. It is [ErrRejoined] if the watcher's own node was removed, so
	// the actor may still be running.
	Why error
}

// Func returns a constructor for a stateless behavior that calls f for each message.
func Func[M any](f func(*Context[M], M) error) func() Behavior[M] {
	return func() Behavior[M] { return funcBehavior[M](f) }
}

type funcBehavior[M any] func(*Context[M], M) error

// Receive calls the function.
func (f funcBehavior[M]) Receive(c *Context[M], m M) error { return f(c, m) }
