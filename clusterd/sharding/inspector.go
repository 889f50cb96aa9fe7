package sharding

import "github.com/pando-go/pando/clusterd/internal/sharding/router"

// Inspector is an optional interface for behaviors that choose what operators see of their state, in "pandoctl
// entity" and on the admin page. Both require the admin token, and show at most 64 KiB.
//
// Without it, they show the State of a [Movable] as a move encodes it, and nothing of any other behavior. So a
// Movable needs an Inspector only to hide a part of its State, or to show more. After Become, the Inspector of the
// behavior that has the state still applies, unless the new behavior has its own.
//
// InspectState is called on the entity's goroutine between two messages, and must not block or change
// the entity. Its result is encoded as JSON before the next message, so it need not be a copy. It may be
// a protobuf message.
type Inspector interface {
	InspectState() any
}

var _ router.Inspector = Inspector(nil)
