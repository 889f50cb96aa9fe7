package sharding

import "github.com/pando-go/pando/clusterd/sharding/internal/router"

// Reasons why a message for an entity becomes a dead letter, and its ask fails. Each also
// matches an error of package actor, and that of package durable with the same reason.
var (
	// ErrBadID: the id is not 1 to 512 bytes of UTF-8, or the kind's name is
	// not one. Matches actor.ErrNoActor.
	ErrBadID = router.ErrBadID

	// ErrNobody: no member of the cluster hosts the kind, or this node is not
	// in a cluster. Matches actor.ErrNoActor.
	ErrNobody = router.ErrNobody

	// ErrNoHome: the entity's home was not ready in time, since its slot is on
	// the move or its last holder has not been removed yet. Matches
	// actor.ErrTimeout.
	ErrNoHome = router.ErrNoHome

	// ErrFull: too many messages wait for homes that are not ready, or for an entity with
	// [MaxQueue]. The message was not handled and may be sent again. Matches
	// actor.ErrMailboxFull.
	ErrFull = router.ErrFull

	// ErrStopped: this node hosts nothing any more, or the entity's home was
	// lost with what waited there. Matches actor.ErrStopped.
	ErrStopped = router.ErrStopped

	// ErrNotStarted: the entity stops itself whenever it starts, or New or Started
	// fails each time, which the text then tells. Matches actor.ErrStopped.
	ErrNotStarted = router.ErrNotStarted
)

// ErrNotInstalled is returned by calls on a node without a service of this
// package: add [Host] or [Proxy] to clusterd.Config.Services.
var ErrNotInstalled = router.ErrNotInstalled
