// Package nocopy decodes protobuf messages without copying a large value out of them, and helps to
// encode them around one.
//
// A state reaches a follower within a command, within an entry, within a packet, and
// proto.Unmarshal would copy it at each level. Left in place, one buffer serves the log and the
// replica, which saves time and memory for large writes (see BenchmarkReplicated of durable). A
// value keeps all of that buffer alive, so it is left there only if it fills seven eighths of it.
package nocopy

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// MinSize is about the size from which a value is left in place. Smaller ones are as quickly copied.
const MinSize = 8 << 10

// maxDepth is how many lists of messages a value may be within: an event, of a change.
const maxDepth = 2

// Unmarshal is like proto.Unmarshal with the option Merge, for a message without required fields. b is a
// part of a buffer of bufferSize bytes that nobody changes any more: m may refer to it.
func Unmarshal(b []byte, m proto.Message, bufferSize int) error {
	return unmarshal(b, m, max(MinSize, bufferSize-bufferSize/8), 0)
}

// unmarshal looks for the field that is large, and leaves the others to protobuf.
func unmarshal(b []byte, m proto.Message, large, depth int) error {
	for at := 0; len(b)-at >= large; {
		_, typ, n := protowire.ConsumeField(b[at:])
		if n < 0 {
			return protowire.ParseError(n)
		}
		if n >= large && typ == protowire.BytesType {
			return cmp.Or(merge(b[:at], m), mergeLarge(b[at:at+n], m.ProtoReflect(), large, depth), merge(b[at+n:], m))
		}
		at += n
	}
	return merge(b, m)
}

// mergeLarge decodes the one field that b consists of.
func mergeLarge(b []byte, m protoreflect.Message, large, depth int) error {
	number, _, tag := protowire.ConsumeTag(b)
	value, _ := protowire.ConsumeBytes(b[tag:])
	switch f := m.Descriptor().Fields().ByNumber(number); {
	case f == nil: // of a later release
	case f.Kind() == protoreflect.BytesKind && !f.IsList():
		m.Set(f, protoreflect.ValueOfBytes(slices.Clip(value)))
		return nil
	case f.Kind() == protoreflect.MessageKind && f.IsList() && depth < maxDepth:
		return unmarshal(value, m.Mutable(f).List().AppendMutable().Message().Interface(), large, depth+1)
	}
	return merge(b, m.Interface())
}

func merge(b []byte, m proto.Message) error {
	return proto.UnmarshalOptions{Merge: true}.Unmarshal(b, m)
}

// AppendFieldHeader appends the tag and length of a field, for an encoder that adds its value by hand.
func AppendFieldHeader(b []byte, field protowire.Number, size int) []byte {
	return protowire.AppendVarint(protowire.AppendTag(b, field, protowire.BytesType), uint64(size))
}
