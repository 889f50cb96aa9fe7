package value

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"unicode/utf8"
)

// Check returns an error unless b encodes a value of this type.
func (t Type) Check(b []byte) error {
	switch n := lengths[t.Kind]; {
	case n > 0 && len(b) != n:
		return fmt.Errorf("want %d bytes, not %d", n, len(b))
	case t.Kind == Text.Kind && !utf8.Valid(b):
		return errors.New("invalid UTF-8")
	case t.Kind == Inet.Kind && len(b) != 4 && len(b) != 16:
		return fmt.Errorf("an address has 4 or 16 bytes, not %d", len(b))
	case t.Kind == TimeUUID.Kind && b[6]>>4 != 1:
		return errors.New("want a uuid of version 1")
	case t.Kind == Time.Kind && binary.BigEndian.Uint64(b) >= nanosPerDay:
		return errors.New("a time of day must be less than 24 hours")
	case t.Kind == ASCII.Kind:
		for _, c := range b {
			if c >= utf8.RuneSelf {
				return fmt.Errorf("%#x is not ASCII", c)
			}
		}
	}
	return nil
}

const nanosPerDay = 24 * 3600 * 1_000_000_000

// Encode encodes a string, []byte, bool, int, int64, netip.Addr, [16]byte, []string (a set or list)
// or [][2]string (a map). Nil is null.
func Encode(v any) []byte {
	switch v := v.(type) {
	case nil:
		return nil
	case string:
		return []byte(v)
	case []byte:
		return v
	case [16]byte:
		return v[:]
	case bool:
		if v {
			return []byte{1}
		}
		return []byte{0}
	case int:
		return binary.BigEndian.AppendUint32(nil, uint32(v))
	case int64:
		return binary.BigEndian.AppendUint64(nil, uint64(v))
	case netip.Addr:
		return v.AsSlice()
	case []string:
		b := binary.BigEndian.AppendUint32(nil, uint32(len(v)))
		for _, s := range v {
			b = appendElement(b, s)
		}
		return b
	case [][2]string: // a map in this order
		b := binary.BigEndian.AppendUint32(nil, uint32(len(v)))
		for _, pair := range v {
			b = appendElement(appendElement(b, pair[0]), pair[1])
		}
		return b
	}
	panic(fmt.Sprintf("value: no encoding for a %T", v))
}

func appendElement(b []byte, s string) []byte {
	return append(binary.BigEndian.AppendUint32(b, uint32(len(s))), s...)
}

// maxElements bounds a list. Looking up an element takes some hundred bytes of memory, however short
// it is.
const maxElements = 1<<16 - 1

// Elements splits an encoded list of this type, and checks each value.
func (t Type) Elements(b []byte) (all [][]byte, err error) {
	short := errors.New("the list is truncated")
	if len(b) < 4 {
		return nil, short
	}
	n := int32(binary.BigEndian.Uint32(b))
	if n > maxElements {
		return nil, fmt.Errorf("a list can have at most %d values, not %d", maxElements, n)
	}
	for b = b[4:]; n > 0; n-- {
		if len(b) < 4 {
			return nil, short
		}
		size := int(int32(binary.BigEndian.Uint32(b)))
		b = b[4:]
		if size < 0 || size > len(b) {
			return nil, errors.New("a value in the list has the wrong size")
		}
		if err := t.Of[0].Check(b[:size]); err != nil {
			return nil, err
		}
		all, b = append(all, b[:size:size]), b[size:]
	}
	return all, nil
}
