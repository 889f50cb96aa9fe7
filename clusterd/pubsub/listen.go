package pubsub

import (
	"context"
	"iter"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/topics"
	"github.com/pando-go/pando/clusterd/internal/node/leavetime"
)

// ErrSlowReader means that the reader of [Topic.Listen] fell behind by 65,536 messages or 16 MiB,
// and its subscription has ended. The reader receives the buffered messages before this error. Call
// Listen again, and then reload the current state.
var ErrSlowReader = topics.ErrSlowReader

// Listen subscribes to the topic and returns a single-use iterator over its messages.
//
// Listen blocks until every member knows the subscription, so the iterator sees messages that any
// node publishes afterwards, even before the loop starts. While a member is marked unreachable, or
// this node was removed and has yet to rejoin, Listen waits only one second. Delivery is at most once,
// as for any subscriber.
//
// The subscription ends when the loop exits or ctx is done, so cancel ctx if the loop may never
// run. Unless the loop exits early, its last iteration has an error: the cause of ctx,
// clusterd.ErrStopped, [ErrSlowReader], or actor.ErrMessageType for a message that is not an M. The
// error is clusterd.ErrStopped as soon as this node leaves its cluster, after the clusterd.HandedOver hooks.
func (t Topic[M]) Listen(ctx context.Context, n *clusterd.Node, opts ...Option) (iter.Seq2[M, error], error) {
	return topics.Listen[M](ctx, topics.Source{
		System:  n.System(),
		JSON:    t.json,
		Stopped: clusterd.ErrStopped,
		// Other nodes stop publishing to a node that they have removed, although its actors still run.
		Interrupted: leavetime.Of(n.System()).Exiting,
		Subscribe: func(who actor.Ref[any]) error {
			if _, _, err := NewTopic[any](t.name).subscribe(n, who, opts); err != nil {
				return err
			}
			return topics.Confirm(ctx, n, topics.Key(t.name, GroupOf(opts...), who.String()))
		},
	})
}
