package clusterd

import (
	"context"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote"
)

// Spawn starts an actor of kind k on the member at address, which must have called
// [actor.System.Register] for it. id is passed to the kind's constructor. name is the actor's name,
// "" = none; it must match that node's Config.Expose. The actor ends with that node: for failover,
// see package sharding.
//
// Errors are those of [remote.Spawn]. After ctx's error the actor may have been started.
func Spawn[M any](ctx context.Context, n *Node, address string, k actor.Kind[M], id, name string) (actor.Ref[M], error) {
	return remote.Spawn(ctx, n.incarnation.Load().remote, address, k, id, name)
}
