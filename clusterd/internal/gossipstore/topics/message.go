package topics

import (
	"fmt"
	"reflect"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/plainjson"
)

// Encode returns the form in which m is published, or an error if its type cannot reach other nodes. A JSON
// message travels as []byte, which every node and gateway can forward without knowing its type.
func Encode[M any](sys *actor.System, m M, asJSON bool) (any, error) {
	t := reflect.TypeFor[M]()
	if !asJSON {
		msg := any(m)
		return msg, sys.ServiceHandle().CheckType(msg, t.Kind() != reflect.Interface)
	}
	if err := plainjson.CheckType(t, true); err != nil {
		return nil, fmt.Errorf("%w: %w", actor.ErrNotPortable, err)
	}
	addressable := m // for marshalers with pointer receivers; a copy, so that m does not escape
	data, err := plainjson.Append(nil, &addressable)
	if err != nil {
		return nil, fmt.Errorf("%w: %T: %w", actor.ErrNotPortable, m, err)
	}
	return data, nil
}

// Decoder decodes the messages of a JSON topic. Decoders for the same type are equal.
type Decoder interface {
	// Decode returns the message in data, with its refs bound to sys. shareable reports that subscribers cannot tell whether they
	// get the same result or one each.
	Decode(sys *actor.System, data []byte) (m any, shareable bool, err error)
	// Type returns the type of the messages.
	Type() reflect.Type
}

// JSON returns the [Decoder] for messages of type M.
func JSON[M any]() Decoder { return JSONOf(reflect.TypeFor[M]()) }

// JSONOf returns the [Decoder] for messages of a type.
func JSONOf(t reflect.Type) Decoder { return jsonDecoder{t, isPlainValue(t)} }

type jsonDecoder struct {
	message   reflect.Type
	shareable bool
}

// Decode implements [Decoder].
func (d jsonDecoder) Decode(sys *actor.System, data []byte) (any, bool, error) {
	m := reflect.New(d.message)
	err := decode(sys, data, m.Interface())
	return m.Elem().Interface(), d.shareable, err
}

// Type implements [Decoder].
func (d jsonDecoder) Type() reflect.Type { return d.message }

// isPlainValue reports whether the copies of a value share no memory that can be modified.
func isPlainValue(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map, reflect.Interface, reflect.Chan, reflect.Func, reflect.UnsafePointer:
		return false
	case reflect.Array:
		return isPlainValue(t.Elem())
	case reflect.Struct:
		for field := range t.Fields() {
			if !isPlainValue(field.Type) {
				return t == reflect.TypeFor[time.Time]() // its location is immutable
			}
		}
	}
	return true
}

// decode fills the value that pointer points to.
func decode(sys *actor.System, data []byte, pointer any) (err error) {
	defer func() { // an unmarshaler may run on a goroutine of the transport
		if r := recover(); r != nil {
			err = fmt.Errorf("panic: %v", r)
		}
		if err != nil {
			err = fmt.Errorf("%w: decode %v: %w", actor.ErrMessageType, reflect.TypeOf(pointer).Elem(), err)
		}
	}()
	if _, err = plainjson.Unmarshal(data, pointer); err != nil {
		return err
	}
	return sys.BindRefs(pointer)
}
