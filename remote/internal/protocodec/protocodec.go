// Package protocodec encodes and decodes the protobuf messages of the transport. It uses the methods that
// vtprotobuf generates if a message has them, which halves the CPU time, and otherwise package proto.
//
// The two sides of a connection need not make the same choice, so the package makes up for what those methods omit:
//
//   - They do not validate UTF-8, whereas package proto refuses to decode an invalid string. The sender checks it.
//   - They do not limit recursion. The receiver checks the depth, if the type can contain itself.
//   - They skip extensions, and the fields that were added after their generation. Such a type is left to package
//     proto, after one comparison per process.
//   - Those of generators before v0.6.2 drop a negative zero, and drop or mismeasure a nil message in a oneof. That
//     comparison finds them too.
//
// All functions are safe for concurrent use.
package protocodec

import (
	"reflect"
	"slices"
	"sync"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// generated is a message with the methods of vtprotobuf's features size, marshal and unmarshal.
type generated interface {
	proto.Message
	SizeVT() int
	MarshalToSizedBufferVT(b []byte) (int, error)
	UnmarshalVT(b []byte) error
}

// Append appends the encoding of m to b, and returns the full name of its type.
func Append(b []byte, m proto.Message) (name string, _ []byte, err error) {
	if g, ok := m.(generated); ok {
		if t := typeOf(g); t != nil {
			if out, ok := appendGenerated(b, g); ok && t.layout.accepts(out[len(b):], 0) {
				return t.name, out, nil
			}
		}
	}
	out, err := proto.MarshalOptions{}.MarshalAppend(b, m)
	return string(proto.MessageName(m)), out, err
}

// appendGenerated fails unless the methods agree on the size. They write backward from the end, so a size that
// is too large leaves the buffer's earlier contents in front, and one that is too small makes them panic.
func appendGenerated(b []byte, m generated) (_ []byte, ok bool) {
	defer func() { _ = recover() }()
	size := m.SizeVT()
	out := slices.Grow(b, size)[:len(b)+size]
	written, err := m.MarshalToSizedBufferVT(out[len(b):])
	return out, err == nil && written == size
}

// Decoder decodes the messages of one type.
type Decoder struct {
	typ       protoreflect.MessageType
	generated *generatedType // nil if package proto decodes them
}

// NewDecoder returns the decoder of a type.
func NewDecoder(typ protoreflect.MessageType) Decoder {
	if g, ok := typ.Zero().Interface().(generated); ok {
		return Decoder{typ, typeOf(g)}
	}
	return Decoder{typ: typ}
}

// Decode returns the message in payload, which it does not retain.
func (d Decoder) Decode(payload []byte) (proto.Message, error) {
	if t := d.generated; t != nil && (!t.recursive || t.layout.accepts(payload, 0)) {
		m := reflect.New(t.elem).Interface().(generated)
		return m, m.UnmarshalVT(payload)
	}
	m := d.typ.New().Interface()
	return m, proto.Unmarshal(payload, m)
}

// generatedType is a message type whose generated methods agree with package proto.
type generatedType struct {
	name      string
	elem      reflect.Type // the struct
	layout    *layout
	recursive bool // its messages can be nested to any depth
}

// generatedTypes caches typeOf by reflect.Type.
var generatedTypes sync.Map

// typeOf returns the type of m, or nil if its methods must not be used.
func typeOf(m generated) *generatedType {
	goType := reflect.TypeOf(m)
	t, ok := generatedTypes.Load(goType)
	if !ok {
		t, _ = generatedTypes.LoadOrStore(goType, newGeneratedType(goType, m.ProtoReflect().Type()))
	}
	return t.(*generatedType)
}

func newGeneratedType(goType reflect.Type, typ protoreflect.MessageType) *generatedType {
	if goType != reflect.TypeOf(typ.Zero().Interface()) { // it only embeds a generated message
		return nil
	}
	b := layoutBuilder{layouts: map[protoreflect.FullName]*layout{}}
	root := b.build(typ.Descriptor())
	if b.unsupported || !agreesWithProto(typ) {
		return nil
	}
	return &generatedType{name: string(typ.Descriptor().FullName()), elem: goType.Elem(), layout: root, recursive: b.recursive}
}
