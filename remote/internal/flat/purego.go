//go:build purego

package flat

import (
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// Types encodes messages with package proto. The zero value is ready for concurrent use.
type Types struct{}

// Append appends the encoded m to b and returns the name of its type.
func (*Types) Append(b []byte, m proto.Message) (name string, _ []byte, err error) {
	out, err := proto.MarshalOptions{}.MarshalAppend(b, m)
	return string(proto.MessageName(m)), out, err
}

// Decoder decodes messages of one type with package proto.
type Decoder struct{ typ protoreflect.MessageType }

// NewDecoder returns a decoder for typ.
func NewDecoder(typ protoreflect.MessageType) *Decoder { return &Decoder{typ: typ} }

// Decode decodes payload without retaining it.
func (d *Decoder) Decode(payload []byte) (proto.Message, error) {
	m := d.typ.New().Interface()
	return m, proto.Unmarshal(payload, m)
}
