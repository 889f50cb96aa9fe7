package storeformat

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"

	"google.golang.org/protobuf/proto"
)

// Corrupted data must not spread to other nodes. So each record and shard snapshot begins with a
// checksum of its key and content. The checksum is a protobuf field that no stored message uses.
// The first release skips it as unknown, and its records begin with another field.

// SumSize is the size of a checksum with its tag, in bytes.
const SumSize = 5

const (
	sumTag        = 15<<3 | 5 // a fixed32
	plainTagLimit = 7 << 3    // a record without a checksum begins with a lower tag
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// ErrDamaged matches the error for a record that was corrupted on disk.
var ErrDamaged = errors.New("damaged")

// ErrChecksum is [ErrDamaged] where a checksum shows it.
var ErrChecksum = fmt.Errorf("%w: its checksum is wrong", ErrDamaged)

// Marshal encodes a message with the checksum.
func Marshal(key []byte, m proto.Message) []byte {
	b, err := proto.MarshalOptions{}.MarshalAppend(make([]byte, SumSize), m)
	if err != nil {
		panic("storeformat: " + err.Error()) // callers encode only what they have made
	}
	Seal(b, key)
	return b
}

// Seal writes the checksum of before and the rest of b into the first SumSize bytes of b.
func Seal(b []byte, before ...[]byte) {
	b[0] = sumTag
	binary.LittleEndian.PutUint32(b[1:], sumOf(b[SumSize:], before))
}

// Unseal verifies and strips the checksum. It returns a record without one unchanged.
func Unseal(b []byte, before ...[]byte) ([]byte, error) {
	switch {
	case len(b) == 0 || b[0] < plainTagLimit:
		return b, nil
	case len(b) < SumSize || b[0] != sumTag || binary.LittleEndian.Uint32(b[1:]) != sumOf(b[SumSize:], before):
		return nil, ErrChecksum
	}
	return b[SumSize:], nil
}

func sumOf(b []byte, before [][]byte) (sum uint32) {
	for _, part := range before {
		sum = crc32.Update(sum, castagnoli, part)
	}
	return crc32.Update(sum, castagnoli, b)
}

// Unmarshal reads a record that [Marshal] has made.
func Unmarshal(key, value []byte, m proto.Message) error {
	b, err := Unseal(value, key)
	if err != nil {
		return err
	}
	return proto.Unmarshal(b, m)
}
