package sharding

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding/internal/placement"
	"github.com/pando-go/pando/clusterd/sharding/internal/router"
)

// Option changes how a kind is hosted. The options of a kind should be the same
// on all nodes that host it.
type Option interface{ apply(*kindOptions) }

type option func(*kindOptions)

func (o option) apply(h *kindOptions) { o(h) }

// kindOptions is the result of a kind's options.
type kindOptions struct {
	router.Options
	role string
}

// PassivateAfter stops entities that have had no message for the given time, at least a second. It
// may be late by a quarter of that time plus four seconds. Their memory ends with them: the next
// message starts a fresh one. An entity is not idle while it works, with actor.Go and actor.AskThen
// too, nor, for ten minutes, while it has a message in its stash or owes an answer. The default is
// never.
func PassivateAfter(idle time.Duration) Option {
	return option(func(h *kindOptions) { h.Idle = idle })
}

// AtMost bounds the entities of the kind on each node: when there are more, those
// that have been without messages for longest are stopped as by
// [PassivateAfter]. Since it looks about once a second, there may be more for a
// moment. The default is no bound.
func AtMost(entities int) Option { return option(func(h *kindOptions) { h.Limit = entities }) }

// Remember starts the entities that run at a slot's old home at its new one as
// well, without a message. Without it only those with a [Mover]'s state are
// started, and others on demand. An entity that stops itself is forgotten, and
// after a crash nothing is remembered: that takes durable entities. One that has run
// and then fails to start is tried again, with pauses of up to ten seconds. Remember
// cannot go with passivation.
func Remember() Option { return option(func(h *kindOptions) { h.Remember = true }) }

// DropExpiredAsks makes entities skip asks whose timeout has passed while they waited, so that an
// overloaded entity works for the callers that still wait. [Stats] counts them in DroppedAsks; they
// are not dead letters. By default every ask is handled, however late.
//
// It applies to asks that are addressed to the entity's ref, with a context deadline or a timeout.
// It never drops tells, stashed messages, or asks with [actor.Envelope.Ack], which include the sends
// of durable entities. Time on the network is not counted and a running handler is not interrupted,
// so an ask that has timed out may still take effect.
func DropExpiredAsks() Option { return option(func(h *kindOptions) { h.DropExpiredAsks = true }) }

// MaxQueue bounds the messages that wait for each entity of the kind. Further messages are refused
// immediately: they become dead letters, and asks fail with [ErrFull] and can safely be retried.
// [Stats] counts them in Refused. Ref.Send waits for room only on the entity's own node. The
// default, 0, is no bound.
//
// Asks with [actor.Envelope.Ack], which include the sends of durable entities, are accepted up to
// twice the bound. Messages that follow an entity after a move are accepted up to four times the
// bound. Timers, results of actor.Go and actor.AskThen, and messages to Context.Self do not count.
func MaxQueue(messages int) Option { return option(func(h *kindOptions) { h.MaxQueue = messages }) }

// OnRole hosts the kind only on nodes with the given role in
// clusterd.Config.Roles. On others, [Host] with it is the same as [Proxy].
func OnRole(role string) Option { return option(func(h *kindOptions) { h.role = role }) }

// errOptions is what Start returns for options that contradict each other.
var errOptions = errors.New("sharding: an entity cannot be remembered and passivated")

func applyOptions(kind string, opts []Option) (kindOptions, error) {
	var h kindOptions
	for _, o := range opts {
		o.apply(&h)
	}
	switch {
	case h.Remember && (h.Idle != 0 || h.Limit != 0):
		return h, fmt.Errorf("kind %q: %w", kind, errOptions)
	case slices.ContainsFunc(h.Always, func(id string) bool { return !router.ValidID(id) }):
		return h, fmt.Errorf("kind %q: Always: want ids of 1 to 512 bytes of UTF-8: %w", kind, ErrBadID)
	case len(h.Always) > placement.MaxNumbered:
		return h, fmt.Errorf("sharding: kind %q: %d entities always run, the limit is %d", kind, len(h.Always), placement.MaxNumbered)
	case h.MaxQueue < 0:
		return h, fmt.Errorf("sharding: kind %q: MaxQueue is %d, must not be negative", kind, h.MaxQueue)
	case h.Idle < 0 || h.Idle > 0 && h.Idle < time.Second || h.Limit < 0:
		return h, fmt.Errorf("sharding: kind %q: want to passivate after at least a second, and a limit that is not negative", kind)
	}
	return h, nil
}

// Settings is a service for clusterd.Config.Services that changes how this node
// takes part in moves. The zero value is the default.
type Settings struct {
	// Moves is how many slots of one kind this node hands off at a time; where
	// they are full it is fewer, so that about 512 entities are on their way.
	// More make a rebalancing shorter and the pause of each longer. 0 = 64,
	// and up to 16 times as many over round trips of 10 ms or more, or once a leave has lasted 2 s;
	// slots that wait for a node that has been silent for about 2 s come on top of that.
	//
	// With any value, slots that have waited a second for an entity to stop no longer count. With 0,
	// they also raise the limit of a leaving node, so that it reaches all slots in a few seconds.
	Moves int

	// Rebalance is how often this node, as coordinator, compares the load of the nodes. The default
	// and minimum is 10 s, the interval of load reports. A negative value turns rebalancing by load
	// off.
	Rebalance time.Duration

	// bareTerm is a rule switch for tests: terms lack the cluster prefix.
	bareTerm bool
}

// Install is called by clusterd.Start.
func (s Settings) Install(n *clusterd.Node) error { return s.install(wrapNode(n)) }

func (s Settings) install(n node) error {
	svc, err := serviceOf(n)
	if err != nil {
		return err
	}
	if s.Rebalance >= 0 {
		s.Rebalance = max(s.Rebalance, loadPeriod)
	}
	svc.settings = s
	return nil
}

// matchesRole tells whether a node has the role that a kind is hosted on.
func (h kindOptions) matchesRole(roles []string) bool {
	return h.role == "" || slices.Contains(roles, h.role)
}
