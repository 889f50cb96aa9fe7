package wire

import (
	"encoding/binary"

	"google.golang.org/protobuf/encoding/protowire"
)

// field is one field of a protobuf message. v holds a varint or fixed64 value, and b a length-delimited
// one.
type field struct {
	num protowire.Number
	typ protowire.Type
	v   uint64
	b   []byte
}

// nextField reads one field and returns its length, or protowire's error code.
func nextField(b []byte) (f field, n int) {
	num, typ, n := protowire.ConsumeTag(b)
	switch {
	case n < 0:
		return f, n
	case num > protowire.MaxValidNumber: // package proto rejects this, but protowire does not
		return f, -2 // protowire's error code for an invalid field number
	}
	f.num, f.typ = num, typ
	m := protowire.ConsumeFieldValue(num, typ, b[n:])
	if m < 0 {
		return f, m
	}
	value := b[n : n+m]
	switch typ {
	case protowire.VarintType:
		f.v, _ = protowire.ConsumeVarint(value)
	case protowire.Fixed64Type:
		f.v = binary.LittleEndian.Uint64(value)
	case protowire.BytesType:
		f.b, _ = protowire.ConsumeBytes(value)
	}
	return f, n + m
}
