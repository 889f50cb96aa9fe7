package actor

import (
	"reflect"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// messageKey is equal for equal messages. Values would not be, since refs and times change when they travel.
type messageKey struct{ typ, content string }

func (c *core) keyOf(msg any) messageKey {
	typ, content, _ := c.encodeOwn(msg) // the type alone identifies a message that cannot travel
	if m, ok := msg.(proto.Message); ok {
		content, _ = proto.MarshalOptions{Deterministic: true}.Marshal(m)
	}
	return messageKey{typ, string(content)}
}

// keyWithoutNumbers is equal for markable messages that differ only in numbers and times. key is that of msg.
func (c *core) keyWithoutNumbers(msg any, key messageKey) messageKey {
	if !c.isMarkable(reflect.TypeOf(msg)) {
		return key
	}
	clone, err := c.decodeOwn(key.typ, []byte(key.content))
	if err != nil || clone == nil {
		return key
	}
	if m, ok := clone.(proto.Message); ok {
		clearProtoNumbers(m.ProtoReflect())
	} else {
		clone = withoutNumbers(reflect.ValueOf(clone)).Interface()
	}
	return messageKey{key.typ, c.keyOf(clone).content}
}

// keyOfType is equal for markable messages of one type. It recognizes one that the program cannot decode, for which
// msg is nil.
func (c *core) keyOfType(msg any, key messageKey) messageKey {
	if msg == nil || c.isMarkable(reflect.TypeOf(msg)) {
		key.content = ""
	}
	return key
}

// withoutNumbers returns v with zero numbers and times. It also changes what v refers to.
func withoutNumbers(v reflect.Value) reflect.Value {
	result := reflect.New(v.Type()).Elem()
	if v.CanInt() || v.CanUint() || v.CanFloat() || v.Type() == reflect.TypeFor[time.Time]() {
		return result
	}
	result.Set(v)
	clearInside(result)
	return result
}

func clearInside(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			v.Elem().Set(withoutNumbers(v.Elem()))
		}
	case reflect.Slice, reflect.Array:
		for i := 0; i < v.Len() && v.Type().Elem().Kind() != reflect.Uint8; i++ { // bytes are text or an ID
			v.Index(i).Set(withoutNumbers(v.Index(i)))
		}
	case reflect.Map:
		for key, element := range v.Seq2() { // order: elements are independent
			v.SetMapIndex(key, withoutNumbers(element))
		}
	case reflect.Struct:
		for f, field := range v.Fields() {
			if field.CanSet() {
				field.Set(withoutNumbers(field))
			} else if f.Anonymous && field.Kind() == reflect.Struct {
				clearInside(field)
			}
		}
	}
}

// clearProtoNumbers also clears the fields of a Timestamp or Duration. The value of an enum is a name, and stays.
func clearProtoNumbers(m protoreflect.Message) {
	for f, v := range m.Range {
		switch kind := f.Kind(); {
		case kind == protoreflect.StringKind, kind == protoreflect.BytesKind, kind == protoreflect.BoolKind, kind == protoreflect.EnumKind:
		case f.Message() == nil:
			m.Clear(f)
		case f.IsList():
			for i := range v.List().Len() {
				clearProtoNumbers(v.List().Get(i).Message())
			}
		case !f.IsMap():
			clearProtoNumbers(v.Message())
		}
	}
}
