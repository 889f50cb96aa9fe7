package client

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/inbox"
	"github.com/pando-go/pando/clusterd/internal/topicname"
	"github.com/pando-go/pando/clusterd/pubsub"
)

// Publish is [pubsub.Topic.Publish] for a client.
func Publish[M any](c *Client, t pubsub.Topic[M], m M) { c.send("publish", t.Name(), m) }

// Subscribe has an actor of the client's system get what is published, until it stops or
// [Unsubscribe]. It returns once a gateway has taken note, or why it refuses. When ctx ends
// before, the subscription stands all the same, and begins with the next gateway.
func Subscribe[M any](ctx context.Context, c *Client, t pubsub.Topic[M], who actor.Ref[M], opts ...pubsub.Option) error {
	s := subscription{Topic: t.Name(), Group: pubsub.GroupOf(opts...), Actor: who.PID().GetId()}
	if err := topicname.Check(s.Topic, s.Group); err != nil { // a greeting may not be able to carry it
		return fmt.Errorf("client: %w", err)
	}
	if who.PID().GetAddress() != c.sys.Address() {
		return fmt.Errorf("client: %w: %s", pubsub.ErrNotLocal, who)
	}
	select {
	case <-c.ended: // what the gateway once had would count as confirmed
		return errClosed
	default:
	}
	process := inbox.Of(c.sys.Proto(), who.PID())
	told := c.subs.add(s, process)
	c.guard.Tell(subscriber{who.PID(), process})
	return c.wait(ctx, told)
}

// deliveryPrefix begins the ids to which a gateway sends what is published:
//
//	$heard/THROUGH/ACTOR
const deliveryPrefix = "$heard/"

// addressed returns subscriptions with the ids to which the present gateway is to send.
func (c *Client) addressed(all []subscription) []subscription {
	all = slices.Clone(all)
	for i := range all {
		all[i].Actor = deliveryPrefix + strconv.FormatUint(c.gatewayEpoch.Load(), 36) + "/" + all[i].Actor
	}
	return all
}

// deliver passes on what is published, unless it comes through a former gateway: an actor would
// get it twice.
func (c *Client) deliver(to *pa.PID, msg any) {
	through, who, _ := strings.Cut(strings.TrimPrefix(to.Id, deliveryPrefix), "/")
	if through == strconv.FormatUint(c.gatewayEpoch.Load(), 36) {
		c.sys.Proto().Root.Send(&pa.PID{Address: c.sys.Address(), Id: who}, msg)
	}
}

// Unsubscribe ends all subscriptions that an actor has to the topic.
func Unsubscribe[M any](ctx context.Context, c *Client, t pubsub.Topic[M], who actor.Ref[M]) error {
	for _, told := range c.subs.drop(who.PID().GetId(), t.Name()) {
		if err := c.wait(ctx, told); err != nil {
			return err
		}
	}
	return nil
}

// wait returns what the gateway says to a change.
func (c *Client) wait(ctx context.Context, told <-chan error) error {
	select {
	case err := <-told:
		return err
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-c.ended:
		return errClosed
	}
}

// guard ends the subscriptions of actors that have stopped.
type guard struct{ client *Client }

// subscriber is what a guard is told.
type subscriber struct {
	pid     *pa.PID
	process pa.Process
}

// Receive watches whom it hears of.
func (g *guard) Receive(c *actor.Context[any], m any) error {
	if who, ok := m.(subscriber); ok {
		c.Watch(actor.RefOf[any](c.System(), who.pid))
		if inbox.Of(c.System().Proto(), who.pid) != who.process { // the watch may have met the next of that name
			g.ended(c, who.pid)
		}
	}
	return nil
}

// Terminated hears of an actor that has stopped.
func (g *guard) Terminated(c *actor.Context[any], who actor.Gone) error {
	g.ended(c, who.PID)
	return nil
}

// ended watches again if a subscriber has the name: the watch may have ended with the one before it.
func (g *guard) ended(c *actor.Context[any], who *pa.PID) {
	stays := g.client.subs.ended(who.GetId(), func() pa.Process { return inbox.Of(c.System().Proto(), who) })
	if stays != nil {
		c.After(inbox.WatchAgain, subscriber{who, stays})
	}
}
