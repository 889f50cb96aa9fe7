package actor

import (
	"reflect"

	"github.com/pando-go/pando/remote/msgtype"
)

// SetTypeCheck sets the function behind [System.CheckType]. The transport calls it when it starts.
//
// It is for Pando's own packages.
func (s *System) SetTypeCheck(check func(msg any, declared bool) error) { s.typeCheck.Store(&check) }

// CheckType returns ErrNotPortable if values of msg's type cannot reach other nodes. declared says that the type is
// the type parameter of a ref, topic or ask, and does not just implement it. Entities and topics check each message
// on every node, so that a mistake does not wait for the second one. A system without a transport accepts any type.
//
// It is for Pando's own packages.
func (s *System) CheckType(msg any, declared bool) error {
	if check := s.typeCheck.Load(); check != nil {
		return (*check)(msg, declared)
	}
	return nil
}

// declare lets other nodes send a T to this process without its registration.
func declare[T any]() { msgtype.Declare(reflect.TypeFor[T]()) }

// isConcrete reports whether all values of T have the type T.
func isConcrete[T any]() bool { return reflect.TypeFor[T]().Kind() != reflect.Interface }

// checkType is CheckType for what is exchanged with the actor, unless that is a local one.
func (d refData) checkType(msg any, declared bool) error {
	if d.cell != nil || d.pid == nil || d.sys.isLocal(d.pid) {
		return nil
	}
	return d.sys.CheckType(msg, declared)
}

func (e Envelope) checkType(msg any, declared bool) error {
	return refData{pid: e.to, sys: e.sys, cell: e.cell}.checkType(msg, declared)
}
