package client

import (
	"context"
	"encoding/json"
	"errors"
	"iter"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/topics"
	"github.com/pando-go/pando/clusterd/pubsub"
)

// confirmTimeout limits one attempt to confirm a subscription.
const confirmTimeout = 5 * time.Second

var errNotSubscribed = errors.New("client: the gateway does not have this subscription")

// Listen is [pubsub.Topic.Listen] for a client. When the client is closed, the last error matches
// actor.ErrStopped. The subscription survives a change of gateway, but messages published during
// the change may be lost.
func Listen[M any](ctx context.Context, c *Client, t pubsub.Topic[M], opts ...pubsub.Option) (iter.Seq2[M, error], error) {
	return topics.Listen[M](ctx, topics.Source{
		System:  c.sys,
		JSON:    isJSON(t),
		Stopped: errClosed,
		Subscribe: func(who actor.Ref[any]) error {
			return c.subscribeConfirmed(ctx, pubsub.NewTopic[any](t.Name()), who, opts)
		},
	})
}

// subscribeConfirmed subscribes an actor and waits until all members know. It starts over if the
// confirmation fails, because the gateway may have changed.
func (c *Client) subscribeConfirmed(ctx context.Context, t pubsub.Topic[any], who actor.Ref[any], opts []pubsub.Option) error {
	s := subscription{Topic: t.Name(), Group: pubsub.GroupOf(opts...), Actor: who.PID().GetId()}
	for {
		if err := Subscribe(ctx, c, t, who, opts...); err != nil {
			return err
		}
		if c.confirm(ctx, s) == nil {
			return nil
		}
		select {
		case <-time.After(retryEvery):
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-c.ended:
			return errClosed
		}
	}
}

// confirm asks the gateway to reply once all members know s. It is separate from the ping, whose
// reply must not wait for other members.
func (c *Client) confirm(ctx context.Context, s subscription) error {
	epoch := c.gatewayEpoch.Load()
	request, err := json.Marshal(c.withDeliveryIDs([]subscription{s})[0])
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	gateway := actor.RefOf[actor.ProtocolBytes](c.sys, viaGateway(c.gateway.Load().PID, confirmRequest, ""))
	_, err = actor.Ask[[]byte](ctx, gateway.With(request))
	if err == nil && c.gatewayEpoch.Load() != epoch {
		return errNotSubscribed
	}
	return err
}

// handleConfirm replies to [Client.confirm]. It returns within confirmTimeout, or when the node stops.
func (g *gateway) handleConfirm(sender *pa.PID, request []byte) {
	if err := g.confirm(sender.Address, request); err != nil {
		g.node.System().Fail(sender, err)
		return
	}
	g.node.System().Proto().Root.Send(sender, actor.ProtocolBytes{})
}

func (g *gateway) confirm(client string, request []byte) error {
	var s subscription
	if err := json.Unmarshal(request, &s); err != nil {
		return err
	}
	var proxy actor.Ref[any]
	g.mu.Lock()
	if session := g.clients[client]; session != nil {
		proxy = session.proxies[s]
	}
	g.mu.Unlock()
	if proxy.IsZero() {
		return errNotSubscribed
	}
	ctx, cancel := context.WithTimeout(context.Background(), confirmTimeout)
	defer cancel()
	return topics.Confirm(ctx, g.node, topics.Key(s.Topic, s.Group, proxy.String()))
}
