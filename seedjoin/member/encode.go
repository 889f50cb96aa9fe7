package member

import "encoding/binary"

// AppendBinary appends a canonical form of i to b. It is used for digests and to break ties, and is not the
// wire format.
func (i *Info) AppendBinary(b []byte) []byte {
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

// AppendBinary appends a canonical form of the node to b, as [Info.AppendBinary] does.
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
