// Package topics holds the parts of publish-subscribe that nodes and clients share: confirming a
// subscription, encoding JSON messages, and reading a topic with an iterator.
package topics

import (
	"context"
	"errors"
	"sync"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
)

// Table has a row for each subscription, which belongs to the subscriber's node.
const Table = "topics"

// Key returns the key of a subscription in [Table].
func Key(topic, group, ref string) string { return topic + "\x00" + group + "\x00" + ref }

// Mediator is the part of a node's publish-subscribe service that only gateways use.
type Mediator interface {
	// Open subscribes for an actor of a client. It does not wait.
	Open(Subscription) (Outlet, error)
	// Relay publishes a client's message. It leaves the fan-out to the topic's queue, so the reader of
	// a connection may call it.
	Relay(topic string, msg any) error
}

// Subscription describes a subscription that can continue on another node.
type Subscription struct {
	Topic, Group string
	Name         string                // unique on this node; it has no slash
	To           *pa.PID               // receives the publications
	Drain        func(context.Context) // waits until the publications that To has received have reached the client

	// FormerNode and FormerName identify a subscription that this one continues without a gap, if any.
	FormerNode, FormerName string
	// Resumed excludes what was published earlier, which the client may have received through another node.
	Resumed bool
}

// Outlet is an open [Subscription]. It is safe for concurrent use.
type Outlet interface {
	// Key returns its key in [Table].
	Key() string
	// Confirm waits for the members as pubsub.Topic.Subscribe does.
	Confirm()
	// TakeOver reports whether it has finished taking over from the former subscription. If that has failed,
	// it is closed.
	TakeOver() (done, failed bool)
	// Close ends it.
	Close()
}

// MediatorOf returns n's Mediator, or false if n does not host topics.
func MediatorOf(n *clusterd.Node) (Mediator, bool) {
	all := tables.Of(n)
	if all == nil {
		return nil, false
	}
	return tables.LookupView[Mediator](all, Table)
}

// unreachableWait is how long the other members get to confirm while one is unreachable.
const unreachableWait = time.Second

var errUnreachable = errors.New("a member is unreachable")

// Confirm waits until every member knows one of n's subscriptions. Topics stay available during
// a network partition, so it also succeeds after unreachableWait if a member is unreachable, or if n was
// removed and has yet to rejoin.
func Confirm(ctx context.Context, n *clusterd.Node, key string) error {
	var wg sync.WaitGroup
	defer wg.Wait()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	wg.Go(func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(unreachableWait):
			}
			if tables.Of(n).Incarnation() != n.System().UID() { // its view has no other members
				cancel(errUnreachable)
			}
			for _, m := range n.View().Members {
				if !m.Reachable {
					cancel(errUnreachable)
				}
			}
		}
	})
	if err := tables.Of(n).AwaitWrite(ctx, Table, key, gossipstore.All); !errors.Is(err, errUnreachable) {
		return err
	}
	return nil
}
