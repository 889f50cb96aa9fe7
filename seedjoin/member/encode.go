package member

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
	return o.Info.appendBinary(b)
}

func (i *Info) appendBinary(b []byte) []byte {
	b = appendStrings(b, i.Roles)
	b = appendString(b, i.Zone)
	b = appendString(b, i.Version)
	b = appendStrings(b, i.Kinds)
	pairs := i.Pairs()
	b = binary.AppendUvarint(b, uint64(len(pairs)))
	for _, p := range pairs {
		b = appendString(appendString(b, p.Key), p.Value)
	}
	return b
}

// AppendBinary appends a canonical form of the node to b, as [Record.AppendBinary] does.
func (n Node) AppendBinary(b []byte) []byte {
	return binary.AppendUvarint(appendString(b, n.Address), n.UID)
}

func appendStrings(b []byte, list []string) []byte {
	b = binary.AppendUvarint(b, uint64(len(list)))
	for _, s := range list {
		b = appendString(b, s)
	}
	return b
}

func appendString(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

func boolByte(set bool) byte {
	if set {
		return 1
	}
	return 0
}
