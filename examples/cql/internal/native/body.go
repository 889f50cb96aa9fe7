package native

import "encoding/binary"

// body decodes a message. After a short read, bad is set and all further reads return zero values.
type body struct {
	rest    []byte
	bad     bool
	reserve func(bytes int) error // nil = no limit
	refused error                 // from reserve
}

func (b *body) take(n int) []byte {
	if b.bad || n < 0 || n > len(b.rest) {
		b.bad = true
		return nil
	}
	part := b.rest[:n:n]
	b.rest = b.rest[n:]
	return part
}

func (b *body) byte() byte {
	if p := b.take(1); p != nil {
		return p[0]
	}
	return 0
}

func (b *body) short() int {
	if p := b.take(2); p != nil {
		return int(binary.BigEndian.Uint16(p))
	}
	return 0
}

func (b *body) int() int {
	if p := b.take(4); p != nil {
		return int(int32(binary.BigEndian.Uint32(p)))
	}
	return 0
}

func (b *body) long() int64 {
	if p := b.take(8); p != nil {
		return int64(binary.BigEndian.Uint64(p))
	}
	return 0
}

func (b *body) string() string     { return string(b.take(b.short())) }
func (b *body) longString() string { return string(b.take(b.int())) }
func (b *body) shortBytes() []byte { return b.take(b.short()) }

// bytes returns nil if the length is negative.
func (b *body) bytes() []byte {
	n := b.int()
	if n < 0 {
		return nil
	}
	return b.take(n)
}

// value is a [value]: -1 is null, -2 is not set.
func (b *body) value() Value {
	switch n := b.int(); {
	case n == -2:
		return Value{Unset: true}
	case n < -2:
		b.bad = true
		return Value{}
	case n == -1:
		return Value{}
	default:
		return Value{Bytes: b.take(n)}
	}
}

// capacity limits an announced count to the number of elements that the remaining bytes can hold, and
// reserves their memory. An element has at least encoded bytes in the message, and decoded bytes in memory.
func (b *body) capacity(n, encoded, decoded int) int {
	n = min(n, len(b.rest)/encoded)
	if b.reserve != nil && !b.bad {
		b.refused = b.reserve(n * decoded)
	}
	b.bad = b.bad || b.refused != nil
	if b.bad {
		return 0
	}
	return n
}

func appendShort(b []byte, n int) []byte { return binary.BigEndian.AppendUint16(b, uint16(n)) }
func appendInt(b []byte, n int) []byte   { return binary.BigEndian.AppendUint32(b, uint32(n)) }

// appendString truncates s to fit its 16-bit length. It is used for messages and names.
func appendString(b []byte, s string) []byte {
	const most = 1<<16 - 1
	s = s[:min(len(s), most)]
	return append(appendShort(b, len(s)), s...)
}

func appendStrings(b []byte, all []string) []byte {
	b = appendShort(b, len(all))
	for _, s := range all {
		b = appendString(b, s)
	}
	return b
}

func appendBytes(b, value []byte) []byte {
	if value == nil {
		return appendInt(b, -1)
	}
	return append(appendInt(b, len(value)), value...)
}
