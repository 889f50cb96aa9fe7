package actor

import (
	"errors"
	"fmt"
	"strings"

	pa "github.com/asynkron/protoactor-go/actor"
)

// Kind is a named actor type for remote spawn and sharding. M must be a proto.Message, an interface
// that embeds it, or a type with a codec.
type Kind[M any] struct {
	// Name is the same on all nodes: 1 to 128 bytes without '/', '#' and '$'.
	Name string
	// New makes the behavior of the actor with this id.
	New func(id string) Behavior[M]
}

// NewKind returns a Kind.
func NewKind[M any](name string, new func(id string) Behavior[M]) Kind[M] {
	return Kind[M]{Name: name, New: new}
}

// AnyKind is a Kind[M] of any M.
type AnyKind interface {
	// KindName is the kind's Name.
	KindName() string
	validate() error
	spawn(s *System, id, name string) (*pa.PID, error)
}

// KindName is the kind's Name.
func (k Kind[M]) KindName() string { return k.Name }

// Ref returns the ref of this kind's entity with id, wherever it runs. An id has 1 to 512 bytes of
// UTF-8. s comes from a node or a behavior's context. Ref never fails: messages to an invalid id,
// or from a node that does not know the kind, become dead letters. The ref is valid on any node of
// the cluster and never expires.
func (k Kind[M]) Ref(s *System, id string) Ref[M] { return EntityRef[M](s, k.Name, id) }

func (k Kind[M]) validate() error {
	if k.Name == "" || len(k.Name) > 128 || strings.ContainsAny(k.Name, "/#$") {
		return fmt.Errorf("%w: kind %q", ErrBadName, k.Name)
	}
	if k.New == nil {
		return fmt.Errorf("actor: kind %q has no constructor", k.Name)
	}
	return nil
}

func (k Kind[M]) spawn(s *System, id, name string) (*pa.PID, error) {
	ref, err := spawnIn(s, name, func() Behavior[M] { return k.New(id) }, nil)
	return ref.PID(), err
}

// Register adds kinds for [System.SpawnKind] to start. It reports all errors at once: ErrNameTaken
// for a duplicate name, and ErrBadName. Valid kinds are registered regardless.
func (s *System) Register(kinds ...AnyKind) error {
	var errs []error
	for _, k := range kinds {
		errs = append(errs, s.addKind(k))
	}
	return errors.Join(errs...)
}

func (s *System) addKind(k AnyKind) error {
	if err := k.validate(); err != nil {
		return err
	}
	if _, known := s.kinds.LoadOrStore(k.KindName(), k); known {
		return fmt.Errorf("register kind %q: %w", k.KindName(), ErrNameTaken)
	}
	return nil
}

// SpawnKind starts an actor of a registered kind and passes id to its constructor. name may begin
// with '$'; "" generates one. It is for package remote and services. Errors: ErrUnknownKind,
// ErrNameTaken, ErrBadName, ErrStopped when the system is closed, *SpawnError for a constructor
// that panicked.
func (s *System) SpawnKind(kind, id, name string) (*pa.PID, error) {
	k, known := s.kinds.Load(kind)
	if !known {
		return nil, fmt.Errorf("spawn %q: %w: %q", name, ErrUnknownKind, kind)
	}
	if err := validID(name); err != nil {
		return nil, err
	}
	return k.(AnyKind).spawn(s, id, name)
}
