//go:build !purego

package flat

import (
	"encoding/binary"
	"unicode/utf8"
	"unsafe"

	"google.golang.org/protobuf/encoding/protowire"
)

// Size returns the encoded size of the message at m, and whether Append can encode it.
func (t *Type) Size(m unsafe.Pointer) (n int, ok bool) {
	if len(*at[[]byte](m, t.unknown)) > 0 {
		return 0, false
	}
	for _, f := range t.fields[1:] {
		switch f.kind {
		case kindBool:
			if *at[bool](m, f.offset) {
				n += 2
			}
		case kindInt32:
			n += sizeVarint(uint64(*at[int32](m, f.offset)))
		case kindUint32:
			n += sizeVarint(uint64(*at[uint32](m, f.offset)))
		case kindInt64:
			n += sizeVarint(*at[uint64](m, f.offset))
		case kindSint32:
			n += sizeVarint(protowire.EncodeZigZag(int64(*at[int32](m, f.offset))))
		case kindSint64:
			n += sizeVarint(protowire.EncodeZigZag(*at[int64](m, f.offset)))
		case kindFixed32:
			if *at[uint32](m, f.offset) != 0 {
				n += 5
			}
		case kindFixed64:
			if *at[uint64](m, f.offset) != 0 {
				n += 9
			}
		case kindString:
			v := *at[string](m, f.offset)
			if !utf8.ValidString(v) {
				return 0, false
			}
			n += sizeVarint(uint64(len(v))) + len(v)
		case kindBytes:
			v := len(*at[[]byte](m, f.offset))
			n += sizeVarint(uint64(v)) + v
		}
	}
	return n, true
}

// sizeVarint returns the encoded size of a varint field. A zero value is omitted.
func sizeVarint(v uint64) int {
	switch {
	case v == 0:
		return 0
	case v < 0x80:
		return 2
	}
	return 1 + protowire.SizeVarint(v)
}

// Append appends the encoded message at m to b. On failure it returns b unchanged and false; the
// caller then uses package proto.
func (t *Type) Append(b []byte, m unsafe.Pointer) ([]byte, bool) {
	if len(*at[[]byte](m, t.unknown)) > 0 {
		return b, false
	}
	before := b
	for _, f := range t.fields[1:] {
		switch f.kind {
		case kindBool:
			if *at[bool](m, f.offset) {
				b = append(b, f.tag, 1)
			}
		case kindInt32:
			b = appendVarint(b, f.tag, uint64(*at[int32](m, f.offset)))
		case kindUint32:
			b = appendVarint(b, f.tag, uint64(*at[uint32](m, f.offset)))
		case kindInt64:
			b = appendVarint(b, f.tag, *at[uint64](m, f.offset))
		case kindSint32:
			b = appendVarint(b, f.tag, protowire.EncodeZigZag(int64(*at[int32](m, f.offset))))
		case kindSint64:
			b = appendVarint(b, f.tag, protowire.EncodeZigZag(*at[int64](m, f.offset)))
		case kindFixed32:
			if v := *at[uint32](m, f.offset); v != 0 {
				b = binary.LittleEndian.AppendUint32(append(b, f.tag), v)
			}
		case kindFixed64:
			if v := *at[uint64](m, f.offset); v != 0 {
				b = binary.LittleEndian.AppendUint64(append(b, f.tag), v)
			}
		case kindString:
			v := *at[string](m, f.offset)
			if !utf8.ValidString(v) {
				return before, false
			}
			if v != "" {
				b = append(appendVarint(b, f.tag, uint64(len(v))), v...)
			}
		case kindBytes:
			if v := *at[[]byte](m, f.offset); len(v) > 0 {
				b = append(appendVarint(b, f.tag, uint64(len(v))), v...)
			}
		}
	}
	return b, true
}

// at returns a pointer to the field at an offset in the struct m.
func at[T any](m unsafe.Pointer, offset uintptr) *T { return (*T)(unsafe.Add(m, offset)) }

// appendVarint appends a field, unless it is 0.
func appendVarint(b []byte, tag byte, v uint64) []byte {
	if v == 0 {
		return b
	}
	if v < 0x80 {
		return append(b, tag, byte(v))
	}
	return binary.AppendUvarint(append(b, tag), v)
}
