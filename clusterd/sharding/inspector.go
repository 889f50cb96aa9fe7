package sharding

import "github.com/pando-go/pando/clusterd/internal/sharding/router"

// Inspector is an optional interface for behaviors that show their state to operators, in "pandoctl
// entity" and on the admin page. Both require the admin token.
//
// InspectState is called on the entity's goroutine between two messages, and must not block or change
// the entity. Its result is encoded as JSON before the next message, so it need not be a copy. It may be
// a protobuf message.
type Inspector interface {
	InspectState() any
}

var _ router.Inspector = Inspector(nil)
