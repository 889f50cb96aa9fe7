package entities

import (
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// Kind is a kind of entities, without its message type. durable.Kind describes the options.
type Kind struct {
	Name          string
	Level         Level
	SnapshotEvery int
	MaxQueue      int
	Always        map[string]bool // by id
	Remember      bool

	SkipReplayOnRefusal bool

	KeyTTL time.Duration

	// New creates the behavior of an entity, without its state.
	New func(id string) (*Instance, error)
	// Check, if not nil, logs the mistakes of a new behavior, and returns those with which it must not start.
	Check func(sys *actor.System, log *slog.Logger, behavior any) error

	shed              shedCounts
	handled           atomic.Uint32           // counts messages other than starts, timers and sends
	waiting, handling router.DurationRecorder // the durations of sampled messages
}

// Instance is the behavior of one entity, without its message type.
type Instance struct {
	Behavior any
	Accepts  func(m any) bool // reports whether m is a message of the kind
	Receive  func(c *Context, m any) error
	OnStart  func(c *Context) error // called before the first message; may be nil
}

// Stateful is durable.Stateful.
type Stateful interface{ State() proto.Message }

// Sourced is durable.Sourced.
type Sourced interface {
	Apply(event proto.Message) error
	Snapshot() (proto.Message, error)
	Restore(state proto.Message) error
}

// WrongTypeError is returned by Instance.Receive for a message that the kind does not accept.
type WrongTypeError string

func (e WrongTypeError) Error() string { return string(e) }
func (WrongTypeError) Unwrap() error   { return actor.ErrMessageType }

// MaxKindName is the maximum length of a kind's name in bytes.
const MaxKindName = 64

// ValidKindName reports whether a kind may have this name. It allows more than durable.Kind documents,
// because existing stores may contain such names.
func ValidKindName(name string) bool {
	return router.ValidID(name) && len(name) <= MaxKindName && !strings.ContainsAny(name, "/#$")
}
