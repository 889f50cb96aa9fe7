package actor

import (
	"fmt"
	"reflect"
	"sync"
)

// The messages that an entity sends to itself, directly or by a timer, cross nodes only when it moves.

// typedHandler is a [cell] of any message type.
type typedHandler interface {
	messageType() reflect.Type
	handleAndReplay(t *timer, msg any)
	currentBehavior() any
}

// CheckOwn is [ServiceHandle.CheckType] for a message to this typed actor. Any goroutine may call it.
func (c *core) CheckOwn(msg any) error {
	return c.sys.ServiceHandle().CheckType(msg, reflect.TypeOf(msg) == c.h.(typedHandler).messageType())
}

// encodeOwn encodes a message to this actor. With an error, typ is the name of its type in Go.
func (c *core) encodeOwn(msg any) (typ string, data []byte, err error) {
	if err = c.CheckOwn(msg); err == nil {
		typ, data, err = c.sys.messageCodec().encode(nil, msg)
	}
	if err != nil {
		return fmt.Sprintf("%T", msg), nil, err
	}
	return typ, data, nil
}

// decodeOwn reverses encodeOwn.
func (c *core) decodeOwn(typ string, data []byte) (any, error) {
	msg, err := c.sys.messageCodec().decode(typ, data)
	if want := c.h.(typedHandler).messageType(); err == nil && msg != nil && !reflect.TypeOf(msg).AssignableTo(want) {
		return nil, withText(ErrMessageType, fmt.Sprintf("actor: accepts %v, not %T", want, msg))
	}
	return msg, err
}

// timerMover is the behavior of an entity, which wraps that of the user.
type timerMover interface {
	// MovesTimers reports whether a timer that is set now is to move with the entity, and whether Started is running.
	MovesTimers() (moves, inStarted bool)
	// Behaviors returns the user's behavior that has the state, and the one from Become. Either may be nil.
	Behaviors() (owner, installed any)
}

type typeSet map[reflect.Type]bool

// admitTimer records the origin of an entity's new timer. It panics if the timer would be lost in a move, because its
// message cannot travel. That fails the handler on a single node too. Started is expected to renew the timers of the
// types that it uses.
func (c *core) admitTimer(entity timerMover, t *timer) {
	moves, inStarted := entity.MovesTimers()
	c.recordOrigin(t, inStarted)
	if typ := reflect.TypeOf(t.msg); !moves || t.owner.started[typ] != nil || endsWithInstance(typ) {
		return
	}
	if err := c.CheckOwn(t.msg); err != nil {
		t.stop()
		panic(fmt.Errorf("actor: the timer could not move with the entity: %w", err))
	}
	t.mustMove, t.owner.unchecked = true, entity
}

// instanceTypes caches endsWithInstance by reflect.Type.
var instanceTypes sync.Map

// endsWithInstance reports whether values of a type hold a Replier, function or channel, which have no meaning
// for another instance.
func endsWithInstance(t reflect.Type) bool {
	if t == nil {
		return false
	}
	ends, ok := instanceTypes.Load(t)
	if !ok {
		ends, _ = instanceTypes.LoadOrStore(t, reachesInstance(t, typeSet{}))
	}
	return ends.(bool)
}

func reachesInstance(t reflect.Type, seen typeSet) bool {
	if seen[t] || t == reflect.TypeFor[refData]() || t == reflect.TypeFor[Timer]() || t.Size() == 0 {
		return false
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Func, reflect.Chan:
		return true
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		return reachesInstance(t.Elem(), seen)
	case reflect.Struct:
		for f := range t.Fields() {
			if t == reflect.TypeFor[Replier]() || reachesInstance(f.Type, seen) {
				return true
			}
		}
	}
	return false
}
