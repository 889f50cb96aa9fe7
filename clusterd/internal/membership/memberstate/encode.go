package memberstate

import "encoding/binary"

// AppendBinary appends a canonical encoding of the record to b. Two records have the same encoding
// if and only if they are equal. It is used for digests and to break ties, and is not the wire
// format.
func (r *Record) AppendBinary(b []byte) []byte {
	b = r.Node.AppendBinary(b)
	b = binary.AppendUvarint(b, r.Accepted)
	b = append(b, byte(r.Wanted), boolByte(r.Weakly))
	b = binary.AppendUvarint(b, r.Removed)
	return r.Own.appendBinary(b)
}

func (o *Own) appendBinary(b []byte) []byte {
	b = binary.AppendUvarint(b, o.Version)
	b = append(b, boolByte(o.Present)|boolByte(o.Leaving)<<1|boolByte(o.Drained)<<2|boolByte(o.Halt)<<3)
	return o.Info.AppendBinary(b)
}

func boolByte(set bool) byte {
	if set {
		return 1
	}
	return 0
}
