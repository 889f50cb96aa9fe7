package core

import (
	"context"

	"github.com/pando-go/pando/seedjoin/member"
)

// Loader is an attached service whose data a node needs before it is ready or runs entities.
type Loader interface {
	// Loaded reports whether the incarnation with this UID need no longer wait for the service. The
	// service calls ServiceHandle.Poke when that becomes true.
	Loaded(uid uint64) bool
}

// ServiceWaitingError is the result of a node's readiness probe if only services are not ready. It names the first.
type ServiceWaitingError struct {
	Service, Reason string
	Starting        bool // the node is loading or has just finished, so the wait is normal
}

func (e *ServiceWaitingError) Error() string {
	return "clusterd: service " + e.Service + " is waiting: " + e.Reason
}

// Republisher is an attached service whose published value depends on services installed after it.
type Republisher interface {
	// Republish is called once all services are installed. It returns the final value for the key that
	// the service has published under its name, no longer than the first one.
	Republish() string
}

// Checker is an attached service that depends on other services, which may be installed after it.
type Checker interface {
	// CheckInstalled is called once all services are installed. An error makes the start fail.
	CheckInstalled() error
}

// Finisher is an attached service with work in progress that a hand-off would interrupt.
type Finisher interface {
	// FinishWork is called once, on its own goroutine, when the node begins to stop gracefully. The node
	// stays Up until it returns, which must be soon after ctx ends.
	FinishWork(ctx context.Context)
}

// EntityHost is an attached service with in-memory entities, which may call other services when they stop.
type EntityHost interface {
	// StopEntities is called on its own goroutine, after FinishWork, if no other member stays. It reports
	// whether all entities have stopped before ctx ended.
	StopEntities(ctx context.Context) bool
	// HandOffError is called on the node's goroutine. It returns an error if a state could not be saved for
	// another host, or queued work was dropped, since FinishWork was called.
	HandOffError() error
}

// Callee is an attached service that would otherwise stop serving as soon as all its hosts are leaving.
type Callee interface {
	// SetCallersStopping reports whether leaving members still run in-memory entities that no host takes
	// over. It is called before each ViewActive, and when the wait for them ends.
	SetCallersStopping(bool)
}

// Aborter is implemented by an attached service that acquires resources when it is installed.
type Aborter interface {
	// Abort is called instead of Stop if the node fails to start.
	Abort()
}

// Commander is a service that decides when its node forms or gives up a cluster.
type Commander interface {
	// SetCommand is called before Install.
	SetCommand(Command)
}

// Announcer is an attached service with metadata that must not keep its node from starting.
type Announcer interface {
	// OptionalMeta returns constant pairs that the node publishes as far as its Meta has room for them.
	OptionalMeta() []member.Pair
}

// Gatekeeper is an attached service that decides which other nodes with a gatekeeper may exchange join
// messages with its node. Its SetCommand is called when it is attached.
type Gatekeeper interface {
	Announcer
	Commander
	// Process returns the number that identifies this node in its join messages. It is constant, and not 0.
	Process() uint64
	// Screen is called on the node's goroutine, and reports whether a packet may pass. The gatekeeper may keep
	// any other packet, and deliver it later as a command.
	Screen(*Packet) (pass bool)
	// SetFence is called when the gatekeeper is attached.
	SetFence(Fence)
}

// Fence lets a service pause a node that has a quorum. It is safe for concurrent use.
type Fence interface {
	// HasQuorum reports whether the node holds its membership lease, even if it is suspended.
	HasQuorum() bool
	// Suspend keeps the node from acting, as the loss of its quorum does. A nil reason ends that.
	Suspend(reason error)
}

// SeedlessSource is a discovery source whose users configure no seeds, so that advice on seeds would
// mislead them.
type SeedlessSource interface {
	// ExplainWait returns why the node has found no cluster. It is safe for concurrent use.
	ExplainWait() string
}

type commandKey struct{}

// AsCommand marks the context of a leave that an operator's command has begun, not the program itself.
func AsCommand(ctx context.Context) context.Context {
	return context.WithValue(ctx, commandKey{}, true)
}

// IsCommand reports whether ctx derives from the result of [AsCommand].
func IsCommand(ctx context.Context) bool { return ctx.Value(commandKey{}) != nil }

type failureKey struct{}

// WithFailure marks the context of a leave that a fault of the node has begun. The node ends with that error.
func WithFailure(ctx context.Context, err error) context.Context {
	return context.WithValue(ctx, failureKey{}, err)
}

// FailureOf returns the error that [WithFailure] has added to ctx, or nil.
func FailureOf(ctx context.Context) error {
	err, _ := ctx.Value(failureKey{}).(error)
	return err
}

// Command passes an input to the core of a started node, and waits for the result. verb names it in errors.
type Command func(ctx context.Context, verb string, in Input) error
