// Package unknownfields lets tests simulate the messages of a later release, which have fields that
// this version does not know.
package unknownfields

import (
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// Add adds fields that this version does not know, of every wire type, to a message
// and to all messages in it.
func Add(m protoreflect.Message) {
	const first protowire.Number = 1000
	b := protowire.AppendVarint(protowire.AppendTag(nil, first, protowire.VarintType), 1)
	b = protowire.AppendFixed64(protowire.AppendTag(b, first+1, protowire.Fixed64Type), 2)
	b = protowire.AppendBytes(protowire.AppendTag(b, first+2, protowire.BytesType), []byte("new"))
	b = protowire.AppendFixed32(protowire.AppendTag(b, first+3, protowire.Fixed32Type), 3)
	m.SetUnknown(append(m.GetUnknown(), b...))
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.Message() == nil || f.IsMap():
		case f.IsList():
			for i := range v.List().Len() {
				Add(v.List().Get(i).Message())
			}
		default:
			Add(v.Message())
		}
		return true
	})
}
