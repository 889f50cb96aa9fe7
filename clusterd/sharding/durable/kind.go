package durable

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// Kind describes a kind of durable entity. All nodes that host it or send to it must use the same value.
type Kind[M any] struct {
	// Name is 1 to 64 letters, digits, '-', '_' or '.'. It must differ from the names of the kinds of
	// package sharding.
	Name string
	// New creates the behavior of an entity. Its stored state is loaded afterwards. New must not block,
	// because the whole shard waits for it.
	New func(id string) Behavior[M]
	// Level is how many replicas must store a change before the reply is sent. Zero: Quorum. See also
	// [Context.Level].
	Level Level
	// SnapshotEvery is the minimum number of events between two snapshots of a [Sourced]. The events
	// must also take as much space as the last snapshot, so a small event that removes much of the
	// state does not free space immediately. After the first snapshot, one above 128 KiB is stored only
	// if it frees a third of the entity's space. Zero: any number of events that reach 1 KiB.
	SnapshotEvery int
	// Always lists up to 1000 ids of entities that start without a message as soon as their shard has
	// a primary, and are never passivated. See [Starter], and sharding.Term for fencing their external
	// effects. Ids like those of sharding.Numbered are spread evenly over the nodes: the counts differ
	// by at most one or, if some of them share a shard, by the number in one shard.
	Always []string
	// Remember keeps every entity that has a state running, like those in Always.
	Remember bool
	// MaxQueue is the number of messages of this kind that may wait in one shard, whose entities
	// share a queue. Beyond it an ask fails with [ErrFull], and a tell becomes a dead letter. Timers
	// and messages of [Context.Send] do not count, and are never lost to it. Zero means no limit.
	// Concurrent senders, and messages that have waited for a new primary, may exceed it. Ref.Send
	// waits for space only on the primary's node.
	MaxQueue int
	// KeyTTL is how long an entity remembers the idempotency keys of [AskOnce]. Zero: 1 hour.
	KeyTTL time.Duration
	// SkipReplayOnRefusal keeps the behavior of a [Sourced] whose Receive returns an error without
	// having called Persist. Set it only if Receive never changes the state directly, because such a
	// change would survive the error. By default every error rebuilds the behavior from its snapshot
	// and events, while the shard waits.
	SkipReplayOnRefusal bool
}

// NewKind returns a Kind with the default level.
func NewKind[M any](name string, new func(id string) Behavior[M]) Kind[M] {
	return Kind[M]{Name: name, New: new}
}

// AnyKind is a Kind[M] of any M.
type AnyKind interface {
	// KindName returns the kind's Name.
	KindName() string
	kind() (*entities.Kind, error)
}

// KindName returns the kind's Name.
func (k Kind[M]) KindName() string { return k.Name }

// Ref returns a reference to the entity with this id, which is 1 to 512 bytes of UTF-8. s is the
// system of a node or of a behavior's context. The ref follows the entity when it moves, is valid on
// any node and never expires. If the id is invalid, or the kind is not installed on the sending node,
// messages become dead letters.
func (k Kind[M]) Ref(s *actor.System, id string) actor.Ref[M] {
	return actor.EntityRef[M](s, k.Name, id)
}

// maxAlways is the maximum length of Kind.Always.
const maxAlways = 1000

func (k Kind[M]) kind() (*entities.Kind, error) {
	switch {
	case shardstate.IsTyped(k.Name):
		return nil, fmt.Errorf("kind %q: the prefix %q is reserved; name it %q, under which its stored entities are found",
			k.Name, shardstate.TypedPrefix, shardstate.RenamedKind(k.Name))
	case !entities.ValidKindName(k.Name):
		return nil, fmt.Errorf("kind %q: want 1 to %d letters, digits, '-', '_' or '.'", k.Name, entities.MaxKindName)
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
	case k.KeyTTL < 0:
		return nil, fmt.Errorf("kind %q: KeyTTL %v must not be negative", k.Name, k.KeyTTL)
	case k.MaxQueue < 0:
		return nil, fmt.Errorf("kind %q: MaxQueue %d must not be negative", k.Name, k.MaxQueue)
	}
	out := &entities.Kind{
		Name: k.Name, Level: entities.Level(k.Level), SnapshotEvery: k.SnapshotEvery, Remember: k.Remember, Always: map[string]bool{},
		MaxQueue: k.MaxQueue, KeyTTL: k.KeyTTL,
		SkipReplayOnRefusal: k.SkipReplayOnRefusal, New: k.instance, Check: (&behaviorChecker{kind: k.Name}).check,
	}
	for _, id := range k.Always {
		out.Always[id] = true
	}
	return out, nil
}

// instance creates a behavior and adapts it to the runtime.
func (k Kind[M]) instance(id string) (*entities.Instance, error) {
	b, name := k.New(id), k.Name
	if b == nil {
		return nil, errors.New("Kind.New returned nil")
	}
	in := &entities.Instance{
		Behavior: b,
		Accepts:  func(m any) bool { _, ok := m.(M); return ok },
		Receive: func(c *entities.Context, m any) error {
			typed, ok := m.(M)
			if !ok {
				return entities.WrongTypeError(fmt.Sprintf("durable: kind %s accepts %v, not %T", name, reflect.TypeFor[M](), m))
			}
			return b.Receive((*Context)(c), typed)
		},
	}
	if s, ok := b.(Starter); ok {
		in.OnStart = func(c *entities.Context) error { return s.Started((*Context)(c)) }
	}
	return in, nil
}

// Ref is shorthand for k.Ref(n.System(), id).
func Ref[M any](n *clusterd.Node, k Kind[M], id string) actor.Ref[M] { return k.Ref(n.System(), id) }
