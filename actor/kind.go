package actor

import (
	"errors"
	"fmt"
	"strings"

	pa "github.com/asynkron/protoactor-go/actor"
)

// Kind is a named actor type for remote spawn and sharding. Its messages must be able to travel between
// nodes. If M is an interface, its implementations need remote.RegisterType, which also has the rules for all types.
type Kind[M any] struct {
	// Name identifies the kind and must be the same on all nodes. It is 1 to 128 bytes of UTF-8 and
	// must not contain '/', '#' or '$'.
	Name string
	// New creates the behavior for the actor with the given id.
	New func(id string) Behavior[M]
}

// NewKind returns a Kind with the given name and constructor.
func NewKind[M any](name string, new func(id string) Behavior[M]) Kind[M] {
	declare[M]()
	return Kind[M]{Name: name, New: new}
}

// AnyKind is implemented by every [Kind], regardless of its message type.
type AnyKind interface {
	// KindName returns the kind's name.
	KindName() string
	validate() error
	spawn(s *System, id, name string) (*pa.PID, error)
}

// KindName returns the kind's name.
func (k Kind[M]) KindName() string { return k.Name }

// Ref returns the ref of this kind's entity with id, wherever it runs. The id must be 1 to 512
// bytes of UTF-8. Obtain s from a node or from a behavior's context. Ref never fails: messages to
// an invalid id, or from a node that does not know the kind, become dead letters. The ref is valid
// on any node of the cluster and never expires.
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

// Register adds kinds that can be started by name, as other nodes do through package remote. It
// reports all errors together: ErrNameTaken for a duplicate name, and ErrBadName for an invalid one.
// Valid kinds are registered regardless.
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

// SpawnKind starts an actor of a registered kind and passes id to its constructor. name may begin with
// '$'; if it is empty, a name is generated. It returns ErrUnknownKind, ErrNameTaken, ErrBadName,
// ErrStopped if the system is closed, or a *SpawnError if the constructor panics.
func (h ServiceHandle) SpawnKind(kind, id, name string) (*pa.PID, error) {
	k, known := h.sys.kinds.Load(kind)
	if !known {
		return nil, fmt.Errorf("spawn %q: %w: %q", name, ErrUnknownKind, kind)
	}
	if err := validID(name); err != nil {
		return nil, err
	}
	return k.(AnyKind).spawn(h.sys, id, name)
}
