package durable

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding/internal/router"
)

// Behavior is what an entity does. Its methods, and those of the optional
// interfaces below, run one at a time for all entities of a shard: they compute,
// and do not wait for others.
//
// It is [Stateful] or [Sourced]; else nothing of it is durable, and it starts
// afresh whenever it is needed. That is logged, as is a method whose signature nearly matches
// an optional interface.
type Behavior[M any] interface {
	// Receive handles a message. An error, a panic or runtime.Goexit undoes what the message did
	// to the state; the asker gets it as a *actor.Failure. Without an asker the message becomes a dead
	// letter. Receive must not change m, and must copy any part that it will change later: the next
	// primary may be given the same m, if this one could not store its change.
	Receive(c *Context, m M) error
}

// Stateful is a behavior whose state is one protobuf message.
type Stateful interface {
	// State returns the message in which the behavior keeps its state, the same
	// one each time. What is stored is unmarshaled into it before the first
	// message, in place of the values that Kind.New has put there; maps and inner
	// messages that New has allocated stay so. After each message that is not said to
	// be [Context.Unchanged], the state is stored if it differs from what is stored.
	State() proto.Message
}

// Sourced is a behavior whose state follows from events, which it passes to
// [Context.Persist]. It stores what is added rather than all of it: for states
// that are large. Snapshots take the place of old events, so it keeps no history.
//
// Change the state only in Apply and Restore. If Receive returns an error without having called
// Persist, an entity with more than 64 stored events or 64 KiB keeps its behavior instead of
// replaying its events.
type Sourced interface {
	// Apply changes the state by an event, and does nothing else: it is called
	// for a new event, and again whenever the entity is restored.
	Apply(event proto.Message) error
	// Snapshot returns the state, which takes the place of all events so far. If it fails or
	// returns nil, that is logged, the events stay stored, and it is called again later.
	Snapshot() (proto.Message, error)
	// Restore is called before any Apply with what Snapshot returned, unless
	// there never was one.
	Restore(state proto.Message) error
}

// Kind is a kind of durable entities. All nodes that host it, or send to it, have
// the same value.
type Kind[M any] struct {
	// Name is 1 to 64 letters, digits, '-', '_' or '.', and no name of a kind of
	// package sharding.
	Name string
	// New makes the behavior of the entity with this id, without its state. It must not block, since
	// the whole shard waits for it.
	New func(id string) Behavior[M]
	// Level is when replies leave. Zero: Quorum. See also [Context.Level].
	Level Level
	// SnapshotEvery is the least number of events between two snapshots of a Sourced. The events must
	// also be as large as the last snapshot. Zero: any number, once they also reach 1 KiB.
	// So a small event that removes much of the state frees no room until the next snapshot.
	// After the first, one above 128 KiB is stored only if it frees a third of the entity's room.
	SnapshotEvery int
	// Always are the ids of entities that run without a message, wherever the primary of
	// their shard is, from its first moment on: see [Starter]. They stay in memory. At
	// most 1000. See sharding.Term for how to fence what they do outside the cluster.
	// Of ids like those
	// of sharding.Numbered each node runs its share: to within one, or where they are so
	// many that they share shards, to within what one of these has.
	Always []string
	// Remember keeps every entity that has a state running, like those of Always.
	Remember bool
	// DropExpiredAsks skips an ask whose caller's deadline has passed while it waited, so that a
	// shard recovers quickly from overload. It does not make retries safe: an ask that has timed out
	// may still have been handled. By default every ask is handled.
	DropExpiredAsks bool
	// MaxQueue is the number of messages of this kind that may wait in one shard, whose entities
	// share a queue. Beyond it an ask fails with [ErrFull], and a tell becomes a dead letter. Timers
	// and messages of [Context.Send] do not count, and are never lost to it. Zero means no limit.
	// Concurrent senders, and messages that have waited for a new primary, may exceed it.
	MaxQueue int
	// RetryTimers keeps a timer whose handler returns an error or panics, and fires it again until
	// it succeeds, is cancelled or is set again. The delay doubles from a second to a minute, and
	// starts over on a new primary. Other messages are handled meanwhile. By default a timer that
	// fails is logged and removed.
	RetryTimers bool
}

