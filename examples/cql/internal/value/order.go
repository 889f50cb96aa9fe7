package value

import (
	"bytes"
	"errors"
)

// This file converts values to and from byte-comparable keys, which sort as their values do.

var errKey = errors.New("value: invalid key for this type")

// AppendKey appends the key of an encoded value.
func (t Type) AppendKey(to, b []byte) []byte {
	from := len(to)
	to = append(to, b...)
	key := to[from:]
	switch t.Kind {
	case Bigint.Kind, Int.Kind, Smallint.Kind, Tinyint.Kind, Timestamp.Kind, Time.Kind:
		key[0] ^= 0x80
	case Double.Kind, Float.Kind:
		if key[0]&0x80 != 0 {
			invert(key)
		} else {
			key[0] ^= 0x80
		}
	case UUID.Kind, TimeUUID.Kind:
		t.uuidKey(key, b)
	}
	return to
}

// DecodeKey returns the encoded value of a key.
func (t Type) DecodeKey(key []byte) ([]byte, error) {
	b := bytes.Clone(key)
	if n := lengths[t.Kind]; n > 0 && len(b) != n {
		return nil, errKey
	}
	switch t.Kind {
	case Double.Kind, Float.Kind:
		if key[0]&0x80 == 0 {
			invert(b)
			break
		}
		fallthrough
	case Bigint.Kind, Int.Kind, Smallint.Kind, Tinyint.Kind, Timestamp.Kind, Time.Kind:
		b[0] ^= 0x80
	case UUID.Kind, TimeUUID.Kind:
		t.uuidValue(b, key)
	}
	return b, nil
}

// uuidKey puts the version first, then the time of a version 1 UUID. Cassandra compares the
// remaining bytes of a timeuuid as signed.
func (t Type) uuidKey(key, b []byte) {
	if b[6]>>4 == 1 {
		copy(key, b[6:8])
		copy(key[2:], b[4:6])
		copy(key[4:], b[:4])
		t.flip(key[8:])
		return
	}
	key[0] = b[6]&0xF0 | b[0]>>4
	for i := 1; i < 6; i++ {
		key[i] = b[i-1]<<4 | b[i]>>4
	}
	key[6] = b[5]<<4 | b[6]&0x0F
}

func (t Type) uuidValue(b, key []byte) {
	if key[0]>>4 == 1 {
		copy(b, key[4:8])
		copy(b[4:], key[2:4])
		copy(b[6:], key[:2])
		t.flip(b[8:])
		return
	}
	for i := range 6 {
		b[i] = key[i]<<4 | key[i+1]>>4
	}
	b[6] = key[0]&0xF0 | key[6]&0x0F
}

func (t Type) flip(signed []byte) {
	if t.Kind == TimeUUID.Kind {
		for i := range signed {
			signed[i] ^= 0x80
		}
	}
}

func invert(b []byte) {
	for i := range b {
		b[i] = ^b[i]
	}
}

// Descending reverses the sort order of a key. It escapes zero bytes and adds a terminator, so that
// a prefix sorts after longer keys.
func Descending(key []byte) []byte {
	b := bytes.ReplaceAll(key, []byte{0}, []byte{0, 0xFF})
	b = append(b, 0, 0)
	invert(b)
	return b
}

// Ascending is the inverse of Descending.
func Ascending(key []byte) ([]byte, error) {
	b := bytes.Clone(key)
	invert(b)
	b, ok := bytes.CutSuffix(b, []byte{0, 0})
	if !ok {
		return nil, errKey
	}
	return bytes.ReplaceAll(b, []byte{0, 0xFF}, []byte{0}), nil
}
