package actor

import (
	"cmp"
	"reflect"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor/plainjson"
)

// messageCodec is how the transport checks, encodes and decodes messages.
type messageCodec struct {
	check  func(msg any, declared bool) error
	encode func(b []byte, msg any) (typ string, _ []byte, err error)
	decode func(typ string, data []byte) (any, error)
}

// noCodec is that of a system without a transport.
var noCodec = messageCodec{
	check:  func(any, bool) error { return nil },
	encode: func([]byte, any) (string, []byte, error) { return "", nil, ErrNotPortable },
	decode: func(string, []byte) (any, error) { return nil, ErrNotPortable },
}

// SetCodec sets the function behind [ServiceHandle.CheckType], and those for the messages of timers that move. The
// transport calls it when it starts.
func (h ServiceHandle) SetCodec(check func(msg any, declared bool) error,
	encode func(b []byte, msg any) (typ string, _ []byte, err error), decode func(typ string, data []byte) (any, error)) {
	h.sys.codec.Store(&messageCodec{check, encode, decode})
}

func (s *System) messageCodec() *messageCodec { return cmp.Or(s.codec.Load(), &noCodec) }

// CheckType returns ErrNotPortable if values of msg's type cannot reach other nodes. declared says that the type is
// the type parameter of a ref, topic or ask, and does not just implement it. Entities and topics check each message
// on every node, so that a mistake does not wait for the second one. A system without a transport accepts any type.
func (h ServiceHandle) CheckType(msg any, declared bool) error {
	return h.sys.messageCodec().check(msg, declared)
}

// declare lets other nodes send a T to this process without its registration.
func declare[T any]() { plainjson.Declare(reflect.TypeFor[T]()) }

// isConcrete reports whether all values of T have the type T.
func isConcrete[T any]() bool {
	var zero T
	return any(zero) != nil // only an interface's zero value has no type
}

// checkType is CheckType for what is exchanged with the actor, unless that is a local one.
func (d refData) checkType(msg any, declared bool) error {
	if d.cell != nil {
		return nil
	}
	return d.sys.checkTypeFor(d.pid, msg, declared)
}

func (s *System) checkTypeFor(pid *pa.PID, msg any, declared bool) error {
	if pid == nil || s.isLocal(pid) {
		return nil
	}
	return s.ServiceHandle().CheckType(msg, declared)
}

func (e Envelope) checkType(msg any, declared bool) error {
	if e.cell != nil {
		return nil
	}
	return e.sys.checkTypeFor(e.to, msg, declared)
}
