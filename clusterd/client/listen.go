package client

import (
	"context"
	"encoding/json"
	"errors"
	"iter"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/topics"
	"github.com/pando-go/pando/clusterd/pubsub"
)

// confirmTimeout limits one attempt to confirm a subscription.
const confirmTimeout = 5 * time.Second

var errNotSubscribed = errors.New("client: the gateway does not have this subscription")

// ErrInterrupted ends a loop over [Listen] that may have missed publications, because the client has lost its gateway.
// The loop receives the buffered messages first. Call Listen again, and then reload the current state.
var ErrInterrupted = errors.New("client: the subscription was interrupted, and may have missed publications")

// Listen is [pubsub.Topic.Listen] for a client. The subscription continues without a gap if the gateway leaves
// gracefully. If that crashes, stalls or loses its quorum, the last error is [ErrInterrupted]. When the client is
// closed, it matches actor.ErrStopped.
func Listen[M any](ctx context.Context, c *Client, t pubsub.Topic[M], opts ...pubsub.Option) (iter.Seq2[M, error], error) {
	var interrupted context.Context
	return topics.Listen[M](ctx, topics.Source{
		System:  c.sys,
		JSON:    isJSON(t),
		Stopped: errClosed,
		Subscribe: func(who actor.Ref[any]) (err error) {
			interrupted, err = c.subscribeConfirmed(ctx, confirmation{Topic: t.Name(), Group: pubsub.GroupOf(opts...)}, who.PID())
			return err
		},
		Interrupted: func() context.Context { return interrupted },
	})
}

// confirmation is the request to reply once all members know a subscription.
type confirmation struct {
	subscription
	Brief bool `json:"brief,omitempty"` // wait like pubsub.Topic.Subscribe, rather than like Listen
}

// subscribeConfirmed subscribes an actor and waits until all members know. It starts over if the
// confirmation fails, because the gateway may have changed. The result ends at the next gap.
func (c *Client) subscribeConfirmed(ctx context.Context, s confirmation, who *pa.PID) (interrupted context.Context, err error) {
	s.Actor = who.GetId()
	if err := c.subscribe(ctx, s.subscription, who); err != nil {
		return nil, err
	}
	for {
		interrupted, wanted, err := c.subs.status(s.subscription)
		if !wanted || err != nil || c.confirm(ctx, s) == nil && interrupted.Err() == nil {
			return interrupted, err
		}
		select {
		case <-time.After(retryEvery):
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-c.ended:
			return nil, errClosed
		}
	}
}

// confirm asks the gateway to reply once all members know s. It is separate from the ping, whose
// reply must not wait for other members.
func (c *Client) confirm(ctx context.Context, s confirmation) error {
	epoch := c.gatewayEpoch.Load()
	s.subscription = c.withDeliveryIDs([]subscription{s.subscription})[0]
	request, err := json.Marshal(s)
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
		g.node.System().ServiceHandle().Fail(sender, err)
		return
	}
	g.node.System().Proto().Root.Send(sender, actor.ProtocolBytes{})
}

func (g *gateway) confirm(client string, request []byte) error {
	var s confirmation
	if err := json.Unmarshal(request, &s); err != nil {
		return err
	}
	var p *proxy
	g.mu.Lock()
	if session := g.clients[client]; session != nil {
		p = session.proxies[s.subscription]
	}
	g.mu.Unlock()
	if p == nil {
		return errNotSubscribed
	}
	if s.Brief {
		p.outlet.Confirm()
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), confirmTimeout)
	defer cancel()
	return topics.Confirm(ctx, g.node, p.outlet.Key())
}
