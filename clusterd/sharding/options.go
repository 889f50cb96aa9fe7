package sharding

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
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

// PassivateAfter stops entities that have been idle for the given duration, which must be at least
// a second. Passivation may be late by a quarter of that duration plus four seconds. The entity's
// state is discarded, and its next message starts a new instance.
//
// An entity is not idle while a handler, actor.Go or actor.AskThen is in progress, or while it has stashed
// messages. A pending reply keeps it running for up to ten minutes. Timers do not keep it running,
// and end with it. The node logs a warning for the first entity of the kind that loses one.
// By default entities are never passivated. A saved kind differs: see package saved.
func PassivateAfter(idle time.Duration) Option {
	return option(func(h *kindOptions) { h.Idle = idle })
}

// AtMost limits the number of running entities of the kind per node. Above the limit, the least
// recently used entities are stopped as by [PassivateAfter]. The limit is checked about once a
// second, so it may be exceeded briefly, and for as long as more entities than that are not idle, such
// as those with stashed messages. By default there is no limit.
func AtMost(entities int) Option { return option(func(h *kindOptions) { h.Limit = entities }) }

// Remember restarts running entities on their new node after a move, without waiting for a message.
// By default only entities with [Mover] state are restarted, and the others start on demand.
//
// An entity that stops itself is forgotten. Nothing is remembered after a crash; use package
// saved for that. If an entity has run before and then fails to start, it is retried with a
// backoff of up to ten seconds. Remember cannot be combined with passivation.
func Remember() Option { return option(func(h *kindOptions) { h.Remember = true }) }

// MaxQueue bounds the messages that wait for each entity of the kind. Further messages are refused
// immediately: they become dead letters, and asks fail with [ErrFull] and can safely be retried.
// [Stats] counts them in Refused. Ref.Send waits for room only on the entity's own node. The
// default, 0, is no bound.
//
// Asks with [actor.Envelope.Ack], which include the sends of durable entities, are accepted up to
// twice the bound. A move keeps the whole mailbox, and messages that follow it are accepted up to
// four times the bound. Timers, results of actor.Go and actor.AskThen, and messages to Context.Self do not count.
// Publications to a subscribed entity count like tells.
func MaxQueue(messages int) Option { return option(func(h *kindOptions) { h.MaxQueue = messages }) }

// WithSupervisor lets s decide what happens to an entity whose handler returns an error or panics. By default
// the entity restarts as with actor.Backoff, and a [Mover] keeps its state. A restart that s orders discards the
// state. With actor.Resume, the same behavior continues with the next message. The ask that was being handled
// fails in any case. A saved kind keeps its state after an error, whatever s decides.
//
// actor.StopIt and actor.Escalate stop the entity, and its next message starts a new one. Failures of the
// constructor, Restore and Started are not passed to s, but always retried with a backoff.
func WithSupervisor(s actor.Supervisor) Option {
	return option(func(h *kindOptions) { h.Supervisor = s })
}

// OnRole hosts the kind only on nodes that have the given role in clusterd.Config.Roles. On other
// nodes, [Host] with this option is equivalent to [Proxy].
func OnRole(role string) Option { return option(func(h *kindOptions) { h.role = role }) }

// savedIdle is the default of PassivateAfter for a saved kind.
const savedIdle = 15 * time.Minute

func (h *kindOptions) completeSaving() {
	h.Saving.SetState = setState
	if h.Idle == 0 && h.Limit == 0 && !h.Remember {
		h.Idle, h.Saving.KeepLive = savedIdle, true
	}
}

// errOptions is what Start returns for options that contradict each other.
var errOptions = errors.New("sharding: Remember cannot be combined with passivation")

func applyOptions(kind string, opts []Option) (kindOptions, error) {
	var h kindOptions
	for _, o := range opts {
		if s, ok := o.(router.SavingOption); ok {
			h.Saving = s.Saving()
		} else {
			o.apply(&h)
		}
	}
	if h.Saving != nil {
		h.completeSaving()
	}
	switch {
	case h.Remember && (h.Idle != 0 || h.Limit != 0):
		return h, fmt.Errorf("kind %q: %w", kind, errOptions)
	case slices.ContainsFunc(h.Always, func(id string) bool { return !router.ValidID(id) }):
		return h, fmt.Errorf("kind %q: Always: want ids of 1 to 512 bytes of UTF-8: %w", kind, ErrBadID)
	case len(h.Always) > placement.MaxNumbered:
		return h, fmt.Errorf("sharding: kind %q: Always lists %d entities, the limit is %d", kind, len(h.Always), placement.MaxNumbered)
	case h.MaxQueue < 0:
		return h, fmt.Errorf("sharding: kind %q: MaxQueue is %d, must not be negative", kind, h.MaxQueue)
	case h.Idle < 0 || h.Idle > 0 && h.Idle < time.Second || h.Limit < 0:
		return h, fmt.Errorf("sharding: kind %q: PassivateAfter must be at least a second, and AtMost must not be negative", kind)
	}
	return h, nil
}

// Settings is a service for clusterd.Config.Services that changes how this node
// takes part in moves. The zero value is the default.
type Settings struct {
	// Moves is the maximum number of slots per kind that this node hands off concurrently. Fewer
	// move if the slots have many entities, so that about 512 entities are in transit. A higher
	// value shortens rebalancing but lengthens the pause of each slot.
	//
	// The default, 0, starts at 64 and grows up to 16-fold when round trips take 10 ms or more, or
	// once a leave has lasted 2 s. It does not count slots that are waiting for a node that has
	// been silent for about 2 s, or for the last messages of their entities to reach a slow node.
	//
	// With any value, slots that have waited a second for an entity to stop no longer count. With
	// the default they also raise the limit of a leaving node, so that it starts handing off all
	// its slots within a few seconds.
	//
	// A leave must not lose states to this limit. So with any value, a leaving node does not count
	// slots whose last messages are slow to arrive, and raises the limit in its last six seconds or so.
	Moves int

	// Rebalance turns on moves by load, and is how often this node, as coordinator, compares the load of the
	// nodes. The minimum is 10 s, the interval of load reports. With 0, the default, or a negative value,
	// slots move only when the members change. Load moves the same entities as a join; see the package's
	// section Rebalancing. Use the same value on all nodes.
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
	svc.settings = s
	return nil
}

// matchesRole tells whether a node has the role that a kind is hosted on.
func (h kindOptions) matchesRole(roles []string) bool {
	return h.role == "" || slices.Contains(roles, h.role)
}
