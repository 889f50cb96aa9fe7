package wire

import (
	"fmt"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// maxDescribedBytes is the length to which Describe truncates payloads.
const maxDescribedBytes = 64

// Describe returns a frame as readable text.
func Describe(k Kind, body []byte) string {
	known, ok := kinds[k]
	if !ok {
		return fmt.Sprintf("%d bytes", len(body))
	}
	m := known.body.ProtoReflect().New().Interface()
	if err := proto.Unmarshal(body, m); err != nil {
		return fmt.Sprintf("%d bytes that are not a valid %v", len(body), k)
	}
	shorten(m.ProtoReflect())
	return prototext.MarshalOptions{}.Format(m)
}

// shorten cuts all bytes fields of m and of the messages in it.
func shorten(m protoreflect.Message) {
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.Kind() == protoreflect.BytesKind && len(v.Bytes()) > maxDescribedBytes:
			m.Set(f, protoreflect.ValueOfBytes(v.Bytes()[:maxDescribedBytes]))
		case f.Kind() == protoreflect.MessageKind && f.IsList():
			for i := range v.List().Len() {
				shorten(v.List().Get(i).Message())
			}
		}
		return true
	})
}
