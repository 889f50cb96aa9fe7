package actortest

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"sync"
	"unicode/utf8"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
)

// Host makes entity refs of these kinds work in the test. As in a cluster, an entity starts with
// its first message. Host may be called after actors have been spawned. A kind of the same name
// with another behavior may stand in for the real one.
//
// Unlike in a cluster, messages queued for an entity that stops itself become dead letters. Call
// Settle before the next message.
func (k *Kit) Host(kinds ...actor.AnyKind) {
	k.Helper()
	if err := k.sys.Register(kinds...); err != nil {
		k.Fatalf("Host: %v", err)
	}
	for _, kind := range kinds {
		k.entities.kinds.Store(kind.KindName(), true)
	}
}

// maxID is the length limit of an entity's id, and of an actor's name, in bytes.
const maxID = 512

// entities takes messages for refs of entities.
type entities struct {
	sys   *actor.System
	kinds sync.Map // by name, those that are hosted
}

// newEntities is called before any actor runs: protoactor has no lock for its resolvers.
func newEntities(sys *actor.System) *entities {
	e := &entities{sys: sys}
	sys.Proto().ProcessRegistry.RegisterAddressResolver(func(pid *pa.PID) (pa.Process, bool) {
		kind, _, _ := strings.Cut(pid.Id, "/")
		_, hosted := e.kinds.Load(kind)
		return e, hosted && pid.Address == actor.EntityAddress
	})
	return e
}

// SendUserMessage passes a message on to its entity, started if it does not run.
func (e *entities) SendUserMessage(ref *pa.PID, msg any) {
	name, err := e.start(ref.Id)
	if err != nil && !errors.Is(err, actor.ErrNameTaken) {
		_, m, from := pa.UnwrapEnvelope(msg)
		e.sys.ServiceHandle().DeadLetter(ref, from, m, err)
		return
	}
	e.sys.Proto().Root.Send(e.sys.Proto().NewLocalPID(name), msg)
}

// start spawns the entity at "kind/id" and returns the name of its actor.
func (e *entities) start(path string) (name string, err error) {
	kind, id, _ := strings.Cut(path, "/")
	if id == "" || len(id) > maxID || !utf8.ValidString(id) {
		return "", fmt.Errorf("%w: an entity id must be 1 to %d bytes of UTF-8", actor.ErrBadName, maxID)
	}
	name = "$entity/" + url.PathEscape(path)
	if len(name) > maxID {
		name = fmt.Sprintf("$entity/%x", sha256.Sum256([]byte(path)))
	}
	_, err = e.sys.ServiceHandle().SpawnKind(kind, id, name)
	return name, err
}

// SendSystemMessage ignores what cannot be asked of an entity: to be watched or stopped.
func (*entities) SendSystemMessage(*pa.PID, any) {}

// Stop does nothing: entities stop with the test.
func (*entities) Stop(*pa.PID) {}
