package sharding

import "github.com/pando-go/pando/clusterd/internal/sharding/router"

// These errors explain why a message to an entity became a dead letter or an ask failed. Each also
// matches an error of package actor, and the corresponding error of package durable.
var (
	// ErrBadID means that the id is not 1 to 512 bytes of UTF-8, or that the kind's name is
	// invalid. It matches actor.ErrNoActor.
	ErrBadID = router.ErrBadID

	// ErrNobody means that no member hosts the kind, or that this node is not in a cluster. It
	// matches actor.ErrNoActor.
	ErrNobody = router.ErrNobody

	// ErrNoHome means that no node was ready to host the entity in time, because its slot is moving
	// or its previous owner has not been removed yet. It matches actor.ErrTimeout.
	ErrNoHome = router.ErrNoHome

	// ErrFull means that too many messages are buffered for unavailable slots, that the entity's queue
	// has reached [MaxQueue], that it is overloaded and would not reply in time, or that its node is near
	// its memory limit (see [actor.System]) and it has a backlog or is not running. The message was not
	// handled and is safe to retry. It matches actor.ErrMailboxFull.
	ErrFull = router.ErrFull

	// ErrStopped means that this node no longer hosts entities, or that the hosting node lost the
	// slot together with its queued messages. It matches actor.ErrStopped.
	ErrStopped = router.ErrStopped

	// ErrNotStarted means that the entity stops itself at every start, or that New or Started keeps
	// failing. The error text includes that failure. It matches actor.ErrStopped.
	ErrNotStarted = router.ErrNotStarted
)

// ErrNotInstalled is returned by calls on a node without a service of this
// package: add [Host] or [Proxy] to clusterd.Config.Services.
var ErrNotInstalled = router.ErrNotInstalled
