//go:build !purego

package flat

import (
	"encoding/binary"
	"unicode/utf8"
	"unsafe"

	"google.golang.org/protobuf/encoding/protowire"
)

// Read decodes payload into the empty message at m, without retaining payload. If it returns false,
// the caller must discard the message and use package proto.
func (t *Type) Read(payload []byte, m unsafe.Pointer) bool {
	for b := payload; len(b) > 0; {
		tag := b[0]
		if tag >= 0x80 {
			return false
		}
		f := &t.fields[t.byTag[tag]]
		b = b[1:]
		switch f.kind {
		case kindNone:
			return false
		case kindFixed32:
			if len(b) < 4 {
				return false
			}
			*at[uint32](m, f.offset) = binary.LittleEndian.Uint32(b)
			b = b[4:]
			continue
		case kindFixed64:
			if len(b) < 8 {
				return false
			}
			*at[uint64](m, f.offset) = binary.LittleEndian.Uint64(b)
			b = b[8:]
			continue
		}
		v, n := varint(b)
		if n < 0 {
			return false
		}
		b = b[n:]
		if f.kind < kindString {
			f.set(m, v)
			continue
		}
		if v > uint64(len(b)) {
			return false
		}
		if f.kind == kindBytes {
			*at[[]byte](m, f.offset) = Copy(b[:v])
		} else if !utf8.Valid(b[:v]) {
			return false
		} else {
			*at[string](m, f.offset) = string(b[:v])
		}
		b = b[v:]
	}
	return true
}

// set sets a number that was written as a varint.
func (f *field) set(m unsafe.Pointer, v uint64) {
	switch f.kind {
	case kindBool:
		*at[bool](m, f.offset) = v != 0
	case kindInt32, kindUint32:
		*at[uint32](m, f.offset) = uint32(v)
	case kindInt64:
		*at[uint64](m, f.offset) = v
	case kindSint32:
		*at[int32](m, f.offset) = int32(protowire.DecodeZigZag(v & 0xffffffff))
	case kindSint64:
		*at[int64](m, f.offset) = protowire.DecodeZigZag(v)
	}
}

// varint reads a varint; n is negative if there is none.
func varint(b []byte) (v uint64, n int) {
	if len(b) > 0 && b[0] < 0x80 {
		return uint64(b[0]), 1
	}
	return protowire.ConsumeVarint(b)
}
