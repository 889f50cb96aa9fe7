package pubsub

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"reflect"
	"strings"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/plainjson"
	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/topicname"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/topics"
	"github.com/pando-go/pando/clusterd/internal/node/barrier"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// Errors returned by this package, in addition to clusterd.ErrStopped.
var (
	// ErrNotInstalled means that [Host] is missing from clusterd.Config.Services.
	ErrNotInstalled = errors.New("pubsub: not installed on this node: add pubsub.Host to Services")
	// ErrBadName means that a name is invalid. A topic name must be 1 to 512 bytes of UTF-8, and a
	// group name at most 128 bytes. Neither may contain zero bytes.
	ErrBadName = topicname.ErrBad
	// ErrFull means that this node's subscriptions and replicated data have reached 1 GiB.
	ErrFull = gossipstore.ErrFull
	// ErrNotLocal means that the subscriber is not an actor of this node. An entity subscribes with
	// its Context.Self.
	ErrNotLocal = errors.New("pubsub: the subscriber does not run on this node")
)

// Topic is a named channel for messages of type M, which are encoded like messages to actors
// unless the topic comes from [NewJSONTopic].
type Topic[M any] struct {
	name string
	json bool
}

// NewTopic returns the topic with the given name; see [ErrBadName] for the limits. The name alone
// identifies a topic, so use it with one M only. If M is an interface, its implementations need
// remote.RegisterType. A gateway decodes what it forwards, so its program must have a topic of type M too.
func NewTopic[M any](name string) Topic[M] {
	plainjson.Declare(reflect.TypeFor[M]())
	return Topic[M]{name: name}
}

// Name returns the topic's name.
func (t Topic[M]) Name() string { return t.name }

// Option changes a subscription.
type Option func(*subscription)

type subscription struct{ topic, group, ref string }

// InGroup subscribes as a member of the named group. Each message is delivered to only one member
// of a group. The name may have up to 128 bytes, and an empty name means no group.
func InGroup(name string) Option { return func(s *subscription) { s.group = name } }

// GroupOf returns the group that opts select, or "" if there is none.
func GroupOf(opts ...Option) string {
	var s subscription
	for _, o := range opts {
		o(&s)
	}
	return s.group
}

// Subscribe subscribes an actor of this node until it stops or [Topic.Unsubscribe] is called. It is
// idempotent. An actor with a chosen name is exposed to other nodes until it stops. It may return any
// error of this package.
//
// Subscribe returns once all members know the subscription, which takes a round trip. It does not wait before
// the node has joined, or while a member is unreachable. A member that stops responding delays it once, by 2 s.
//
// An in-memory entity subscribes its Context.Self, and publications reach it like tells to its ref. The
// subscription continues without a gap through moves and restarts that keep the entity's state. Subscribing again
// in Started changes nothing. The subscription ends when the entity stops, is passivated or loses its state.
// An entity without a state gets the same continuity if it subscribes in Started, and always runs or is remembered.
//
// To convert the messages, an entity creates an adapter to Context.Self in Started, and subscribes that there or in any
// handler. The subscription continues with the adapter for M that the next Started creates, or with the one that it
// subscribes to the same topic and group. So if the entity's state moves, Subscribe returns actor.ErrNotPortable outside
// Started unless the adapter is the only one for M that Started has created. Changes in Stopped do not affect the next
// behavior.
func (t Topic[M]) Subscribe(n *clusterd.Node, who actor.Ref[M], opts ...Option) error {
	h, key, err := t.subscribe(n, who, opts)
	if err == nil && key != "" {
		h.confirm(key, 0)
	}
	return err
}

// subscribe does not wait. It returns the key of the row that the members may not know yet, or "".
func (t Topic[M]) subscribe(n *clusterd.Node, who actor.Ref[M], opts []Option) (h *mediator, key string, err error) {
	if h, err = t.mediator(n); err != nil {
		return nil, "", err
	}
	s := subscription{topic: t.name, group: GroupOf(opts...), ref: who.String()}
	if err := topicname.Check(s.topic, s.group); err != nil {
		return nil, "", err
	}
	pid := who.PID()
	if pid == nil || pid.Address != n.System().Address() {
		return nil, "", fmt.Errorf("%w: %s", ErrNotLocal, s.ref)
	}
	if owner, convert, ok := router.SubscriberOf(h.sys, pid); ok {
		owner.NoteSubscription()
		b := &binding{convert: convert, decoder: t.decoder()}
		if convert != nil {
			b.adapter = pid
		}
		key, err = h.entities.subscribe(owner, s, b)
		return h, key, err
	}
	return h, s.key(), h.subscribe(s, pid, t.decoder())
}

// Unsubscribe ends all subscriptions that an actor has to the topic.
func (t Topic[M]) Unsubscribe(n *clusterd.Node, who actor.Ref[M]) error {
	h, err := t.mediator(n)
	if err != nil || who.IsZero() {
		return err
	}
	switch owner, convert, ok := router.SubscriberOf(h.sys, who.PID()); {
	case !ok:
		return h.unsubscribe(who.String(), who.PID(), t.name)
	case convert == nil:
		h.entities.unsubscribe(owner, t.name, nil)
	default:
		h.entities.unsubscribe(owner, t.name, who.PID())
	}
	return nil
}

