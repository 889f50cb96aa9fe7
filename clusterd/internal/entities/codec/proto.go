package codec

import (
	"bytes"
	"fmt"
	"math"
	"reflect"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// maxProtoDepth is the deepest nesting of messages that is encoded. It is half
// of the decoder's limit because a map entry counts as a level there.
const maxProtoDepth = protowire.DefaultRecursionLimit / 2

var protoMessage = reflect.TypeFor[proto.Message]()

// isMessage reports whether t is the struct of a protobuf message. A struct
// that only embeds a message is not, since its other fields would be lost.
func isMessage(t reflect.Type) bool {
	if t.Kind() != reflect.Struct || !has(t, protoMessage) {
		return false
	}
	for f := range t.Fields() {
		if f.Anonymous && (has(f.Type, protoMessage) || f.Type.Implements(protoMessage)) {
			return false
		}
	}
	return true
}

// protoFormat is the format of a protobuf message or a pointer to one.
type protoFormat struct {
	flat      bool // the message cannot contain other messages
	recursive bool // messages can be nested to any depth
}

func newProtoFormat(t reflect.Type) (format, error) {
	desc := reflect.New(indirect(t)).Interface().(proto.Message).ProtoReflect().Descriptor()
	if desc == nil || !has(t, protoMessage) && !t.Implements(protoMessage) {
		return nil, refuse(t.String(), "it is not a generated protobuf message")
	}
	visited := make(map[protoreflect.FullName]bool)
	recursive := isRecursive(desc, visited)
	return protoFormat{flat: !recursive && len(visited) == 1, recursive: recursive}, nil
}

// isRecursive searches the message types under desc for a cycle. In visited, a
// type maps to true while its fields are being searched.
func isRecursive(desc protoreflect.MessageDescriptor, visited map[protoreflect.FullName]bool) bool {
	if open, ok := visited[desc.FullName()]; ok {
		return open
	}
	visited[desc.FullName()] = true
	for i := range desc.Fields().Len() {
		if child := desc.Fields().Get(i).Message(); child != nil && isRecursive(child, visited) {
			return true
		}
	}
	visited[desc.FullName()] = false
	return desc.ExtensionRanges().Len() > 0 // an extension can have any type
}

func (f protoFormat) encode(v any, unknownFields []byte) ([]byte, error) {
	m := message(v)
	// On a cycle, Marshal would overflow the stack and crash the process.
	if f.recursive && deeperThan(m.ProtoReflect(), maxProtoDepth) {
		return nil, errTooDeep
	}
	// Unknown fields come first: the last member of a oneof wins, and an unknown
	// member must not override the one that was just set.
	return proto.MarshalOptions{Deterministic: true}.MarshalAppend(append([]byte{}, unknownFields...), m)
}

func (protoFormat) decode(data []byte, v any) error {
	return proto.UnmarshalOptions{DiscardUnknown: true}.Unmarshal(data, allocate(v))
}

func (f protoFormat) decodeState(data []byte, v any) (Unknown, error) {
	m := allocate(v).ProtoReflect()
	if err := proto.Unmarshal(data, m.Interface()); err != nil {
		return Unknown{}, err
	}
	// The fields move out of the message so that they survive its replacement.
	unknown := Unknown{fields: m.GetUnknown()}
	m.SetUnknown(nil)
	if !f.flat {
		unknown.Nested = unknownPath(m)
	}
	return unknown, nil
}

// canonical does not use the wire format, whose field order may differ between
// versions of the protobuf module.
func (f protoFormat) canonical(v any) ([]byte, error) {
	if _, err := f.encode(v, nil); err != nil {
		return nil, err
	}
	return appendCanonical(nil, protoreflect.ValueOfMessage(message(v).ProtoReflect())), nil
}

// message returns the message that v is or points to.
func message(v any) proto.Message {
	if m, ok := v.(proto.Message); ok {
		return m
	}
	return reflect.ValueOf(v).Elem().Interface().(proto.Message)
}

// allocate is like message, but first sets a message pointer to a new message.
func allocate(v any) proto.Message {
	if p := reflect.ValueOf(v).Elem(); p.Kind() == reflect.Pointer {
		p.Set(reflect.New(p.Type().Elem()))
	}
	return message(v)
}

func deeperThan(m protoreflect.Message, limit int) bool {
	return limit == 0 || findChild(m, func(child protoreflect.Message) bool { return deeperThan(child, limit-1) }) != nil
}

// unknownPath returns the field names that lead to an unknown field of m,
// followed by that field's number, or "" if there is no unknown field.
func unknownPath(m protoreflect.Message) (path string) {
	if raw := m.GetUnknown(); len(raw) > 0 {
		number, _, _ := protowire.ConsumeTag(raw)
		return fmt.Sprint(number)
	}
	fd := findChild(m, func(child protoreflect.Message) bool {
		path = unknownPath(child)
		return path != ""
	})
	if fd == nil {
		return ""
	}
	return string(fd.Name()) + "." + path
}

// findChild returns a field of m that holds a matching message, or nil.
func findChild(m protoreflect.Message, match func(protoreflect.Message) bool) protoreflect.FieldDescriptor {
	for fd, v := range m.Range {
		switch {
		case fd.Message() == nil, fd.IsMap() && fd.MapValue().Message() == nil:
		case fd.IsMap():
			for _, elem := range v.Map().Range {
				if match(elem.Message()) {
					return fd
				}
			}
		case fd.IsList():
			for i := range v.List().Len() {
				if match(v.List().Get(i).Message()) {
					return fd
				}
			}
		case match(v.Message()):
			return fd
		}
	}
	return nil
}

// appendCanonical appends a length-prefixed form of value in which fields and
// map entries are sorted.
func appendCanonical(b []byte, value protoreflect.Value) []byte {
	var parts [][]byte
	switch v := value.Interface().(type) {
	case protoreflect.Message:
		for fd, elem := range v.Range {
			parts = append(parts, appendCanonical(protowire.AppendVarint(nil, uint64(fd.Number())), elem))
		}
		slices.SortFunc(parts, bytes.Compare)
	case protoreflect.Map:
		for key, elem := range v.Range {
			parts = append(parts, appendCanonical(appendCanonical(nil, key.Value()), elem))
		}
		slices.SortFunc(parts, bytes.Compare)
	case protoreflect.List:
		for i := range v.Len() {
			parts = append(parts, appendCanonical(nil, v.Get(i)))
		}
	case []byte:
		return protowire.AppendBytes(b, v)
	case float32, float64:
		return protowire.AppendBytes(b, protowire.AppendFixed64(nil, math.Float64bits(value.Float())))
	default:
		return protowire.AppendString(b, fmt.Sprint(v))
	}
	return protowire.AppendBytes(b, slices.Concat(parts...))
}
