package remote

import (
	"encoding/binary"
	"fmt"
	"reflect"

	"github.com/pando-go/pando/actor"
)

// A built-in boolean or number is sent under ":" and the name of its type, which no codec can produce. Its
// payload is its little-endian bits. An int, uint or uintptr always takes eight bytes.

// appendScalar appends msg to b if it is a built-in boolean or number.
func appendScalar(b []byte, msg any) (typ string, _ []byte, ok bool) {
	typ, ok = scalarNames[reflect.TypeOf(msg)]
	if !ok {
		return "", b, false
	}
	switch m := msg.(type) {
	case int:
		return typ, binary.LittleEndian.AppendUint64(b, uint64(m)), true
	case uint:
		return typ, binary.LittleEndian.AppendUint64(b, uint64(m)), true
	case uintptr:
		return typ, binary.LittleEndian.AppendUint64(b, uint64(m)), true
	}
	b, err := binary.Append(b, binary.LittleEndian, msg)
	return typ, b, err == nil
}

var (
	scalarNames    = map[reflect.Type]string{}
	scalarDecoders = map[string]decoder{}
)

func init() {
	addScalar(decodeFixed[bool])
	addScalar(decodeFixed[int8])
	addScalar(decodeFixed[int16])
	addScalar(decodeFixed[int32])
	addScalar(decodeFixed[int64])
	addScalar(decodeFixed[uint8])
	addScalar(decodeFixed[uint16])
	addScalar(decodeFixed[uint32])
	addScalar(decodeFixed[uint64])
	addScalar(decodeFixed[float32])
	addScalar(decodeFixed[float64])
	addScalar(decodeFixed[complex64])
	addScalar(decodeFixed[complex128])
	addScalar(decodeWord[int, int64])
	addScalar(decodeWord[uint, uint64])
	addScalar(decodeWord[uintptr, uint64])
}

func addScalar[T any](decode func(payload []byte) (T, bool)) {
	t := reflect.TypeFor[T]()
	scalarNames[t] = ":" + t.Name()
	scalarDecoders[":"+t.Name()] = func(payload []byte, _ bool) (any, error) {
		v, ok := decode(payload)
		if !ok {
			return nil, fmt.Errorf("%w: the payload is not a valid %v on this machine", actor.ErrNotPortable, t)
		}
		return v, nil
	}
}

func decodeFixed[T any](payload []byte) (v T, ok bool) {
	n, err := binary.Decode(payload, binary.LittleEndian, &v)
	return v, err == nil && n == len(payload)
}

// decodeWord decodes a type whose size depends on the machine.
func decodeWord[T int | uint | uintptr, Wide int64 | uint64](payload []byte) (T, bool) {
	wide, ok := decodeFixed[Wide](payload)
	return T(wide), ok && Wide(T(wide)) == wide
}