// Publish sends a message to the subscribers on all nodes. It returns actor.ErrNotPortable if the message cannot
// be encoded, or exceeds remote.Config.MaxMessage. A message of the wrong type or size is refused on a single node
// too, and reaches no subscriber.
//
// It returns actor.ErrMailboxFull if the queue to a node is full; see remote.Config.QueueBytes. The subscribers
// on the other nodes still receive the message, so a retry would reach them twice.
//
// A joining node delivers to its own subscribers immediately, and buffers messages until it knows those of the
// other nodes. It then sends them in order. That buffer is full at an eighth of the memory limit, and becomes
// dead letters if the node stops first. The same applies to the clients of a joining gateway.
// If a client has subscribed on that node, a subscriber that moves before any member knows the node may
// miss the buffered messages.
func (t Topic[M]) Publish(n *clusterd.Node, m M) error { return t.publish(n, m, nil) }

// PublishIn is like [Topic.Publish], but the subscribed actors continue the trace of ctx, if any. It
// publishes even if ctx is done.
func (t Topic[M]) PublishIn(ctx context.Context, n *clusterd.Node, m M) error {
	header, end := topics.StartSpan(ctx, n.System(), t.name, m)
	err := t.publish(n, m, header)
	end(err)
	return err
}

func (t Topic[M]) publish(n *clusterd.Node, m M, header map[string]string) error {
	h, err := t.mediator(n)
	if err != nil {
		return err
	}
	msg, err := topics.Encode(h.sys, m, t.json)
	if err != nil {
		return fmt.Errorf("pubsub: %w", err)
	}
	select {
	case <-n.Done():
		return clusterd.ErrStopped
	default:
	}
	if err := h.publish(t.name, topics.Wrap(msg, header), h.fanOut.submit); err != nil {
		return fmt.Errorf("pubsub: publish to %.80q: %w", t.name, err)
	}
	return nil
}

// Member is a subscriber.
type Member[M any] struct {
	Ref       actor.Ref[M]
	Node      string // address of the subscriber's node
	Group     string // "" if the subscriber is not in a group
	Reachable bool
}

// Members yields the subscribers that this node knows of, in no particular order.
func (t Topic[M]) Members(n *clusterd.Node) iter.Seq[Member[M]] {
	return func(yield func(Member[M]) bool) {
		h, err := t.mediator(n)
		if err != nil {
			return
		}
		reachable, listed := h.reachable(), map[subscription]bool{}
		for s, routee := range h.members(t.name) { // order: none is promised
			ref, err := actor.ParseRef[M](n.System(), routee)
			member := subscription{group: s.group, ref: routee} // a moving entity has two subscriptions
			if err != nil || listed[member] {
				continue
			}
			listed[member] = true
			address := h.nodeOf(s)
			if !yield(Member[M]{Ref: ref, Node: address, Group: s.group, Reachable: reachable[address]}) {
				return
			}
		}
	}
}

func (t Topic[M]) mediator(n *clusterd.Node) (*mediator, error) {
	if err := topicname.Check(t.name, ""); err != nil {
		return nil, err
	}
	return mediatorOf(n)
}

const table = topics.Table

func (s subscription) key() string { return topics.Key(s.topic, s.group, s.ref) }

func parseSubscription(e *gossipstore.Entry) (s subscription, ok bool) {
	topic, rest, _ := strings.Cut(e.Key, "\x00")
	group, ref, ok := strings.Cut(rest, "\x00")
	return subscription{topic, group, ref}, ok
}

// Host returns a service for clusterd.Config.Services that lets the node publish and subscribe.
func Host() clusterd.Service { return host{} }

type host struct{}

// Install is called by clusterd.Start.
func (host) Install(n *clusterd.Node) error {
	all, err := tables.Install(n)
	if err = errors.Join(err, n.ServiceHandle().RequireMessageSize(1<<20)); err != nil { // for a part of the subscriptions
		return fmt.Errorf("pubsub: %w", err)
	}
	if _, ok := tables.LookupView[*mediator](all, table); ok {
		return nil // several parts of a program may each have a Host
	}
	h := &mediator{node: n, sys: n.System(), tables: all, topics: map[string]*topic{}, subscribers: map[string]*subscriber{}}
	h.closing, h.entities.mediator = map[string]*gossipstore.Entry{}, h
	h.ctx, h.cancel = context.WithCancel(context.Background())
	h.initHandOvers()
	router.SetSubscriptions(h.sys, &h.entities)
	h.fanOut = newFanOut(h, proclimit.Logger(h.sys.Log()))
	if h.watcher, err = actor.Spawn(h.sys, "", func() actor.Behavior[any] { return newWatcher(h) }); err != nil {
		return fmt.Errorf("pubsub: %w", err)
	}
	tables.SharedView(all, table, func() (*mediator, *tables.Watcher) { return h, &tables.Watcher{Changed: h.handleChange} })
	all.ObserveLoading(h)
	n.System().ServiceHandle().HandlePrefix(prefix, inbox.Func(h.receive))
	topics.IgnoreReplies(h.sys)
	barrier.AddBuffer(h.sys, h.pending.flush)
	h.sys.ServiceHandle().HandlePrefix(leaveID, inbox.Func(h.receiveLeave))
	n.OnLeave(clusterd.HandedOver, "deliver messages to subscribers", h.leave)
	return nil
}
