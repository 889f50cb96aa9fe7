package client

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/topicname"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/topics"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
	"github.com/pando-go/pando/clusterd/pubsub"
)

// Publish is [pubsub.Topic.Publish] for a client. A message that cannot be encoded becomes a dead letter.
func Publish[M any](c *Client, t pubsub.Topic[M], m M) { PublishIn(context.Background(), c, t, m) }

// PublishIn is like [Publish], but the subscribed actors continue the trace of ctx, if any. It
// publishes even if ctx is done.
func PublishIn[M any](ctx context.Context, c *Client, t pubsub.Topic[M], m M) {
	header, end := topics.StartSpan(ctx, c.sys, t.Name(), m)
	msg, err := topics.Encode(c.sys, m, isJSON(t))
	defer end(err)
	if err != nil {
		c.sys.ServiceHandle().DeadLetter(viaGateway(c.gateway.Load().PID, "publish", t.Name()), nil, m, err)
		return
	}
	c.send(outgoing{"publish", t.Name(), topics.Wrap(msg, header)})
}

// Subscribe subscribes an actor of the client's system to a topic until the actor stops or
// [Unsubscribe] is called. It waits for a gateway, and then for the members as [pubsub.Topic.Subscribe] does. If
// ctx is done first, the subscription stays registered and takes effect when a gateway becomes
// available. It continues through all changes of gateway, but misses publications where [Listen] would end
// with [ErrInterrupted].
func Subscribe[M any](ctx context.Context, c *Client, t pubsub.Topic[M], who actor.Ref[M], opts ...pubsub.Option) error {
	s := subscription{Topic: t.Name(), Group: pubsub.GroupOf(opts...)}
	if isJSON(t) {
		s.decoder = c.decoders.register(topics.JSON[M]())
	}
	_, err := c.subscribeConfirmed(ctx, confirmation{s, true}, who.PID())
	return err
}

// subscribe returns once a gateway has accepted or refused a subscription.
func (c *Client) subscribe(ctx context.Context, s subscription, who *pa.PID) error {
	if err := topicname.Check(s.Topic, s.Group); err != nil { // a ping may not be able to carry it
		return fmt.Errorf("client: %w", err)
	}
	if who.GetAddress() != c.sys.Address() {
		return fmt.Errorf("client: %w: %s", pubsub.ErrNotLocal, actor.RefOf[any](c.sys, who))
	}
	select {
	case <-c.ended: // what the gateway once had would count as confirmed
		return errClosed
	default:
	}
	process := inbox.ProcessOf(c.sys.Proto(), who)
	result := c.subs.add(s, process)
	c.watcher.Tell(subscriber{who, process})
	return c.wait(ctx, result)
}

// deliveryPrefix begins the ids to which a gateway sends what is published:
//
//	$heard/EPOCH[.DECODER]/ACTOR
const deliveryPrefix = "$heard/"

// withDeliveryIDs returns subscriptions with the ids to which the present gateway is to send.
func (c *Client) withDeliveryIDs(all []subscription) []subscription {
	all = slices.Clone(all)
	for i := range all {
		route := strconv.FormatUint(c.gatewayEpoch.Load(), 36)
		if all[i].decoder != "" {
			route += "." + all[i].decoder
		}
		all[i].Actor = deliveryPrefix + route + "/" + all[i].Actor
	}
	return all
}

// withEpoch returns a delivery id with another epoch.
func withEpoch(id, epoch string) string {
	rest := strings.TrimPrefix(id, deliveryPrefix)
	return deliveryPrefix + epoch + rest[max(strings.IndexAny(rest, "./"), 0):]
}

// deliver passes on what is published, unless it comes through a gateway that the client has abandoned: an
// actor would get it twice.
func (c *Client) deliver(to *pa.PID, msg any) {
	route, id, _ := strings.Cut(strings.TrimPrefix(to.Id, deliveryPrefix), "/")
	epoch, decoder, _ := strings.Cut(route, ".")
	if epoch != strconv.FormatUint(c.gatewayEpoch.Load(), 36) {
		if former := c.former.Load(); former == nil || epoch != former.epoch {
			return
		}
	}
	who := &pa.PID{Address: c.sys.Address(), Id: id}
	m, header := topics.Unwrap(msg)
	if data, ok := m.([]byte); ok {
		if d := c.decoders.lookup(decoder); d != nil {
			decoded, _, err := d.Decode(c.sys, data)
			if err != nil {
				c.sys.ServiceHandle().DeadLetter(who, nil, data, err)
				return
			}
			msg = topics.Wrap(decoded, header)
		}
	}
	c.sys.Proto().Root.Send(who, msg)
}

// Unsubscribe ends all subscriptions that an actor has to the topic.
func Unsubscribe[M any](ctx context.Context, c *Client, t pubsub.Topic[M], who actor.Ref[M]) error {
	for _, result := range c.subs.drop(who.PID().GetId(), t.Name()) {
		if err := c.wait(ctx, result); err != nil {
			return err
		}
	}
	return nil
}

// wait returns what the gateway says to a change.
func (c *Client) wait(ctx context.Context, result <-chan error) error {
	select {
	case err := <-result:
		return err
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-c.ended:
		return errClosed
	}
}

// watcher ends the subscriptions of actors that have stopped.
type watcher struct{ client *Client }

// subscriber is what a watcher is told.
type subscriber struct {
	pid     *pa.PID
	process pa.Process
}

var (
	_ actor.DeadLetterSuppression = subscriber{}
	_ actor.Watcher[any]          = (*watcher)(nil)
)

// SuppressDeadLetter implements actor.DeadLetterSuppression.
func (subscriber) SuppressDeadLetter() {}

// Receive watches each new subscriber.
func (g *watcher) Receive(c *actor.Context[any], m any) error {
	if who, ok := m.(subscriber); ok {
		c.Watch(actor.RefOf[any](c.System(), who.pid))
		if inbox.ProcessOf(c.System().Proto(), who.pid) != who.process { // the watch may be on a successor with the same name
			g.handleStopped(c, who.pid)
		}
	}
	return nil
}

// Terminated ends the subscriptions of a stopped actor.
func (g *watcher) Terminated(c *actor.Context[any], who actor.Gone) error {
	g.handleStopped(c, who.PID)
	return nil
}

// handleStopped removes an actor's subscriptions, or watches its successor of the same name: the
// watch may have ended with the predecessor.
func (g *watcher) handleStopped(c *actor.Context[any], who *pa.PID) {
	successor := g.client.subs.removeStopped(who.GetId(), func() pa.Process { return inbox.ProcessOf(c.System().Proto(), who) })
	if successor != nil {
		c.After(inbox.RewatchDelay, subscriber{who, successor})
	}
}