// NewKind returns a Kind with the default level.
func NewKind[M any](name string, new func(id string) Behavior[M]) Kind[M] {
	return Kind[M]{Name: name, New: new}
}

// AnyKind is a Kind[M] of any M.
type AnyKind interface {
	// KindName is the kind's Name.
	KindName() string
	kind() (*kind, error)
}

// KindName is the kind's Name.
func (k Kind[M]) KindName() string { return k.Name }

// Ref follows the entity of this kind with an id of 1 to 512 bytes of UTF-8, wherever
// its primary is. The system is that of a node, or of a behavior's context. It never
// fails: messages to an id that is not allowed, or from a node where the kind is not
// installed, are dead letters. The ref is valid on any node of the cluster, and may be
// kept for ever.
func (k Kind[M]) Ref(s *actor.System, id string) actor.Ref[M] {
	return actor.EntityRef[M](s, k.Name, id)
}

// maxKind bounds the name of a kind, and maxID the id of an entity, in bytes.
const (
	maxKind = 64
	maxID   = 512

	maxAlways = 1000 // entities of a kind
)

// validKind tells whether a kind may have a name. It allows more than [Kind] says, since stores may have such names.
func validKind(name string) bool {
	return router.ValidID(name) && len(name) <= maxKind && !strings.ContainsAny(name, "/#$")
}

func (k Kind[M]) kind() (*kind, error) {
	switch {
	case !validKind(k.Name):
		return nil, fmt.Errorf("kind %q: want 1 to %d letters, digits, '-', '_' or '.'", k.Name, maxKind)
	case k.New == nil:
		return nil, fmt.Errorf("kind %q has no constructor", k.Name)
	case k.Level > All:
		return nil, fmt.Errorf("kind %q: there is no %v", k.Name, k.Level)
	case len(k.Always) > maxAlways:
		return nil, fmt.Errorf("kind %q: %d entities always run, the limit is %d", k.Name, len(k.Always), maxAlways)
	case slices.ContainsFunc(k.Always, func(id string) bool { return !router.ValidID(id) }):
		return nil, fmt.Errorf("kind %q: Always: %w", k.Name, ErrBadID)
	case k.SnapshotEvery < 0:
		return nil, fmt.Errorf("kind %q: SnapshotEvery %d must not be negative", k.Name, k.SnapshotEvery)
	case k.MaxQueue < 0:
		return nil, fmt.Errorf("kind %q: MaxQueue %d must not be negative", k.Name, k.MaxQueue)
	}
	out := &kind{
		name: k.Name, level: k.Level, snapshotEvery: k.SnapshotEvery, remember: k.Remember, always: map[string]bool{},
		dropExpired: k.DropExpiredAsks, maxQueue: k.MaxQueue, retryTimers: k.RetryTimers,
	}
	for _, id := range k.Always {
		out.always[id] = true
	}
	out.start = func(id string) (*instance, error) {
		b := k.New(id)
		if b == nil {
			return nil, errors.New("the constructor made no behavior")
		}
		accepts := func(m any) bool { _, ok := m.(M); return ok }
		return &instance{behavior: b, accepts: accepts, receive: func(c *Context, m any) error {
			typed, ok := m.(M)
			if !ok {
				return &wrongType{fmt.Sprintf("durable: kind %s accepts %v, not %T", k.Name, reflect.TypeFor[M](), m)}
			}
			return b.Receive(c, typed)
		}}, nil
	}
	return out, nil
}

// kind is a Kind without its type.
type kind struct {
	name          string
	level         Level
	snapshotEvery int
	dropExpired   bool
	maxQueue      int
	retryTimers   bool

	always   map[string]bool // by id
	remember bool
	start    func(id string) (*instance, error)

	checkedBehaviors sync.Map // the set of reflect.Type that checkBehavior has seen

	shed              shedCounts
	handled           atomic.Uint32           // messages, but for those from within
	waiting, handling router.DurationRecorder // of those that are measured
}

// wrongType is a message that no behavior has seen.
type wrongType struct{ text string }

func (w *wrongType) Error() string { return w.text }
func (w *wrongType) Unwrap() error { return actor.ErrMessageType }

// instance is a behavior without its type.
type instance struct {
	behavior any
	accepts  func(m any) bool // it is a message of the kind
	receive  func(c *Context, m any) error
}
