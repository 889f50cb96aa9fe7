package remote

import (
	"errors"
	"fmt"
	"sync"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
)

// AliasType makes this process decode protobuf messages whose type has the given full name, such as
// "shop.v1.OrderPaid", as messages of the type of target. Use it after renaming a message or its
// package. The two types must be compatible on the wire.
//
// The alias applies to messages from other nodes, to the states of moving entities, and to the stored
// events, snapshots, timers and sends of durable entities. Messages are always encoded under the name
// of their own type, and stored data is not rewritten.
//
// Call AliasType before starting a node. The alias is added to protoregistry.GlobalTypes, and cannot
// be removed. It is an error if the name is invalid or already refers to another type.
func AliasType(name string, target proto.Message) error {
	full := protoreflect.FullName(name)
	switch {
	case !full.IsValid():
		return fmt.Errorf("remote: alias %q is not a full protobuf name, such as shop.v1.OrderPaid", name)
	case target == nil:
		return fmt.Errorf("remote: alias %s has no target", name)
	}
	aliasMu.Lock()
	defer aliasMu.Unlock()
	switch existing, err := protoregistry.GlobalTypes.FindMessageByName(full); {
	case errors.Is(err, protoregistry.NotFound):
		return protoregistry.GlobalTypes.RegisterMessage(aliasType{target.ProtoReflect().Type(), full})
	case err != nil:
		return fmt.Errorf("remote: alias %s: %w", name, err)
	case existing.Zero().Descriptor() != target.ProtoReflect().Descriptor():
		return fmt.Errorf("remote: alias %s already refers to %T, which is linked into this program", name, existing.Zero().Interface())
	}
	return nil
}

// aliasMu makes lookup and registration atomic, since the global registry panics on a conflict.
var aliasMu sync.Mutex

// aliasType is a message type that is registered under another name. Its messages keep their own.
type aliasType struct {
	protoreflect.MessageType
	name protoreflect.FullName
}

// Descriptor returns the target's descriptor under the alias.
func (t aliasType) Descriptor() protoreflect.MessageDescriptor {
	return aliasDescriptor{t.MessageType.Descriptor(), t.name}
}

type aliasDescriptor struct {
	protoreflect.MessageDescriptor
	name protoreflect.FullName
}

// FullName returns the alias.
func (d aliasDescriptor) FullName() protoreflect.FullName { return d.name }
