package clusterd

import (
	"context"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote"
)

// Spawn starts an actor of kind k on the member at address, whose program has made the
// kind known by [actor.System.Register]. id is what the kind's constructor gets there,
// name the actor's name, "" = none; a name must be among that node's Config.Expose. The
// actor stays on that node, and ends with it: for one that others take over, see package
// sharding.
//
// Errors are those of [remote.Spawn]. After ctx's error the actor may have been started.
func Spawn[M any](ctx context.Context, n *Node, address string, k actor.Kind[M], id, name string) (actor.Ref[M], error) {
	return remote.Spawn(ctx, n.incarnation.Load().remote, address, k, id, name)
}
