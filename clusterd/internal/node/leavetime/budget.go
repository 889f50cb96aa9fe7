// Package leavetime divides the time of a graceful leave among its waits, so that together they cannot
// exceed its deadline. Each wait asks [Budget.Allow] when it begins. clusterd/leaving.md lists them.
package leavetime

import (
	"context"
	"errors"
	"math"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/extensions"

	"github.com/pando-go/pando/actor"
)

// Share is the largest part of the remaining time that a wait may take.
type Share float64

// The shares that the waits of a leave use.
const (
	Half          Share = 0.5
	ThreeQuarters Share = 0.75
	FourFifths    Share = 0.8
	Rest          Share = 1
)

// NoLimit is the limit of a wait that only the deadline ends.
const NoLimit = time.Duration(math.MaxInt64 / 2)

// Budget is the time that a node has for its leave. It is safe for concurrent use.
type Budget struct {
	timeout time.Duration
	reserve time.Duration // for the steps that follow a wait, above all the removal

	exiting context.Context
	exit    context.CancelCauseFunc

	lossy sync.Map // the set of incarnations from NoteLossOf

	mu        sync.Mutex
	deadline  time.Time // the earliest that a caller of Leave has given; zero = none
	overdueAt time.Time // when the other members stop waiting for this one; zero = they do not wait
	loss      error
}

// Install gives a node's actor system a budget without a deadline. Call it before the services are installed.
func Install(sys *actor.System, leaveTimeout, heartbeat time.Duration) *Budget {
	// A removal takes a few round trips, and a heartbeat interval is longer than one.
	b := &Budget{timeout: leaveTimeout, reserve: min(leaveTimeout/10, 10*heartbeat)}
	b.exiting, b.exit = context.WithCancelCause(context.Background())
	sys.Proto().Extensions.Register(b)
	return b
}

// Of returns the budget of a node. For any other system, it returns one that has no deadline.
func Of(sys *actor.System) *Budget {
	if b, ok := sys.Proto().Extensions.Get(extensionID).(*Budget); ok {
		return b
	}
	return &Budget{timeout: NoLimit, exiting: context.Background()}
}

// Timeout returns the node's LeaveTimeout.
func (b *Budget) Timeout() time.Duration { return b.timeout }

// HookLimit returns the limit of the hooks of each phase.
func (b *Budget) HookLimit() time.Duration { return b.timeout / 2 }

// EndBy records the deadline of a caller, unless an earlier one is known.
func (b *Budget) EndBy(deadline time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.deadline = earliest(b.deadline, deadline)
}

// SetOverdue records when the other members would remove the node as overdue. The zero time clears it.
func (b *Budget) SetOverdue(at time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.overdueAt = at
}

// Exit records that the node has finished its last wait as a member, and is about to be removed.
func (b *Budget) Exit(cause error) { b.exit(cause) }

// Exiting returns a context that ends with the cause given to [Budget.Exit].
func (b *Budget) Exiting() context.Context { return b.exiting }

// ReportLoss records that the node or a service has run out of time, which makes the leave fail.
func (b *Budget) ReportLoss(err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.loss = errors.Join(b.loss, err)
}

// Loss returns what was passed to [Budget.ReportLoss], or nil.
func (b *Budget) Loss() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.loss
}

type incarnation struct {
	address string
	uid     uint64
}

// NoteLossOf records that the leave of a member has lost something. That may be this node.
func (b *Budget) NoteLossOf(address string, uid uint64) {
	b.lossy.Store(incarnation{address, uid}, nil)
}

// HasLossOf reports whether a member was passed to [Budget.NoteLossOf].
func (b *Budget) HasLossOf(address string, uid uint64) bool {
	_, ok := b.lossy.Load(incarnation{address, uid})
	return ok
}

// Allow returns how long a wait that begins at start may take: its own limit or its share of the remaining
// time, whichever is less. It leaves the reserve to the later steps, but may always take a quarter.
func (b *Budget) Allow(start time.Time, limit time.Duration, share Share) time.Duration {
	return b.allow(start, limit, share, b.reserve)
}

func (b *Budget) allow(start time.Time, limit time.Duration, share Share, reserve time.Duration) time.Duration {
	b.mu.Lock()
	end := earliest(b.deadline, b.overdueAt)
	b.mu.Unlock()
	if end.IsZero() {
		return limit
	}
	left := min(max(end.Sub(start), 0), NoLimit)
	return min(limit, time.Duration(float64(left)*float64(share)), max(left-reserve, left/4))
}

// earliest treats the zero time as never.
func earliest(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

// WithTimeout returns a context for a wait that begins now; see [Budget.Allow].
func (b *Budget) WithTimeout(ctx context.Context, limit time.Duration, share Share) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, b.Allow(time.Now(), limit, share))
}

// ForOrder returns a context for a wait that keeps messages in order, and holds up a move meanwhile. It takes at
// most three quarters of the remaining time. It also leaves two more reserves, because a lost state or a leave
// that ends like a crash is worse than a reordering.
func (b *Budget) ForOrder(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, b.allow(time.Now(), NoLimit, ThreeQuarters, 3*b.reserve))
}

// WithinHook shortens a hook's context by a tenth, for a wait that may end without success. The node would
// otherwise report that the hook has timed out.
func WithinHook(hook context.Context) (context.Context, context.CancelFunc) {
	deadline, _ := hook.Deadline()
	return context.WithDeadline(hook, deadline.Add(-time.Until(deadline)/10))
}

var extensionID = extensions.NextExtensionID()

// ExtensionID implements extensions.Extension.
func (*Budget) ExtensionID() extensions.ExtensionID { return extensionID }
