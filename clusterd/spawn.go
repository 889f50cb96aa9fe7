package clusterd

import (
	"context"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote"
)

// Spawn starts an actor of kind k on the member at address, which must have registered the kind
// with [actor.System.Register]. id is passed to the kind's constructor. name is the actor's name
// and must match that node's Config.Expose; if it is empty, a name is generated. The actor stops
// with that node. For actors that fail over, see package sharding.
//
// Spawn returns the errors of [remote.Spawn]. After a context error the actor may have been
// started.
func Spawn[M any](ctx context.Context, n *Node, address string, k actor.Kind[M], id, name string) (actor.Ref[M], error) {
	return remote.Spawn(ctx, n.incarnation.Load().remote, address, k, id, name)
}
